#include "core/client/cluster_id_check.hpp"

#include <algorithm>
#include <utility>

#include "core/base/advice.hpp"
#include "core/base/cluster_family.hpp"
#include "core/base/hex.hpp"

namespace client {

namespace {

std::optional<std::string> describe_copies(const std::vector<EndpointCluster>& servers) {
  std::map<std::pair<base::ClusterId, base::NodeId>, const EndpointCluster*> by_id;
  for (const auto& server : servers) {
    if (!server.cluster || !server.node) continue;
    const auto* first = by_id.emplace(std::pair(server.cluster, server.node), &server).first->second;
    if (first->process == server.process) continue;
    return first->endpoint + " and " + server.endpoint + " are different processes, but both are server " +
           std::to_string(server.node.value) + " of cluster " + base::hex(server.cluster.value) +
           ", so one runs on a copy of the other's data directory; stop the copy. If it must be a member: " +
           base::kKeepOneClusterAdvice;
  }
  return std::nullopt;
}

// Returns the newest cluster that has replaced this one, or else the cluster itself.
base::ClusterId newest_of(base::ClusterId cluster, const std::vector<EndpointCluster>& servers) {
  base::ClusterLog newest{cluster};
  for (const auto& server : servers) {
    if (server.cluster == cluster)
      newest.last_index = std::max(newest.last_index, server.last_index.value_or(0));
  }
  for (const auto& server : servers) {
    const base::ClusterLog log{server.cluster, server.last_index.value_or(0)};
    if (base::is_successor(log, newest)) newest = log;
  }
  return newest.cluster;
}

}  // namespace

std::optional<std::string> describe_mismatch(const std::vector<EndpointCluster>& servers) {
  std::map<base::ClusterId, std::string> clusters;
  for (const auto& server : servers) {
    if (!server.cluster) continue;
    auto& list = clusters[server.cluster];
    list += (list.empty() ? "" : ", ") + server.endpoint;
  }
  if (clusters.size() < 2) return describe_copies(servers);
  std::string line = "the endpoints belong to " + std::to_string(clusters.size()) + " clusters";
  const char* separator = ": ";
  for (const auto& [cluster, list] : clusters) {
    line += separator + list + " to " + base::hex(cluster.value);
    separator = "; ";
  }
  for (const auto& [cluster, list] : clusters) {
    const auto successor = newest_of(cluster, servers);
    if (successor == cluster) continue;
    return line.append("; the cluster at " + clusters.at(successor) +
                       " seems to be the later restore or recovery. If it is a trial, remove it from the "
                       "endpoints. Otherwise, once it has a leader, stop lockd at " +
                       list + ", move its data directory away and start it with --members");
  }
  return line + "; list the endpoints of one cluster only. If a server was bootstrapped alone by mistake: " +
         base::kKeepOneClusterAdvice;
}

// Two kinds of server are exempt. One without a store has no cluster, and the client itself checks the
// cluster of a direct connection.
ClusterIdCheck::ClusterIdCheck(const std::vector<std::string>& endpoints, const Connect& connect,
                               const Hello& hello, base::ClusterId previous)
    : connected_{connect.link, hello.cluster, hello.is_full, hello.last_session},
      previous_(previous),
      is_lone_(hello.is_lone),
      is_exempt_(!hello.cluster || connect.is_direct),
      replies_{{connect.endpoint, hello.cluster, hello.node, hello.process}} {
  const bool is_previous = previous == hello.cluster;
  for (const auto& endpoint : endpoints) {
    const bool is_member = !previous && std::ranges::find(hello.members, endpoint) != hello.members.end();
    auto& cluster = clusters_[endpoint];
    if (is_previous || is_member || endpoint == connect.endpoint) cluster = hello.cluster;
    if (endpoint != connect.endpoint && (hello.members.size() <= 1 || endpoint == hello.address))
      possible_copies_.insert(endpoint);
  }
}

std::vector<std::string> ClusterIdCheck::pending() const {
  if (verdict() != Verdict::pending) return {};
  auto wanted = unranked();
  for (const auto& [endpoint, cluster] : clusters_) {
    if (!cluster || possible_copies_.contains(endpoint)) wanted.insert(endpoint);
  }
  return {wanted.begin(), wanted.end()};
}

std::vector<std::string> ClusterIdCheck::stragglers() const {
  std::vector<std::string> endpoints;
  if (is_exempt_ || verdict() != Verdict::accepted) return endpoints;
  for (const auto& [endpoint, cluster] : clusters_) {
    if (!cluster) endpoints.push_back(endpoint);
  }
  return endpoints;
}

bool ClusterIdCheck::needs_health() const {
  return std::ranges::any_of(
      replies_, [&](const auto& reply) { return base::are_relatives(reply.cluster, connected_.cluster); });
}

// Returns the endpoints of the family whose health is still to come.
std::set<std::string> ClusterIdCheck::unranked() const {
  std::set<std::string> endpoints;
  if (!needs_health()) return endpoints;
  for (const auto& reply : replies_) {
    if (reply.last_index || silent_.contains(reply.endpoint)) {
      endpoints.erase(reply.endpoint);
    } else if (base::family_of(reply.cluster) == base::family_of(connected_.cluster)) {
      endpoints.insert(reply.endpoint);
    }
  }
  return endpoints;
}

void ClusterIdCheck::add(const EndpointCluster& reply) {
  if (const auto known = clusters_.find(reply.endpoint); known != clusters_.end()) {
    if (!known->second) known->second = reply.cluster;
  } else if (reply.endpoint != replies_.front().endpoint) {
    return;
  }
  if (!reply.cluster) silent_.insert(reply.endpoint);
  possible_copies_.erase(reply.endpoint);
  replies_.push_back(reply);
}

void ClusterIdCheck::time_out() {
  for (auto& [endpoint, cluster] : clusters_) cluster = cluster.value_or(base::ClusterId());
  possible_copies_.clear();
  silent_.merge(unranked());
}

ClusterIdCheck::Verdict ClusterIdCheck::verdict() const {
  if (is_exempt_) return Verdict::accepted;
  if (!unranked().empty()) return Verdict::pending;
  // A relative that has failed to report its health may be the successor.
  const auto is_ranked = [&](base::ClusterId cluster) {
    return std::ranges::any_of(replies_,
                               [&](const auto& one) { return one.cluster == cluster && one.last_index; });
  };
  for (const auto& reply : replies_) {
    if (base::are_relatives(reply.cluster, connected_.cluster) &&
        !(is_ranked(reply.cluster) && is_ranked(connected_.cluster)))
      return Verdict::other_cluster;
  }
  const auto verdict = verdict_by_clusters();
  if (verdict != Verdict::accepted) return verdict;
  if (describe_copies(replies_)) return Verdict::mismatch;
  return possible_copies_.empty() ? Verdict::accepted : Verdict::pending;
}

ClusterIdCheck::Verdict ClusterIdCheck::verdict_by_clusters() const {
  std::map<base::ClusterId, std::size_t> sizes;
  std::size_t unknown = 0;
  for (const auto& [endpoint, cluster] : clusters_) {
    if (!cluster) ++unknown;
    if (cluster && *cluster) ++sizes[*cluster];
  }
  const bool stays = sizes.contains(previous_) && newest_of(previous_, replies_) == previous_;
  if (stays && previous_ != connected_.cluster) return Verdict::other_cluster;
  for (const auto& [cluster, size] : sizes) {
    if (2 * size <= clusters_.size()) continue;
    const auto newest = newest_of(cluster, replies_);
    if (newest == cluster) return cluster == connected_.cluster ? Verdict::accepted : Verdict::other_cluster;
    // The successor of a majority may be a trial, so only a client that already uses it continues.
    return stays && newest == previous_ ? Verdict::accepted : Verdict::mismatch;
  }
  // A mismatch is reported only after every endpoint has replied or timed out.
  if (unknown > 0) return Verdict::pending;
  if (sizes.size() > 1) return Verdict::mismatch;
  if (!is_lone_) return Verdict::accepted;
  return previous_ ? Verdict::other_cluster : Verdict::mismatch;
}

std::string ClusterIdCheck::mismatch_message() const {
  if (auto copies = describe_copies(replies_)) return *copies;
  std::vector<EndpointCluster> servers;
  for (const auto& [endpoint, cluster] : clusters_)
    servers.push_back({endpoint, cluster.value_or(base::ClusterId())});
  for (const auto& reply : replies_) {
    const auto server = std::ranges::find(servers, reply.endpoint, &EndpointCluster::endpoint);
    if (server != servers.end() && reply.last_index) server->last_index = reply.last_index;
  }
  if (auto mismatch = describe_mismatch(servers)) return *mismatch;
  const auto reached = std::ranges::find(servers, connected_.cluster, &EndpointCluster::cluster);
  return "only the endpoint " + reached->endpoint +
         " replies, and its cluster has never had another server; check whether the others are down. If it "
         "is the only server, list only its endpoint. If it was bootstrapped by mistake: " +
         base::kKeepOneClusterAdvice;
}

}  // namespace client

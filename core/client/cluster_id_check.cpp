#include "core/client/cluster_id_check.hpp"

#include <algorithm>

#include "core/base/hex.hpp"

namespace client {

std::optional<std::string> describe_mismatch(const std::vector<EndpointCluster>& servers) {
  std::map<base::ClusterId, std::string> clusters;
  for (const auto& [endpoint, cluster] : servers) {
    if (!cluster) continue;
    auto& list = clusters[cluster];
    list += (list.empty() ? "" : ", ") + endpoint;
  }
  if (clusters.size() < 2) return std::nullopt;
  std::string line = "the endpoints belong to " + std::to_string(clusters.size()) + " clusters";
  const char* separator = ": ";
  for (const auto& [cluster, list] : clusters) {
    line += separator + list + " to " + base::hex(cluster.value);
    separator = "; ";
  }
  return line +
         "; list the endpoints of one cluster only. If a server was bootstrapped alone by mistake, empty its "
         "data directory and start it with lockd --join";
}

// Two kinds of server are exempt. Version 0.1.0 does not report its cluster, and the client itself checks the
// cluster of a direct connection.
ClusterIdCheck::ClusterIdCheck(const std::vector<std::string>& endpoints, const Connect& connect,
                               const Hello& hello, base::ClusterId previous)
    : connected_{connect.link, hello.cluster, hello.is_full},
      previous_(previous),
      is_lone_(hello.is_lone),
      is_exempt_(!hello.cluster || connect.is_direct) {
  const bool is_previous = previous == hello.cluster;
  for (const auto& endpoint : endpoints) {
    const bool is_member = !previous && std::ranges::find(hello.members, endpoint) != hello.members.end();
    auto& cluster = clusters_[endpoint];
    if (is_previous || is_member || endpoint == connect.endpoint) cluster = hello.cluster;
  }
}

std::vector<std::string> ClusterIdCheck::pending() const {
  std::vector<std::string> endpoints;
  if (verdict() != Verdict::pending) return endpoints;
  for (const auto& [endpoint, cluster] : clusters_) {
    if (!cluster) endpoints.push_back(endpoint);
  }
  return endpoints;
}

void ClusterIdCheck::add(const EndpointCluster& reply) {
  const auto known = clusters_.find(reply.endpoint);
  if (known != clusters_.end()) known->second = reply.cluster;
}

void ClusterIdCheck::time_out() {
  for (auto& [endpoint, cluster] : clusters_) cluster = cluster.value_or(base::ClusterId());
}

ClusterIdCheck::Verdict ClusterIdCheck::verdict() const {
  if (is_exempt_) return Verdict::accepted;
  std::map<base::ClusterId, std::size_t> sizes;
  std::size_t unknown = 0;
  for (const auto& [endpoint, cluster] : clusters_) {
    if (!cluster) ++unknown;
    if (cluster && *cluster) ++sizes[*cluster];
  }
  if (previous_ != connected_.cluster && sizes.contains(previous_)) return Verdict::other_cluster;
  for (const auto& [cluster, size] : sizes) {
    if (2 * size > clusters_.size())
      return cluster == connected_.cluster ? Verdict::accepted : Verdict::other_cluster;
  }
  // A mismatch is reported only after every endpoint has replied or timed out.
  if (unknown > 0) return Verdict::pending;
  if (sizes.size() > 1) return Verdict::mismatch;
  if (!is_lone_) return Verdict::accepted;
  return previous_ ? Verdict::other_cluster : Verdict::mismatch;
}

std::string ClusterIdCheck::mismatch_message() const {
  std::vector<EndpointCluster> servers;
  for (const auto& [endpoint, cluster] : clusters_)
    servers.push_back({endpoint, cluster.value_or(base::ClusterId())});
  if (auto mismatch = describe_mismatch(servers)) return *mismatch;
  const auto reached = std::ranges::find(servers, connected_.cluster, &EndpointCluster::cluster);
  return "only the endpoint " + reached->endpoint +
         " replies, and its cluster has never had another server; check whether the others are down. If it "
         "is the only server, list only its endpoint. If it was bootstrapped by mistake, stop it, empty its "
         "data directory and start it with lockd --join";
}

}  // namespace client

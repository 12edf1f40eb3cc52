#include "core/client/cluster_id_check.hpp"

#include <algorithm>

#include "core/base/hex.hpp"

namespace client {

std::optional<std::string> describe_mismatch(const std::vector<Affiliation>& servers) {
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
         ". Give the endpoints of one; a server that was bootstrapped alone by mistake comes back with an "
         "empty folder, by lockd --join";
}

ClusterIdCheck::ClusterIdCheck(const std::vector<std::string>& endpoints, const Reached& reached,
                               base::ClusterId former)
    : cluster_(reached.cluster), former_(former), is_lone_(reached.is_lone) {
  const bool is_former = former == reached.cluster;
  for (const auto& endpoint : endpoints) {
    const bool is_member = !former && std::ranges::find(reached.members, endpoint) != reached.members.end();
    auto& cluster = clusters_[endpoint];
    if (is_former || is_member || endpoint == reached.endpoint) cluster = cluster_;
  }
}

std::vector<std::string> ClusterIdCheck::unasked() const {
  std::vector<std::string> endpoints;
  if (verdict() != Verdict::open) return endpoints;
  for (const auto& [endpoint, cluster] : clusters_) {
    if (!cluster) endpoints.push_back(endpoint);
  }
  return endpoints;
}

void ClusterIdCheck::add(const Affiliation& answer) {
  const auto known = clusters_.find(answer.endpoint);
  if (known != clusters_.end()) known->second = answer.cluster;
}

ClusterIdCheck::Verdict ClusterIdCheck::verdict() const {
  std::map<base::ClusterId, std::size_t> sizes;
  std::size_t unknown = 0;
  for (const auto& [endpoint, cluster] : clusters_) {
    if (!cluster) ++unknown;
    if (cluster && *cluster) ++sizes[*cluster];
  }
  if (former_ != cluster_ && sizes.contains(former_)) return Verdict::elsewhere;
  for (const auto& [cluster, size] : sizes) {
    if (2 * size > clusters_.size()) return cluster == cluster_ ? Verdict::one_cluster : Verdict::elsewhere;
  }
  // A mixture is told once everybody has had the time to say where he belongs.
  if (unknown > 0) return Verdict::open;
  if (sizes.size() > 1) return Verdict::mixture;
  if (!is_lone_) return Verdict::one_cluster;
  return former_ ? Verdict::elsewhere : Verdict::mixture;
}

std::string ClusterIdCheck::why() const {
  std::vector<Affiliation> servers;
  for (const auto& [endpoint, cluster] : clusters_)
    servers.push_back({endpoint, cluster.value_or(base::ClusterId())});
  if (auto mixture = describe_mismatch(servers)) return *mixture;
  const auto reached = std::ranges::find(servers, cluster_, &Affiliation::cluster);
  return "of the endpoints only " + reached->endpoint +
         " answers, and its cluster has never had another server. Are the others down? Give its endpoint "
         "alone where it is the only one; where it was bootstrapped by mistake, stop it, empty its folder "
         "and start it with --join";
}

}  // namespace client

#include "sim/check/util/cycles.hpp"

#include <algorithm>
#include <deque>

namespace check {

namespace {

// Returns the nodes of the first cycle that a depth-first search meets.
std::vector<std::uint32_t> any_cycle(const Graph& graph) {
  enum class Visit : std::uint8_t { none, on_path, done };
  std::vector<Visit> visits(graph.size(), Visit::none);
  std::vector<std::size_t> followed(graph.size(), 0);
  std::vector<std::uint32_t> path;
  for (std::uint32_t root = 0; root < graph.size(); ++root) {
    if (visits[root] == Visit::none) path.push_back(root);
    while (!path.empty()) {
      const auto node = path.back();
      const bool is_done = followed[node] == graph[node].size();
      visits[node] = is_done ? Visit::done : Visit::on_path;
      if (is_done) {
        path.pop_back();
        continue;
      }
      const auto next = graph[node][followed[node]++].to;
      if (visits[next] == Visit::on_path) return {std::ranges::find(path, next), path.end()};
      if (visits[next] == Visit::none) path.push_back(next);
    }
  }
  return {};
}

// Requires that `first` is counted and lies on a cycle.
std::vector<Edge> shortest_cycle_through(const Graph& graph, std::uint32_t first, std::uint32_t counted) {
  std::vector<const Edge*> reached_by(graph.size(), nullptr);
  for (std::deque<std::uint32_t> waiting{first}; !reached_by[first];) {
    const auto node = waiting.front();
    waiting.pop_front();
    for (const auto& edge : graph[node]) {
      if (reached_by[edge.to]) continue;
      reached_by[edge.to] = &edge;
      edge.to < counted ? waiting.push_back(edge.to) : waiting.push_front(edge.to);
    }
  }
  std::vector<Edge> cycle{*reached_by[first]};
  while (cycle.back().from != first) cycle.push_back(*reached_by[cycle.back().from]);
  std::ranges::reverse(cycle);
  return cycle;
}

}  // namespace

std::vector<Edge> short_cycle(const Graph& graph, std::uint32_t counted) {
  constexpr std::size_t kAttemptsMax = 16;
  const auto length = [&](const std::vector<Edge>& cycle) {
    return std::ranges::count_if(cycle, [&](const Edge& edge) { return edge.from < counted; });
  };
  auto nodes = any_cycle(graph);
  std::erase_if(nodes, [&](std::uint32_t node) { return node >= counted; });
  nodes.resize(std::min(nodes.size(), kAttemptsMax));
  std::vector<Edge> best;
  for (const auto node : nodes) {
    auto cycle = shortest_cycle_through(graph, node, counted);
    if (best.empty() || length(cycle) < length(best)) best = std::move(cycle);
  }
  return best;
}

}  // namespace check

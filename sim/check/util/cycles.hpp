// Finds a short cycle in a directed graph.
#pragma once

#include <cstdint>
#include <vector>

namespace check {

struct Edge {
  std::uint32_t from;
  std::uint32_t to;
  std::uint32_t label;
};
using Graph = std::vector<std::vector<Edge>>;  // the edges that leave each node

// Returns the edges of a cycle in order, or none if the graph is acyclic. Only nodes below `counted` add to
// the length of a cycle. Every cycle must contain one, and the result begins at one. The cost is linear.
std::vector<Edge> short_cycle(const Graph& graph, std::uint32_t counted);

}  // namespace check

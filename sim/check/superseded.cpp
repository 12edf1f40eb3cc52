#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "sim/check/history/drawing.hpp"
#include "sim/check/linearizability.hpp"
#include "sim/check/models/overlap_index.hpp"

namespace check {

namespace {

using Names = std::set<std::string>;
using Request = std::pair<std::uint64_t, std::uint64_t>;  // client and group

}  // namespace

std::optional<NotLinearizable> check_superseded(const History& history) {
  const bool any = std::ranges::any_of(history, [](const Operation& operation) {
    const auto* refused = outcome<NotGranted>(operation);
    return refused && refused->superseded;
  });
  if (!any) return std::nullopt;
  std::map<Request, Names> several;
  for (const auto& operation : history) {
    if (operation.group) several[{operation.client, *operation.group}].insert(operation.key);
  }
  const auto names_of = [&](const Operation& operation) {
    const auto* acquire = get_if<Acquire>(&operation.op);
    if (acquire && acquire->any > 0) return Names(acquire->of.begin(), acquire->of.end());
    return operation.group ? several.at({operation.client, *operation.group}) : Names{operation.key};
  };
  std::map<Names, OverlapIndex> newest;
  for (const auto& operation : history) {
    const auto* acquire = get_if<Acquire>(&operation.op);
    if (acquire && acquire->queue == "newest")
      newest[names_of(operation)].add(operation.start, operation.end.value_or(kNever),
                                      {operation.client, operation.start});
  }
  for (auto& [names, index] : newest) index.finalize();
  for (const auto& rejected : history) {
    const auto* not_granted = outcome<NotGranted>(rejected);
    if (!not_granted || !not_granted->superseded) continue;
    const auto same = newest.find(names_of(rejected));
    if (same != newest.end() &&
        same->second.has_other(rejected.start, *rejected.end, {rejected.client, rejected.start}))
      continue;
    History core{rejected};
    auto drawing = draw(core);
    return NotLinearizable{
        rejected.key,
        "client " + std::to_string(rejected.client) + " on " + rejected.key +
            " was superseded, but no newer request with `newest` for the same names overlapped it",
        std::move(core), std::move(drawing)};
  }
  return std::nullopt;
}

}  // namespace check

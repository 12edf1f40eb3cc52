// Checks that each superseded request has a newer request that replaced it.
#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "sim/check/counterexample.hpp"
#include "sim/check/hold_names.hpp"
#include "sim/check/linearizability.hpp"
#include "sim/check/models/callers.hpp"
#include "sim/check/models/overlap_index.hpp"

namespace check {

namespace {

using RequestNames = std::set<std::string>;

// The waiting `newest` requests for one set of names.
struct Rivals {
  OverlapIndex known;
  std::vector<std::int64_t> unknown;  // the starts of those with an unknown outcome
  std::vector<const Operation*> superseded;
};

RequestNames names_in_request(const Operation& line, const Groups& groups) {
  const Acquire& request = *lock_request(line);
  if (request.any > 0) return {request.of.begin(), request.of.end()};
  RequestNames names{line.key};
  if (!line.group) return names;
  for (const auto* other : groups.at({line.client, *line.group, line.start})) names.insert(other->key);
  return names;
}

NotLinearizable unexplained_replacement(const Operation& line, const char* why) {
  return counterexample({line}, client_of(line) + " on " + line.key + " was superseded, but " + why);
}

// The waiting `preempt` requests for each name. One with an unknown outcome may take effect at any later
// time.
class Preemptions {
 public:
  explicit Preemptions(const History& history) {
    for (const auto& line : history) {
      const auto* request = lock_request(line);
      if (request != nullptr && request->queue == "preempt" && request->wait && request->any == 0)
        by_name_[line.key].add(line.start, line.ret ? *line.end : kNever, id_of(line));
    }
    for (auto& [name, requests] : by_name_) requests.finalize();
  }

  bool may_have_replaced(const Operation& line, const RequestNames& names) const {
    return lock_request(line)->any == 0 && std::ranges::any_of(names, [&](const std::string& name) {
             const auto found = by_name_.find(name);
             return found != by_name_.end() && found->second.has_other(line.start, *line.end, id_of(line));
           });
  }

 private:
  // The lines of one request have the same id.
  static OverlapIndex::RequestId id_of(const Operation& line) {
    return {line.client, static_cast<std::uint64_t>(line.start)};
  }

  std::map<std::string, OverlapIndex> by_name_;
};

}  // namespace

std::optional<NotLinearizable> check_superseded(const History& history) {
  const auto groups = groups_of(history);
  const auto id_of = [&](const Operation& line) {
    return OverlapIndex::RequestId(static_cast<std::uint64_t>(&line - history.data()), 0);
  };
  const Preemptions preemptions(history);
  std::map<RequestNames, Rivals> all;
  for (const auto& line : history) {
    const auto* request = lock_request(line);
    if (!request) continue;
    const auto* denied = outcome<NotGranted>(line);
    const bool superseded =
        denied && denied->superseded &&
        !(request->wait && preemptions.may_have_replaced(line, names_in_request(line, groups)));
    if (!request->is_newest() || !request->wait) {
      if (superseded) return unexplained_replacement(line, "it did not wait with `newest`");
      continue;
    }
    const auto names = names_in_request(line, groups);
    // One line stands for the request: that of its first name, or any that a pool has granted.
    const bool is_first = line.key == *names.begin();
    Rivals& rivals = all[names];
    if (is_first && !line.ret) rivals.unknown.push_back(line.start);
    if (is_first && superseded) rivals.superseded.push_back(&line);
    if (line.ret && (is_first || !denied)) rivals.known.add(line.start, *line.end, id_of(line));
  }
  for (auto& [names, rivals] : all) {
    rivals.known.finalize();
    std::ranges::sort(rivals.unknown);
    std::ranges::stable_sort(rivals.superseded, {}, [](const Operation* line) { return *line->end; });
    // A request with an unknown outcome may take effect at any later time, but it replaces only one waiter.
    std::size_t used = 0;
    for (const auto* line : rivals.superseded) {
      if (rivals.known.has_other(line->start, *line->end, id_of(*line))) continue;
      if (used == rivals.unknown.size() || rivals.unknown[used++] > *line->end)
        return unexplained_replacement(*line,
                                       "no newer request with `newest` for the same names overlapped it");
    }
  }
  return std::nullopt;
}

}  // namespace check

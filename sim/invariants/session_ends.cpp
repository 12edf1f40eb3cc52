#include "sim/invariants/session_ends.hpp"

#include <algorithm>

#include "core/state/types/group_message.hpp"

namespace check {
namespace {

// Returns the export of names that the step has applied, or null. A delivery has at most one.
const lock::RangeExported* find_import(const lock::ReceiveMessages& request, const Transition& step) {
  if (step.applied.came.empty()) return nullptr;
  for (const auto& message : request.messages) {
    const auto* exported = base::get_if<lock::RangeExported>(&message->what);
    if (exported != nullptr && !exported->names.empty()) return exported;
  }
  return nullptr;
}

bool has_name(const lock::RangeExported& message, const std::string& name) {
  return std::ranges::any_of(message.names,
                             [&](const lock::KeyRange& range) { return contains(range, name); });
}

}  // namespace

std::optional<std::string> SessionEnds::follow(const Transition& step) {
  if (!step.before.shards().has_other_groups()) return std::nullopt;
  record(step);
  const auto* request = base::get_if<lock::ReceiveMessages>(step.command);
  if (request == nullptr) return std::nullopt;
  const auto* arrived = find_import(*request, step);
  const auto has_arrived = [&](const std::string& name) { return has_name(*arrived, name); };
  for (const auto& [id, session] : step.after.sessions()) {
    if (session.is_inactive) continue;
    const bool is_back = find_end(step.after.group(), id) != nullptr;
    const End* end = arrived != nullptr ? find_end(request->from, id) : nullptr;
    if (!is_back &&
        (end == nullptr || end->moves >= arrived->moves || std::ranges::none_of(end->names, has_arrived)))
      continue;
    return "session_outlived_its_end: session " + std::to_string(id.value) +
           (is_back ? " has come back" : " had ended in the group from which one of its names has arrived");
  }
  return std::nullopt;
}

void SessionEnds::record(const Transition& step) {
  const auto group = step.after.group();
  first_checked_.try_emplace(group, step.before.counters().session.next());
  for (const auto& event : step.applied.events) {
    const auto* ended = base::get_if<lock::SessionEnded>(&event);
    if (ended == nullptr) continue;
    const auto first = first_checked_.find(lock::owning_group_of(ended->session));
    if (first == first_checked_.end() || ended->session < first->second) continue;
    End end{step.before.placement()->moves, {}};
    if (const auto* session = step.before.state().sessions.find(ended->session)) {
      for (const auto& [sequence, name] : session->about) end.names.push_back(name);
    }
    ends_.try_emplace({group, ended->session}, std::move(end));
  }
}

const SessionEnds::End* SessionEnds::find_end(lock::GroupId group, lock::SessionId id) const {
  const auto end = ends_.find({group, id});
  return end == ends_.end() ? nullptr : &end->second;
}

}  // namespace check

#include "net/server/event_fields.hpp"

#include <utility>

#include "core/api/end_reason.hpp"
#include "core/base/overload.hpp"

namespace net {

namespace {

LogFields event_named(const char* name, LogFields fields) {
  fields.insert(fields.begin(), {"event", std::string(name)});
  return fields;
}

template <class Event>
LogFields hold_event(const char* name, const Event& event) {
  return event_named(name,
                     {{"name", event.name}, {"token", event.token.value}, {"session", event.session.value}});
}

LogFields members_event(const raft::Configuration& configuration) {
  std::vector<std::uint64_t> voters, learners, leaving, outgoing;
  for (const auto& member : configuration.members) {
    if (member.suffrage == raft::Suffrage::voter) voters.push_back(member.id.value);
    if (member.suffrage == raft::Suffrage::learner) learners.push_back(member.id.value);
    if (member.suffrage == raft::Suffrage::leaving) leaving.push_back(member.id.value);
    if (member.outgoing) outgoing.push_back(member.id.value);
  }
  return event_named(
      "members", {{"voters", voters}, {"learners", learners}, {"leaving", leaving}, {"outgoing", outgoing}});
}

LogFields lock_event(const lock::Event& event) {
  return base::visit(
      base::Overload{
          [](const lock::LockGranted& e) { return hold_event("lock_granted", e); },
          [](const lock::HoldEnded& e) {
            auto fields = hold_event("hold_ended", e);
            fields.push_back({"reason", std::string(lock::text_of(e.reason).name)});
            return fields;
          },
          [](const lock::StaleTokenRefused& e) { return hold_event("stale_token_refused", e); },
          [](const lock::StatusChanged& e) {
            return event_named("status_persisted",
                               {{"name", e.name}, {"state", e.state}, {"index", e.revision.value}});
          },
          [](const lock::SessionEnded& e) {
            return event_named("session_ended", {{"session", e.session.value},
                                                 {"reason", std::string(e.expired ? "expired" : "closed")}});
          },
          [](const auto&) { return LogFields(); }},
      event);
}

}  // namespace

LogFields log_fields(base::GroupId group, const node::Note& note) {
  auto fields = base::visit(
      base::Overload{[](const node::BecameLeader& n) {
                       return event_named("leader_elected", {{"term", n.term.value}});
                     },
                     [](const node::SteppedDown& n) {
                       return event_named("stepped_down", {{"term", n.term.value}});
                     },
                     [](const node::Reconfigured& n) { return members_event(n.configuration); },
                     [](const node::SnapshotSaved& n) {
                       return event_named("snapshot_saved", {{"index", n.meta.at.index.value}});
                     },
                     [](const node::SnapshotInstalled& n) {
                       return event_named("snapshot_installed", {{"index", n.meta.at.index.value}});
                     },
                     [](const node::SnapshotRefused& n) {
                       return event_named("snapshot_refused", {{"reason", n.why}});
                     },
                     [](const lock::Event& event) { return lock_event(event); },
                     [](const auto&) { return LogFields(); }},
      note);
  if (group && !fields.empty()) fields.push_back({"group", std::uint64_t{group.value}});
  return fields;
}

}  // namespace net

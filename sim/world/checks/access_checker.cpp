#include "sim/world/checks/access_checker.hpp"

#include <algorithm>

#include "core/api/footprint.hpp"
#include "core/base/overload.hpp"
#include "core/state/snapshot/message_codec.hpp"
#include "core/wire/codec.hpp"
#include "sim/invariants/key_rules.hpp"

namespace sim {

namespace {

std::string encode_signed(const lock::Identity& by, lock::Command command) {
  lock::sign(command, by);
  // The leader sets this field.
  auto* request = base::get_if<lock::Sequenced>(&command);
  auto* once = request != nullptr ? base::get_if<lock::Once>(&request->operation) : nullptr;
  if (once != nullptr && once->claim) once->claim->tenure = 0;
  return wire::encode(lock::kMessageCodec, std::vector{std::move(command)});
}

// Returns the command that a request adds to a log, or nullopt if it adds none.
std::optional<lock::Command> command_of(const lock::Request& request) {
  if (const auto* command = base::get_if<lock::Command>(&request)) return *command;
  const auto* admin = base::get_if<lock::Admin>(&request);
  if (!admin) return std::nullopt;
  if (const auto* configure = base::get_if<lock::Configure>(admin)) return *configure;
  if (const auto* change = base::get_if<lock::ChangePolicy>(admin)) return *change;
  if (const auto* end = base::get_if<lock::EndGracePeriod>(admin)) return *end;
  return std::nullopt;
}

// Returns the command without the fields that a server changes when it routes it to another group.
lock::Command as_routed(lock::Command command) {
  if (auto* renewal = base::get_if<lock::KeepAlive>(&command)) {
    renewal->acknowledged = {};
    renewal->announced.reset();
  }
  auto* sequenced = base::get_if<lock::Sequenced>(&command);
  if (sequenced == nullptr) return command;
  sequenced->refuse_if_apart = false;
  if (auto* transaction = base::get_if<lock::Transaction>(&sequenced->operation)) {
    for (auto& write : transaction->writes) {
      if (auto* put = base::get_if<lock::PutKey>(&write)) put->session = {};
    }
  }
  return command;
}

// Returns the command as a cluster of that level stores it, which drops the ignorable fields of later levels.
lock::Command as_stored(const lock::Command& command, base::Level level) {
  if (wire::level_needed(command) > level) return command;
  const auto bytes = wire::encode(lock::kMessageCodec, std::vector{command}, level);
  const auto stored = wire::decode_commands(lock::kMessageCodec, bytes, level);
  return stored.ok() ? stored.value().front() : command;
}

// Returns the sender of a command that a client composes in full. A server composes the others.
const lock::Identity* client_of(const lock::Command& command) {
  return base::visit(
      base::Overload{
          [](const lock::OpenSession& c) { return &c.by; }, [](const lock::KeepAlive& c) { return &c.by; },
          [](const lock::CloseSession& c) { return &c.by; }, [](const lock::Sequenced& c) { return &c.by; },
          [](const lock::Configure& c) { return &c.by; }, [](const lock::ChangePolicy& c) { return &c.by; },
          [](const lock::EndGracePeriod& c) { return &c.by; },
          [](const auto&) -> const lock::Identity* { return nullptr; }},
      command);
}

// Returns the name whose group produces the reply, or an empty name if any group can.
std::string deciding_name(const lock::Request& request, const lock::Reply& reply) {
  if (const auto* listing = base::get_if<lock::Listing>(&reply); listing && listing->names.size() == 1)
    return listing->names.front().name;
  // While a change of the rules spreads, any group that has it may refuse, also one that the name has left.
  if (base::holds_alternative<lock::Refused>(reply)) return "";
  const auto* query = base::get_if<lock::Query>(&request);
  return query == nullptr ? "" : lock::name_in(*query);
}

}  // namespace

void AccessChecker::fail(std::string what) {
  if (!error_) error_ = std::move(what);
}

// A reply is correct if it was correct at any index that the server's first group went through in this step.
std::optional<std::string> AccessChecker::check_with_local_rules(Place server, const auto& check) const {
  const auto& log = logs_.begin()->second;
  const auto [before, now] = replicas_.at({{}, server});
  if (before < log.first()) return std::nullopt;
  std::optional<std::string> error;
  for (auto index = before; index <= now; index = index.next()) {
    error = check(log.at(index));
    if (!error) break;
  }
  return error;
}

void AccessChecker::on_request(ConnectionNumber from, const wire::Frame& frame, const lock::Identity& by) {
  if (frame.type != wire::FrameType::request) return;
  const auto request = wire::decode_request(frame.payload, frame.level);
  if (!request.ok()) return;
  if (const auto command = command_of(request->request)) {
    for (const auto& form : {*command, as_stored(*command, base::kLevelBaseline)}) {
      submitted_.insert(encode_signed(by, form));
      submitted_.insert(encode_signed(by, as_routed(form)));
    }
    // A server reads a group's clock for a request by renewing its session there.
    if (const auto* sequenced = base::get_if<lock::Sequenced>(&*command))
      submitted_.insert(encode_signed(by, lock::KeepAlive{sequenced->session}));
  }
  const auto first = logs_.find({});
  calls_[{from, request->call}] = {by, request->request, request->consistency, ++tick_,
                                   first == logs_.end() ? raft::Index() : first->second.last()};
}

void AccessChecker::on_reply(Place server, ConnectionNumber to, const std::string& frame) {
  const auto reply =
      wire::decode_reply(std::string_view(frame).substr(wire::kHeaderBytes), wire::level_of_frame(frame));
  if (!reply.ok()) return;
  const auto call = calls_.find({to, reply->call});
  if (call == calls_.end()) return;
  replies_[server].push_back({call->second, reply->reply, reply->location});
  if (!lock::is_interim(reply->reply)) calls_.erase(call);
}

std::optional<std::string> AccessChecker::after_step(const Server& server,
                                                     const std::vector<base::GroupId>& stepped) {
  ++tick_;
  const auto replies = std::exchange(replies_[server.place()], {});
  // A reply or a message may come from a step on another loop, which its server has not reported yet.
  follow_first_group();
  if (replies.empty()) {
    for (const auto group : stepped) follow(server, group);
  } else {
    follow_other_groups();
  }
  for (const auto& sent : replies) {
    check_reply(server.place(), sent.call, sent.reply);
    const auto check_ranges = [&](const AccessLog::Version& version) {
      return check::check_ranges(*version.rules, version.stamp, sent.call.by, sent.reply, sent.location);
    };
    if (auto error = check_with_local_rules(server.place(), check_ranges)) fail(std::move(*error));
  }
  return error_;
}

void AccessChecker::follow_first_group() {
  for (const auto& server : servers_) {
    if (server->is_up()) follow(*server, {});
  }
}

void AccessChecker::follow_other_groups() {
  for (const auto& server : servers_) {
    if (!server->is_up()) continue;
    for (const auto& [group, replica] : server->replicas()) {
      if (group) follow(*server, group);
    }
  }
}

void AccessChecker::follow(const Server& server, base::GroupId group) {
  const auto* replica = server.replica(group);
  if (replica == nullptr) return;
  // A replica that joins a group has no state until it receives a snapshot, so it lags behind the whole log.
  if (group && replica->node().machine().placement() == nullptr) {
    if (const auto log = logs_.find(group); log != logs_.end()) log->second.mark_seen({}, {}, tick_);
    return;
  }
  const auto& node = replica->node();
  auto& log = logs_.try_emplace(group, node).first->second;
  const auto on_command = [&](raft::Index index, const lock::Command& command, const lock::Machine& machine) {
    check_sender(group, index, command, machine);
  };
  const auto on_error = [&](const std::string& what) {
    fail(group ? "group " + std::to_string(group.value) + ": " + what : what);
  };
  if (node.applied() > log.last()) log.follow(node, {logs_, tick_, on_command, on_error, counts_});
  auto& progress =
      replicas_.try_emplace({group, server.place()}, Progress{node.applied(), node.applied()}).first->second;
  // A replica that has restarted was at its former index until then.
  log.mark_seen(progress.now, progress.now, tick_);
  progress = {std::min(progress.now, node.applied()), node.applied()};
  log.mark_seen(progress.before, progress.now, tick_);
}

void AccessChecker::check_sender(base::GroupId group, raft::Index index, const lock::Command& command,
                                 const lock::Machine& machine) {
  const auto* by = client_of(command);
  if (by == nullptr) return;
  const auto encoded = encode_signed(*by, machine.placement() != nullptr ? as_routed(command) : command);
  if (!submitted_.contains(encoded))
    fail("entry " + std::to_string(index.value) + " of group " + std::to_string(group.value) +
         " contains a command that its account did not send");
  if (base::holds_alternative<lock::ChangePolicy>(command)) policy_changes_[encoded].push_back(index);
}

void AccessChecker::check_reply(Place server, const Call& call, const lock::Reply& reply) {
  const auto* change = base::get_if<lock::ChangePolicy>(base::get_if<lock::Admin>(&call.request));
  if (change != nullptr && base::holds_alternative<lock::PolicyChanged>(reply))
    check_propagation(call, *change);
  // The rows of a listing may come from groups with different versions of the rules.
  const auto* listing = base::get_if<lock::Listing>(&reply);
  if (logs_.size() > 1 && listing != nullptr && listing->names.size() > 1) {
    for (const auto& row : listing->names)
      check_reply(server, call, lock::Listing{{row}, false, listing->covers});
    return;
  }
  const bool has_groups = logs_.size() > 1 || servers_.at(server).node().machine().placement() != nullptr;
  const bool is_local = !has_groups && base::holds_alternative<lock::Query>(call.request);
  const auto check_read = [&](const AccessLog::Version& version) {
    return check::check_read(*version.rules, version.stamp, call.by, call.request, reply);
  };
  if (auto error = is_local ? check_with_local_rules(server, check_read) : check_remote_reply(call, reply))
    fail(std::move(*error));
}

// The reply may have been forwarded. It is correct if it was correct for any replica that can have sent it.
std::optional<std::string> AccessChecker::check_remote_reply(const Call& call,
                                                             const lock::Reply& reply) const {
  const auto name = deciding_name(call.request, reply);
  const auto* changes = base::get_if<lock::Changes>(&reply);
  // A watch ends before it reports an entry that withdraws its right.
  const auto position = changes != nullptr && !changes->changes.empty() ? changes->changes.back().index : 0;
  std::optional<std::string> error;
  for (const auto& [group, log] : logs_) {
    if (position != 0 && lock::group_at(position) != group) continue;
    const auto oldest = std::max(log.first().value, lock::index_at(position));
    for (auto index = log.last().value + 1; index-- > oldest;) {
      const auto& version = log.at(raft::Index(index));
      if (!may_have_served(group, raft::Index(index), call)) continue;
      if (!name.empty() && version.shards->other_owner(name)) continue;
      auto found = check::check_read(*version.rules, version.stamp, call.by, call.request, reply);
      if (!found) return std::nullopt;
      if (!error) error = std::move(found);
    }
    // The rules of a replica that has not reached the first known index are unknown.
    if (!is_confirmed(call) && log.lagged_at() > call.arrived_at) return std::nullopt;
  }
  return error;
}

bool AccessChecker::is_confirmed(const Call& call) {
  return base::holds_alternative<lock::Query>(call.request) &&
         call.consistency == lock::Consistency::linearizable;
}

bool AccessChecker::may_have_served(base::GroupId group, raft::Index index, const Call& call) const {
  const auto& log = logs_.at(group);
  // A confirmed read sees every entry that was applied before it arrived.
  if (is_confirmed(call)) return index == log.last() || log.at(index.next()).applied_at > call.arrived_at;
  return log.at(index).seen_at > call.arrived_at;
}

// A change of the rules is confirmed only after every group has applied it.
void AccessChecker::check_propagation(const Call& call, const lock::ChangePolicy& change) {
  const auto& indexes = policy_changes_[encode_signed(call.by, change)];
  const auto applied = std::ranges::upper_bound(indexes, call.first_group_at_arrival);
  if (applied == indexes.end()) return;
  const auto* first = logs_.begin()->second.machine().placement();
  for (const auto& [group, log] : logs_) {
    if (first != nullptr && first->is_gone(group)) continue;
    if (log.rules_index() && *log.rules_index() < *applied)
      fail("the change of the rules in entry " + std::to_string(applied->value) +
           " was confirmed before group " + std::to_string(group.value) + " had applied it");
  }
}

void AccessChecker::on_new_cluster() {
  logs_.clear();
  replicas_.clear();
  policy_changes_.clear();
  calls_.clear();
  replies_.clear();
}

void AccessChecker::count_into(Coverage& coverage) const {
  for (const auto& [counter, times] : counts_) count(coverage, counter, times);
}

}  // namespace sim

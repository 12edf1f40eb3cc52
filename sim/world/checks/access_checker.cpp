#include "sim/world/checks/access_checker.hpp"

#include <algorithm>

#include "core/base/check.hpp"
#include "sim/world/cluster/run_context.hpp"

namespace sim {

namespace {

std::string encode_signed(const lock::Identity& by, lock::Command command) {
  lock::sign(command, by);
  return wire::encode(std::vector{std::move(command)});
}

// Returns the command that a request adds to the log, or nullopt if it adds none.
std::optional<lock::Command> command_of(const lock::Request& request) {
  if (const auto* command = base::get_if<lock::Command>(&request)) return *command;
  const auto* admin = base::get_if<lock::Admin>(&request);
  if (!admin) return std::nullopt;
  if (const auto* configure = base::get_if<lock::Configure>(admin)) return *configure;
  if (const auto* change = base::get_if<lock::ChangePolicy>(admin)) return *change;
  return std::nullopt;
}

}  // namespace

void AccessChecker::fail(std::string what) {
  if (!error_) error_ = std::move(what);
}

void AccessChecker::apply(lock::LogTime stamp, const lock::Command* command) {
  const auto before = machine_;
  const auto applied = machine_.apply(stamp, command ? std::vector{*command} : std::vector<lock::Command>());
  if (auto found = permissions_.check_applied(stamp, command, applied, before, machine_))
    fail(std::move(*found));
}

void AccessChecker::on_commit(const raft::Entry& entry) {
  CHECK(entry.at.index == applied().next());
  apply(entry.stamp, nullptr);
  if (const auto* bytes = base::get_if<raft::Command>(&entry.payload)) {
    const auto commands = wire::decode_commands(bytes->bytes.view(), machine_.level());
    CHECK(commands.ok());
    for (const auto& command : commands.value()) {
      // The log of level 1 does not record the caller.
      const bool is_signed =
          machine_.level() > base::kLevelFirst && !base::holds_alternative<lock::Recover>(command);
      if (is_signed && !submitted_.contains(wire::encode(std::vector{command})))
        fail("entry " + std::to_string(entry.at.index.value) +
             " contains a command that its account did not send");
      apply(entry.stamp, &command);
    }
  }
  const auto* configuration = base::get_if<raft::Configuration>(&entry.payload);
  if (configuration && configuration->level > machine_.level()) machine_.raise(configuration->level);
  rules_.push_back({entry.stamp, permissions_.rules()});
}

void AccessChecker::on_request(Place server, ConnectionNumber from, const wire::Frame& frame,
                               const lock::Identity& by) {
  if (frame.type != wire::FrameType::request) return;
  const auto request = wire::decode_request(frame.payload, frame.level);
  if (!request.ok()) return;
  if (const auto command = command_of(request->request)) submitted_.insert(encode_signed(by, *command));
  calls_[{from, request->call}] = {by, request->request, applied_[server], request->pass_on};
}

void AccessChecker::on_reply(Place server, ConnectionNumber to, const std::string& frame) {
  const auto reply =
      wire::decode_reply(std::string_view(frame).substr(wire::kHeaderBytes), wire::level_of_frame(frame));
  if (!reply.ok()) return;
  const auto call = calls_.find({to, reply->call});
  if (call == calls_.end()) return;
  replies_[server].push_back({call->second, reply->reply});
  if (!lock::is_interim(reply->reply)) calls_.erase(call);
}

std::optional<std::string> AccessChecker::after_step(Place server, const node::Node& node) {
  const auto now = node.applied();
  const auto before = std::min(std::exchange(applied_[server], now), now);
  for (const auto& sent : std::exchange(replies_[server], {})) check_reply(sent, before, now);
  // The checks run on a copy of the state, so the copy is compared with the servers' state at intervals.
  constexpr std::uint64_t kInterval = 64;
  if (error_ || now != applied() || now.value < compared_.value + kInterval) return error_;
  compared_ = now;
  if (node.machine().digest() == machine_.digest()) return std::nullopt;
  return server_name(server) + " has a state after entry " + std::to_string(now.value) +
         " that differs from a replay of its log";
}

// A reply is correct if it was correct at any index during the step. An admin request may also be checked by
// the rules at the time when it arrived.
void AccessChecker::check_reply(const SentReply& sent, raft::Index before, raft::Index now) {
  const bool is_admin = base::holds_alternative<lock::Admin>(sent.call.request);
  // The reply may come from the leader, which is ahead of this server.
  if (sent.call.pass_on) now = std::max(now, this->applied());
  auto at = is_admin ? std::min(sent.call.applied_before, before) : before;
  std::optional<std::string> error;
  for (; at <= now; at = at.next()) {
    const auto then = at == raft::Index(0) ? RulesAtIndex{{}, std::make_shared<check::PermissionRules>()}
                                           : rules_.at(at.value - 1);
    error = check::check_read(*then.rules, then.stamp, sent.call.by, sent.call.request, sent.reply);
    if (!error) return;
  }
  fail(*error);
}

void AccessChecker::count_into(Coverage& coverage) const {
  for (const auto& [counter, times] : permissions_.tried()) count(coverage, counter.c_str(), times);
}

}  // namespace sim

#include "sim/world/checks/access_checker.hpp"

#include <algorithm>

#include "core/base/check.hpp"
#include "core/base/overload.hpp"

namespace sim {

namespace {

std::string in_the_name_of(const lock::Identity& by, lock::Command command) {
  lock::sign(command, by);
  return wire::encode(std::vector{std::move(command)});
}

// As it goes into the log; nothing: it doesn't.
std::optional<lock::Command> command_of(const lock::Request& request) {
  if (const auto* command = base::get_if<lock::Command>(&request)) return *command;
  const auto* admin = base::get_if<lock::Admin>(&request);
  if (!admin) return std::nullopt;
  if (const auto* configure = base::get_if<lock::Configure>(admin)) return *configure;
  if (const auto* change = base::get_if<lock::ChangePolicy>(admin)) return *change;
  return std::nullopt;
}

}  // namespace

void AccessWatch::complain(std::string what) {
  if (!wrong_) wrong_ = std::move(what);
}

void AccessWatch::carry_out(lock::LogTime stamp, const lock::Command* command) {
  const auto before = machine_;
  const auto applied = machine_.apply(stamp, command ? std::vector{*command} : std::vector<lock::Command>());
  if (auto found = permissions_.carried_out(stamp, command, applied, before, machine_))
    complain(std::move(*found));
}

void AccessWatch::committed(const raft::Entry& entry) {
  CHECK(entry.at.index == applied().next());
  carry_out(entry.stamp, nullptr);
  if (const auto* bytes = base::get_if<raft::Command>(&entry.payload)) {
    const auto commands = wire::decode_commands(bytes->bytes.view(), machine_.level());
    CHECK(commands.ok());
    for (const auto& command : commands.value()) {
      // The first level's log doesn't tell who asked.
      const bool is_signed =
          machine_.level() > base::kLevelFirst && !base::holds_alternative<lock::Recover>(command);
      if (is_signed && !submitted_.contains(wire::encode(std::vector{command})))
        complain("entry " + std::to_string(entry.at.index.value) +
                 " has a command in the name of somebody who hasn't asked for it");
      carry_out(entry.stamp, &command);
    }
  }
  const auto* configuration = base::get_if<raft::Configuration>(&entry.payload);
  if (configuration && configuration->level > machine_.level()) machine_.raise(configuration->level);
  moments_.push_back({entry.stamp, permissions_.rules()});
}

void AccessWatch::asked(Place server, ConnectionNumber from, const wire::Frame& frame,
                        const lock::Identity& by) {
  if (frame.type != wire::FrameType::request) return;
  const auto request = wire::decode_request(frame.payload, frame.level);
  if (!request.ok()) return;
  if (const auto command = command_of(request->request)) submitted_.insert(in_the_name_of(by, *command));
  calls_[{from, request->call}] = {by, request->request, applied_[server], request->pass_on};
}

void AccessWatch::answered(Place server, ConnectionNumber to, const std::string& frame) {
  const auto reply =
      wire::decode_reply(std::string_view(frame).substr(wire::kHeaderBytes), wire::level_of_frame(frame));
  if (!reply.ok()) return;
  const auto call = calls_.find({to, reply->call});
  if (call == calls_.end()) return;
  told_[server].push_back({call->second, reply->reply});
  if (!lock::is_interim(reply->reply)) calls_.erase(call);
}

void AccessWatch::stepped(Place server, raft::Index applied) {
  const auto before = std::min(std::exchange(applied_[server], applied), applied);
  for (const auto& told : std::exchange(told_[server], {})) judge(told, before, applied);
}

// It is right where it was at some moment of the step. What operators ask was allowed when it was begun.
void AccessWatch::judge(const Told& told, raft::Index before, raft::Index now) {
  const bool is_admin = base::holds_alternative<lock::Admin>(told.call.request);
  // The leader may have answered, which is ahead.
  if (told.call.pass_on) now = std::max(now, this->applied());
  auto at = is_admin ? std::min(told.call.asked_at, before) : before;
  std::optional<std::string> wrong;
  for (; at <= now; at = at.next()) {
    const auto moment = at == raft::Index(0) ? Moment{{}, std::make_shared<check::PermissionRules>()}
                                             : moments_.at(at.value - 1);
    wrong = check::judge_read(*moment.rules, moment.stamp, told.call.by, told.call.request, told.reply);
    if (!wrong) return;
  }
  complain(*wrong);
}

void AccessWatch::count_into(Coverage& coverage) const {
  for (const auto& [counter, times] : permissions_.tried()) count(coverage, counter.c_str(), times);
}

}  // namespace sim

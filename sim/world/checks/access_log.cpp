#include "sim/world/checks/access_log.hpp"

#include <algorithm>
#include <utility>

#include "core/base/check.hpp"
#include "core/state/snapshot/message_codec.hpp"
#include "core/state/types/group_message.hpp"
#include "core/wire/codec.hpp"
#include "sim/world/checks/log_replay.hpp"

namespace sim {

namespace {

// Each message between groups is checked on its own, because it may change the rules for the next.
std::vector<lock::Command> with_single_messages(const std::vector<lock::Command>& commands) {
  std::vector<lock::Command> singles;
  for (const auto& command : commands) {
    const auto* delivery = base::get_if<lock::ReceiveMessages>(&command);
    if (delivery == nullptr || delivery->messages.size() < 2) {
      singles.push_back(command);
      continue;
    }
    for (std::size_t i = 0; i < delivery->messages.size(); ++i)
      singles.emplace_back(
          lock::ReceiveMessages{delivery->from, delivery->first + i, {delivery->messages[i]}});
  }
  return singles;
}

}  // namespace

void AccessLog::begin_with(const node::Node& node) {
  machine_ = node.machine();
  permissions_ = check::Permissions(machine_);
  shards_ = std::make_shared<const lock::ShardState>(machine_.shards());
  first_ = compared_ = node.applied();
  versions_ = {{machine_.stamp(), permissions_.rules(), shards_}};
  rules_index_.reset();
  if (machine_.placement() == nullptr) return;
  for (const auto& [to, outbox] : machine_.placement()->outboxes) note_sent_rules({to}, {});
}

void AccessLog::follow(const node::Node& node, const Context& context) {
  const auto& log = node.raft().log();
  // The replica has compacted entries that the checker has not seen.
  if (last() < node.applied() && last().next() < log.first_index()) begin_with(node);
  while (last() < node.applied()) replay(log.at(last().next()), context);
  // The checks run on a copy of the state, so the copy is compared with the replicas' state at intervals.
  constexpr std::uint64_t kInterval = 64;
  if (node.applied() != last() || last().value < compared_.value + kInterval) return;
  compared_ = last();
  if (node.machine().digest() != machine_.digest())
    context.fail("the state after entry " + std::to_string(last().value) +
                 " differs from a replay of the log");
}

void AccessLog::replay(const raft::Entry& entry, const Context& context) {
  std::vector<lock::Command> commands;
  if (const auto* bytes = base::get_if<raft::Command>(&entry.payload)) {
    auto decoded = wire::decode_commands(lock::kMessageCodec, bytes->bytes.view(), machine_.level());
    CHECK(decoded.ok());
    commands = std::move(decoded).value();
  }
  auto whole = machine_;
  apply(entry.stamp, nullptr, context);
  for (const auto& command : with_single_messages(commands)) {
    context.on_command(entry.at.index, command, machine_);
    const auto named = with_session_id(machine_, command);
    apply(entry.stamp, &named, context);
  }
  // The commands of an entry share one budget for deadlock searches, which they do not if applied singly.
  if (std::exchange(has_found_deadlock_, false)) {
    whole.apply(entry.stamp, commands);
    if (whole.digest() != machine_.digest()) {
      machine_ = std::move(whole);
      permissions_.adopt_owners(machine_);
    }
  }
  const auto* configuration = base::get_if<raft::Configuration>(&entry.payload);
  if (configuration != nullptr && configuration->level > machine_.level())
    note_sent_rules(machine_.raise(configuration->level), {permissions_.rules(), entry.at.index});
  versions_.push_back({entry.stamp, permissions_.rules(), shards_, context.now});
}

void AccessLog::apply(lock::LogTime stamp, const lock::Command* command, const Context& context) {
  const auto before = machine_;
  const auto applied = machine_.apply(stamp, command ? std::vector{*command} : std::vector<lock::Command>());
  if (const auto* delivery = base::get_if<lock::ReceiveMessages>(command)) {
    const auto received = [&](const lock::Machine& machine) {
      const auto* placement = machine.placement();
      return placement && placement->received.contains(delivery->from)
                 ? placement->received.at(delivery->from)
                 : 0;
    };
    if (received(machine_) != received(before)) prepare_for(*delivery, context);
  }
  if (auto error = permissions_.check_applied(stamp, command, applied, before, machine_))
    context.fail(std::move(*error));
  for (const auto& [counter, times] : permissions_.take_counts()) context.counts[counter] += times;
  has_found_deadlock_ |= std::ranges::any_of(applied.answers, [](const lock::Answer& answer) {
    return base::holds_alternative<lock::Deadlock>(answer.reply);
  });
  if (!applied.left.empty() || !applied.came.empty())
    shards_ = std::make_shared<const lock::ShardState>(machine_.shards());
  note_sent_rules(applied.written_to, {permissions_.rules(), last().next()});
}

// Rules and owners are taken from the checker's record of the sender, not from the message.
void AccessLog::prepare_for(const lock::ReceiveMessages& delivery, const Context& context) {
  const auto& message = delivery.messages.front()->what;
  const auto sender = context.logs.find(delivery.from);
  const AccessLog* from = sender == context.logs.end() ? nullptr : &sender->second;
  if (const auto* exported = base::get_if<lock::RangeExported>(&message))
    permissions_.import(exported->part, from ? &from->permissions_ : nullptr);
  const auto* changed = base::get_if<lock::RulesChanged>(&message);
  if (changed == nullptr) return;
  SentRules sent;
  if (from != nullptr && from->sent_rules_.contains(machine_.group())) {
    const auto& all = from->sent_rules_.at(machine_.group());
    if (const auto found = all.lower_bound(delivery.first); found != all.end()) sent = found->second;
  }
  rules_index_ = sent.rules ? std::optional(sent.index) : std::nullopt;
  permissions_.set_rules(
      sent.rules ? sent.rules->as_received(*permissions_.rules(), changed->stamp, machine_.stamp())
                 : check::PermissionRules(machine_.policy().state()));
}

void AccessLog::note_sent_rules(const std::vector<base::GroupId>& groups, const SentRules& sent) {
  if (machine_.group()) return;
  for (const auto to : groups) {
    const auto& [last, waiting] = machine_.placement()->outboxes.at(to);
    sent_rules_[to].emplace(last, sent);
    // Newer rules may have taken the place of the newest ones that were waiting.
    const auto newest = std::find_if(waiting.rbegin(), waiting.rend(), lock::carries_rules);
    if (newest != waiting.rend() && sent.rules &&
        std::any_of(std::next(newest), waiting.rend(), lock::carries_rules))
      sent_rules_[to][last - static_cast<std::uint64_t>(newest - waiting.rbegin())] = sent;
  }
}

void AccessLog::mark_seen(raft::Index from, raft::Index to, AccessTick now) {
  if (from < first_) lagged_at_ = now;
  for (auto index = std::max(from, first_); index <= std::min(to, last()); index = index.next())
    versions_[index.value - first_.value].seen_at = now;
}

}  // namespace sim

#include "core/redis/blocked_command.hpp"

#include <algorithm>
#include <utility>

namespace redis {
namespace {

// The second key of these two commands is their destination.
bool is_move(const std::string& name) {
  return name == "BLMOVE" || name == "BRPOPLPUSH";
}

std::string_view awaited_type(const std::string& name) {
  return name.starts_with("BZ") ? "zset" : "list";
}

}  // namespace

Reply retry_blocked(TransactionBuffer& buffer, Arguments args, const Timing& timing) {
  const auto name = to_upper(args.front());
  const Command& command = *find_command(name);
  const auto first = args.begin() + (command.key_count_at > 0 ? command.key_count_at + 1 : command.first_key);
  const auto last = first + (is_move(name) ? 1 : std::ssize(keys_of(command, args)));
  const auto ready = std::find_if(first, last, [&](const std::string& key) {
    const auto& value = buffer.read(key).value;
    return value && type_of(*value) == awaited_type(name);
  });
  if (ready == last) return {NilArray{}};
  std::iter_swap(first, ready);
  return command.run(buffer, args, timing);
}

bool BlockedQueues::enter(const Awaited& awaited, BlockedCommand* command) {
  auto& queue = queues_[awaited];
  queue.push_back(command);
  return queue.size() == 1;
}

BlockedCommand* BlockedQueues::leave(const Awaited& awaited, BlockedCommand* command) {
  const auto queue = queues_.find(awaited);
  const bool was_first = queue->second.front() == command;
  queue->second.erase(std::ranges::find(queue->second, command));
  if (queue->second.empty()) return queues_.erase(queue), nullptr;
  return was_first ? queue->second.front() : nullptr;
}

BlockedCommand::BlockedCommand(client::EventLoop& loop, client::Driver& client, BlockedQueues& queues,
                               std::optional<std::chrono::milliseconds> timeout, Callbacks callbacks)
    : loop_(loop),
      client_(client),
      queues_(queues),
      callbacks_(std::move(callbacks)),
      timeout_(timeout),
      timer_(loop.make_timer()) {
  ++queues_.commands;
}

BlockedCommand::~BlockedCommand() {
  --queues_.commands;
  for (const auto watch : watches_) client_.give_up(watch);
  for (const auto& key : keys_) {
    BlockedCommand* next = queues_.leave({key, type_}, this);
    if (!next) continue;
    // This command may have left data for the next one.
    loop_.post([weak = next->weak_from_this(), key] {
      const auto successor = weak.lock();
      if (!successor) return;
      successor->watch(key);
      successor->retry();
    });
  }
}

void BlockedCommand::begin(const std::string& name, const std::vector<std::string>& keys) {
  if (timeout_) {
    timer_->start(*timeout_, [weak = weak_from_this()] {
      const auto self = weak.lock();
      if (!self) return;
      self->is_timed_out_ = true;
      if (!self->is_running_) self->callbacks_.timed_out();
    });
  }
  type_ = awaited_type(name);
  keys_ = keys;
  if (is_move(name)) keys_.resize(1);
  std::ranges::sort(keys_);
  keys_.erase(std::unique(keys_.begin(), keys_.end()), keys_.end());
  for (const auto& key : keys_) {
    if (queues_.enter({key, type_}, this)) watch(key);
  }
}

void BlockedCommand::watch(const std::string& key) {
  const std::weak_ptr<BlockedCommand> weak = weak_from_this();
  const auto on_change = [weak](const lock::Reply&) {
    // The first reply only confirms the watch, but data may have arrived before it.
    if (const auto self = weak.lock()) self->retry();
  };
  watches_.push_back(client_.begin(
      lock::Query(lock::Watch{lock::scoped(key), {}}), std::nullopt,
      [weak](const client::Finished& finished) {
        const auto self = weak.lock();
        if (!self) return;
        self->refusal_ = finished.outcome;
        if (!self->is_running_) self->callbacks_.refused(finished.outcome);
      },
      {}, lock::Consistency::linearizable, on_change));
}

void BlockedCommand::retry() {
  has_changed_ = is_running_;
  if (is_running_) return;
  is_running_ = true;
  callbacks_.retry();
}

void BlockedCommand::found_nothing() {
  is_running_ = false;
  if (refusal_) return callbacks_.refused(*refusal_);
  if (is_timed_out_) return callbacks_.timed_out();
  if (has_changed_) retry();
}

}  // namespace redis

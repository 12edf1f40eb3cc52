#include "core/redis/execution.hpp"

#include <algorithm>
#include <utility>

namespace redis {

void WriteCache::remember(TransactionBuffer::Known known) {
  const auto* text = base::get_if<std::string>(known.value.get());
  if (!text || text->size() > kBytesMax) return forget(known.key);
  if (keys_.size() >= kKeysMax && !keys_.contains(known.key)) keys_.erase(keys_.begin());
  auto key = known.key;
  keys_.insert_or_assign(std::move(key), std::move(known));
}

const TransactionBuffer::Known* WriteCache::find(const std::string& key) const {
  const auto at = keys_.find(key);
  return at == keys_.end() ? nullptr : &at->second;
}

std::size_t WriteCache::memory() const {
  std::size_t bytes = 0;
  for (const auto& entry : keys_)
    bytes += sizeof(entry) + 2 * entry.first.size() + sizeof(Value) + memory_of(*entry.second.value);
  return bytes;
}

namespace {

// A command has this much for all its runs, however often it restarts to read a key.
constexpr std::chrono::milliseconds kCpuTimeMax{500};

// After this many conflicts a command reserves its keys. The time doubles with each further conflict, until
// it is enough for the command to read and run.
constexpr int kConflictsBeforeReserving = 2;
constexpr lock::Millis kFirstReservation{50};

lock::Millis reservation_after(int conflicts) {
  if (conflicts < kConflictsBeforeReserving) return lock::Millis(0);
  return kFirstReservation * (1 << std::min(conflicts - kConflictsBeforeReserving, 8));
}

Reply key_is_busy() {
  return {Failure{"BUSY timed out waiting for other commands on the key; nothing was written"}};
}

// Returns the first key whose token the reply waits for.
std::optional<std::string> key_of_pending_token(const Reply& result) {
  if (const auto* pending = base::get_if<PendingToken>(&result.value)) return pending->key;
  const auto* array = base::get_if<Array>(&result.value);
  for (std::size_t i = 0; array && i < array->items.size(); ++i) {
    if (auto key = key_of_pending_token(array->items[i])) return key;
  }
  return std::nullopt;
}

void fill_in_tokens(Reply& result, const std::vector<TransactionBuffer::Known>& known) {
  if (auto* array = base::get_if<Array>(&result.value)) {
    for (auto& item : array->items) fill_in_tokens(item, known);
  }
  const auto* pending = base::get_if<PendingToken>(&result.value);
  if (!pending) return;
  const auto at = std::ranges::find(known, pending->key, &TransactionBuffer::Known::key);
  // A MULTI may have erased the key again.
  result = at == known.end() ? Reply{Nil{}} : Reply{static_cast<std::int64_t>(at->revision.value)};
}

}  // namespace

Execution::Execution(Shared& shared, std::shared_ptr<CommandCalls> calls, WriteCache& cache, Request request,
                     Done done)
    : shared_(shared),
      calls_(std::move(calls)),
      cache_(cache),
      request_(std::move(request)),
      done_(std::move(done)) {}

void Execution::begin_attempt() {
  timing_.seed = ++shared_.last_seed;
  reads_ = 0;
  for (const auto& [name, condition] : request_.watched) buffer_.expect(condition);
}

void Execution::await_clock() {
  calls_->on_deadline([weak = weak_from_this()] {
    if (const auto self = weak.lock()) self->end(failure_of(client::TimedOut{}));
  });
  shared_.clock.when_ready([weak = weak_from_this()] {
    const auto self = weak.lock();
    if (!self || !self->done_) return;
    self->calls_->on_deadline({});
    self->begin();
  });
}

void Execution::begin() {
  if (request_.needs_clock && !shared_.clock.is_ready()) return await_clock();
  begin_attempt();
  const auto is_known = [&](const auto& key) { return cache_.find(key) || key == request_.assumed_absent; };
  // One query reads all keys, so the cache helps only if it has all. A conflict on a watched key must not be
  // due to an outdated assumption.
  if (!request_.watched.empty() || !std::ranges::all_of(request_.keys, is_known)) return read(request_.keys);
  for (const auto& key : request_.keys) {
    const auto* known = cache_.find(key);
    known ? buffer_.assume(key, *known->value, known->revision) : buffer_.assume(key, std::nullopt, {});
  }
  run();
}

void Execution::abandon() {
  done_ = {};
  leave_queue();
}

void Execution::read(std::vector<std::string> keys) {
  std::ranges::sort(keys);
  keys.erase(std::unique(keys.begin(), keys.end()), keys.end());
  const auto known = buffer_.names();
  std::erase_if(keys, [&](const std::string& key) { return std::ranges::binary_search(known, key); });
  if (keys.empty()) return run();
  if (known.size() + keys.size() > lock::kTransactionPartsMax) return end(transaction_too_large());
  read_from_cluster(
      keys, std::ranges::all_of(keys, [&](const auto& key) { return shared_.collections.contains(key); }));
}

void Execution::read_from_cluster(const std::vector<std::string>& keys, bool without_values) {
  read_keys(calls_, keys, without_values,
            [self = shared_from_this(), keys, without_values](const KeysRead& read) {
              if (read.failure) return self->end(*read.failure);
              const auto lacks_value = [&](const auto& key) {
                return key.second.view && !self->shared_.collections.find(*key.second.view);
              };
              if (without_values && std::ranges::any_of(read.keys, lacks_value))
                return self->read_from_cluster(keys, false);
              self->load(read);
            });
}

void Execution::load(const KeysRead& read) {
  reads_ += read.is_snapshot ? 1 : 2;
  try {
    for (const auto& [name, key] : read.keys) {
      if (!key.view) shared_.collections.forget(name);
      key.view ? buffer_.load(name, *key.view, shared_.collections.decode(*key.view))
               : buffer_.load(name, nullptr);
    }
  } catch (const LimitExceeded& too_large) {
    return end(too_large.reply);
  }
  run();
}

void Execution::list(const std::string& prefix, const std::string& from, bool with_types) {
  if (!calls_->keep(buffer_.memory() + listing_.memory)) return end(no_memory_share());
  auto range = lock::beginning_with(prefix);
  if (!from.empty()) range.first = from;
  calls_->begin(lock::Query(lock::GetKeys{std::move(range), 0, !with_types}),
                [self = shared_from_this(), prefix, with_types](const client::Finished& finished) {
                  const auto* page = reply_as<lock::Keys>(finished);
                  if (!page) return self->end(failure_of(finished.outcome));
                  for (const auto& view : page->keys) self->listing_.add(view, with_types);
                  if (page->more) return self->list(prefix, page->keys.back().key + '\0', with_types);
                  ++self->reads_;
                  self->buffer_.load(prefix, std::exchange(self->listing_, {}));
                  self->run();
                });
}

// The clock is read after the keys, so that TIME is later than that of the commands that have written them.
// A restart keeps its time, because the name of the missing key may depend on it.
void Execution::read_clock() {
  if (std::exchange(is_restart_, false)) return;
  const auto time_us = shared_.clock.reserve(request_.commands).count();
  timing_.now_ms = time_us / 1'000;
  timing_.offset_us = time_us % 1'000;
}

void Execution::run() {
  read_clock();
  // A run has a second copy of the buffer, to roll back to.
  if (!calls_->keep(2 * buffer_.memory())) return end(no_memory_share());
  buffer_.select(request_.database_prefix);
  const auto before = buffer_.saved();
  const auto begun = shared_.cpu_clock.thread_time();
  timing_.cpu_deadline = begun + kCpuTimeMax - cpu_used_;
  next_cpu_reading_ = shared_.cpu_clock.coarse_time() + kCpuTimeMax - cpu_used_;
  buffer_.limit_time([this] { check_cpu_time(); });
  const auto discard_run = [&] {
    cpu_used_ += shared_.cpu_clock.thread_time() - begun;
    buffer_.restore(before);
  };
  try {
    auto result = request_.run(buffer_, Timing(timing_));
    // The reply is kept during the commit, and is then copied into the connection's output.
    if (!calls_->keep(buffer_.memory() + 2 * memory_of(result))) throw LimitExceeded{no_memory_share()};
    if (buffer_.has_changes()) return commit(std::move(result));
    if ((reads_ <= 1 || !request_.is_atomic) && !buffer_.needs_validation()) return end(std::move(result));
    // Nothing is written that would show whether the assumptions hold.
    if (!read_assumed()) commit(std::move(result));
  } catch (const LimitExceeded& exceeded) {
    discard_run();
    // An outdated assumption may be what led to the limit.
    if (!read_assumed()) end(exceeded.reply);
  } catch (const TransactionBuffer::Missing& missing) {
    discard_run();
    is_restart_ = true;
    const auto& prefix = buffer_.database_prefix();
    if (missing.is_prefix) return list(prefix + missing.key, {}, missing.needs_types);
    std::vector keys{prefix + missing.key};
    buffer_.forget(keys.front());
    for (const auto& key : missing.others) keys.push_back(prefix + key);
    read(std::move(keys));
  }
}

void Execution::check_cpu_time() {
  const auto now = shared_.cpu_clock.coarse_time();
  if (now < next_cpu_reading_) return;
  const auto left = timing_.cpu_deadline - shared_.cpu_clock.thread_time();
  next_cpu_reading_ = now + left;
  if (left > left.zero()) return;
  throw LimitExceeded{error("command took too long: the limit is " + std::to_string(kCpuTimeMax.count()) +
                            " ms of CPU time; nothing was written")};
}

bool Execution::read_assumed() {
  const auto assumed = buffer_.assumed();
  if (assumed.empty()) return false;
  for (const auto& key : assumed) buffer_.forget(key);
  read(assumed);
  return true;
}

void Execution::commit(Reply result) {
  buffer_.write_last(key_of_pending_token(result));
  auto transaction = buffer_.transaction();
  // Its keys have been read, so only its size can be invalid.
  if (const auto status = lock::check(transaction); !status) return end({Failure{"OOM " + status.error()}});
  transaction.reserve_for = reservation_after(conflicts_);
  reserved_.reset();
  calls_->begin(lock::Operation(std::move(transaction)),
                [self = shared_from_this(), result = std::move(result)](const client::Finished& finished) {
                  self->committed(finished, result);
                });
}

void Execution::committed(const client::Finished& finished, Reply result) {
  if (const auto* conflict = reply_as<lock::Conflict>(finished)) {
    if (conflicts_++ >= kConflictsBeforeReserving && !conflict->key.empty()) reserved_ = conflict->key;
    const auto watched = request_.watched.find(conflict->key);
    if (watched != request_.watched.end() &&
        (!conflict->actual || watched->second.revision != conflict->actual))
      return end({NilArray{}});
    if (request_.is_shared && conflicts_ > 2 * kConflictsBeforeReserving) return end(key_is_busy());
    return retry_after_conflict(conflict->key);
  }
  // Nothing was applied, and the next attempt opens a new session.
  if (reply_as<lock::SessionExpired>(finished)) return commit(std::move(result));
  for (const auto& key : buffer_.names()) cache_.forget(key);
  const auto* committed = reply_as<lock::Committed>(finished);
  if (!committed) {
    const bool only_reads =
        !buffer_.has_changes() && base::holds_alternative<client::Unknown>(finished.outcome);
    may_have_written_ = !only_reads && !reply_as<lock::Refused>(finished) &&
                        !base::holds_alternative<client::TimedOut>(finished.outcome);
    return end(failure_of(only_reads ? client::TimedOut{} : finished.outcome));
  }
  const auto known = buffer_.known_after(*committed);
  for (const auto& written : known)
    shared_.collections.remember(written.key, written.revision, written.value);
  fill_in_tokens(result, known);
  for (const auto& one : known) cache_.remember(one);
  end(std::move(result));
}

// Reads all keys again, after the commands that conflicted on this key earlier.
void Execution::retry_after_conflict(const std::string& key) {
  auto keys = buffer_.names();
  for (const auto& name : keys) cache_.forget(name);
  buffer_.clear();
  calls_->keep(0);
  ++shared_.counters.retries;
  const auto retry = [self = shared_from_this(), keys = std::move(keys)] {
    self->is_queue_head_ = true;
    if (!self->done_) return self->leave_queue();
    self->calls_->on_deadline({});
    self->begin_attempt();
    self->read(keys);
  };
  if (queued_at_) return retry();
  queued_at_ = key;
  calls_->on_deadline([weak = weak_from_this()] {
    if (const auto self = weak.lock()) self->end(key_is_busy());
  });
  shared_.retry_queues.enter(key, retry);
}

void Execution::end(Reply result) {
  // Any transaction of the session ends its reservation.
  if (reserved_) calls_->send_and_forget(lock::Operation(lock::Transaction{{{*reserved_, {}}}, {}, {}}));
  const auto done = std::exchange(done_, {});
  leave_queue();
  // The session keeps this object until its next command, which an idle client never sends.
  request_ = {};
  buffer_ = TransactionBuffer();
  listing_ = {};
  if (done) done(std::move(result));
}

// A command that is not the head of its queue leaves when it gets there.
void Execution::leave_queue() {
  if (queued_at_ && is_queue_head_) shared_.retry_queues.leave(*std::exchange(queued_at_, {}));
}

}  // namespace redis

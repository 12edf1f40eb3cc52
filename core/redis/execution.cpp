#include "core/redis/execution.hpp"

#include <algorithm>
#include <utility>

#include "core/api/refusal_class.hpp"
#include "core/base/overload.hpp"
#include "core/redis/commands/databases.hpp"

namespace redis {

Reply failure_of(const client::Outcome& outcome) {
  const auto of_refusal = [](const lock::Refused& refused) -> Reply {
    const bool is_apart = refused.code == lock::Code::keys_in_several_groups;
    return {Failure{(is_apart ? "CROSSSLOT" : lock::class_of(refused).redis_error) + (" " + refused.text())}};
  };
  return base::visit(
      base::Overload{
          [&](const lock::Reply& reply) -> Reply {
            if (const auto* refused = base::get_if<lock::Refused>(&reply)) return of_refusal(*refused);
            return error(std::string("unexpected reply from the cluster: ") + lock::name_of(reply));
          },
          [&](const client::TimedOut& timed_out) -> Reply {
            if (timed_out.why) return of_refusal(*timed_out.why);
            return {
                Failure{"CLUSTERDOWN timed out waiting for a majority of the servers; nothing was written"}};
          },
          [](const client::Unknown&) -> Reply {
            return {
                Failure{"UNKNOWN timed out waiting for a majority of the servers; "
                        "the command may or may not have been applied"}};
          },
      },
      outcome);
}

void WriteCache::remember(TransactionBuffer::Known known) {
  const auto* text = base::get_if<std::string>(&known.value);
  if (!text || text->size() > kBytesMax) return forget(known.key);
  if (keys_.size() >= kKeysMax && !keys_.contains(known.key)) keys_.erase(keys_.begin());
  auto key = known.key;
  keys_.insert_or_assign(std::move(key), std::move(known));
}

const TransactionBuffer::Known* WriteCache::find(const std::string& key) const {
  const auto at = keys_.find(key);
  return at == keys_.end() ? nullptr : &at->second;
}

namespace {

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

Execution::Execution(client::EventLoop& loop, CpuClock& cpu_clock, client::Driver& client, WriteCache& cache,
                     RetryQueues& retry_queues, Request request, Done done)
    : loop_(loop),
      cpu_clock_(cpu_clock),
      client_(&client),
      cache_(cache),
      retry_queues_(retry_queues),
      request_(std::move(request)),
      done_(std::move(done)),
      buffer_(request_.database_prefix) {}

void Execution::begin_attempt() {
  const auto since = loop_.wall_time();
  timing_.now_ms = std::chrono::duration_cast<std::chrono::milliseconds>(since).count();
  for (const auto& [name, revision] : request_.watched) buffer_.expect(name, revision);
}

void Execution::begin() {
  begin_attempt();
  std::vector<std::string> keys;
  for (const auto& key : request_.keys) {
    const auto* known = cache_.find(key);
    if (known) {
      buffer_.assume(key, known->value, known->revision);
    } else if (key == request_.assumed_absent) {
      buffer_.assume(key, std::nullopt, lock::Revision());
    } else {
      keys.push_back(key);
    }
  }
  read(std::move(keys));
}

void Execution::abandon() {
  client_ = nullptr;
  done_ = {};
  // Otherwise it leaves when it reaches the head of the queue.
  if (is_queue_head_) leave_queue();
}

void Execution::read(std::vector<std::string> keys) {
  std::ranges::sort(keys);
  keys.erase(std::unique(keys.begin(), keys.end()), keys.end());
  std::erase_if(keys, [&](const std::string& key) { return buffer_.has(key); });
  if (keys.empty()) return run();
  const bool is_first = request_.database_prefix.empty();
  if (is_first && std::ranges::any_of(keys, [](const auto& key) { return key.starts_with(kDatabasePrefix); }))
    return end(error("the key prefix " + std::string(kDatabasePrefix) +
                     " is reserved for other databases; use SELECT"));
  if (buffer_.names().size() + keys.size() > lock::kTransactionPartsMax) return end(transaction_too_large());
  unread_ = keys.size();
  for (const auto& key : keys) {
    buffer_.load(key, nullptr);
    client_->begin(lock::Query(lock::GetKeys{lock::only(request_.database_prefix + key)}), kReplyTimeout,
                   [self = shared_from_this(), key](const client::Finished& finished) {
                     const auto* found = reply_as<lock::Keys>(finished);
                     if (!found) self->failure_ = failure_of(finished.outcome);
                     if (found && !found->keys.empty()) self->buffer_.load(key, &found->keys.front());
                     if (--self->unread_ > 0 || !self->client_) return;
                     self->failure_ ? self->end(*self->failure_) : self->run();
                   });
  }
}

void Execution::list(const std::string& prefix, const std::string& from, TransactionBuffer::Listing listing) {
  auto range = lock::beginning_with(request_.database_prefix + prefix);
  if (!from.empty()) range.first = from;
  client_->begin(lock::Query(lock::GetKeys{std::move(range), 0, true}), kReplyTimeout,
                 [self = shared_from_this(), prefix,
                  listing = std::move(listing)](const client::Finished& finished) mutable {
                   if (!self->client_) return;
                   const auto* page = reply_as<lock::Keys>(finished);
                   if (!page) return self->end(failure_of(finished.outcome));
                   for (const auto& view : page->keys) {
                     listing.names.push_back(view.key.substr(self->request_.database_prefix.size()));
                     listing.newest = std::max(listing.newest, view.revision);
                   }
                   if (page->more)
                     return self->list(prefix, page->keys.back().key + '\0', std::move(listing));
                   self->buffer_.load(prefix, std::move(listing));
                   self->run();
                 });
}

void Execution::run() {
  // All scripts of a command share this limit, however often they restart to read a key.
  constexpr std::chrono::milliseconds kCpuTimeMax{500};
  const auto before = buffer_.saved();
  const auto begun = cpu_clock_.thread_time();
  timing_.cpu_deadline = begun + kCpuTimeMax - cpu_used_;
  const auto discard_run = [&] {
    cpu_used_ += cpu_clock_.thread_time() - begun;
    buffer_.restore(before);
  };
  try {
    auto result = request_.run(buffer_, timing_);
    if (buffer_.has_changes()) return commit(std::move(result));
    if (!buffer_.needs_validation()) return end(std::move(result));
    // Nothing is written that would show whether the assumptions hold.
    if (!read_assumed()) commit(std::move(result));
  } catch (const LimitExceeded& exceeded) {
    discard_run();
    // An outdated assumption may be what led to the limit.
    if (!read_assumed()) end(exceeded.reply);
  } catch (const TransactionBuffer::Missing& missing) {
    discard_run();
    if (missing.is_prefix) return list(missing.key, {}, {});
    buffer_.forget(missing.key);
    read({missing.key});
  }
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
  client_->begin(lock::Operation(std::move(transaction)), kReplyTimeout,
                 [self = shared_from_this(), result = std::move(result)](const client::Finished& finished) {
                   if (self->client_) self->committed(finished, result);
                 });
}

void Execution::committed(const client::Finished& finished, Reply result) {
  if (const auto* conflict = reply_as<lock::Conflict>(finished)) {
    const auto watched = request_.watched.find(conflict->key);
    if (watched != request_.watched.end() && watched->second != conflict->actual) return end({NilArray{}});
    return retry_after_conflict(conflict->key);
  }
  // Nothing was applied, and the next attempt opens a new session.
  if (reply_as<lock::SessionExpired>(finished)) return commit(std::move(result));
  for (const auto& key : buffer_.names()) cache_.forget(key);
  const auto* committed = reply_as<lock::Committed>(finished);
  if (!committed) return end(failure_of(finished.outcome));
  const auto known = buffer_.known_after(*committed);
  fill_in_tokens(result, known);
  for (const auto& one : known) cache_.remember(one);
  end(std::move(result));
}

// Reads all keys again, after the commands that conflicted on this key earlier.
void Execution::retry_after_conflict(const std::string& key) {
  auto keys = buffer_.names();
  for (const auto& name : keys) cache_.forget(name);
  buffer_.clear();
  const auto retry = [self = shared_from_this(), keys = std::move(keys)] {
    self->is_queue_head_ = true;
    if (!self->client_) return self->leave_queue();
    self->begin_attempt();
    self->read(keys);
  };
  if (queued_at_) return retry();
  queued_at_ = key;
  retry_queues_.enter(key, retry);
}

void Execution::end(Reply result) {
  leave_queue();
  if (const auto done = std::exchange(done_, {})) done(std::move(result));
}

void Execution::leave_queue() {
  if (queued_at_) retry_queues_.leave(*std::exchange(queued_at_, {}));
}

}  // namespace redis

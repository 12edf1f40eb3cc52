#include "net/redis/execution.hpp"

#include <algorithm>
#include <utility>

#include "core/base/overload.hpp"
#include "net/redis/commands/databases.hpp"
#include "net/redis/lua/script_budget.hpp"
#include "net/render/refusal.hpp"

namespace net::redis {

Answer failure_of(const client::Outcome& outcome) {
  return base::visit(
      base::Overload{
          [](const lock::Reply& reply) -> Answer {
            if (const auto* refused = base::get_if<lock::Refused>(&reply)) {
              const auto kind = kind_of(*refused);
              if (kind == RefusalKind::no_right || kind == RefusalKind::unknown_caller)
                return {Failure{"NOPERM " + refused->text()}};
              // Some clients tell their users of no ERR.
              return {Failure{(kind == RefusalKind::no_room ? "OOM " : "ERR ") + refused->text()}};
            }
            return error(std::string("the cluster answered something else: ") + lock::name_of(reply));
          },
          [](const client::TimedOut& timed_out) -> Answer {
            if (timed_out.why) return {Failure{"BUSY " + timed_out.why->text()}};
            return {Failure{"CLUSTERDOWN no majority of the servers answered in time; nothing was done"}};
          },
          [](const client::Unknown&) -> Answer {
            return {Failure{
                "UNKNOWN no majority of the servers answered in time: it was done, will be, or never is"}};
          },
      },
      outcome);
}

void Memory::remember(Workspace::Known known) {
  const auto* text = base::get_if<std::string>(&known.value);
  if (!text || text->size() > kBytesMax) return forget(known.key);
  if (keys_.size() >= kKeysMax && !keys_.contains(known.key)) keys_.erase(keys_.begin());
  auto key = known.key;
  keys_.insert_or_assign(std::move(key), std::move(known));
}

const Workspace::Known* Memory::find(const std::string& key) const {
  const auto at = keys_.find(key);
  return at == keys_.end() ? nullptr : &at->second;
}

namespace {

void fill_in_tokens(Answer& answer, const std::vector<Workspace::Known>& known) {
  if (auto* several = base::get_if<Array>(&answer.value)) {
    for (auto& item : several->items) fill_in_tokens(item, known);
  }
  const auto* wanted = base::get_if<TokenToCome>(&answer.value);
  if (!wanted) return;
  const auto at = std::ranges::find(known, wanted->key, &Workspace::Known::key);
  // In a MULTI it may have been erased again.
  answer = at == known.end() ? Answer{Nil{}} : Answer{static_cast<std::int64_t>(at->revision.value)};
}

}  // namespace

Execution::Execution(ClientDriver& client, Memory& memory, Turns& turns, Wanted wanted, Done done)
    : client_(&client),
      memory_(memory),
      turns_(turns),
      wanted_(std::move(wanted)),
      done_(std::move(done)),
      workspace_(wanted_.beginning) {}

void Execution::begin_attempt() {
  const auto since = std::chrono::system_clock::now().time_since_epoch();
  moment_.now_ms = std::chrono::duration_cast<std::chrono::milliseconds>(since).count();
  for (const auto& [name, revision] : wanted_.watched) workspace_.expect(name, revision);
}

void Execution::begin() {
  begin_attempt();
  std::vector<std::string> keys;
  for (const auto& key : wanted_.keys) {
    const auto* known = memory_.find(key);
    if (known) {
      workspace_.assume(key, known->value, known->revision);
    } else if (key == wanted_.hopes_for_none) {
      workspace_.assume(key, std::nullopt, lock::Revision());
    } else {
      keys.push_back(key);
    }
  }
  read(std::move(keys));
}

void Execution::abandon() {
  client_ = nullptr;
  done_ = {};
  // Else it leaves when its turn comes.
  if (has_turn_) leave_line();
}

void Execution::read(std::vector<std::string> keys) {
  std::ranges::sort(keys);
  keys.erase(std::unique(keys.begin(), keys.end()), keys.end());
  std::erase_if(keys, [&](const std::string& key) { return workspace_.has(key); });
  if (keys.empty()) return run();
  const bool is_first = wanted_.beginning.empty();
  if (is_first && std::ranges::any_of(keys, [](const auto& key) { return key.starts_with(kOtherDatabases); }))
    return end(
        error("keys that begin with " + std::string(kOtherDatabases) + " are those of other databases"));
  if (workspace_.names().size() + keys.size() > lock::kTransactionPartsMax) return end(too_much());
  unread_ = keys.size();
  for (const auto& key : keys) {
    workspace_.put_in(key, nullptr);
    client_->begin(lock::Query(lock::GetKeys{lock::only(wanted_.beginning + key)}), kAnswerWithin,
                   [self = shared_from_this(), key](const client::Finished& finished) {
                     const auto* reply = base::get_if<lock::Reply>(&finished.outcome);
                     const auto* found = reply ? base::get_if<lock::Keys>(reply) : nullptr;
                     if (!found) self->failure_ = failure_of(finished.outcome);
                     if (found && !found->keys.empty()) self->workspace_.put_in(key, &found->keys.front());
                     if (--self->unread_ > 0 || !self->client_) return;
                     self->failure_ ? self->end(*self->failure_) : self->run();
                   });
  }
}

void Execution::list(const std::string& prefix, const std::string& from, Workspace::Listing listing) {
  auto range = lock::beginning_with(wanted_.beginning + prefix);
  if (!from.empty()) range.first = from;
  client_->begin(lock::Query(lock::GetKeys{std::move(range), 0, true}), kAnswerWithin,
                 [self = shared_from_this(), prefix,
                  listing = std::move(listing)](const client::Finished& finished) mutable {
                   if (!self->client_) return;
                   const auto* reply = base::get_if<lock::Reply>(&finished.outcome);
                   const auto* page = reply ? base::get_if<lock::Keys>(reply) : nullptr;
                   if (!page) return self->end(failure_of(finished.outcome));
                   for (const auto& view : page->keys) {
                     listing.names.push_back(view.key.substr(self->wanted_.beginning.size()));
                     listing.newest = std::max(listing.newest, view.revision);
                   }
                   if (page->more)
                     return self->list(prefix, page->keys.back().key + '\0', std::move(listing));
                   self->workspace_.put_in(prefix, std::move(listing));
                   self->run();
                 });
}

void Execution::run() {
  // For all scripts of a command together, however often they start again to read a key.
  constexpr std::chrono::milliseconds kCpuTimeMax{500};
  const auto before = workspace_.saved();
  const auto begun = thread_cpu_time();
  moment_.cpu_deadline = begun + kCpuTimeMax - cpu_used_;
  const auto discard_run = [&] {
    cpu_used_ += thread_cpu_time() - begun;
    workspace_.restore(before);
  };
  try {
    auto answer = wanted_.run(workspace_, moment_);
    if (workspace_.has_changes()) return commit(std::move(answer));
    if (!workspace_.has_to_be_confirmed()) return end(std::move(answer));
    // Nothing is written that would show whether the assumptions hold.
    if (!read_assumed()) commit(std::move(answer));
  } catch (const LimitExceeded& exceeded) {
    discard_run();
    // An outdated assumption may be what led to the limit.
    if (!read_assumed()) end(exceeded.reply);
  } catch (const Workspace::Missing& missing) {
    discard_run();
    if (missing.is_prefix) return list(missing.key, {}, {});
    workspace_.forget(missing.key);
    read({missing.key});
  }
}

bool Execution::read_assumed() {
  const auto assumed = workspace_.assumed();
  if (assumed.empty()) return false;
  for (const auto& key : assumed) workspace_.forget(key);
  read(assumed);
  return true;
}

void Execution::commit(Answer answer) {
  auto transaction = workspace_.transaction();
  // Its keys have been read: what is wrong with it is its size.
  if (const auto status = lock::check(transaction); !status) return end({Failure{"OOM " + status.error()}});
  client_->begin(lock::Operation(std::move(transaction)), kAnswerWithin,
                 [self = shared_from_this(), answer = std::move(answer)](const client::Finished& finished) {
                   if (self->client_) self->committed(finished, answer);
                 });
}

void Execution::committed(const client::Finished& finished, Answer answer) {
  const auto* reply = base::get_if<lock::Reply>(&finished.outcome);
  if (const auto* conflict = reply ? base::get_if<lock::Conflict>(reply) : nullptr) {
    const auto watched = wanted_.watched.find(conflict->key);
    if (watched != wanted_.watched.end() && watched->second != conflict->actual) return end({NilArray{}});
    return try_again(conflict->key);
  }
  // Nothing has come of it; the next one opens another session.
  if (reply && base::holds_alternative<lock::SessionExpired>(*reply)) return commit(std::move(answer));
  for (const auto& key : workspace_.names()) memory_.forget(key);
  const auto* committed = reply ? base::get_if<lock::Committed>(reply) : nullptr;
  if (!committed) return end(failure_of(finished.outcome));
  const auto known = workspace_.known_after(*committed);
  fill_in_tokens(answer, known);
  for (const auto& one : known) memory_.remember(one);
  end(std::move(answer));
}

// With everything read anew, and behind those who have met others at that key before.
void Execution::try_again(const std::string& key) {
  auto keys = workspace_.names();
  for (const auto& name : keys) memory_.forget(name);
  workspace_.clear();
  const auto go_on = [self = shared_from_this(), keys = std::move(keys)] {
    self->has_turn_ = true;
    if (!self->client_) return self->leave_line();
    self->begin_attempt();
    self->read(keys);
  };
  if (in_line_at_) return go_on();
  in_line_at_ = key;
  turns_.enter(key, go_on);
}

void Execution::end(Answer answer) {
  leave_line();
  if (const auto done = std::exchange(done_, {})) done(std::move(answer));
}

void Execution::leave_line() {
  if (in_line_at_) turns_.leave(*std::exchange(in_line_at_, {}));
}

}  // namespace net::redis

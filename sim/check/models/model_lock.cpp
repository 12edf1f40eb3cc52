#include "sim/check/models/model_lock.hpp"

#include <algorithm>
#include <limits>
#include <set>
#include <tuple>

#include "core/base/overload.hpp"
#include "sim/check/models/callers.hpp"
#include "sim/check/models/overlap_index.hpp"
#include "sim/check/util/timestamps.hpp"

namespace check {

namespace {

// Whoever names the hold, not as one of those who had entered it: he speaks for all of it.
using Speakers = std::map<Token, std::vector<const Item*>>;

// How many entries of a hold somebody has: by session, or by client where none is told.
using Parts = std::map<std::pair<bool, std::uint64_t>, std::uint64_t>;

std::uint64_t& part_of(Parts& parts, const Operation& operation) {
  const auto& asker = operation.asker;
  return parts[{asker.has_value(), asker ? asker->session : operation.client}];
}

// How often a client was granted a hold.
struct Entered {
  std::uint64_t all = 0;
  std::uint64_t detached = 0;
};

// At the earliest; of an entry that isn't all that its session has, or, where it is detached, its client:
// that one goes on believing in the hold until the last of them is over. A detached one may outlive its
// session, and its client needn't know who has given it back.
std::int64_t own_end(const Item& item, std::uint64_t of_session, const Entered& of_client) {
  const auto& acquire = *lock_request(*item.operation);
  const bool has_lease_besides = of_client.detached > (acquire.detached_ms ? 1u : 0u);
  auto end = kNever;
  if (acquire.detached_ms && of_client.all > 1) end = after(item.start(), *acquire.detached_ms);
  if (acquire.max_hold_ms > 0 && (of_session > 1 || has_lease_besides))
    end = std::min(end, after(item.start(), acquire.max_hold_ms));
  return end;
}

bool may_stand_before(Mode mode, std::int64_t level, const Acquire& next) {
  return level >= next.level && (mode != next.mode || mode != Mode::shared);
}

}  // namespace

LockModel::LockModel(std::span<const Item> items) : items_(items.begin(), items.end()) {
  for (const auto& item : items_) learn(item);
  // Whose an unknown grant was is told by who gives it back, and by who enters it.
  for (const auto& item : items_) {
    const auto token = ended_by(*item.operation);
    const bool is_of_unknown_grant = token && !tokens_.is_given(*token);
    who_matters_ |= is_of_unknown_grant || may_share_holds(item);
    if (is_of_unknown_grant && item.operation->ret && !has_failed(*item.operation) &&
        !holds_alternative<Break>(item.operation->op))
      releasers_of_unknown_.push_back(&item);
  }
  tokens_.settle();
  revisions_.settle();
  learn_ends();
  learn_requests();
  learn_writes();
  learn_jobs();
  for (std::uint32_t i = 0; i < items_.size(); ++i) traits_.push_back(traits_of(i));
}

// An entry that its client was told of stands until he stops believing in it, after he was granted it; one
// that he was not told of may end at once. One beside others of his may end by its own lease or
// maximum, and he goes on believing in the hold.
void LockModel::learn_ends() {
  std::map<Token, Parts> parts;
  std::map<Token, std::map<std::uint64_t, Entered>> entered;  // by client
  for (const auto& item : items_) {
    const auto token = granted_token(*item.operation);
    if (!token) continue;
    auto& his = entered[*token][item.operation->client];
    ++his.all;
    his.detached += is_detached(item) ? 1 : 0;
    ++part_of(parts[*token], *item.operation);
  }
  Speakers speakers;
  std::map<Token, std::int64_t> renewed_until;
  for (const auto& item : items_) {
    if (const auto* expire = get_if<Expire>(&item.operation->op)) speakers[expire->token].push_back(&item);
    const auto* renew = get_if<Renew>(&item.operation->op);
    if (const auto* stood = outcome<Stood>(*item.operation); renew && stood && stood->yes) {
      auto& until = renewed_until[renew->token];
      until = std::max(until, after(item.operation->start, renew->ttl_ms));
    }
  }
  over_from_.assign(items_.size(), kNever);
  closed_from_.assign(items_.size(), kNever);
  for (std::uint32_t i = 0; i < items_.size(); ++i) {
    const Item& item = items_[i];
    if (!lock_request(*item.operation)) continue;
    if (item.is_optional() || item.indirect) over_from_[i] = item.start();
    const auto token = granted_token(*item.operation);
    if (!token || item.indirect) continue;
    over_from_[i] =
        own_end(item, part_of(parts[*token], *item.operation), entered[*token][item.operation->client]);
    for (const Item* expire : speakers[*token]) {
      const auto client = expire->operation->client;
      const bool his = client == item.operation->client && (expire->loose || expire->start() >= item.start());
      if (!his && entered[*token].contains(client)) continue;
      over_from_[i] = std::min(over_from_[i], expire->start());
      if (check::get<Expire>(expire->operation->op).closed)
        closed_from_[i] = std::min(closed_from_[i], expire->start());
    }
    // lockctl records the end of the first lease only. A grant that it has not confirmed may end at once.
    const auto& clients = entered[*token];
    if (!is_from_lockctl(*item.operation) || !is_detached(item) || clients.size() != 1 ||
        clients.begin()->second.all != 1 || over_from_[i] <= item.start())
      continue;
    const auto max_hold_ms = lock_request(*item.operation)->max_hold_ms;
    const auto max_end = max_hold_ms > 0 ? after(item.start(), max_hold_ms) : kNever;
    over_from_[i] = std::max(over_from_[i], std::min(renewed_until[*token], max_end));
  }
}

// Whoever asks without waiting is sent away, too, where somebody stands in line before him: beside a holder
// that he could join, or at a free name for one who waits for another name as well.
void LockModel::learn_requests() {
  before_.assign(items_.size(), Before::nobody);
  // By what they ask for, and their priority.
  std::map<std::pair<Mode, std::int64_t>, OverlapIndex> waiting;
  std::map<std::pair<Mode, std::int64_t>, OverlapIndex> for_another;
  for (const auto& item : items_) {
    const auto* acquire = lock_request(*item.operation);
    if (!acquire || !acquire->wait || item.indirect) continue;
    const auto until = item.is_optional() ? kNever : *item.operation->end;
    const std::pair kind(acquire->mode, acquire->queue == "preempt" ? kNever : acquire->level);
    waiting[kind].add(item.start(), until, {});
    if (item.operation->group) for_another[kind].add(item.start(), until, {});
  }
  for (auto* all : {&waiting, &for_another}) {
    for (auto& [kind, presence] : *all) presence.finalize();
  }
  for (std::uint32_t i = 0; i < items_.size(); ++i) {
    const auto* asked = lock_request(*items_[i].operation);
    if (!asked || asked->wait || !outcome<NotGranted>(*items_[i].operation)) continue;
    constexpr OverlapIndex::RequestId nobody{~std::uint64_t{0}, 0};
    const auto was_there = [&](const auto& one) {
      return one.second.has_other(items_[i].start(), *items_[i].operation->end, nobody);
    };
    const bool stands = std::ranges::any_of(waiting, [&](const auto& one) {
      return may_stand_before(one.first.first, one.first.second, *asked) && was_there(one);
    });
    if (!stands) continue;
    // Or behind one who does.
    before_[i] = std::ranges::any_of(for_another, was_there) ? Before::who_waits_for_another_name
                                                             : Before::who_waits_for_a_holder;
  }
}

std::string LockModel::describe(const State& state) const {
  std::string text;
  for (const auto& hold : holds_.at(state[1])) {
    text += (text.empty() ? "" : ", ") +
            std::string(hold.life == Life::live ? "held with token " : "blocked after token ") +
            std::to_string(hold.token);
  }
  if (text.empty()) text = "free";
  constexpr const char* kPhases[] = {"", "; job pending", "; job running", "; job finished", "; job lost",
                                     "; job overlong"};
  if (state[3] != 0) text += "; record at revision " + std::to_string(state[2]);
  return text + kPhases[static_cast<std::size_t>(jobs_.at(state[4]).phase)];
}

std::int64_t LockModel::earliest_end(const Item& item) {
  return after(item.start(), check::get<StatusSet>(item.operation->op).ttl_ms);
}

// Collects which tokens and revisions somebody saw in force, or named.
void LockModel::learn(const Item& item) {
  const Operation& operation = *item.operation;
  last_time_ = std::max(last_time_, operation.end.value_or(operation.start));
  const auto found_alive = [&](Token token) {
    if (item.is_optional()) return;
    const auto known = alive_.try_emplace(token, item.start()).first;
    known->second = std::max(known->second, item.start());
  };
  const bool yes = !operation.ret || (outcome<Stood>(operation) && outcome<Stood>(operation)->yes);
  const auto saw_token = [&](Token token, bool in_force) {
    in_force ? tokens_.see(token) : tokens_.name(token);
  };
  const auto saw_revision = [&](Revision revision, bool in_force) {
    in_force&& revision != 0 ? revisions_.see(revision) : revisions_.name(revision);
  };
  visit(base::Overload{
            [](const Acquire&) {}, [&](const Release& o) { saw_token(o.token, yes); },
            [&](const Renew& o) {
              saw_token(o.token, yes && operation.ret);
              if (yes) found_alive(o.token);
            },
            [&](const CheckHold& o) {
              saw_token(o.token, yes && operation.ret);
              if (yes) found_alive(o.token);
            },
            [&](const StatusSet& o) {
              const bool written = !operation.ret || outcome<StatusWritten>(operation);
              if (o.token) saw_token(*o.token, written);
              if (o.token && written) found_alive(*o.token);
              if (o.if_revision) saw_revision(*o.if_revision, written);
            },
            [&](const StatusClear& o) {
              if (o.if_revision) saw_revision(*o.if_revision, !operation.ret || outcome<Cleared>(operation));
            },
            [](const StatusGet&) {}, [&](const Expire& o) { saw_token(o.token, false); },
            [&](const Leave& o) { saw_token(o.token, yes), who_matters_ |= yes; },
            [&](const Downgrade& o) { saw_token(o.token, yes); },
            [&](const Break& o) { saw_token(o.token, yes), broken_.insert(o.token); }, [](const Once&) {},
            [&](const OnceFinish& o) { saw_token(o.token, !outcome<StaleToken>(operation)); },
            [](const auto&) {},  // The other operations belong to other models.
        },
        operation.op);
  if (const auto* granted = outcome<Granted>(operation)) {
    granted->entries() > 1 ? saw_token(granted->token, true) : tokens_.give(granted->token);
    who_matters_ |= granted->entries() > 1;
    if (operation.group || item.indirect) several_.insert(granted->token);
    if (check::get<Acquire>(operation.op).max_hold_ms > 0) cut_short_.insert(granted->token);
  }
  if (const auto token = token_in<Release, Break, OnceFinish>(operation.op); token && !has_failed(operation))
    cut_short_.insert(*token);
  if (const auto* run = outcome<Run>(operation)) {
    tokens_.give(run->token);
    if (check::get<Once>(operation.op).max_hold_ms > 0) cut_short_.insert(run->token);
  }
  if (const auto* finished = outcome<Finished>(operation); finished && finished->revision != 0)
    revisions_.give(finished->revision);
  if (const auto* received = outcome<JobOutcome>(operation); received && received->revision != 0)
    revisions_.give(received->revision);
  if (const auto* written = outcome<StatusWritten>(operation)) revisions_.give(written->revision);
  if (const auto* differs = outcome<RevisionDiffers>(operation)) saw_revision(differs->actual, true);
  if (const auto* seen = outcome<StatusSeen>(operation)) {
    for (const auto holder : seen->holders) saw_token(holder, true), found_alive(holder);
    if (seen->record) saw_revision(seen->record->revision, true);
    if (seen->record && seen->record->token) saw_token(*seen->record->token, true);
    if (seen->record) records_seen_.try_emplace(seen->record->revision, *seen->record);
  }
}

Traits LockModel::traits_of(std::uint32_t number) const {
  const Item& item = items_[number];
  const Operation& operation = *item.operation;
  const auto* stood = outcome<Stood>(operation);
  const bool asks = holds_alternative<Renew>(operation.op) || holds_alternative<CheckHold>(operation.op);
  const auto* cleared = outcome<Cleared>(operation);
  Traits traits;
  const auto left = token_in<Leave, OnceFinish>(operation.op);
  const bool confirms = left && broken_.contains(*left);
  const bool finds_no_hold = (stood && !stood->yes) || outcome<StaleToken>(operation);
  traits.reads = asks || holds_alternative<StatusGet>(operation.op) || (finds_no_hold && !confirms) ||
                 (cleared && !cleared->existed) || outcome<RevisionDiffers>(operation) ||
                 (outcome<NotGranted>(operation) && !may_leave_pending(operation)) ||
                 outcome<JobOutcome>(operation);
  traits.placed = !holds_alternative<Expire>(operation.op) && !says_nothing(operation) &&
                  !(traits.reads && item.is_optional());
  // Tokens and revisions make nearly all operations with a known outcome different.
  traits.kind = number;
  for (std::uint32_t i = 0; !operation.ret && traits.placed && i < number; ++i) {
    if (!are_alike(i, number)) continue;
    traits.kind = i;
    break;
  }
  return traits;
}

// Returns whether a known release may depend on the session of this run, whose outcome is unknown.
bool LockModel::may_be_released(const Item& run) const {
  return std::ranges::any_of(releasers_of_unknown_, [&](const Item* releaser) {
    const auto& asker = releaser->operation->asker;
    return !asker || !asker->under.empty() || is_same_session(*releaser, run);
  });
}

// Returns whether two operations with unknown outcomes are interchangeable. The search then tries how many of
// them took effect, and not which.
bool LockModel::are_alike(std::uint32_t first, std::uint32_t second) const {
  const Operation& a = *items_[first].operation;
  const Operation& b = *items_[second].operation;
  if (a.ret || a.op.index() != b.op.index() || items_[first].indirect || items_[second].indirect)
    return false;
  const bool same_caller = a.asker && a.asker == b.asker;
  if (holds_alternative<StatusClear>(a.op)) return a.op == b.op;
  if (const auto* once = get_if<Once>(&a.op)) {
    return have_one_effect(*once, check::get<Once>(b.op)) &&
           (same_caller || (!may_be_released(items_[first]) && !may_be_released(items_[second])));
  }
  if (const auto* x = get_if<StatusSet>(&a.op)) {
    const auto& y = check::get<StatusSet>(b.op);
    const auto leaves_no_trace = [&](std::uint32_t item) {
      return !writes_seen_.contains(item) && earliest_end(items_[item]) > last_time_;
    };
    return x->token == y.token && x->if_revision == y.if_revision && leaves_no_trace(first) &&
           leaves_no_trace(second);
  }
  const auto* x = get_if<Acquire>(&a.op);
  if (!x) return false;
  const auto& y = check::get<Acquire>(b.op);
  return x->mode == y.mode && x->limit == y.limit && x->lock_delay_ms == y.lock_delay_ms &&
         x->detached_ms.has_value() == y.detached_ms.has_value() && x->is_pinned == y.is_pinned &&
         (!who_matters_ || same_caller);
}

// One that was given up, or refused for what it asked. Of several names another one than this may have been
// taken.
bool LockModel::says_nothing(const Operation& operation) const {
  const auto* not_granted = outcome<NotGranted>(operation);
  if (!not_granted || may_leave_pending(operation)) return false;
  const Acquire& request = *lock_request(operation);
  return request.wait || not_granted->refused || operation.group.has_value() || is_for_members(request);
}

bool LockModel::fits(const Operation& operation) {
  const auto& ret = operation.ret;
  if (holds_alternative<Expire>(operation.op)) return !ret;
  const bool foreign = holds_alternative<Read>(operation.op) || holds_alternative<Write>(operation.op) ||
                       holds_alternative<Cas>(operation.op) || holds_alternative<Get>(operation.op) ||
                       holds_alternative<Put>(operation.op) || holds_alternative<Append>(operation.op);
  const auto* once = get_if<Once>(&operation.op);
  if (foreign || (once && once->attempts == 0)) return false;
  if (!ret) return true;
  if (once)
    return outcome<Run>(operation) || outcome<JobOutcome>(operation) || outcome<NotGranted>(operation);
  if (holds_alternative<OnceFinish>(operation.op))
    return outcome<Finished>(operation) || outcome<StaleToken>(operation);
  if (holds_alternative<Acquire>(operation.op))
    return (outcome<Granted>(operation) && outcome<Granted>(operation)->entries() > 0) ||
           outcome<NotGranted>(operation);
  if (holds_alternative<StatusGet>(operation.op)) return outcome<StatusSeen>(operation);
  if (holds_alternative<StatusClear>(operation.op)) {
    return outcome<Cleared>(operation) || outcome<RevisionDiffers>(operation);
  }
  if (const auto* set = get_if<StatusSet>(&operation.op)) {
    return outcome<StatusWritten>(operation) || (outcome<RevisionDiffers>(operation) && set->if_revision) ||
           (outcome<StaleToken>(operation) && set->token);
  }
  return outcome<Stood>(operation);
}

bool LockModel::fits_job(const Operation& operation) {
  const auto& op = operation.op;
  return fits(operation) && !holds_alternative<Acquire>(op) && !holds_alternative<Downgrade>(op) &&
         !holds_alternative<StatusSet>(op) && !holds_alternative<Txn>(op);
}

}  // namespace check

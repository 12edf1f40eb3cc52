#include "sim/workloads/general/generator.hpp"

#include <algorithm>
#include <limits>
#include <map>

#include "sim/workloads/general/malformed.hpp"

namespace sim::general {

namespace {

constexpr lock::Limits kDefaults;
constexpr std::uint64_t kNeverIssued = (std::uint64_t{1} << 53) - 1;
constexpr base::GroupId kAbsentGroup{900};

// The request types of each entry of the mix.
const std::vector<client::Question>& types_of(const std::string& kind) {
  using namespace lock;
  static const std::map<std::string, std::vector<client::Question>> kTypes = {
      {"acquire", {Operation(Acquire{})}},
      {"member", {Operation(Acquire{.locks = {}, .detached = {}, .note = {}, .members = MemberChoice{}})}},
      {"pool", {Operation(ChangePool{})}},
      {"job",
       {Operation(ReportRun{}), Operation(ReportRun{}), Operation(RemoveJob{}), Operation(PauseJob{})}},
      {"release", {Operation(Release{}), Operation(Release{}), Operation(Leave{})}},
      {"downgrade", {Operation(Downgrade{})}},
      {"break", {Operation(Break{})}},
      {"renew", {Operation(Renew{})}},
      {"write", {Operation(SetStatus{})}},
      {"clear", {Operation(ClearStatus{})}},
      {"once", {Operation(Once{}), Operation(Once{}), Operation(Once{}), Operation(FinishOnce{})}},
      {"read", {Query(GetStatus{}), Query(GetStatus{}), Query(CheckHold{})}},
      {"wait", {Query(WaitStatus{})}},
      {"watch", {Query(Watch{})}},
      {"list", {Query(List{})}},
      {"audit", {Query(GetAudit{})}},
      {"backup", {Query(GetBackup{})}},
      {"other",
       {Query(GetHealth{}), Query(GetSettings{}), Query(GetPolicy{}), Query(GetGroups{}), Query(GetEntries{}),
        Admin(GetMembers{}), Admin(GetMetrics{}), Admin(TakeSnapshot{}), Operation(Cancel{}),
        client::RenewSession{}}}};
  return kTypes.at(kind);
}

template <class Items>
const auto& pick_from(const Items& items, RandomStream& random) {
  return *std::next(std::begin(items), static_cast<std::ptrdiff_t>(random.below(std::size(items))));
}

// Prefers the newest.
template <class Id>
Id recent(const std::map<std::string, std::vector<Id>>& seen, const std::string& name, RandomStream& random) {
  const auto found = seen.find(name);
  if (found == seen.end()) return Id();
  return random.chance(250'000) ? pick_from(found->second, random) : found->second.back();
}

}  // namespace

std::string lock_name(std::uint64_t number) {
  return kNamePrefix + std::to_string(number);
}

std::string job_name(std::uint64_t number) {
  return lock_name(number) + "/job";
}

Drawn Generator::draw(const std::string& kind) {
  if (kind != "malformed") return {draw_valid(kind)};
  static constexpr const char* kKinds[] = {
      "acquire", "acquire", "acquire", "release", "downgrade", "break",  "renew", "write", "clear", "once",
      "once",    "read",    "wait",    "watch",   "audit",     "member", "pool",  "pool",  "job"};
  Drawn drawn{draw_valid(pick_from(kKinds, random_))};
  drawn.is_malformed = spoil(drawn.request, random_);
  return drawn;
}

client::Question Generator::draw_valid(const std::string& kind) {
  auto request = pick_from(types_of(kind), random_);
  const auto fill_one = [this]<class T>(T& one) {
    // Requests for keys have a generator of their own.
    constexpr bool is_of_keys = std::is_same_v<T, lock::Transaction> || std::is_same_v<T, lock::GetKeys>;
    if constexpr (!std::is_empty_v<T> && !is_of_keys) this->fill(one);
  };
  if (auto* operation = base::get_if<lock::Operation>(&request)) base::visit(fill_one, *operation);
  if (auto* query = base::get_if<lock::Query>(&request)) base::visit(fill_one, *query);
  return request;
}

std::optional<lock::Operation> Generator::draw_end(const OwnGrant& grant) {
  const auto& name = pick_from(grant.names, random_);
  if (grant.is_run && !percent(20)) {
    lock::FinishOnce finish;
    fill(finish);
    finish.name = name;
    finish.token = grant.token;
    return finish;
  }
  if (grant.is_detached && percent(30)) return std::nullopt;
  if (grant.session == memory_.session && percent(50)) return lock::Leave{grant.sequence, name};
  lock::Release release{name, grant.token};
  if (grant.is_detached && percent(40)) release.entry = lock::DetachedEntry{grant.session, grant.sequence};
  return release;
}

void Generator::fill(lock::Acquire& request) {
  auto& [locks, wait, detached, note, max_hold, lock_delay, queueing, any, members, provisional, terms] =
      request;
  auto& [origin, owner, is_pinned] = terms;
  if (members) {
    auto& [labels, is_even] = *members;
    locks = {{draw_pool()}};
    any = percent(Feature::several_names, 25) ? 2 : 1;
    if (percent(Feature::labels, 40)) labels = draw_labels();
    is_even = percent(50);
  } else {
    draw_names(request);
  }
  wait = !percent(25);
  if (percent(Feature::detached, 30)) detached = draw_millis(tuning_.lease_ns);
  if (percent(Feature::provisional, detached ? 50 : 3))
    provisional = percent(50) ? lock::Provisional::always : lock::Provisional::after_wait;
  note = draw_text(kDefaults.text_bytes);
  if (note.size() % 3 != 0) origin = base::Bytes(note);
  if (detached && percent(Feature::owners, 50)) owner = base::Bytes(draw_owner());
  is_pinned = owner.size() == 0 && percent(Feature::marks, 20);
  if (percent(Feature::max_hold, 30))
    max_hold = percent(Feature::extremes, 10) ? kDefaults.record_ttl_max : draw_millis(*tuning_.max_hold_ns);
  // No client is certain to release a hold without expiry, so every entry of this owner has a maximum hold
  // time.
  if (owner.size() != 0 && percent(25)) {
    owner = base::Bytes("endless");
    if (percent(75)) detached = lock::kNoExpiry;
    max_hold = draw_millis(*tuning_.max_hold_ns);
  }
  if (percent(Feature::lock_delay, 25)) lock_delay = draw_millis(*tuning_.lock_delay_ns);
  if (percent(Feature::queueing, 50)) queueing = draw_queueing();
}

// All clients use the same few owners, so that they get each other's grants.
std::string Generator::draw_owner() {
  return percent(80) ? "owner" : std::string(lock::kOwnerBytesMax, 'o');
}

// Sets `locks` and `any`.
void Generator::draw_names(lock::Acquire& request) {
  std::vector<std::string> names;
  if (const auto* grant = percent(Feature::reentry, 40) ? draw_grant(Use::lock) : nullptr) {
    names = grant->names;
    if (names.size() > 1 && percent(30)) names.pop_back();
  } else {
    const bool is_pool = percent(Feature::pools, 35);
    const bool takes_several = percent(Feature::several_names, 35);
    for (auto draws = is_pool || takes_several ? 3 + random_.below(3) : 1; draws > 0; --draws) {
      auto name = draw_name(Use::lock);
      if (std::ranges::count(names, name) == 0) names.push_back(std::move(name));
    }
    if (is_pool && names.size() > 1)
      request.any = takes_several ? static_cast<std::uint32_t>(names.size() - 1) : 1;
  }
  for (const auto& one : names) {
    auto& [name, mode] = request.locks.emplace_back();
    name = one;
    mode = draw_mode(name);
  }
}

// A name is mostly exclusive, mostly shared or a semaphore, and all clients of a run agree on which.
lock::Mode Generator::draw_mode(const std::string& name) {
  if (!variant_.has(Feature::modes)) return lock::Exclusive{};
  const bool contradicts = percent(Feature::contradictions, 15);
  const auto kind = contradicts ? random_.below(3) : base::Random(tuning_.variant, name).below(3);
  if (kind < 2) return percent(kind == 0 ? 15 : 70) ? lock::Mode(lock::Shared{}) : lock::Exclusive{};
  static constexpr std::uint32_t kLimits[] = {1, 3, std::numeric_limits<std::uint32_t>::max()};
  return lock::Counted{contradicts ? pick_from(kLimits, random_) : 2};
}

lock::Queueing Generator::draw_queueing() {
  const auto which = random_.below(3);
  if (which == 0) return lock::Barge{};
  if (which == 1) return lock::Newest{.replaces_all = percent(30)};
  using Level = std::numeric_limits<std::int32_t>;
  if (percent(Feature::extremes, 10)) return lock::Priority{percent(50) ? Level::min() : Level::max()};
  return lock::Priority{static_cast<std::int32_t>(random_.between(-1, 2))};
}

void Generator::fill(lock::Release& request) {
  auto& [name, token, entry, has_failed, reports_end, refuses_nested, record, sets_marks, is_surplus,
         was_stopped] = request;
  const auto* grant = percent(Feature::detached, 25) ? draw_grant(Use::any) : nullptr;
  const auto target = grant ? Target{grant->names.front(), grant->token} : draw_target(Use::any);
  name = target.name;
  token = target.token;
  reports_end = token.value % 3 == 1;
  has_failed = token.value % 2 == 1;
  was_stopped = token.value % 5 < 2;
  refuses_nested = !grant && token.value % 4 == 3;
  sets_marks = percent(Feature::marks, 70);
  is_surplus = !grant && percent(Feature::marks, 10);
  if (!grant) return;
  auto& [session, acquire] = entry.emplace();
  session = grant->session;
  acquire = percent(20) ? grant->sequence.next() : grant->sequence;
  if (acquire.value % 2 == 0) record = {std::to_string(session.value), lock::EntryEnd::released};
}

// A quarter of the numbers give a warning or a list of processes, and some of those exceed the limit.
static std::string remark_for(std::uint64_t number) {
  return std::string(number % 4 != 1 ? 0 : number % 3 == 0 ? lock::kRemarkBytes + 1 : 8, 'w');
}

void Generator::fill(lock::Renew& request) {
  auto& [name, token, ttl, entry, kept_for, is_stopping, is_released] = request;
  const auto* grant = percent(Feature::provisional, 50) ? draw_grant(Use::any) : nullptr;
  const auto target = grant ? Target{grant->names.front(), grant->token} : draw_target(Use::any);
  if (grant) entry = {grant->session, percent(10) ? grant->sequence.next() : grant->sequence};
  name = target.name;
  token = target.token;
  ttl = draw_millis(tuning_.lease_ns);
  kept_for = remark_for(token.value + static_cast<std::uint64_t>(ttl.count()));
  is_released = grant && ttl.count() % 4 == 0;
  is_stopping = !grant && ttl.count() % 4 == 0;
}

// The client protocol cancels the requests that exist, when their call times out or is given up.
void Generator::fill(lock::Cancel& request) {
  auto& [acquire, name] = request;
  acquire = lock::Sequence(kNeverIssued);
  name = draw_name(Use::any);
}

void Generator::fill(lock::SetStatus& request) {
  auto& [name, state, code, value, token, if_revision, ttl, warning] = request;
  const auto target = draw_target(Use::lock);
  name = target.name;
  static constexpr const char* kStates[] = {"running", "pending", "done", "failed", "lost", "step-2"};
  state = pick_from(kStates, random_);
  if (percent(30)) code = draw_code();
  value = draw_text(kDefaults.value_bytes);
  if (percent(40)) token = target.token;
  if (percent(40)) if_revision = draw_revision(name);
  ttl = draw_retention();
  warning = remark_for(static_cast<std::uint64_t>(ttl.count()) + state.size());
}

void Generator::fill(lock::ClearStatus& request) {
  auto& [name, if_revision] = request;
  name = draw_name(Use::any);
  if (percent(50)) if_revision = draw_revision(name);
}

void Generator::fill(lock::Leave& request) {
  auto& [acquire, name, has_failed, stop, warning, error_output, was_stopped] = request;
  const auto* grant = draw_grant(Use::any);
  const bool exists = grant && grant->session == memory_.session;
  acquire = exists ? grant->sequence : lock::Sequence(kNeverIssued);
  has_failed = acquire.value % 2 == 1;
  was_stopped = acquire.value % 3 == 1;
  warning = error_output = remark_for(acquire.value);
  if (exists && percent(grant->is_run ? 50 : 5)) {
    stop = lock::RunStop{static_cast<lock::StopReason>(random_.between(1, 3)), draw_code(),
                         draw_text(lock::kErrorOutputBytes + 1)};
    // A history has no reason of a stop, so it explains an overlong run only by its maximum hold time.
    if (stop->reason == lock::StopReason::overlong && !grant->has_max_hold) stop.reset();
  }
  name = exists ? pick_from(grant->names, random_) : draw_name(Use::any);
}

void Generator::fill(lock::Downgrade& request) {
  auto& [name, token, entry, refuses_nested] = request;
  const auto* grant = percent(Feature::detached, 25) ? draw_grant(Use::lock) : nullptr;
  const auto target = grant ? Target{grant->names.front(), grant->token} : draw_target(Use::lock);
  name = target.name;
  token = target.token;
  refuses_nested = !grant && token.value % 4 == 3;
  if (grant) entry = lock::DetachedEntry{grant->session, grant->sequence};
}

void Generator::fill(lock::Break& request) {
  auto& [name, token, reason, now] = request;
  const auto target = draw_target(Use::any);
  name = target.name;
  token = target.token;
  reason = draw_text(kDefaults.text_bytes);
  now = percent(30);
}

// All clients of a run agree on the terms of a job, unless they contradict on purpose.
void Generator::fill(lock::Once& request) {
  auto& [name, keep, attempts, on_fail, input, wait, note, period, fresh, called_at, claim, max_hold,
         retry_delay] = request;
  name = draw_name(Use::job);
  base::Random terms(percent(Feature::contradictions, 10) ? random_.below(100) : tuning_.variant, name);
  keep = lock::Millis(variant_.has(Feature::short_retention) ? terms.between(100, 600) : 2'000);
  attempts = static_cast<std::uint32_t>(terms.between(1, 3));
  if (terms.chance(500'000)) on_fail = lock::OnFail::next;
  const bool has_input = terms.chance(500'000);
  if (has_input && !percent(20)) input = percent(Feature::contradictions, 10) ? "other" : "input";
  wait = !percent(20);
  note = draw_text(kDefaults.text_bytes);
  if (percent(Feature::periods, terms.chance(700'000) ? 95 : 5)) period = draw_period();
  if (percent(Feature::fresh, 30)) fresh = lock::Millis(random_.between(1, 800));
  if (period && percent(80)) called_at = draw_start(*period);
  if (period && percent(50)) claim = draw_claim(*period);
  if (percent(Feature::max_hold, 10)) max_hold = lock::Millis(random_.between(100, 1'000));
  if (percent(Feature::lock_delay, 20)) retry_delay = lock::Millis(random_.between(1, 500));
}

lock::PeriodClaim Generator::draw_claim(const lock::Period& current) {
  lock::PeriodClaim claim;
  auto& [missed, again, grace, delay_max, tenure, next_ends] = claim;
  tenure = 0;  // The leader sets it.
  if (current.latest % 2 == 0) delay_max = lock::Millis((current.ends - current.begins) / 2);
  if (current.latest > current.begins) next_ends = current.ends + (current.latest - current.begins);
  const auto earlier = [&](std::int64_t count) {
    const auto shift = count * (current.ends - current.begins);
    return lock::PeriodSpan{current.begins - shift, current.ends - shift};
  };
  if (percent(20)) again = earlier(random_.between(0, 2));
  for (auto count = again || percent(50) ? 0 : random_.between(1, 4); count > 0; --count)
    missed.push_back(earlier(count));
  if (percent(20)) grace = lock::Millis(random_.between(0, 1'000));
  return claim;
}

// Some callers are late, some are early, and some have a wall clock that is far ahead.
lock::Period Generator::draw_period() {
  constexpr std::int64_t kLengthMs = 500;
  constexpr std::int64_t kOriginMs = 1'767'225'600'000;
  static constexpr std::int64_t kOffsets[] = {-2, -1, -1, 1, 1, 1'000};
  static constexpr const char* kOthers[] = {"another schedule", "500ms, another zone"};
  const auto offset = percent(25) ? pick_from(kOffsets, random_) : 0;
  lock::Period period;
  auto& [begins, ends, latest, schedule] = period;
  begins = kOriginMs + (now_ / lock::Millis(kLengthMs) + offset) * kLengthMs;
  ends = begins + kLengthMs;
  latest = begins + random_.between(0, 3) * kLengthMs;
  schedule = percent(Feature::contradictions, 5) ? pick_from(kOthers, random_) : "500ms, UTC";
  return period;
}

void Generator::fill(lock::FinishOnce& request) {
  auto& [name, token, code, output, cut, error_output, warning] = request;
  const auto target = draw_target(Use::job);
  name = target.name;
  token = target.token;
  if (percent(40)) code = draw_code();
  output = base::Bytes(draw_text(kDefaults.value_bytes));
  cut = percent(10);
  if (percent(20)) error_output = draw_text(lock::kErrorOutputBytes + 1);
  warning = remark_for(token.value + output.size() + (cut ? 2 : 0));
}

// Additions and enabling outweigh the other actions, so that most requests for a pool find members.
void Generator::fill(lock::ChangePool& request) {
  using enum lock::PoolAction;
  static constexpr lock::PoolAction kActions[] = {add,    add,   add,   enable, enable,
                                                  enable, drain, drain, remove};
  auto& [pool, action, members, labels, note] = request;
  pool = draw_pool();
  action = pick_from(kActions, random_);
  for (auto draws = 1 + random_.below(action == drain || action == remove ? 2 : 3); draws > 0; --draws)
    members.push_back(draw_name(Use::lock));
  if (percent(Feature::labels, 60)) labels = draw_labels();
  if (action == drain || percent(30)) note = draw_text(kDefaults.text_bytes);
}

void Generator::fill(lock::RemoveJob& request) {
  auto& [name, former_schedule] = request;
  name = draw_name(Use::job);
  if (percent(50)) former_schedule = draw_period().schedule;
}

void Generator::fill(lock::GetHealth& query) {
  auto& [probes_links, padding] = query;
  probes_links = percent(30);
  if (percent(30)) padding = "padding";
}

// Most pauses end soon, so that the job keeps running.
void Generator::fill(lock::PauseJob& request) {
  auto& [name, pause, resumes, overdue] = request;
  name = draw_name(Use::job);
  const auto period = draw_period();
  if (percent(50))
    pause = lock::JobPause{percent(80) ? std::optional(period.ends) : std::nullopt,
                           draw_text(kDefaults.text_bytes)};
  if (!pause || pause->until) resumes = period.ends;
  if (pause && period.latest % 2 == 0) overdue = period.begins;
}

// It succeeds only under a plain lock on the name of a job.
void Generator::fill(lock::ReportRun& request) {
  auto& [name, token, period, started, code] = request;
  auto target = draw_target(Use::any);
  for (const auto& grant : memory_.grants) {
    if (!grant.is_run && grant.names.front().ends_with("/job")) target = {grant.names.front(), grant.token};
  }
  name = target.name;
  token = target.token;
  period = draw_period();
  started = draw_start(period);
  if (percent(40)) code = draw_code();
}

void Generator::fill(lock::GetStatus& request) {
  auto& [name, waiter, lists_many_waiters] = request;
  name = percent(10) ? draw_pool() : draw_name(Use::any);
  // The next lower id is often that of another client's open session.
  if (memory_.session && percent(30)) waiter = percent(50) ? memory_.session.previous() : memory_.session;
  lists_many_waiters = waiter == memory_.session;
}

void Generator::fill(lock::WaitStatus& request) {
  auto& [name, after] = request;
  name = draw_name(Use::any);
  if (percent(70)) after = draw_revision(name);
}

void Generator::fill(lock::List& request) {
  auto& [prefix, after, accepts_part, only, pool, owner] = request;
  accepts_part = percent(30);
  if (memory_.next_page && percent(80)) return void(request = *memory_.next_page);
  prefix = percent(20) ? draw_name(Use::any) : draw_prefix();
  if (percent(40)) after = draw_name(Use::any);
  using enum lock::NameKind;
  static constexpr lock::NameKind kKinds[] = {locks, jobs, members, members};
  if (percent(40)) only = pick_from(kKinds, random_);
  if (only == members && percent(50)) pool = draw_pool();
  if (only == locks && accepts_part && variant_.has(Feature::owners)) owner = "owner";
}

void Generator::fill(lock::CheckHold& request) {
  auto& [name, token] = request;
  const auto target = draw_target(Use::any);
  name = target.name;
  token = target.token;
}

void Generator::fill(lock::GetAudit& request) {
  [[maybe_unused]] auto& [name, before, after, positions, accepts_part] = request;
  accepts_part = percent(30);
  if (memory_.next_audit && percent(50)) return void(request = *memory_.next_audit);
  const auto number = [&] {
    return percent(Feature::extremes, 15) ? std::numeric_limits<std::uint64_t>::max() : random_.below(200);
  };
  if (percent(75)) name = draw_name(Use::any);
  if (percent(30)) before = number();
  if (percent(40)) after = number();
}

void Generator::fill(lock::Watch& request) {
  // Only a server sets the last two.
  [[maybe_unused]] auto& [name, since, positions, accepts_part, for_pub_sub] = request;
  name = percent(60) ? draw_prefix() : draw_name(Use::any);
  const auto& known = memory_.next_watches;
  if (!known.empty() && percent(60)) {
    const auto& earlier = pick_from(known, random_).second;
    if (!percent(20)) return void(request = earlier);
    since = earlier.since;
  } else if (percent(Feature::extremes, 30)) {
    since = percent(50) ? random_.below(3) : lock::index_at(kNeverIssued);
    if (percent(30)) positions[kAbsentGroup] = lock::position_in(kAbsentGroup, 1);
  }
}

void Generator::fill(lock::GetBackup& request) {
  auto& [index, cursor, group] = request;
  group = base::GroupId(random_.below(memory_.other_groups + 1));
  if (!percent(Feature::extremes, 30)) return;
  if (percent(50)) return void(group = kAbsentGroup);
  index = 1 + random_.below(100);
  cursor = unique_;
}

void Generator::fill(lock::GetGroups& request) {
  auto& [only_leaders] = request;
  only_leaders = percent(50);
}

void Generator::fill(lock::GetEntries& request) {
  auto& [name, token, owner] = request;
  const auto target = draw_target(Use::any);
  name = target.name;
  token = target.token;
  if (percent(Feature::owners, 30)) owner = draw_owner();
}

std::string Generator::draw_name(Use use) {
  const bool is_job = use == Use::any ? percent(30) : (use == Use::job) != percent(Feature::mixed_names, 20);
  const auto number = random_.below(tuning_.keys);
  return is_job ? job_name(number) : lock_name(number);
}

// Two pools compete for the same members. With `mixed_names`, a pool can also be a lock, a job or a member.
std::string Generator::draw_pool() {
  if (percent(Feature::mixed_names, 5)) return draw_name(Use::any);
  return lock_name(percent(85) ? 1 : 0) + "/pool";
}

lock::Labels Generator::draw_labels() {
  static constexpr const char* kValues[] = {"", "a", "a", "b"};
  lock::Labels labels;
  if (percent(80)) labels["os"] = pick_from(kValues, random_);
  if (percent(15)) labels["gpu"] = "";
  if (percent(Feature::extremes, 3)) labels["os"].resize(kDefaults.tuning.label_bytes, 'a');
  return labels;
}

std::int64_t Generator::draw_start(const lock::Period& period) {
  using Start = std::numeric_limits<std::int64_t>;
  if (percent(Feature::extremes, 10)) return percent(50) ? Start::min() : Start::max();
  return random_.between(period.begins, period.ends);
}

std::string Generator::draw_prefix() {
  const auto which = random_.below(3);
  if (which == 2) return lock_name(random_.below(tuning_.keys)) + "/";
  return which == 0 ? kNamePrefix : "";
}

const OwnGrant* Generator::draw_grant(Use use) {
  if (memory_.grants.empty()) return nullptr;
  const auto& grant = pick_from(memory_.grants, random_);
  const bool fits = use == Use::any || grant.is_run == (use == Use::job) || percent(Feature::mixed_names, 30);
  return fits ? &grant : nullptr;
}

// The token is the client's own, one that it has seen, one of another name, or one that was never issued.
Generator::Target Generator::draw_target(Use use) {
  if (const auto* grant = percent(60) ? draw_grant(use) : nullptr)
    return {pick_from(grant->names, random_), grant->token};
  const auto name = draw_name(use);
  // A late FinishOnce confirms a break of its token under any name, which the history of one name cannot
  // show.
  const auto source = use != Use::job && percent(Feature::contradictions, 15) ? draw_name(use) : name;
  const auto token = recent(memory_.tokens, source, random_);
  return {name, !token || percent(Feature::extremes, 5) ? lock::Token(kNeverIssued) : token};
}

lock::Revision Generator::draw_revision(const std::string& name) {
  if (percent(Feature::extremes, 5)) return lock::Revision(kNeverIssued);
  return percent(15) ? lock::Revision() : recent(memory_.revisions, name, random_);
}

lock::Millis Generator::draw_millis(const Distribution& ns) {
  if (percent(Feature::extremes, 10)) return kDefaults.ttl_min;
  return std::chrono::duration_cast<lock::Millis>(Duration(ns.sample(random_)));
}

lock::Millis Generator::draw_retention() {
  if (percent(Feature::short_retention, 60)) return lock::Millis(random_.between(100, 1'000));
  return percent(Feature::extremes, 20) ? kDefaults.record_ttl_max : lock::Millis(60'000);
}

// Some texts have the greatest length that the default limit allows, or one byte more.
std::string Generator::draw_text(std::size_t limit) {
  auto text = unique_;
  if (percent(Feature::extremes, 1)) text.resize(limit + random_.below(2), '.');
  return text;
}

std::int64_t Generator::draw_code() {
  using Code = std::numeric_limits<std::int64_t>;
  if (percent(Feature::extremes, 10)) return percent(50) ? Code::min() : Code::max();
  return random_.between(-1, 3);
}

}  // namespace sim::general

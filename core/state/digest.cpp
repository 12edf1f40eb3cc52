#include "core/base/overload.hpp"
#include "core/state/machine.hpp"

namespace lock {
namespace {

// FNV-1a (Fowler, Noll, Vo), 64 bits. A text and a list come after their length, an optional after whether it
// is there, an alternative after its number, so that no two states feed it the same bytes.
class Hasher {
 public:
  explicit Hasher(base::Level level) : level_(level) {}

  template <class... Ts>
  void operator()(const Ts&... values) {
    (add(values), ...);
  }
  std::uint64_t value() const { return value_; }

 private:
  void number(std::uint64_t v) {
    for (int shift = 0; shift < 64; shift += 8)
      value_ = (value_ ^ static_cast<std::uint8_t>(v >> shift)) * 0x100000001B3u;
  }
  template <class T>
  requires std::is_integral_v<T> || std::is_enum_v<T>
  void add(T v) { number(static_cast<std::uint64_t>(v)); }
  void add(std::string_view v) {
    number(v.size());
    for (const char c : v) value_ = (value_ ^ static_cast<std::uint8_t>(c)) * 0x100000001B3u;
  }
  void add(const std::string& v) { add(std::string_view(v)); }
  void add(const base::Bytes& v) { add(v.view()); }
  void add(LogTime v) { number(v.ms); }
  void add(Millis v) { number(static_cast<std::uint64_t>(v.count())); }
  template <class Kind>
  void add(base::Id<Kind> v) {
    number(v.value);
  }
  template <class T>
  void add(const std::optional<T>& v) {
    number(v ? 1 : 0);
    if (v) add(*v);
  }
  template <class T>
  void add(const std::vector<T>& v) {
    number(v.size());
    for (const T& element : v) add(element);
  }
  template <class A, class B>
  void add(const std::pair<A, B>& v) {
    (*this)(v.first, v.second);
  }
  template <class Map>
  requires requires(const Map& map) { map.begin()->second; }
  void add(const Map& map) {
    number(map.size());
    for (const auto& element : map) add(element);
  }
  template <class... Ts>
  void add(const base::Variant<Ts...>& v) {
    number(v.index());
    base::visit([this](const auto& alternative) { this->add(alternative); }, v);
  }
  template <class T>
  requires std::is_empty_v<T>
  void add(const T&) {}

  void add(const Counted& v) { add(v.limit); }
  void add(const Wanted& v) { (*this)(v.name, v.mode); }
  void add(const Lease& v) { (*this)(v.stamp, v.end); }
  void add(const Granted& v) {
    (*this)(v.token, v.lease, v.waited, v.ends_by, v.entries, v.attempt);
    later(v.names, v.slots);
  }
  void add(const Held& v) { (*this)(v.holder, v.held_for); }
  void add(const Renewed& v) { add(v.lease); }
  void add(const StatusSet& v) { add(v.revision); }
  void add(const StatusCleared& v) { add(v.existed); }
  void add(const RevisionMismatch& v) { add(v.actual); }
  void add(const Refused& v) { add(v.why); }
  void add(const Superseded& v) { add(v.by); }
  void add(const Deadlock::Link& v) { (*this)(v.who, v.waits_for); }
  void add(const Deadlock& v) { add(v.cycle); }
  void add(const Broken& v) { add(v.blocked_for); }
  void add(const OnceOutcome& v) {
    (*this)(v.name, v.ended.state, v.ended.code, v.ended.attempt, v.ended.runner, v.ended.revision);
  }
  void add(const OnceFinished& v) { (*this)(v.state, v.revision); }
  void add(const Committed& v) { (*this)(v.revision, v.erased, v.sums); }
  void add(const Conflict& v) { (*this)(v.key, v.actual); }
  void add(const KeyState& v) { (*this)(v.value, v.revision, v.created, v.writes, v.end, v.session); }

  void add(const WaitQueue::Place& v) { (*this)(v.level, v.arrival); }
  void add(const Waiting& v) {
    (*this)(v.locks, v.place, v.detached, v.note, v.max_hold, v.lock_delay, v.newest, v.once);
    later(v.terms, v.any);
  }
  void add(const SessionRegistration& v) { (*this)(v.to, v.acknowledged, v.is_inactive); }
  void add(const TakenEntry& v) { (*this)(v.token, v.acquire, v.why); }
  // What the first level doesn't know.
  void later(const auto&... values) {
    if (level_ > base::kLevelFirst) (add(values), ...);
  }
  void add(const Session& v) {
    (*this)(v.ttl, v.who, v.owner, v.end, v.acknowledged, v.overflowed, v.outcomes, v.waiting, v.taken);
    later(v.ancestors, v.shown, v.by);
    if (!v.registrations.empty() || !v.about.empty() || v.is_inactive) (*this)(v.registrations, v.about, v.is_inactive);
  }
  void add(const HoldEntry& v) {
    (*this)(v.session, v.acquire, v.detached);
    later(v.locks, v.max_end);
  }
  void add(const Hold& v) {
    (*this)(v.owner, v.acquirer, v.who, v.note, v.since, v.locks, v.entries, v.detached_end, v.max_end);
    (*this)(v.lock_delay, v.once);
    later(v.owed_until, v.slots, v.by);
  }
  void add(const Block& v) {
    (*this)(v.until, v.names, v.confirmable);
    later(v.entries, v.modes, v.lock_delay, v.owed_until, v.slots, v.by);
  }
  void add(const Period& v) { (*this)(v.begins, v.ends, v.latest, v.schedule); }
  void add(const OnceTerms& v) {
    (*this)(v.keep, v.attempts, v.on_fail, v.input);
    later(v.period);
  }
  void add(const LateState& v) { (*this)(v.token, v.code, v.who, v.at); }
  void add(const RecordState& v) {
    (*this)(v.state, v.code, v.value, v.writer, v.token, v.attempt_token, v.attempt, v.revision, v.written,
            v.end);
    (*this)(v.cut, v.once, v.late, v.touched);
    later(v.begun);
  }
  void add(const Rest& v) { (*this)(v.since, v.until); }
  void add(const Machine::Counters& v) {
    (*this)(v.session, v.token, v.revision, v.arrival, v.touch, v.audit);
  }
  void add(const Setting& v) { add(v.value); }
  void add(const AuditRecord& v) {
    (*this)(v.name, v.what, v.token, v.who, v.why, v.at);
    later(v.by);
  }
  void add(Rights v) { number(v.bits()); }
  void add(const AccessKey& v) { (*this)(v.number, v.account, v.note, v.made, v.ends); }
  void add(const Quota& v) { (*this)(v.locks, v.waiters, v.records, v.bytes, v.requests); }
  void add(const Policy::State& v) { (*this)(v.rules, v.groups, v.keys, v.quotas, v.last_key); }

  base::Level level_;
  std::uint64_t value_ = 0xCBF29CE484222325u;
};

// As many as one entry may well add.
constexpr std::uint64_t kAuditDigested = 8;

}  // namespace

// What follows from the rest is left out: check() shows that it does.
std::uint64_t Machine::digest() const {
  Hasher hasher(level_);
  hasher(stamp_, last_, rest_, settings_of(limits_), sessions_, holds_, blocks_, records_);
  const auto& entries = audit_.entries();
  const std::uint64_t first = last_.audit > kAuditDigested ? last_.audit - kAuditDigested : 0;
  for (auto at = entries.upper_bound(first); at != entries.end(); ++at) hasher(*at->second.record);
  // A backup of level 3 is written at level 2, and has the digest of its source.
  if (level_ > base::kLevelFirst) hasher(base::kLevelSecond, policy_->state(), full_disks_);
  if (!keys_.empty()) hasher(keys_);
  if (placement_) {
    hasher(placement_->self, placement_->last, placement_->gone, placement_->places.pieces(),
           placement_->received);
    for (const auto& [to, outbox] : placement_->outboxes) hasher(to, outbox.last, outbox.waiting.size());
    hasher(placement_->moves, placement_->knows_rules, placement_->map.version);
    if (level_ >= base::kLevelThird) hasher(placement_->has_dense_lanes, placement_->has_torn_keys);
    for (const auto& [id, its] : placement_->map.groups) hasher(id, its.wanted, its.leaving, its.version);
    for (const auto& [name, its] : placement_->map.directory.pieces()) hasher(name, its.group, its.moves);
  }
  return hasher.value();
}

}  // namespace lock

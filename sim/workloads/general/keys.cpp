#include "sim/workloads/general/keys.hpp"

#include <algorithm>
#include <limits>
#include <set>
#include <utility>

namespace sim {

namespace {

constexpr Duration kKeyRequestTimeout = std::chrono::seconds(5);

bool key_percent(RandomStream& random, std::uint32_t percent) {
  return random.chance(percent * 10'000);
}

template <class T, std::size_t N>
T key_choice(RandomStream& random, const T (&choices)[N]) {
  return choices[random.below(N)];
}

lock::Consistency draw_key_consistency(RandomStream& random) {
  constexpr lock::Consistency kOthers[] = {lock::Consistency::lease, lock::Consistency::stale};
  return key_percent(random, 25) ? key_choice(random, kOthers) : lock::Consistency::linearizable;
}

lock::Millis draw_key_ttl(RandomStream& random) {
  using lock::Millis;
  // The wire format cannot carry a TTL above the maximum.
  constexpr Millis kEdges[] = {Millis(1), std::chrono::hours(1), lock::kKeyTtlMax, Millis(0)};
  if (key_percent(random, 15)) return key_choice(random, kEdges);
  // A short TTL ends before the next write of a busy key, and a long one lasts through a fault or a move.
  const auto longest = key_percent(random, 50) ? 40 : 800;
  return Millis(random.between(2, longest));
}

// Returns the client's own session, the session of any client, which may have ended, or an unused id.
lock::SessionId draw_key_session(Agent& agent) {
  auto& random = agent.random();
  constexpr std::uint64_t kUnused[] = {999'999, std::numeric_limits<std::uint64_t>::max()};
  if (key_percent(random, 5)) return lock::SessionId(key_choice(random, kUnused));
  const auto& all = agent.world().sessions;
  if (all.empty() || !key_percent(random, 35)) return agent.session().value_or(lock::SessionId());
  return std::next(all.begin(), static_cast<std::ptrdiff_t>(random.below(all.size())))->first;
}

// Returns any alternative of the variant, with default fields.
template <class... Writes>
lock::KeyWrite any_key_write(const base::Variant<Writes...>*, RandomStream& random) {
  const lock::KeyWrite all[] = {Writes()...};
  return key_choice(random, all);
}

}  // namespace

Task KeyRequests::send(Agent& agent) {
  const auto kind = agent.random().below(100);
  if (kind < 55) return transact(agent);
  return kind < 96 ? read(agent) : watch(agent);
}

Task KeyRequests::read(Agent& agent) {
  auto& random = agent.random();
  lock::GetKeys query;
  {
    // The program `redis` uses `also`.
    [[maybe_unused]] auto& [range, limit, without_values, also, is_urgent] = query;
    range = draw_range(random);
    constexpr std::uint32_t kLimits[] = {1, 2, 3, 5, std::numeric_limits<std::uint32_t>::max()};
    if (key_percent(random, 25)) limit = key_choice(random, kLimits);
    without_values = key_percent(random, 10);
    is_urgent = limit % 2 == 1;
  }
  const auto call = agent.begin(lock::Query(query), kKeyRequestTimeout, draw_key_consistency(random));
  co_await agent.answer(call);
  const auto found = agent.reply<lock::Keys>(call);
  if (!found) co_return;
  last_revision_ = found->revision;
  if (found->more) agent.note("key_reads_truncated");
  if (!found->more) std::erase_if(seen_, [&](const auto& key) { return contains(query.range, key.first); });
  for (const auto& view : found->keys) seen_[view.key] = view;
}

Task KeyRequests::transact(Agent& agent) {
  const auto call = agent.begin(lock::Operation(draw_transaction(agent)), kKeyRequestTimeout);
  co_await agent.answer(call);
  if (agent.reply<lock::Committed>(call)) agent.note("transactions_committed");
  if (agent.reply<lock::Conflict>(call)) agent.note("transaction_conflicts");
}

Task KeyRequests::watch(Agent& agent) {
  auto& random = agent.random();
  lock::Watch query;
  {
    // Only a watch of lock names in several groups is given `positions`. Only a server sets the last two.
    [[maybe_unused]] auto& [name, since, positions, accepts_part, for_pub_sub] = query;
    const std::string keys[] = {prefix_, prefix_, draw_key(random), draw_key(random), prefix_ + "0/", ""};
    name = lock::scoped(key_choice(random, keys));
    if (key_percent(random, 50)) since = agent.calls().watched_through().value_or(0);
  }
  const Duration time(random.between(20'000'000, 400'000'000));
  const auto call = agent.begin(lock::Query(query), time, draw_key_consistency(random));
  co_await transact(agent);
  co_await agent.answer(call);
}

std::string KeyRequests::draw_key(RandomStream& random) const {
  if (!key_percent(random, 8)) return prefix_ + std::to_string(random.below(keys_));
  if (key_percent(random, 3)) return key_percent(random, 50) ? "" : std::string(lock::kKeyBytesMax + 1, 'k');
  // These are the neighbors of other keys in byte order, keys that look like prefixes, and the longest key.
  const std::string suffixes[] = {"",
                                  std::string("0\0", 2),
                                  "0/",
                                  "0/a",
                                  "00",
                                  "\xff",
                                  std::string(lock::kKeyBytesMax - prefix_.size(), 'k')};
  return prefix_ + key_choice(random, suffixes);
}

lock::KeyRange KeyRequests::draw_range(RandomStream& random) const {
  const auto kind = random.below(100);
  if (kind < 55) return lock::beginning_with(prefix_);
  if (kind < 75) return lock::only(draw_key(random));
  if (kind < 80) return lock::beginning_with(draw_key(random));
  // The range may be unbounded, empty or inverted.
  lock::KeyRange range;
  auto& [first, end] = range;
  if (!key_percent(random, 15)) first = draw_key(random);
  if (!key_percent(random, 15)) end = draw_key(random);
  if (key_percent(random, 3)) end = std::string(lock::kKeyBytesMax + 2, 'k');
  return range;
}

// The value is a number, so that a transaction can add to it.
base::Bytes KeyRequests::unique_value() {
  return base::Bytes(std::to_string(std::uint64_t{client_} << 32 | ++written_));
}

base::Bytes KeyRequests::draw_value(RandomStream& random) {
  if (!key_percent(random, 15)) return unique_value();
  const std::string edges[] = {"",
                               "0",
                               "-0",
                               "007",
                               "+1",
                               " 1",
                               "1x",
                               std::string("\0\xff", 2),
                               "9223372036854775807",
                               "-9223372036854775808",
                               "9223372036854775808",
                               std::string(600, 'v')};
  return base::Bytes(key_choice(random, edges));
}

lock::Transaction KeyRequests::draw_transaction(Agent& agent) {
  auto& random = agent.random();
  if (key_percent(random, 12)) return draw_single_condition(random);
  lock::Transaction transaction;
  auto& [keys, ranges, writes, values, reserve_for, is_urgent] = transaction;
  if (key_percent(random, 10)) reserve_for = lock::Millis(random.between(1, 40));
  while (keys.size() < 3 && key_percent(random, 25)) keys.push_back(draw_revision_condition(random));
  while (values.size() < 3 && key_percent(random, 15)) values.push_back(draw_value_condition(random));
  while (ranges.size() < 2 && key_percent(random, 15)) ranges.push_back(draw_range_condition(random));
  if (key_percent(random, 15)) {
    add_bulk_writes(agent, transaction);
  } else if (!key_percent(random, 5)) {
    std::set<std::string> written;
    for (auto count = 1 + random.below(3); count > 0; --count) {
      const auto key = draw_key(random);
      if (written.insert(key).second) writes.push_back(draw_write(agent, key));
    }
  }
  is_urgent = writes.size() == 1;
  if (key_percent(random, 2)) exceed_a_limit(random, transaction);
  return transaction;
}

// In a larger transaction, the refusal of one part hides a missing check of another.
lock::Transaction KeyRequests::draw_single_condition(RandomStream& random) {
  const auto kind = random.below(3);
  lock::Transaction transaction;
  if (kind == 0) transaction.keys.push_back(draw_revision_condition(random));
  if (kind == 1) transaction.values.push_back(draw_value_condition(random));
  if (kind == 2) transaction.ranges.push_back(draw_range_condition(random));
  return transaction;
}

lock::KeyRead KeyRequests::draw_revision_condition(RandomStream& random) const {
  lock::KeyRead condition;
  auto& [key, revision, absent_since] = condition;
  key = draw_key(random);
  const auto seen = seen_.find(key);
  if (seen != seen_.end()) revision = seen->second.revision;
  if (key_percent(random, 15)) {
    const lock::Revision others[] = {
        {}, revision.next(), seen != seen_.end() ? seen->second.created : revision};
    revision = key_choice(random, others);
  }
  if (!revision && key_percent(random, 50)) absent_since = last_revision_;
  return condition;
}

lock::KeyIs KeyRequests::draw_value_condition(RandomStream& random) {
  lock::KeyIs condition;
  auto& [key, value] = condition;
  key = draw_key(random);
  const auto seen = seen_.find(key);
  if (key_percent(random, 25)) return condition;
  value = seen == seen_.end() || key_percent(random, 10) ? draw_value(random) : seen->second.value;
  return condition;
}

lock::RangeRead KeyRequests::draw_range_condition(RandomStream& random) const {
  lock::RangeRead condition;
  auto& [range, keys, newest] = condition;
  range = draw_range(random);
  for (auto at = seen_.lower_bound(range.first); at != seen_.end() && contains(range, at->first); ++at) {
    ++keys;
    newest = std::max(newest, at->second.revision);
  }
  // A count that is off by one, with the right revision, is what a deleted key leaves behind.
  if (key_percent(random, 20)) keys = keys == 0 || !key_percent(random, 30) ? keys + 1 : keys - 1;
  return condition;
}

lock::KeyWrite KeyRequests::draw_write(Agent& agent, const std::string& key) {
  lock::KeyWrite write = lock::PutKey();
  if (key_percent(agent.random(), 55)) write = any_key_write(&write, agent.random());
  base::visit(
      [&](auto& alternative) {
        alternative.key = key;
        draw_fields(agent, alternative);
      },
      write);
  return write;
}

void KeyRequests::draw_fields(Agent& agent, lock::PutKey& put) {
  auto& random = agent.random();
  [[maybe_unused]] auto& [key, value, ttl, session, keeps_end, events] = put;
  if (key_percent(random, 10)) events = "set expire";
  value = draw_value(random);
  if (key_percent(random, 40)) ttl = draw_key_ttl(random);
  if (key_percent(random, 20)) session = draw_key_session(agent);
  keeps_end = key_percent(random, 25);
}

void KeyRequests::draw_fields(Agent& agent, lock::EraseKey& erase) {
  [[maybe_unused]] auto& [key, events] = erase;
  if (key_percent(agent.random(), 20)) events = "lpop del";
}

void KeyRequests::draw_fields(Agent& agent, lock::AddToKey& add) {
  [[maybe_unused]] auto& [key, by] = add;
  constexpr std::int64_t kEdges[] = {0, -1, 1'000, std::numeric_limits<std::int64_t>::max(),
                                     std::numeric_limits<std::int64_t>::min()};
  by = key_percent(agent.random(), 30) ? key_choice(agent.random(), kEdges) : 1;
}

// Writes consecutive keys, as many as a transaction may have at most. A few get a TTL or are erased, but no
// write is invalid, because that would refuse them all.
void KeyRequests::add_bulk_writes(Agent& agent, lock::Transaction& transaction) {
  auto& random = agent.random();
  const auto most = std::min<std::uint64_t>(keys_, lock::kTransactionPartsMax);
  const auto first = random.below(keys_);
  const auto count = key_percent(random, 50) ? most : 1 + random.below(most);
  for (std::uint64_t i = 0; i < count; ++i) {
    auto key = prefix_ + std::to_string((first + i) % keys_);
    const auto kind = random.below(20);
    if (kind == 19) {
      transaction.writes.emplace_back(lock::EraseKey{std::move(key)});
      continue;
    }
    const auto ttl = kind == 18 ? std::optional(lock::Millis(random.between(20, 800))) : std::nullopt;
    transaction.writes.emplace_back(lock::PutKey{std::move(key), unique_value(), ttl, {}});
  }
}

void KeyRequests::exceed_a_limit(RandomStream& random, lock::Transaction& transaction) const {
  auto& writes = transaction.writes;
  const auto kind = random.below(40);
  if (kind < 20) {
    writes.insert(writes.end(), 2, lock::EraseKey{prefix_});
  } else if (kind < 30) {
    transaction.ranges.push_back({lock::beginning_with(prefix_), lock::kKeysReadMax + random.below(2), {}});
  } else if (kind < 35) {
    while (writes.size() <= lock::kTransactionPartsMax)
      writes.emplace_back(lock::EraseKey{prefix_ + "x" + std::to_string(writes.size())});
  } else if (kind < 39) {
    transaction.keys.resize(2 * lock::kTransactionPartsMax + 1, {prefix_, {}});
  } else {
    const base::Bytes value(std::string(lock::kTransactionBytesMax, 'v'));
    writes.emplace_back(lock::PutKey{prefix_ + "large", value, {}, {}});
  }
}

}  // namespace sim

#include "sim/world/checks/key_replies.hpp"

#include <algorithm>
#include <span>

namespace sim {

namespace {

using check::key_text;
using check::KeyPast;
using KeyError = std::optional<std::string>;

// The first cluster begins empty. A later one has states that precede the model's past, which a stale read or
// a resumed watch may show.
bool begins_empty(const KeyPeriod& period) {
  return period.from == Time(0);
}

// Returns the last version that was reached before `time`.
KeyPast::Version version_before(const KeyPast& past, Time time) {
  const auto later = std::lower_bound(past.reached.begin() + 1, past.reached.end(), time);
  return static_cast<KeyPast::Version>(later - past.reached.begin()) - 1;
}

lock::LogTime stamp_before(const KeyPast& past, base::GroupId group, Time time) {
  const auto log = past.logs.find(group);
  if (log == past.logs.end()) return {};
  const auto& stamps = log->second.stamps;
  const auto later = std::ranges::partition_point(stamps, [&](const auto& one) { return one.first < time; });
  return later == stamps.begin() ? lock::LogTime() : std::prev(later)->second;
}

// Returns the keys of the range in that version, up to `most` of them. Each has the longest remaining TTL
// that a server may report if it has applied all that any server had before `fresh_at`.
std::vector<lock::KeyView> views_in(const KeyPast& past, const lock::GetKeys& query, KeyPast::Version version,
                                    Time fresh_at, std::size_t most) {
  std::vector<lock::KeyView> views;
  for (auto at = past.rows.lower_bound(query.range.first);
       views.size() < most && at != past.rows.end() && check::is_within(query.range, at->first); ++at) {
    const auto& rows = at->second;
    const auto later =
        std::ranges::partition_point(rows, [&](const auto& one) { return one.first <= version; });
    if (later == rows.begin() || !std::prev(later)->second) continue;
    const auto& row = *std::prev(later)->second;
    const auto now = row.end ? std::max(row.stamp, stamp_before(past, row.group, fresh_at)) : row.stamp;
    views.push_back(check::view_of(at->first, row, now));
    if (query.without_values) views.back().value = {};
  }
  return views;
}

bool is_same_view(const lock::KeyView& found, lock::KeyView expected) {
  if (found.left && expected.left && *found.left <= *expected.left) expected.left = found.left;
  return found == expected;
}

// `views` includes the first key that the reply must omit, if there is one.
bool is_reply_for(const KeyPast& past, const lock::GetKeys& query, const std::vector<lock::KeyView>& views,
                  const lock::Keys& found) {
  const auto count = found.keys.size();
  if (views.size() != count + (found.more ? 1 : 0)) return false;
  if (!std::equal(found.keys.begin(), found.keys.end(), views.begin(), is_same_view)) return false;
  return std::ranges::any_of(past.reply_limits, [&](const auto& limits) {
    const auto rows_max = query.limit == 0 ? limits.first : std::min<std::size_t>(query.limit, limits.first);
    std::size_t fitting = 0, bytes = 0;
    for (const auto& view : views) {
      bytes += view.key.size() + view.value.size();
      if (fitting == rows_max || (fitting > 0 && bytes > limits.second)) break;
      ++fitting;
    }
    return fitting == count;
  });
}

// After a split, each range of a reply may show the state at another moment between the two times.
bool is_reply_by_ranges(const KeyPast& past, lock::GetKeys query, const lock::Keys& found, Time from,
                        Time until) {
  if (found.more && found.keys.empty()) return false;
  const std::string end = found.more ? found.keys.back().key + '\0' : query.range.end;
  std::size_t matched = 0;
  for (bool is_last = false; !is_last; query.range.first = query.range.end) {
    const auto next = past.boundaries->upper_bound(query.range.first);
    is_last = next == past.boundaries->end() || (!end.empty() && *next >= end);
    query.range.end = is_last ? end : *next;
    std::vector<lock::KeyView> part;
    for (; matched < found.keys.size() && check::is_within(query.range, found.keys[matched].key); ++matched)
      part.push_back(found.keys[matched]);
    auto version = version_before(past, from);
    for (; !std::ranges::equal(part, views_in(past, query, version, from, part.size() + 1), is_same_view);
         ++version) {
      if (version >= version_before(past, until)) return false;
    }
  }
  return matched == found.keys.size();
}

KeyError check_key_read(const KeyPast& past, const KeyPeriod& period, const KeyCall& call,
                        const lock::GetKeys& query) {
  const auto& reply = *call.recorded.reply;
  const auto invalid = check::validation_error(query.range);
  const auto* found = base::get_if<lock::Keys>(&reply);
  const auto* refused = base::get_if<lock::Refused>(&reply);
  const auto what = [&] { return "a read of " + key_text(query.range) + " returns " + key_text(reply); };
  if (found ? invalid.has_value()
            : refused && check::is_predictable(refused->code) && refused->code != invalid)
    return what();
  const bool is_stale = call.consistency == lock::Consistency::stale;
  if (!found || (is_stale && !begins_empty(period))) return std::nullopt;
  const Time fresh_at(is_stale ? 0 : call.recorded.start_ns);
  const auto oldest = version_before(past, fresh_at);
  const auto newest = version_before(past, Time(*call.recorded.end_ns + 1));
  const auto most = found->keys.size() + 1;
  for (auto version = newest + 1; version-- > oldest;) {
    if (is_reply_for(past, query, views_in(past, query, version, fresh_at, most), *found))
      return std::nullopt;
  }
  if (past.boundaries && is_reply_by_ranges(past, query, *found, fresh_at, Time(*call.recorded.end_ns + 1)))
    return std::nullopt;
  return what() + " with limit " + std::to_string(query.limit) + ", which matches no state " +
         (is_stale ? "before its reply" : "during the request") + "; the last was " +
         key_text(views_in(past, query, newest, fresh_at, most));
}

// A server replaces a session of another group that has ended by kSessionOfNoGroup.
bool is_same_transaction(const lock::Transaction& sent, const lock::Transaction& logged) {
  const auto is_same_write = [](const lock::KeyWrite& one, const lock::KeyWrite& other) {
    const auto* put = base::get_if<lock::PutKey>(&one);
    const auto* replaced = base::get_if<lock::PutKey>(&other);
    if (!put || !replaced || replaced->session != lock::kSessionOfNoGroup) return one == other;
    auto restored = *replaced;
    restored.session = put->session;
    return *put == restored;
  };
  return std::ranges::equal(sent.writes, logged.writes, is_same_write) && sent.keys == logged.keys &&
         sent.values == logged.values && sent.ranges == logged.ranges;
}

const lock::Transaction* transaction_in(const KeyCall& call) {
  const auto* operation = base::get_if<lock::Operation>(&call.recorded.question);
  return operation ? base::get_if<lock::Transaction>(operation) : nullptr;
}

KeyError check_transaction_reply(const KeyPast& past, const KeyCall& call) {
  const auto& transaction = *transaction_in(call);
  const auto& reply = *call.recorded.reply;
  if (const auto* refused = base::get_if<lock::Refused>(&reply)) {
    if (!check::is_predictable(refused->code) || refused->code == check::validation_error(transaction))
      return std::nullopt;
  } else if (!base::holds_alternative<lock::Committed>(reply) &&
             !base::holds_alternative<lock::Conflict>(reply)) {
    return std::nullopt;
  }
  for (auto at = past.executions.lower_bound({call.sequence, {}});
       at != past.executions.end() && at->first.first == call.sequence; ++at) {
    const auto& execution = at->second;
    if (execution.at <= Time(*call.recorded.end_ns) && check::is_same_outcome(reply, execution.reply) &&
        is_same_transaction(transaction, execution.transaction))
      return std::nullopt;
  }
  return key_text(transaction) + " returns " + key_text(reply) + ", but no committed entry had that result";
}

bool may_have_committed(const KeyCall& call) {
  const auto& reply = call.recorded.reply;
  return !call.timed_out && (!reply || base::holds_alternative<lock::Committed>(*reply));
}

// Several calls may send equal transactions, so this compares their number with that of the commits.
KeyError check_no_effect(const KeyHistory& history, const KeyPast& past, const KeyCall& call) {
  const auto& transaction = *transaction_in(call);
  const auto commits = std::ranges::count_if(past.executions, [&](const auto& one) {
    return base::holds_alternative<lock::Committed>(one.second.reply) &&
           one.second.transaction == transaction;
  });
  if (commits == 0) return std::nullopt;
  const auto explained = std::ranges::count_if(history.calls(), [&](const auto& other) {
    const auto* sent = transaction_in(other.second);
    return sent && may_have_committed(other.second) && *sent == transaction;
  });
  if (commits <= explained) return std::nullopt;
  return key_text(transaction) +
         (call.timed_out ? " times out" : " returns " + key_text(*call.recorded.reply)) +
         ", which promises that it has no effect, but it is committed";
}

// Returns the entries of the group of `position`, up to that position.
std::span<const KeyPast::Entry> entries_through(const KeyPast& past, std::uint64_t position) {
  const auto log = past.logs.find(lock::group_at(position));
  if (log == past.logs.end()) return {};
  const auto& entries = log->second.entries;
  const auto is_included = [&](const KeyPast::Entry& entry) {
    return entry.index <= lock::index_at(position);
  };
  return {entries.begin(), std::ranges::partition_point(entries, is_included)};
}

KeyError check_key_reset(const KeyPast& past, const lock::KeyRange& keys, const lock::Reset& reset, Time at) {
  const auto entries = entries_through(past, reset.through);
  const lock::GetKeys query{keys};
  const auto version = entries.empty() ? 0 : entries.back().version;
  const auto views = views_in(past, query, version, Time(0), reset.keys.size() + 1);
  const lock::Keys found{reset.keys, reset.more};
  if (reset.names.empty() && is_reply_for(past, query, views, found)) return std::nullopt;
  if (past.boundaries && is_reply_by_ranges(past, query, found, Time(0), at + Time(1))) return std::nullopt;
  return "is reset to " + key_text(lock::Reply(found)) + " at position " + std::to_string(reset.through) +
         "; expected " + key_text(views);
}

KeyError check_key_changes(const KeyPast& past, const lock::KeyRange& keys,
                           std::optional<std::uint64_t> since, const lock::Changes& found) {
  const auto what = [&] {
    return "receives " + key_text(found.changes) + " for the positions after " +
           (since ? std::to_string(*since) : "none") + " up to " + std::to_string(found.through);
  };
  if (!since || lock::group_at(*since) != lock::group_at(found.through) || found.through < *since)
    return what() + "; expected a reset";
  const auto names = lock::scoped(keys);
  std::vector<lock::Change> expected;
  for (const auto& entry :
       entries_through(past, found.through).subspan(entries_through(past, *since).size())) {
    if (std::ranges::any_of(entry.moved, [&](const auto& moved) { return lock::overlap(moved, names); }))
      return what() + "; expected a reset, because its keys have moved";
    for (const auto& change : entry.changes) {
      if (check::is_within(names, change.name)) expected.push_back(change);
    }
  }
  if (found.changes == expected) return std::nullopt;
  return what() + "; expected " + key_text(expected);
}

KeyError check_key_watch(const KeyPast& past, const KeyPeriod& period, const KeyCall& call,
                         const lock::Watch& watch) {
  const auto key = watch.name.substr(lock::kKeyScope.size());
  const auto keys = key.empty() || key.back() == '/' ? lock::beginning_with(key) : lock::only(key);
  lock::Positions positions;
  if (watch.since) positions[lock::group_at(*watch.since)] = *watch.since;
  for (const auto& [at, notice] : call.notices) {
    if (at >= period.until || !begins_empty(period)) break;
    KeyError error;
    if (const auto* reset = base::get_if<lock::Reset>(&notice)) {
      error = check_key_reset(past, keys, *reset, at);
      positions = reset->positions;
      positions.emplace(lock::group_at(reset->through), reset->through);
    } else {
      // In a watch of several groups, each message has the changes of one.
      auto changes = base::get<lock::Changes>(notice);
      if (!changes.positions.empty()) changes.through = changes.positions.begin()->second;
      const auto since = positions.extract(lock::group_at(changes.through));
      error = check_key_changes(past, keys, since ? std::optional(since.mapped()) : std::nullopt, changes);
      positions[lock::group_at(changes.through)] = changes.through;
    }
    if (error) return "a watch of " + key_text(keys) + " " + *error;
  }
  return std::nullopt;
}

KeyError check_key_call(const KeyHistory& history, const KeyPast& past, const KeyPeriod& period,
                        const KeyCall& call) {
  const auto* query = base::get_if<lock::Query>(&call.recorded.question);
  if (const auto* watch = query ? base::get_if<lock::Watch>(query) : nullptr)
    return check_key_watch(past, period, call, *watch);
  if (!query && !may_have_committed(call)) {
    if (auto error = check_no_effect(history, past, call)) return error;
  }
  if (!call.recorded.reply || Time(*call.recorded.end_ns) >= period.until) return std::nullopt;
  return query ? check_key_read(past, period, call, base::get<lock::GetKeys>(*query))
               : check_transaction_reply(past, call);
}

}  // namespace

std::optional<std::string> check_key_replies(const KeyHistory& history, const KeyPast& past,
                                             const KeyPeriod& period) {
  for (const auto& [number, call] : history.calls()) {
    const Time start(call.recorded.start_ns);
    if (start < period.from || start >= period.until) continue;
    if (const auto error = check_key_call(history, past, period, call))
      return *error + " (sent at " + told(start) + ")";
  }
  return std::nullopt;
}

}  // namespace sim

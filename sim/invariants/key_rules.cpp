#include "sim/invariants/key_rules.hpp"

#include <algorithm>
#include <set>

#include "core/base/hex.hpp"
#include "core/base/overload.hpp"
#include "core/base/parse_integer.hpp"

namespace check {

namespace {

using lock::Code;

constexpr std::size_t kKeyValueBytesMax = 508 * 1'024;

bool has_valid_size(const std::string& key) {
  return !key.empty() && key.size() <= lock::kKeyBytesMax;
}

const KeyRow* find_row(const KeyRows& rows, const std::string& key) {
  const auto at = rows.find(key);
  return at == rows.end() ? nullptr : &at->second;
}

std::optional<lock::Conflict> first_conflict(const KeyRows& rows, const lock::Transaction& transaction,
                                             const KeyContext& context) {
  const auto revision_of = [&](const std::string& key) {
    return rows.contains(key) ? rows.at(key).revision : lock::Revision();
  };
  for (const auto& [key, revision, absent_since] : transaction.keys) {
    if (revision_of(key) != revision || (absent_since && context.was_written_after(key, *absent_since)))
      return lock::Conflict{key, revision_of(key)};
  }
  for (const auto& [key, value] : transaction.values) {
    const auto* row = find_row(rows, key);
    if (!row || (value && *value != row->value)) return lock::Conflict{key, revision_of(key)};
  }
  for (const auto& [range, count, newest] : transaction.ranges) {
    std::vector<lock::Revision> revisions;
    for (const auto& [key, row] : rows) {
      if (is_within(range, key)) revisions.push_back(row.revision);
    }
    // A server stops at the first key that is too many, so a conflict reports the newest key up to that one.
    if (revisions.size() > count) revisions.resize(count + 1);
    const auto actual = revisions.empty() ? lock::Revision() : std::ranges::max(revisions);
    if (revisions.size() != count || actual != newest) return lock::Conflict{range.first, actual};
  }
  return std::nullopt;
}

std::optional<Code> apply_put(const lock::PutKey& put, const KeyContext& context, KeyRow& row) {
  const auto& [key, value, ttl, session, keeps_end, events] = put;
  row.value = value;
  if (keeps_end && row.writes > 0) return std::nullopt;
  if (ttl && (ttl->count() < 1 || *ttl > lock::kKeyTtlMax)) return Code::bad_key_ttl;
  if (session && !context.may_bind(session))
    return session == lock::kSessionOfNoGroup ? Code::key_session_unknown : Code::key_session_ended;
  row.session = session;
  row.end.reset();
  if (ttl) row.end = lock::LogTime{context.stamp.ms + static_cast<std::uint64_t>(ttl->count())};
  return std::nullopt;
}

std::optional<Code> apply_add(const lock::AddToKey& add, KeyRow& row, lock::Committed& committed) {
  const auto before = base::parse_integer<std::int64_t>(row.writes > 0 ? row.value.view() : "0");
  if (!before) return Code::not_an_integer;
  std::int64_t sum = 0;
  if (__builtin_add_overflow(*before, add.by, &sum)) return Code::sum_out_of_range;
  committed.sums.push_back(sum);
  row.value = base::Bytes(std::to_string(sum));
  return std::nullopt;
}

bool fits_in_store(const KeyRows& rows, const KeyPrediction& prediction, const KeyContext& context) {
  std::int64_t keys = 0, bytes = 0;
  for (const auto& [key, row] : prediction.writes) {
    if (const auto* old = find_row(rows, key))
      keys -= 1, bytes -= static_cast<std::int64_t>(key.size() + old->value.size());
    if (row) keys += 1, bytes += static_cast<std::int64_t>(key.size() + row->value.size());
  }
  return keys <= std::max<std::int64_t>(context.free_keys, 0) &&
         bytes <= std::max<std::int64_t>(context.free_bytes, 0);
}

std::string short_bytes(std::string_view bytes) {
  constexpr std::size_t kShown = 32;
  std::string text = "\"";
  for (const char byte : bytes.substr(0, kShown))
    text += byte >= ' ' && byte <= '~' ? std::string(1, byte) : "\\x" + base::hex_bytes({&byte, 1});
  return text + (bytes.size() > kShown ? "\"... (" + std::to_string(bytes.size()) + " bytes)" : "\"");
}

std::string short_list(const std::vector<std::string>& items) {
  constexpr std::size_t kShown = 12;
  std::string text;
  for (std::size_t i = 0; i < std::min(items.size(), kShown); ++i) text += (i == 0 ? "" : ", ") + items[i];
  return "[" + text +
         (items.size() > kShown ? " and " + std::to_string(items.size() - kShown) + " more]" : "]");
}

std::string expiry_text(std::optional<lock::Millis> ttl, lock::SessionId session) {
  return (ttl ? " ttl=" + std::to_string(ttl->count()) + "ms" : "") +
         (session ? " session=" + std::to_string(session.value) : "");
}

}  // namespace

std::string events_of(const lock::KeyWrite& write) {
  return base::visit(base::Overload{[](const lock::AddToKey&) { return std::string(); },
                                    [](const auto& other) { return other.events; }},
                     write);
}

bool is_within(const lock::KeyRange& range, std::string_view key) {
  return range.first <= key && (range.end.empty() || range.end > key);
}

std::optional<Code> validation_error(const lock::KeyRange& range) {
  if (std::max(range.first.size(), range.end.size()) > lock::kKeyBytesMax + 1) return Code::key_too_long;
  return std::nullopt;
}

std::optional<Code> validation_error(const lock::Transaction& transaction) {
  const auto& [keys, ranges, writes, values, reserve_for, is_urgent] = transaction;
  std::size_t bytes = 0;
  for (const auto& read : keys) {
    if (!has_valid_size(read.key)) return Code::bad_key_size;
    bytes += read.key.size();
  }
  for (const auto& [key, value] : values) {
    if (!has_valid_size(key)) return Code::bad_key_size;
    bytes += key.size() + value.value_or(base::Bytes()).size();
  }
  std::uint64_t keys_read = 0;
  for (const auto& read : ranges) {
    if (const auto error = validation_error(read.range)) return error;
    bytes += read.range.first.size() + read.range.end.size();
    keys_read += std::min(read.keys, 2 * lock::kKeysReadMax);
  }
  if (keys_read > lock::kKeysReadMax) return Code::too_many_keys_read;
  std::set<std::string> written;
  for (const auto& write : writes) {
    const auto& key = lock::key_of(write);
    const auto* put = base::get_if<lock::PutKey>(&write);
    if (!has_valid_size(key)) return Code::bad_key_size;
    if (!written.insert(key).second) return Code::key_written_twice;
    if (put && put->value.size() > kKeyValueBytesMax) return Code::key_value_too_long;
    bytes += key.size() + (put ? put->value.size() : 0) + events_of(write).size();
  }
  const auto parts = keys.size() + values.size() + ranges.size() + writes.size();
  if (writes.size() > lock::kTransactionPartsMax || parts > 2 * lock::kTransactionPartsMax ||
      bytes > lock::kTransactionBytesMax)
    return Code::transaction_too_large;
  return std::nullopt;
}

bool is_predictable(Code code) {
  constexpr Code kCodes[] = {
      Code::bad_key_size,         Code::key_too_long,        Code::too_many_keys_read,
      Code::key_written_twice,    Code::key_value_too_long,  Code::transaction_too_large,
      Code::bad_key_ttl,          Code::key_session_ended,   Code::not_an_integer,
      Code::sum_out_of_range,     Code::key_session_unknown, Code::records_full,
      Code::records_and_keys_full};
  return std::ranges::count(kCodes, code) > 0;
}

KeyPrediction predict(const KeyRows& rows, const lock::Transaction& transaction, const KeyContext& context) {
  if (const auto error = validation_error(transaction)) return {lock::Refused{*error}};
  if (const auto conflict = first_conflict(rows, transaction, context)) return {*conflict};
  KeyPrediction prediction;
  lock::Committed committed;
  for (const auto& write : transaction.writes) {
    const auto& key = lock::key_of(write);
    const auto* old = find_row(rows, key);
    std::optional<KeyRow> row = old ? *old : KeyRow();
    const auto error =
        base::visit(base::Overload{[&](const lock::PutKey& put) { return apply_put(put, context, *row); },
                                   [&](const lock::AddToKey& add) { return apply_add(add, *row, committed); },
                                   [&](const lock::EraseKey&) {
                                     row.reset();
                                     committed.erased += old ? 1 : 0;
                                     return std::optional<Code>();
                                   }},
                    write);
    if (error) return {lock::Refused{*error}};
    if (row) row->writes += 1, row->group = context.group, row->stamp = context.stamp;
    if (!row && !old && !events_of(write).empty()) prediction.transient.push_back(key);
    if (row || old) prediction.writes.emplace_back(key, std::move(row));
  }
  if (!fits_in_store(rows, prediction, context)) return {lock::Refused{Code::records_and_keys_full}};
  prediction.reply = std::move(committed);
  return prediction;
}

bool is_same_outcome(const lock::Reply& one, const lock::Reply& other) {
  const auto code_of = [](const lock::Reply& reply) -> std::optional<Code> {
    const auto* refused = base::get_if<lock::Refused>(&reply);
    if (!refused) return std::nullopt;
    return refused->code == Code::records_full ? Code::records_and_keys_full : refused->code;
  };
  return code_of(one) ? code_of(one) == code_of(other) : one == other;
}

lock::KeyView view_of(const std::string& key, const KeyRow& row, lock::LogTime now) {
  std::optional<lock::Millis> left;
  if (row.end) left = lock::Millis(row.end->ms - std::min(now.ms, row.end->ms));
  return {key, row.value, row.revision, row.created, row.writes, left, row.session};
}

std::string key_text(const lock::KeyRange& range) {
  return short_bytes(range.first) + " to " + (range.end.empty() ? "the end" : short_bytes(range.end));
}

std::string key_text(const lock::Transaction& transaction) {
  std::vector<std::string> conditions, writes;
  for (const auto& [key, revision, absent_since] : transaction.keys)
    conditions.push_back(short_bytes(key) + " revision=" + std::to_string(revision.value));
  for (const auto& [key, value] : transaction.values)
    conditions.push_back(short_bytes(key) + (value ? "=" + short_bytes(value->view()) : " exists"));
  for (const auto& [range, keys, newest] : transaction.ranges) {
    conditions.push_back(key_text(range) + " keys=" + std::to_string(keys) +
                         " newest=" + std::to_string(newest.value));
  }
  for (const auto& write : transaction.writes) {
    writes.push_back(base::visit(
        base::Overload{[](const lock::PutKey& put) {
                         return "put " + short_bytes(put.key) + "=" + short_bytes(put.value.view()) +
                                expiry_text(put.ttl, put.session) + (put.keeps_end ? " keep" : "");
                       },
                       [](const lock::AddToKey& add) {
                         return "add " + short_bytes(add.key) + " " + std::to_string(add.by);
                       },
                       [](const lock::EraseKey& erase) { return "erase " + short_bytes(erase.key); }},
        write));
  }
  return "the transaction if " + short_list(conditions) + " then " + short_list(writes);
}

std::string key_text(const std::vector<lock::KeyView>& views) {
  std::vector<std::string> items;
  for (const auto& [key, value, revision, created, writes, left, session] : views) {
    items.push_back(short_bytes(key) + "=" + short_bytes(value.view()) + " revision=" +
                    std::to_string(revision.value) + " created=" + std::to_string(created.value) +
                    " writes=" + std::to_string(writes) + expiry_text(left, session));
  }
  return short_list(items);
}

std::string key_text(const std::vector<lock::Change>& changes) {
  std::vector<std::string> items;
  for (const auto& change : changes) {
    items.push_back(change.what + " " + short_bytes(change.name) +
                    (change.detail.empty() ? "" : "=" + short_bytes(change.detail)) + " revision=" +
                    std::to_string(change.revision.value) + " at " + std::to_string(change.index));
  }
  return short_list(items);
}

std::string key_text(const lock::Reply& reply) {
  if (const auto* committed = base::get_if<lock::Committed>(&reply)) {
    std::vector<std::string> sums;
    for (const auto sum : committed->sums) sums.push_back(std::to_string(sum));
    return "committed revision=" + std::to_string(committed->revision.value) +
           " erased=" + std::to_string(committed->erased) + " sums=" + short_list(sums);
  }
  if (const auto* conflict = base::get_if<lock::Conflict>(&reply))
    return "conflict at " + short_bytes(conflict->key) +
           " revision=" + std::to_string(conflict->actual.value);
  if (const auto* refused = base::get_if<lock::Refused>(&reply))
    return std::string("refused ") + lock::name_of(refused->code);
  if (const auto* keys = base::get_if<lock::Keys>(&reply))
    return key_text(keys->keys) + (keys->more ? " and more" : "");
  return lock::name_of(reply);
}

}  // namespace check

#include "core/history/history_keys.hpp"

#include <algorithm>
#include <optional>

#include "core/history/transaction_line.hpp"

namespace client {

namespace {

void add_conditions(TransactionLine& line, const lock::Transaction& transaction) {
  // These come first, because a range excludes the keys of earlier steps.
  for (const auto& read : transaction.ranges) {
    if (read.keys == 0) line.require_no_others(read.range.first, read.range.end);
  }
  for (const auto& [key, revision, absent_since] : transaction.keys)
    revision ? line.require_existing(key) : line.require(key, std::nullopt);
  for (const auto& [key, value] : transaction.values)
    value ? line.require(key, value->view()) : line.require_existing(key);
}

// A session may end at any time. A TTL that is not positive is refused or ignored.
std::optional<std::int64_t> earliest_expiry_ms(const lock::PutKey& put) {
  if (put.session) return 0;
  return put.ttl && put.ttl->count() > 0 ? std::optional(put.ttl->count()) : std::nullopt;
}

// `committed` is null unless the transaction is known to have been applied.
void add_writes(TransactionLine& line, const lock::Transaction& transaction,
                const lock::Committed* committed) {
  const auto erases = static_cast<std::uint64_t>(std::ranges::count_if(
      transaction.writes, [](const auto& write) { return base::holds_alternative<lock::EraseKey>(write); }));
  std::size_t sums = 0;
  for (const auto& write : transaction.writes) {
    if (const auto* put = base::get_if<lock::PutKey>(&write)) {
      line.write(put->key, put->value.view(), earliest_expiry_ms(*put), put->keeps_end);
    } else if (const auto* erase = base::get_if<lock::EraseKey>(&write)) {
      if (committed && committed->erased == 0) line.read(erase->key, std::nullopt);
      if (committed && committed->erased == erases) line.require_existing(erase->key);
      line.write(erase->key, std::nullopt);
    } else if (const auto* add = base::get_if<lock::AddToKey>(&write)) {
      const bool is_known = committed && sums < committed->sums.size();
      line.add(add->key, add->by, is_known ? committed->sums[sums++] : 0);
    }
  }
}

// Returns the value that the key of a conflict certainly did not have, if its conditions name exactly one.
std::optional<std::string_view> refuted_value(const lock::Transaction& transaction,
                                              const lock::Conflict& conflict) {
  for (const auto& [key, revision, absent_since] : transaction.keys) {
    if (key == conflict.key && (revision != conflict.actual || absent_since)) return std::nullopt;
  }
  std::optional<std::string_view> named;
  for (const auto& [key, value] : transaction.values) {
    if (key != conflict.key || !value) continue;
    if (named && *named != value->view()) return std::nullopt;
    named = value->view();
  }
  return named;
}

// A conflict shows whether its key exists. It has no line if a range may be what differed.
std::vector<std::string> conflict_lines(const TransactionLine& line, const Recorded& recorded,
                                        const lock::Transaction& transaction,
                                        const lock::Conflict& conflict) {
  for (const auto& read : transaction.ranges) {
    if (read.range.first == conflict.key) return {};
  }
  const auto end_ns = *recorded.end_ns;
  TransactionLine absent(recorded.client, recorded.start_ns);
  absent.read(conflict.key, std::nullopt);
  if (!conflict.actual) return {absent.committed(end_ns)};
  std::vector lines = {line.conflicted(end_ns, conflict.key, std::nullopt)};
  if (const auto value = refuted_value(transaction, conflict))
    lines.push_back(line.conflicted(end_ns, conflict.key, value));
  return lines;
}

std::vector<std::string> lines_of(const lock::Transaction& transaction, const Recorded& recorded) {
  const auto* committed = recorded.reply ? base::get_if<lock::Committed>(&*recorded.reply) : nullptr;
  TransactionLine line(recorded.client, recorded.start_ns);
  add_conditions(line, transaction);
  add_writes(line, transaction, committed);
  if (line.empty()) return {};
  if (committed) return {line.committed(*recorded.end_ns)};
  if (is_unknown(recorded)) return {line.unknown()};
  const auto* conflict = base::get_if<lock::Conflict>(&*recorded.reply);
  return conflict ? conflict_lines(line, recorded, transaction, *conflict) : std::vector<std::string>();
}

std::vector<std::string> lines_of(const lock::GetKeys& query, const Recorded& recorded) {
  const auto* found = recorded.reply ? base::get_if<lock::Keys>(&*recorded.reply) : nullptr;
  if (!found || !recorded.end_ns || (found->more && found->keys.empty())) return {};
  const auto& range = query.range;
  TransactionLine line(recorded.client, recorded.start_ns);
  for (const auto& view : found->keys)
    query.without_values ? line.require_existing(view.key) : line.read(view.key, view.value.view());
  if (range != lock::only(range.first)) {
    line.require_no_others(range.first, found->more ? found->keys.back().key : range.end);
  } else if (found->keys.empty()) {
    line.read(range.first, std::nullopt);
  }
  return {line.committed(*recorded.end_ns)};
}

}  // namespace

std::vector<std::string> transaction_lines(const Recorded& recorded) {
  if (const auto* operation = base::get_if<lock::Operation>(&recorded.question)) {
    const auto* transaction = base::get_if<lock::Transaction>(operation);
    return transaction ? lines_of(*transaction, recorded) : std::vector<std::string>();
  }
  const auto* query = base::get_if<lock::Query>(&recorded.question);
  const auto* keys = query ? base::get_if<lock::GetKeys>(query) : nullptr;
  return keys ? lines_of(*keys, recorded) : std::vector<std::string>();
}

}  // namespace client

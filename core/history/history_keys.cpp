#include "core/history/history_keys.hpp"

#include <algorithm>
#include <optional>

#include "core/history/transaction_line.hpp"

namespace client {

namespace {

// `committed` is null unless the transaction is known to have been applied.
void add_steps(TransactionLine& line, const lock::Transaction& transaction,
               const lock::Committed* committed) {
  for (const auto& [key, revision] : transaction.keys) {
    if (!revision) line.require(key, std::nullopt);
  }
  for (const auto& [key, value] : transaction.values) {
    if (value) line.require(key, value->view());
  }
  std::size_t sums = 0;
  for (const auto& write : transaction.writes) {
    if (const auto* put = base::get_if<lock::PutKey>(&write)) {
      line.write(put->key, put->value.view());
    } else if (const auto* erase = base::get_if<lock::EraseKey>(&write)) {
      if (committed && committed->erased == 0) line.read(erase->key, std::nullopt);
      line.write(erase->key, std::nullopt);
    } else if (const auto* add = base::get_if<lock::AddToKey>(&write)) {
      const bool is_known = committed && sums < committed->sums.size();
      line.add(add->key, add->by, is_known ? committed->sums[sums++] : 0);
    }
  }
}

// A conflict has a line only if the transaction names a value that the key did not have. It has none if a
// revision or a range may be what differed.
std::vector<std::string> conflict_lines(const TransactionLine& line, std::int64_t end_ns,
                                        const lock::Transaction& transaction,
                                        const lock::Conflict& conflict) {
  for (const auto& read : transaction.ranges) {
    if (read.range.first == conflict.key) return {};
  }
  for (const auto& [key, revision] : transaction.keys) {
    if (key != conflict.key) continue;
    if (revision || !conflict.actual) return {};
    return {line.conflicted(end_ns, key, std::nullopt)};
  }
  const auto named = std::ranges::find(transaction.values, conflict.key, &lock::KeyIs::key);
  if (named == transaction.values.end() || !named->value) return {};
  return {line.conflicted(end_ns, conflict.key, named->value->view())};
}

// The servers' clock may run fast by one part in a thousand. A later write may keep the expiry of an earlier
// one, so the value that is erased need not be the one that was written here.
void add_expiries(const Recorded& recorded, const lock::Transaction& transaction,
                  std::vector<std::string>& lines) {
  for (const auto& write : transaction.writes) {
    const auto* put = base::get_if<lock::PutKey>(&write);
    if (!put || (!put->ttl && !put->session)) continue;
    const auto after_ns = put->session ? 0 : put->ttl->count() * 999'000;
    TransactionLine expiry(recorded.client, recorded.start_ns + after_ns);
    expiry.write(put->key, std::nullopt);
    lines.push_back(expiry.unknown());
  }
}

std::vector<std::string> lines_of(const lock::Transaction& transaction, const Recorded& recorded) {
  const auto* committed = recorded.reply ? base::get_if<lock::Committed>(&*recorded.reply) : nullptr;
  TransactionLine line(recorded.client, recorded.start_ns);
  add_steps(line, transaction, committed);
  if (line.empty()) return {};
  if (!committed && !is_unknown(recorded)) {
    const auto* conflict = base::get_if<lock::Conflict>(&*recorded.reply);
    if (!conflict) return {};
    return conflict_lines(line, *recorded.end_ns, transaction, *conflict);
  }
  std::vector lines = {committed ? line.committed(*recorded.end_ns) : line.unknown()};
  add_expiries(recorded, transaction, lines);
  return lines;
}

std::vector<std::string> lines_of(const lock::GetKeys& query, const Recorded& recorded) {
  const auto* found = recorded.reply ? base::get_if<lock::Keys>(&*recorded.reply) : nullptr;
  if (!found || !recorded.end_ns) return {};
  TransactionLine line(recorded.client, recorded.start_ns);
  if (found->keys.empty() && !found->more && query.range == lock::only(query.range.first))
    line.read(query.range.first, std::nullopt);
  for (const auto& view : found->keys) {
    if (!query.without_values) line.read(view.key, view.value.view());
  }
  if (line.empty()) return {};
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

#include "core/history/history_keys.hpp"

#include <algorithm>
#include <optional>

#include "core/base/hex.hpp"
#include "core/base/utf8.hpp"
#include "core/history/json_object.hpp"

namespace client {

namespace {

bool is_text(std::string_view bytes) {
  if (bytes.starts_with('\0')) return false;
  while (!bytes.empty()) {
    const auto point = base::first_code_point(bytes);
    if (point.bytes == 0) return false;
    bytes.remove_prefix(point.bytes);
  }
  return true;
}

// A JSON text. Of bytes that are none it is U+0000 and their digits: different bytes have different texts.
std::string quoted(std::string_view bytes) {
  return is_text(bytes) ? JsonObject::quoted(bytes) : JsonObject::quoted('\0' + base::hex_bytes(bytes));
}

// What a transaction is asked to do, and what it has found and done, step by step.
class Steps {
 public:
  void read(std::string_view key, std::optional<std::string_view> seen) {
    add(asked_, "r", key, {});
    add(seen_, "r", key, seen ? quoted(*seen) : "null");
  }
  // It happens only where that is there.
  void demand(std::string_view key, std::optional<std::string_view> value) {
    both("r", key, value ? quoted(*value) : "null");
  }
  void write(std::string_view key, std::optional<std::string_view> value) {
    both("w", key, value ? quoted(*value) : "null");
  }
  void count(std::string_view key, std::int64_t by, std::int64_t sum) {
    add(asked_, "add", key, std::to_string(by));
    add(seen_, "add", key, std::to_string(sum));
  }
  bool empty() const { return asked_.empty(); }
  std::string asked() const { return "[" + asked_ + "]"; }
  std::string seen() const { return "[" + seen_ + "]"; }

 private:
  static void add(std::string& list, const char* what, std::string_view key, const std::string& value) {
    list += (list.empty() ? "[" : ", [") + JsonObject::quoted(what) + ", " + quoted(key) +
            (value.empty() ? "" : ", " + value) + "]";
  }
  void both(const char* what, std::string_view key, const std::string& value) {
    add(asked_, what, key, value);
    add(seen_, what, key, value);
  }

  std::string asked_, seen_;
};

// `ret`: nothing where the outcome is unknown.
std::string line(const Recorded& recorded, std::int64_t start_ns, const std::string& asked,
                 const std::optional<JsonObject>& ret) {
  JsonObject object;
  object.number("client", recorded.client)
      .text("op", "txn")
      .raw("args", JsonObject().raw("txn", asked).str());
  object.number("start", start_ns);
  if (!ret) return object.null("end").str();
  return object.number("end", *recorded.end_ns).raw("ret", ret->str()).str();
}

// `committed`: nullptr where it is not known to have happened.
Steps steps_of(const lock::Transaction& transaction, const lock::Committed* committed) {
  Steps steps;
  for (const auto& [key, revision] : transaction.keys) {
    if (!revision) steps.demand(key, std::nullopt);
  }
  for (const auto& [key, value] : transaction.values) {
    if (value) steps.demand(key, value->view());
  }
  std::size_t sums = 0;
  for (const auto& write : transaction.writes) {
    if (const auto* put = base::get_if<lock::PutKey>(&write)) {
      steps.write(put->key, put->value.view());
    } else if (const auto* erase = base::get_if<lock::EraseKey>(&write)) {
      if (committed && committed->erased == 0) steps.read(erase->key, std::nullopt);
      steps.write(erase->key, std::nullopt);
    } else if (const auto* add = base::get_if<lock::AddToKey>(&write)) {
      const bool is_known = committed && sums < committed->sums.size();
      steps.count(add->key, add->by, is_known ? committed->sums[sums++] : 0);
    }
  }
  return steps;
}

// A value that the key did not have, where the transaction names one: not where a revision or a range may be
// what differed.
std::optional<JsonObject> difference(const lock::Transaction& transaction, const lock::Conflict& conflict) {
  const auto differs = [&](const std::string& value) {
    return JsonObject().raw("differs", "[" + quoted(conflict.key) + ", " + value + "]");
  };
  for (const auto& read : transaction.ranges) {
    if (read.range.first == conflict.key) return std::nullopt;
  }
  for (const auto& [key, revision] : transaction.keys) {
    if (key != conflict.key) continue;
    return revision || !conflict.actual ? std::nullopt : std::optional(differs("null"));
  }
  const auto named = std::ranges::find(transaction.values, conflict.key, &lock::KeyIs::key);
  if (named == transaction.values.end() || !named->value) return std::nullopt;
  return differs(quoted(named->value->view()));
}

// The servers' clock may run fast by one part in a thousand. A later write may end as the one before: what is
// erased then need not be what was written here.
void add_ends(const Recorded& recorded, const lock::Transaction& transaction,
              std::vector<std::string>& lines) {
  for (const auto& write : transaction.writes) {
    const auto* put = base::get_if<lock::PutKey>(&write);
    if (!put || (!put->ttl && !put->session)) continue;
    const auto after_ns = put->session ? 0 : put->ttl->count() * 999'000;
    Steps erased;
    erased.write(put->key, std::nullopt);
    lines.push_back(line(recorded, recorded.start_ns + after_ns, erased.asked(), std::nullopt));
  }
}

std::vector<std::string> lines_of(const lock::Transaction& transaction, const Recorded& recorded) {
  std::vector<std::string> lines;
  const auto* committed = recorded.reply ? base::get_if<lock::Committed>(&*recorded.reply) : nullptr;
  const auto steps = steps_of(transaction, committed);
  if (steps.empty()) return lines;
  if (committed) {
    lines.push_back(line(recorded, recorded.start_ns, steps.asked(), JsonObject().raw("txn", steps.seen())));
  } else if (is_unknown(recorded)) {
    lines.push_back(line(recorded, recorded.start_ns, steps.asked(), std::nullopt));
  } else {
    const auto* conflict = base::get_if<lock::Conflict>(&*recorded.reply);
    const auto ret = conflict ? difference(transaction, *conflict) : std::nullopt;
    if (ret) lines.push_back(line(recorded, recorded.start_ns, steps.asked(), ret));
    return lines;
  }
  add_ends(recorded, transaction, lines);
  return lines;
}

std::vector<std::string> lines_of(const lock::GetKeys& query, const Recorded& recorded) {
  const auto* found = recorded.reply ? base::get_if<lock::Keys>(&*recorded.reply) : nullptr;
  if (!found || !recorded.end_ns) return {};
  Steps steps;
  if (found->keys.empty() && !found->more && query.range == lock::only(query.range.first))
    steps.read(query.range.first, std::nullopt);
  for (const auto& view : found->keys) {
    if (!query.without_values) steps.read(view.key, view.value.view());
  }
  if (steps.empty()) return {};
  return {line(recorded, recorded.start_ns, steps.asked(), JsonObject().raw("txn", steps.seen()))};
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

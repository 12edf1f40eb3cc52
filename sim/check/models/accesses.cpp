#include "sim/check/models/accesses.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <string>

#include "sim/check/util/text_table.hpp"
#include "sim/check/util/timestamps.hpp"

namespace check {

namespace {

using What = Access::What;

constexpr const char* kNil = "\x01nil";

std::string_view text_of(const Value& value) {
  return value ? std::string_view(*value) : std::string_view(kNil);
}

// Maps each revision of a record to the ordinal of its write.
class Revisions {
 public:
  void name(Revision revision) { numbers_.try_emplace(revision, 0); }
  void finalize() {
    std::uint32_t last = 0;
    for (auto& [revision, number] : numbers_) number = revision == 0 ? 0 : ++last;
  }
  std::uint32_t number(Revision revision) const { return numbers_.at(revision); }
  std::uint32_t size() const { return static_cast<std::uint32_t>(numbers_.size()); }

 private:
  std::map<Revision, std::uint32_t> numbers_{{0, 0}};
};

bool wrote(const StatusSet& set, const RecordSeen& seen) {
  return set.state == seen.state && set.code == seen.code && set.value == seen.value &&
         set.token == seen.token;
}

// Returns whether all operations are plain reads and writes of the record and no write expires.
bool is_plain_record(std::span<const Item> items) {
  std::int64_t last = kEver;
  for (const auto& item : items) {
    last = std::max({last, item.operation->start, item.operation->end.value_or(kEver)});
  }
  return std::ranges::all_of(items, [&](const Item& item) {
    const Operation& operation = *item.operation;
    if (const auto* set = get_if<StatusSet>(&operation.op))
      return !set->token && after(operation.start, set->ttl_ms) > last && !outcome<StaleToken>(operation);
    const auto* seen = outcome<StatusSeen>(operation);
    return holds_alternative<StatusGet>(operation.op) && (!seen || (seen->holders.empty() && !seen->more));
  });
}

}  // namespace

std::optional<Accesses> accesses_of_register(std::span<const Item> items, const Value& initial) {
  TextTable values(items.size() + 1);
  values.add(text_of(initial));
  Accesses accesses;
  accesses.all.reserve(items.size());
  accesses.items.reserve(items.size());
  std::vector<bool> written{true};
  const auto write = [&](const Value& value) -> std::uint32_t {
    const auto number = values.add(text_of(value)).first;
    written.resize(values.size());
    if (written[number]) return TextTable::none;
    written[number] = true;
    return number;
  };
  for (std::uint32_t i = 0; i < items.size(); ++i) {
    const Operation& operation = *items[i].operation;
    if (const auto* op = get_if<Write>(&operation.op)) {
      const auto to = write(op->value);
      if (to == TextTable::none) return std::nullopt;
      accesses.add(items, i, What::write, 0, to);
    } else if (const auto* cas = get_if<Cas>(&operation.op)) {
      const auto from = values.add(text_of(cas->from)).first;
      const bool refused = operation.ret && !get<Swapped>(*operation.ret).yes;
      if (!refused && cas->from == cas->to) {
        if (operation.ret) accesses.add(items, i, What::read, from, 0);
        continue;
      }
      const auto to = refused ? 0 : write(cas->to);
      if (to == TextTable::none) return std::nullopt;
      accesses.add(items, i, refused ? What::refuse : What::swap, from, to);
    } else if (operation.ret) {
      accesses.add(items, i, What::read, values.add(text_of(get<ValueSeen>(*operation.ret).value)).first, 0);
    }
  }
  accesses.values = values.size();
  return accesses;
}

std::optional<Accesses> accesses_of_record(std::span<const Item> items) {
  if (!is_plain_record(items)) return std::nullopt;
  Revisions revisions;
  std::map<Revision, std::uint32_t> writers;  // the item that wrote each revision
  std::map<Revision, const RecordSeen*> unattributed;
  std::set<Revision> found;  // revisions that a conditional write matched or was refused with
  for (std::uint32_t i = 0; i < items.size(); ++i) {
    const Operation& operation = *items[i].operation;
    if (const auto* written = outcome<StatusWritten>(operation)) {
      revisions.name(written->revision);
      if (!writers.emplace(written->revision, i).second) return std::nullopt;
    }
    if (const auto* differs = outcome<RevisionDiffers>(operation))
      revisions.name(differs->actual), found.insert(differs->actual);
    const auto* set = get_if<StatusSet>(&operation.op);
    if (set && set->if_revision) revisions.name(*set->if_revision);
    if (set && set->if_revision && outcome<StatusWritten>(operation)) found.insert(*set->if_revision);
    const auto* seen = outcome<StatusSeen>(operation);
    if (!seen || !seen->record) continue;
    revisions.name(seen->record->revision);
    unattributed.emplace(seen->record->revision, &*seen->record);
  }
  revisions.finalize();
  std::erase_if(unattributed, [&](const auto& one) { return writers.contains(one.first); });
  // A write with an unknown outcome is matched to an observed record if no other match is possible.
  bool any_unseen = false;
  for (std::uint32_t i = 0; i < items.size(); ++i) {
    const auto* set = get_if<StatusSet>(&items[i].operation->op);
    if (!set || items[i].operation->ret) continue;
    int matches = 0;
    for (const auto& [revision, seen] : unattributed) {
      if (!wrote(*set, *seen)) continue;
      if (++matches > 1 || !writers.emplace(revision, i).second) return std::nullopt;
    }
    any_unseen = any_unseen || matches == 0;
    if (matches > 0 && set->if_revision) found.insert(*set->if_revision);
  }
  const bool all_known = std::ranges::all_of(
      found, [&](Revision revision) { return revision == 0 || writers.contains(revision); });
  if (any_unseen && !all_known) return std::nullopt;
  Accesses accesses;
  accesses.consecutive = true;
  accesses.values = revisions.size();
  for (const auto& [revision, i] : writers) {
    const auto& set = get<StatusSet>(items[i].operation->op);
    const auto from = set.if_revision ? revisions.number(*set.if_revision) : 0;
    accesses.add(items, i, set.if_revision ? What::swap : What::write, from, revisions.number(revision));
  }
  for (std::uint32_t i = 0; i < items.size(); ++i) {
    const Operation& operation = *items[i].operation;
    if (const auto* differs = outcome<RevisionDiffers>(operation)) {
      const auto& expected = get<StatusSet>(operation.op).if_revision;
      if (!expected || differs->actual == *expected) return std::nullopt;
      accesses.add(items, i, What::read, revisions.number(differs->actual), 0);
    }
    const auto* seen = outcome<StatusSeen>(operation);
    if (!seen) continue;
    const auto revision = seen->record ? seen->record->revision : 0;
    const auto writer = writers.find(revision);
    if (writer != writers.end() && !wrote(get<StatusSet>(items[writer->second].operation->op), *seen->record))
      accesses.contradiction = {i, writer->second};
    accesses.add(items, i, What::read, revisions.number(revision), 0);
  }
  return accesses;
}

}  // namespace check

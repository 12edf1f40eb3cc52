#include "core/redis/commands/transaction_buffer.hpp"

#include <algorithm>

#include "core/base/heap_bytes.hpp"
#include "core/redis/commands/databases.hpp"

namespace redis {

namespace {

// Keeps the last events, which show the key's final state.
std::string join_events(const std::vector<const char*>& events) {
  std::string joined;
  for (auto i = events.size() - std::min(events.size(), kEventsPerKeyMax); i < events.size(); ++i)
    joined.append(joined.empty() ? "" : " ").append(events[i]);
  return joined;
}

// The value itself is not constant, so that edit() may change one that is not shared.
std::shared_ptr<const Value> share(Value value) {
  return std::make_shared<Value>(std::move(value));
}

std::size_t memory_of_value(const TransactionBuffer::Key& key) {
  return key.value ? sizeof(Value) + memory_of(*key.value) : 0;
}

void remove_events(lock::Transaction& transaction) {
  for (auto& write : transaction.writes) {
    if (auto* put = base::get_if<lock::PutKey>(&write)) put->events.clear();
    if (auto* erase = base::get_if<lock::EraseKey>(&write)) erase->events.clear();
  }
}

}  // namespace

Reply transaction_too_large() {
  return {Failure{"OOM transaction too large: the limit is " + std::to_string(lock::kTransactionPartsMax) +
                  " keys and " + std::to_string(lock::kTransactionBytesMax / 1'024) + " KiB"}};
}

Reply values_too_large() {
  return {Failure{"OOM the values of this command are too large: the limit is " +
                  std::to_string(kValueMemoryMax >> 20) + " MiB of memory; use fewer keys"}};
}

void TransactionBuffer::check_memory() const {
  std::size_t total = 0;
  for (const auto& [name, key] : keys_) total += memory_of_value(key);
  if (total > kValueMemoryMax) throw LimitExceeded{values_too_large()};
}

std::size_t TransactionBuffer::memory() const {
  std::size_t bytes = 0;
  for (const auto& [name, key] : keys_) bytes += sizeof(key) + name.size() + memory_of_value(key);
  for (const auto& [prefix, listing] : listings_) bytes += listing.memory;
  for (const auto& [channel, message] : messages_) bytes += channel.size() + message.size();
  return bytes;
}

void TransactionBuffer::load(const std::string& key, const lock::KeyView* view) {
  keys_[key] = Key{};
  if (view) load(key, *view, share(decode(view->value.view())));
}

void TransactionBuffer::load(const std::string& key, const lock::KeyView& view,
                             std::shared_ptr<const Value> value) {
  keys_[key] = {std::move(value), view.left, view.created, {}, view.revision};
  check_memory();
}

void TransactionBuffer::Listing::add(const lock::KeyView& view, bool with_type) {
  memory += sizeof(std::string) + base::heap_bytes(names.emplace_back(view.key));
  newest = std::max(newest, view.revision);
  if (!with_type) return;
  types.push_back(type_of_encoded(view.value.view()));
  memory += sizeof(const char*);
}

void TransactionBuffer::assume(const std::string& key, std::optional<Value> value, lock::Revision revision) {
  Key entry{value ? share(std::move(*value)) : nullptr};
  entry.revision = revision;
  entry.is_assumed = true;
  keys_[key] = std::move(entry);
}

TransactionBuffer::Key& TransactionBuffer::at(const std::string& key) {
  check_time();
  if (database_prefix_.empty() && key.starts_with(kDatabasePrefix)) {
    throw LimitExceeded{error("the key prefix " + std::string(kDatabasePrefix) +
                              " is reserved for other databases; use SELECT")};
  }
  const auto found = keys_.find(database_prefix_ + key);
  if (found == keys_.end()) throw Missing{key};
  return found->second;
}

const TransactionBuffer::Key& TransactionBuffer::read(const std::string& key) {
  return at(key);
}

const TransactionBuffer::Key& TransactionBuffer::read_with_metadata(const std::string& key) {
  const Key& entry = at(key);
  if (entry.is_assumed && entry.value) throw Missing{key};
  return entry;
}

std::vector<std::string> TransactionBuffer::keys_with_prefix(const std::string& prefix,
                                                             const std::optional<std::string>& type) const {
  const auto full = database_prefix_ + prefix;
  const auto found = listings_.find(full);
  if (found == listings_.end() || (type && found->second.types.size() < found->second.names.size()))
    throw Missing{.key = prefix, .is_prefix = true, .needs_types = type.has_value()};
  check_time();
  const Listing& listing = found->second;
  std::vector<std::string> names;
  const auto add = [&](const std::string& name) {
    if (!database_prefix_.empty() || (!name.starts_with(kDatabasePrefix) && !channel_of(name)))
      names.push_back(name.substr(database_prefix_.size()));
  };
  const auto add_listed = [&](std::size_t at) {
    if (!type || *type == listing.types[at]) add(listing.names[at]);
  };
  std::size_t listed = 0;
  for (auto key = keys_.lower_bound(full); key != keys_.end() && key->first.starts_with(full); ++key) {
    for (; listed < listing.names.size() && listing.names[listed] <= key->first; ++listed) {
      if (listing.names[listed] != key->first) add_listed(listed);
    }
    const auto& value = key->second.value;
    if (value && (!type || *type == type_of(*value))) add(key->first);
  }
  for (; listed < listing.names.size(); ++listed) add_listed(listed);
  return names;
}

void TransactionBuffer::publish(const std::string& channel, const std::string& message) {
  if (messages_.size() >= lock::kTransactionPartsMax || message.size() > lock::kTransactionBytesMax)
    throw LimitExceeded{transaction_too_large()};
  // The commit would refuse it too, but only after the name was matched against every subscribed pattern.
  if (channel.size() > lock::kKeyBytesMax) {
    throw LimitExceeded{{Failure{"OOM channel name too long: it is stored in a key, whose limit is " +
                                 std::to_string(lock::kKeyBytesMax) + " bytes"}}};
  }
  ++changes_;
  messages_.emplace_back(channel, message);
}

void TransactionBuffer::check_own_change(const Key& key) const {
  if (key.first_changed_at != 0 && key.first_changed_at <= earlier_changes_) throw LimitExceeded{};
}

bool TransactionBuffer::fits_with_events() const {
  // The limit on one value is this much lower than that on a transaction.
  constexpr std::size_t kMarginBytes = 2u << 10;
  constexpr std::size_t kEventBytes = 17;                               // the longest name and a space
  constexpr std::size_t kMessageBytes = lock::kMessageKeys.size() + 4;  // with a slash and a number
  std::size_t bytes = kMarginBytes;
  for (const auto& [name, key] : keys_) {
    if (key.events.size() > kEventsPerKeyMax) return false;
    bytes += name.size();
    if (key.changed_at == 0) continue;
    bytes += name.size() + (key.value ? encoded_size(*key.value) : 0) + kEventBytes * key.events.size();
  }
  for (const auto& [prefix, listing] : listings_) bytes += 2 * prefix.size();
  for (const auto& [channel, message] : messages_) bytes += kMessageBytes + channel.size() + message.size();
  return bytes <= lock::kTransactionBytesMax;
}

TransactionBuffer::Key& TransactionBuffer::begin_write(const std::string& key) {
  Key& entry = at(key);
  if (!entry.value && entry.revision) check_own_change(entry);
  entry.changed_at = ++changes_;
  if (entry.first_changed_at == 0) entry.first_changed_at = changes_;
  return entry;
}

void TransactionBuffer::write(const std::string& key, std::shared_ptr<const Value> value) {
  if (is_empty(*value)) return erase(key);
  const auto* text = base::get_if<std::string>(value.get());
  if (text && text->size() > lock::kTransactionBytesMax) throw LimitExceeded{transaction_too_large()};
  begin_write(key).value = std::move(value);
  check_memory();
}

void TransactionBuffer::change(const std::string& key, Value value) {
  write(key, share(std::move(value)));
}

bool TransactionBuffer::edit(const std::string& key, Value if_absent,
                             const std::function<bool(Value&)>& apply) {
  Key& entry = at(key);
  if (entry.value.use_count() > 1) entry.value = share(*entry.value);
  auto value = entry.value ? entry.value : share(std::move(if_absent));
  if (!apply(*std::const_pointer_cast<Value>(value))) return false;
  write(key, std::move(value));
  return true;
}

void TransactionBuffer::set(const std::string& key, Value value, std::optional<lock::Millis> ttl) {
  change(key, std::move(value));
  set_expiry(key, ttl);
}

void TransactionBuffer::set_expiry(const std::string& key, std::optional<lock::Millis> ttl) {
  Key& entry = begin_write(key);
  entry.left = ttl;
  entry.keeps_expiry = false;
}

void TransactionBuffer::erase(const std::string& key) {
  Key& entry = at(key);
  ++changes_;
  if (!entry.value) return;
  entry.value.reset();
  entry.left.reset();
  entry.changed_at = entry.first_changed_at = changes_;
  entry.keeps_expiry = false;
}

bool TransactionBuffer::has_changes() const {
  return !messages_.empty() ||
         std::ranges::any_of(keys_, [](const auto& key) { return key.second.changed_at != 0; });
}

bool TransactionBuffer::needs_validation() const {
  return !expected_.empty() ||
         std::ranges::any_of(keys_, [](const auto& key) { return key.second.is_assumed; });
}

std::vector<const std::pair<const std::string, TransactionBuffer::Key>*> TransactionBuffer::changed_keys()
    const {
  std::vector<const std::pair<const std::string, Key>*> changed;
  for (const auto& key : keys_) {
    if (key.second.changed_at != 0) changed.push_back(&key);
  }
  std::ranges::sort(changed, {}, [&](const auto* key) {
    return std::pair(key->first == written_last_, key->second.changed_at);
  });
  return changed;
}

lock::Transaction TransactionBuffer::transaction() const {
  lock::Transaction transaction{.keys = expected_, .ranges = {}, .writes = {}};
  for (const auto& [prefix, listing] : listings_)
    transaction.ranges.push_back({lock::beginning_with(prefix), listing.names.size(), listing.newest});
  for (const auto& [name, key] : keys_) transaction.keys.push_back({name, key.revision});
  auto& writes = transaction.writes;
  for (const auto* changed : changed_keys()) {
    const auto& [name, key] = *changed;
    if (!key.value) {
      writes.emplace_back(lock::EraseKey{name, join_events(key.events)});
      continue;
    }
    const auto ttl = key.left ? std::optional(std::min(*key.left, lock::kKeyTtlMax)) : std::nullopt;
    writes.emplace_back(lock::PutKey{
        name, base::Bytes(encode(*key.value)), ttl, {}, key.keeps_expiry, join_events(key.events)});
  }
  const std::ptrdiff_t last = is_last_key_put() ? 1 : 0;
  for (std::size_t number = 0; number < messages_.size(); ++number) {
    const auto& [channel, message] = messages_[number];
    const auto key = std::string(lock::kMessageKeys) + channel + "/" + std::to_string(number);
    writes.insert(writes.end() - last, lock::PutKey{key, base::Bytes(message), lock::Millis(1), {}});
  }
  // Subscribers then see `set` or `del` for each key.
  if (!lock::check(transaction)) remove_events(transaction);
  return transaction;
}

bool TransactionBuffer::is_last_key_put() const {
  const auto key = written_last_ ? keys_.find(*written_last_) : keys_.end();
  return key != keys_.end() && key->second.changed_at != 0 && key->second.value;
}

std::optional<std::string> channel_of(std::string_view key) {
  if (!key.starts_with(lock::kMessageKeys)) return std::nullopt;
  key.remove_prefix(lock::kMessageKeys.size());
  return std::string(key.substr(0, key.rfind('/')));
}

// The last write has the committed revision, and each earlier write has the group's revision before.
std::vector<TransactionBuffer::Known> TransactionBuffer::known_after(const lock::Committed& committed) const {
  std::vector<Known> known;
  for (const auto* changed : changed_keys()) {
    if (changed->second.value) known.push_back({changed->first, changed->second.value, {}});
  }
  for (std::size_t i = 0; i < known.size(); ++i) {
    const bool is_last = known[i].key == written_last_;
    const auto later_writes = is_last ? 0 : known.size() - 1 - i + messages_.size();
    const auto distance = std::min(committed.revision.value, later_writes * (committed.skipped + 1));
    known[i].revision = lock::Revision(committed.revision.value - distance);
  }
  return known;
}

std::vector<std::string> TransactionBuffer::assumed() const {
  std::vector<std::string> names;
  for (const auto& [name, key] : keys_) {
    if (key.is_assumed) names.push_back(name);
  }
  return names;
}

std::vector<std::string> TransactionBuffer::names() const {
  std::vector<std::string> names;
  for (const auto& [name, key] : keys_) names.push_back(name);
  return names;
}

}  // namespace redis

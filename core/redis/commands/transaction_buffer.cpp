#include "core/redis/commands/transaction_buffer.hpp"

#include <algorithm>
#include <set>

#include "core/redis/commands/databases.hpp"

namespace redis {

Reply transaction_too_large() {
  return {Failure{"OOM transaction too large: the limit is " + std::to_string(lock::kTransactionPartsMax) +
                  " keys and " + std::to_string(lock::kTransactionBytesMax / 1'024) + " KiB"}};
}

void TransactionBuffer::load(const std::string& key, const lock::KeyView* view) {
  Key entry;
  if (view) entry = {decode(view->value.view()), view->left, view->created, view->revision};
  keys_[key] = std::move(entry);
}

void TransactionBuffer::assume(const std::string& key, std::optional<Value> value, lock::Revision revision) {
  Key entry{std::move(value)};
  entry.revision = revision;
  entry.is_assumed = true;
  keys_[key] = std::move(entry);
}

TransactionBuffer::Key& TransactionBuffer::at(const std::string& key) {
  const auto found = keys_.find(key);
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

std::vector<std::string> TransactionBuffer::keys_with_prefix(const std::string& prefix) const {
  const auto listing = listings_.find(prefix);
  if (listing == listings_.end()) throw Missing{prefix, true};
  std::set<std::string> names;
  for (const auto& name : listing->second.names) {
    const bool is_other = database_prefix_.empty() && name.starts_with(kDatabasePrefix);
    if (!is_other && !channel_of(name)) names.insert(names.end(), name);
  }
  for (auto key = keys_.lower_bound(prefix); key != keys_.end() && key->first.starts_with(prefix); ++key)
    key->second.value ? void(names.insert(key->first)) : void(names.erase(key->first));
  return {names.begin(), names.end()};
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

void TransactionBuffer::check_size(const Value& value) {
  const auto* text = base::get_if<std::string>(&value);
  if (text && text->size() > lock::kTransactionBytesMax) throw LimitExceeded{transaction_too_large()};
}

void TransactionBuffer::change(const std::string& key, Value value) {
  check_size(value);
  if (is_empty(value)) return erase(key);
  Key& entry = at(key);
  ++changes_;
  entry.value = std::move(value);
  entry.has_changed = true;
}

void TransactionBuffer::set(const std::string& key, Value value, std::optional<lock::Millis> ttl) {
  check_size(value);
  Key& entry = at(key);
  ++changes_;
  entry.value = std::move(value);
  entry.left = ttl;
  entry.has_changed = true;
  entry.keeps_expiry = false;
}

void TransactionBuffer::erase(const std::string& key) {
  Key& entry = at(key);
  ++changes_;
  if (!entry.value) return;
  entry.value.reset();
  entry.left.reset();
  entry.has_changed = true;
  entry.keeps_expiry = false;
}

bool TransactionBuffer::has_changes() const {
  return !messages_.empty() ||
         std::ranges::any_of(keys_, [](const auto& key) { return key.second.has_changed; });
}

bool TransactionBuffer::needs_validation() const {
  return !expected_.empty() || keys_.size() + listings_.size() > 1 ||
         std::ranges::any_of(keys_, [](const auto& key) { return key.second.is_assumed; });
}

lock::Transaction TransactionBuffer::transaction() const {
  lock::Transaction transaction;
  for (const auto& [name, revision] : expected_) transaction.keys.push_back({name, revision});
  for (const auto& [prefix, listing] : listings_)
    transaction.ranges.push_back(
        {lock::beginning_with(database_prefix_ + prefix), listing.names.size(), listing.newest});
  for (const auto& [name, key] : keys_) {
    const auto full = database_prefix_ + name;
    transaction.keys.push_back({full, key.revision});
    if (!key.has_changed) continue;
    if (!key.value) {
      if (key.revision) transaction.writes.emplace_back(lock::EraseKey{full});
      continue;
    }
    lock::PutKey put;
    put.key = full;
    put.value = base::Bytes(encode(*key.value));
    if (key.left) put.ttl = std::min(*key.left, lock::kKeyTtlMax);
    put.keeps_end = key.keeps_expiry;
    transaction.writes.emplace_back(std::move(put));
  }
  std::size_t number = 0;
  for (const auto& [channel, message] : messages_) {
    lock::PutKey put;
    put.key = std::string(kMessagePrefix) + channel + "/" + std::to_string(number++);
    put.value = base::Bytes(message);
    put.ttl = lock::Millis(1);
    transaction.writes.emplace_back(std::move(put));
  }
  if (written_last_) {
    const auto last = database_prefix_ + *written_last_;
    std::stable_partition(transaction.writes.begin(), transaction.writes.end(),
                          [&](const lock::KeyWrite& write) { return lock::key_of(write) != last; });
  }
  return transaction;
}

std::optional<std::string> channel_of(std::string_view key) {
  if (!key.starts_with(kMessagePrefix)) return std::nullopt;
  key.remove_prefix(kMessagePrefix.size());
  return std::string(key.substr(0, key.rfind('/')));
}

// The last write has the committed revision, and each earlier write has the revision before.
std::vector<TransactionBuffer::Known> TransactionBuffer::known_after(const lock::Committed& committed) const {
  std::vector<Known> known;
  for (const auto& [name, key] : keys_) {
    if (key.has_changed && key.value) known.push_back({name, *key.value, {}});
  }
  auto revision = lock::Revision(committed.revision.value -
                                 std::min(committed.revision.value, std::uint64_t{messages_.size()}));
  const auto last = std::ranges::find_if(known, [&](const Known& one) { return one.key == written_last_; });
  if (last != known.end()) {
    last->revision = committed.revision;
    revision = revision.previous();
  }
  for (auto at = known.rbegin(); at != known.rend(); ++at) {
    if (at->key == written_last_) continue;
    at->revision = revision;
    revision = revision.previous();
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

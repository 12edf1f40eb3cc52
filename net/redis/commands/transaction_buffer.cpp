#include "net/redis/commands/transaction_buffer.hpp"

#include <algorithm>
#include <set>

#include "net/redis/commands/databases.hpp"

namespace net::redis {

Answer too_much() {
  return {Failure{"OOM that is too much at once: at most " + std::to_string(lock::kTransactionPartsMax) +
                  " keys and " + std::to_string(lock::kTransactionBytesMax / 1'024) + " KiB"}};
}

void Workspace::put_in(const std::string& key, const lock::KeyView* view) {
  Key its;
  if (view) its = {decode(view->value.view()), view->left, view->created, view->revision};
  keys_[key] = std::move(its);
}

void Workspace::assume(const std::string& key, std::optional<Value> value, lock::Revision revision) {
  Key its{std::move(value)};
  its.revision = revision;
  its.is_assumed = true;
  keys_[key] = std::move(its);
}

Workspace::Key& Workspace::at(const std::string& key) {
  const auto found = keys_.find(key);
  if (found == keys_.end()) throw Missing{key};
  return found->second;
}

const Workspace::Key& Workspace::read(const std::string& key) {
  return at(key);
}

const Workspace::Key& Workspace::read_whole(const std::string& key) {
  const Key& its = at(key);
  if (its.is_assumed && its.value) throw Missing{key};
  return its;
}

std::vector<std::string> Workspace::beginning_with(const std::string& prefix) const {
  const auto listing = listings_.find(prefix);
  if (listing == listings_.end()) throw Missing{prefix, true};
  std::set<std::string> names;
  for (const auto& name : listing->second.names) {
    const bool is_other = beginning_.empty() && name.starts_with(kOtherDatabases);
    if (!is_other && !channel_of(name)) names.insert(names.end(), name);
  }
  for (auto key = keys_.lower_bound(prefix); key != keys_.end() && key->first.starts_with(prefix); ++key)
    key->second.value ? void(names.insert(key->first)) : void(names.erase(key->first));
  return {names.begin(), names.end()};
}

void Workspace::publish(const std::string& channel, const std::string& message) {
  if (messages_.size() >= lock::kTransactionPartsMax || message.size() > lock::kTransactionBytesMax)
    throw LimitExceeded{too_much()};
  // The commit would refuse it too, but only after the name was matched against every subscribed pattern.
  if (channel.size() > lock::kKeyBytesMax) {
    throw LimitExceeded{{Failure{"OOM a channel name is part of a key, and a key has at most " +
                                 std::to_string(lock::kKeyBytesMax) + " bytes"}}};
  }
  ++changes_;
  messages_.emplace_back(channel, message);
}

void Workspace::check_size(const Value& value) {
  const auto* text = base::get_if<std::string>(&value);
  if (text && text->size() > lock::kTransactionBytesMax) throw LimitExceeded{too_much()};
}

void Workspace::change(const std::string& key, Value value) {
  check_size(value);
  if (is_empty(value)) return erase(key);
  Key& its = at(key);
  ++changes_;
  its.value = std::move(value);
  its.has_changed = true;
}

void Workspace::set(const std::string& key, Value value, std::optional<lock::Millis> ttl) {
  check_size(value);
  Key& its = at(key);
  ++changes_;
  its.value = std::move(value);
  its.left = ttl;
  its.has_changed = true;
  its.ends_as_before = false;
}

void Workspace::erase(const std::string& key) {
  Key& its = at(key);
  ++changes_;
  if (!its.value) return;
  its.value.reset();
  its.left.reset();
  its.has_changed = true;
  its.ends_as_before = false;
}

bool Workspace::has_changes() const {
  return !messages_.empty() ||
         std::ranges::any_of(keys_, [](const auto& key) { return key.second.has_changed; });
}

bool Workspace::has_to_be_confirmed() const {
  return !expected_.empty() || keys_.size() + listings_.size() > 1 ||
         std::ranges::any_of(keys_, [](const auto& key) { return key.second.is_assumed; });
}

lock::Transaction Workspace::transaction() const {
  lock::Transaction transaction;
  for (const auto& [name, revision] : expected_) transaction.keys.push_back({name, revision});
  for (const auto& [prefix, listing] : listings_)
    transaction.ranges.push_back(
        {lock::beginning_with(beginning_ + prefix), listing.names.size(), listing.newest});
  for (const auto& [name, key] : keys_) {
    const auto full = beginning_ + name;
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
    put.keeps_end = key.ends_as_before;
    transaction.writes.emplace_back(std::move(put));
  }
  std::size_t number = 0;
  for (const auto& [channel, message] : messages_) {
    lock::PutKey put;
    put.key = std::string(kMessages) + channel + "/" + std::to_string(number++);
    put.value = base::Bytes(message);
    put.ttl = lock::Millis(1);
    transaction.writes.emplace_back(std::move(put));
  }
  return transaction;
}

std::optional<std::string> channel_of(std::string_view key) {
  if (!key.starts_with(kMessages)) return std::nullopt;
  key.remove_prefix(kMessages.size());
  return std::string(key.substr(0, key.rfind('/')));
}

// The last write has the revision that was told, and those before it the ones before.
std::vector<Workspace::Known> Workspace::known_after(const lock::Committed& committed) const {
  std::vector<Known> known;
  for (const auto& [name, key] : keys_) {
    if (key.has_changed && key.value) known.push_back({name, *key.value, {}});
  }
  auto revision = lock::Revision(committed.revision.value -
                                 std::min(committed.revision.value, std::uint64_t{messages_.size()}));
  for (auto at = known.rbegin(); at != known.rend(); ++at) {
    at->revision = revision;
    revision = revision.previous();
  }
  return known;
}

std::vector<std::string> Workspace::assumed() const {
  std::vector<std::string> names;
  for (const auto& [name, key] : keys_) {
    if (key.is_assumed) names.push_back(name);
  }
  return names;
}

std::vector<std::string> Workspace::names() const {
  std::vector<std::string> names;
  for (const auto& [name, key] : keys_) names.push_back(name);
  return names;
}

}  // namespace net::redis

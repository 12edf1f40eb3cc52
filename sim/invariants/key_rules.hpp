// The specification of transactions and range reads, as functions of a plain map. It shares no logic with
// core/state.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "core/api/request.hpp"

namespace check {

struct KeyRow {
  base::Bytes value;
  lock::Revision revision;
  lock::Revision created;
  std::uint64_t writes = 0;
  std::optional<lock::LogTime> end;  // on the log clock of `group`
  lock::SessionId session;
  base::GroupId group;
  lock::LogTime stamp;  // when the group wrote or imported the key
};
using KeyRows = std::map<std::string, KeyRow>;

std::string events_of(const lock::KeyWrite& write);
bool is_within(const lock::KeyRange& range, std::string_view key);

// Each returns the refusal that the request gets in any state.
std::optional<lock::Code> validation_error(const lock::Transaction& transaction);
std::optional<lock::Code> validation_error(const lock::KeyRange& range);
// Returns whether predict() decides this refusal. Permissions, quotas, full disks and grace periods may
// refuse a transaction with other codes.
bool is_predictable(lock::Code code);

// What a transaction depends on besides the keys.
struct KeyContext {
  base::GroupId group;
  lock::LogTime stamp;
  // A limit may have been lowered below what is stored, so these may be negative.
  std::int64_t free_keys = 0;
  std::int64_t free_bytes = 0;
  std::function<bool(lock::SessionId)> may_bind;
  std::function<bool(const std::string& key, lock::Revision)> was_written_after = {};
};

struct KeyPrediction {
  // A Committed has no revision, and a Refused has no arguments.
  lock::Reply reply;
  // The keys after the transaction, in the order of its writes and without new revisions; nullopt: erased.
  std::vector<std::pair<std::string, std::optional<KeyRow>>> writes = {};
  std::vector<std::string> transient = {};  // absent keys that are reported as erased, before the writes
};
KeyPrediction predict(const KeyRows& rows, const lock::Transaction& transaction, const KeyContext& context);

// Returns whether the replies are equal, apart from the wording of a refusal.
bool is_same_outcome(const lock::Reply& one, const lock::Reply& other);

// Returns what a read at `now` shows of the row.
lock::KeyView view_of(const std::string& key, const KeyRow& row, lock::LogTime now);

// These return one line for a violation.
std::string key_text(const lock::Transaction& transaction);
std::string key_text(const lock::KeyRange& range);
std::string key_text(const lock::Reply& reply);
std::string key_text(const std::vector<lock::KeyView>& views);
std::string key_text(const std::vector<lock::Change>& changes);

}  // namespace check

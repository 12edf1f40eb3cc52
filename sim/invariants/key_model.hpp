// A reference model of the key-value store of a whole cluster. It follows the committed commands of all
// groups, verifies what the state machine makes of each, and keeps every past state for the checks of reads.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "core/state/machine.hpp"
#include "sim/invariants/key_rules.hpp"

namespace check {

// The states of the keys are numbered in the order in which any server first reached them. State 0 is empty.
struct KeyPast {
  using Version = std::size_t;
  using Time = std::chrono::nanoseconds;

  // An entry that changed or moved keys.
  struct Entry {
    std::uint64_t index = 0;
    Version version = 0;  // after the entry
    std::vector<lock::Change> changes = {};
    std::vector<lock::KeyRange> moved = {};  // scoped
  };
  struct Log {
    std::vector<Entry> entries;
    std::vector<std::pair<Time, lock::LogTime>> stamps;  // when each stamp was first applied
  };
  struct Execution {
    Time at;
    lock::Transaction transaction;
    lock::Reply reply;
  };

  std::vector<Time> reached = {Time(0)};  // by version
  std::map<std::string, std::vector<std::pair<Version, std::optional<KeyRow>>>> rows;
  std::map<base::GroupId, Log> logs;
  std::map<std::pair<lock::Sequence, lock::SessionId>, Execution> executions;
  // If a split of the keys was ever requested: the keys at which a moved range has begun or ended.
  std::optional<std::set<std::string>> boundaries;
  // Every pair of limits on the rows and the bytes of a reply that a group has had.
  std::set<std::pair<std::size_t, std::size_t>> reply_limits;
};

class KeyModel {
 public:
  // One command of an entry, or the expirations that precede its commands.
  struct Step {
    KeyPast::Time now;
    std::uint64_t index;
    const lock::Command* command;  // null for the expirations
    bool is_retry;                 // The session already had a stored reply to the command.
    const lock::Applied& applied;
    const lock::Machine& after;
  };

  // Takes the keys of a group as they are, before its first step.
  void adopt(KeyPast::Time now, std::uint64_t index, const lock::Machine& machine);
  // These return a description of the first error.
  std::optional<std::string> follow(const Step& step);
  std::optional<std::string> compare_all(const lock::Machine& machine) const;

  const KeyPast& past() const { return past_; }

 private:
  using Writes = std::vector<std::pair<std::string, std::optional<KeyRow>>>;
  struct Effect {
    Writes writes;
    std::vector<lock::Change> changes;
  };

  void move(const Step& step, Effect& effect);
  std::optional<std::string> expire(const Step& step, Effect& effect);
  std::optional<std::string> execute(const Step& step, const lock::Sequenced& request,
                                     const std::vector<lock::Change>& actual, Effect& effect);
  bool owns_keys_of(const lock::Machine& machine, const lock::Transaction& transaction) const;
  KeyContext context_of(const Step& step, const lock::Sequenced& request) const;
  std::optional<std::string> assign_revisions(const std::vector<lock::Change>& actual,
                                              const lock::Machine& machine, KeyPrediction& prediction);
  void set(base::GroupId group, const std::string& key, std::optional<KeyRow> row, Effect& effect);
  void record(KeyPast::Time now, base::GroupId group, KeyPast::Entry entry, Writes writes);
  std::optional<std::string> compare(const lock::Machine& machine, const std::string& key) const;

  std::map<base::GroupId, KeyRows> groups_;
  KeyRows in_transit_;                             // `stamp` is that of the export
  std::map<std::string, lock::Revision> highest_;  // that each key has had
  std::map<base::GroupId, lock::Revision> highest_in_group_;
  std::set<lock::SessionId> open_sessions_;  // in their owning groups
  KeyPast past_;
};

}  // namespace check

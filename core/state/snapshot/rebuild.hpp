// A machine made again of its elements, which may come from anywhere: whatever no machine could hold is
// refused.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "core/base/result.hpp"
#include "core/state/machine.hpp"

namespace lock {

// In the order head, sessions, holds, blocks, records, audit entries, keys, jobs, pool members, each kind
// rising. What follows from these is left out: the names with their holders and queues, the sessions' holds,
// the families, the expiries.
//
// Bounds may have been lowered below what was there before, so it is the widest that are held against it. A
// waiting request that might have been granted is not found out: it waits until something happens to its
// names.
class Rebuild {
 public:
  struct Head {
    base::Level level;
    LogTime stamp;
    Counters counters;
    std::optional<Rest> rest;
    std::vector<Setting> settings;
    // How many are to come.
    std::uint64_t sessions = 0;
    std::uint64_t holds = 0;
    std::uint64_t blocks = 0;
    std::uint64_t records = 0;
    std::uint64_t audits = 0;
    Policy::State policy = {};
    std::vector<base::NodeId> full_disks = {};
    std::uint64_t keys = 0;
    std::optional<Placement> placement = {};
    ErasedKeys::Rows erased_keys = {};
    std::uint64_t jobs = 0;
    std::uint64_t pool_members = 0;
    Epoch epoch = {};
    UncountedQuotas uncounted_quotas = {};
    std::int64_t wall_offset = 0;
    FIELDS(stamp, counters, rest, settings, sessions, holds, blocks, records, audits,
           SINCE(2, policy, full_disks, keys, placement),
           IGNORABLE_SINCE(3, erased_keys, jobs, pool_members, epoch), IGNORABLE_SINCE(4, uncounted_quotas),
           IGNORABLE_SINCE(7, wall_offset));
  };

  // The bounds that no setting moves are taken from `limits`.
  explicit Rebuild(Limits limits) : state_{{base::kLevelNewest, limits}}, validator_(state_.head, {}) {}

  // Each costs as much as its element, and a few logarithmic searches. After an error no more is to be added.
  base::Status begin(const Head& head);
  // Without entries.
  base::Status add(SessionId id, Session session);
  base::Status add(Token token, Hold hold);
  base::Status add(Token token, Block block);
  base::Status add(const std::string& name, RecordState record);
  base::Status add(std::uint64_t number, AuditRecord record);
  base::Status add(const std::string& key, KeyState state);
  base::Status add(const std::string& name, Job job);
  base::Status add(const std::string& name, PoolMember member);
  // These take back what was just added, if no lock and no session depends on it.
  std::optional<RecordState> take_independent_record(const std::string& name);
  std::optional<KeyState> take_independent_key(const std::string& key);
  // Only when everything announced is there. Costs nothing to speak of.
  base::Result<Machine> finish();
  // As Machine::shed, of what has been gathered.
  bool shed(std::size_t elements);

 private:
  enum class Kind : std::uint8_t { session, hold, block, record, audit, key, job, member };

  // Counts an element of that kind, which must be the next one that the head has announced.
  template <class Key>
  Invalid count(Kind kind, const Key& key, Key& previous);

  State state_;
  Validator validator_;
  std::array<std::uint64_t, 8> missing_{};  // by kind
  // The requests and runs of a Once whose record has not come yet.
  std::uint64_t onces_without_record_ = 0;
  base::Bytes last_writer_;
  SessionId last_session_;
  Token last_hold_, last_block_;
  std::string last_name_, last_key_, last_job_, last_member_;
  std::uint64_t last_number_ = 0;
};

}  // namespace lock

// What is bounded, and the settings by which an operator moves the bounds.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "core/api/types.hpp"
#include "core/base/fields.hpp"

namespace lock {

// The sizes and thresholds of the state machine that no setting changes. They decide what an entry does, so
// all servers need the same values. lockd uses the defaults, which are also the most that a snapshot may
// hold; the simulator also draws tiny values.
struct Tuning {
  // These keep one step of a move from delaying other entries for long.
  std::size_t move_names = 512;
  std::size_t move_bytes = 128u << 10;
  std::size_t move_sessions = 1'000;
  std::size_t tied_names = 4'096;      // that must move together
  std::size_t switch_names = 4'096;    // in the step that switches copied names, which also takes the locks
  std::size_t copy_passes = 4;         // over the names that keep changing, before they are switched anyway
  std::size_t unsent_ranges = 65'536;  // With more changed names, a move copies everything again.
  std::size_t recorded_moves = 2'048;
  std::size_t unreported_moves = 10'000;  // A group with so many messages for the first takes no more names.
  std::size_t quota_names = 4'096;        // that one entry counts for new quotas
  std::size_t additions_kept = 16;        // replies to AddGroup
  // The holders and waiters that deadlock searches may visit in one entry, a few milliseconds' worth.
  std::size_t deadlock_steps = 20'000;
  std::size_t deadlock_links = 32;  // A longer cycle is reported with its first and last links.
  // A request for a pool waits in many queues, so their entries are limited as well as the requests.
  std::size_t queue_entries_per_waiter = 16;
  std::size_t ancestors = 64;          // of a session, and also the tokens that it presents
  std::size_t lost_holds = 64;         // that a session is notified of
  std::size_t late_results = 4;        // of a once, kept with its record
  std::size_t erased_keys = 4'096;     // that are remembered for conditions on absent keys
  std::size_t jobs = 10'000;           // in one group; a further one runs without being listed
  std::size_t job_runs = 20;           // in the history of one job
  std::size_t pool_members = 100'000;  // of all pools in one group
  std::size_t labels = 16;             // of a member or a request
  std::size_t label_bytes = 63;        // of the key and of the value
  std::size_t holders_shown = 16;
  std::size_t waiters_shown = 8;
  std::size_t waiter_names_shown = 16;
};

// Every server enforces the same bounds, so they are part of what is replicated and never of one server's
// configuration: a cluster begins with these, and Configure moves those that settings_of() lists. A lower
// bound ends nothing that is there; it refuses what would be new.
struct Limits {
  std::size_t name_bytes = 256;
  std::size_t value_bytes = 64 * 1024;
  std::size_t text_bytes = 256;        // a note, a client's description, a state, a reason
  std::size_t names_per_request = 16;  // that an Acquire may be granted
  std::size_t names_per_pool = 256;    // that it may choose from
  std::size_t entries_per_hold = 64;   // how often one owner may re-enter
  std::size_t sessions = 100'000;
  std::size_t waiters_per_lock = 20'000;
  std::size_t waiters = 200'000;
  std::size_t locks = 1'000'000;  // names that are held
  std::size_t records = 1'000'000;
  std::size_t record_bytes = 256u << 20;  // names and values of all records together
  bool evict_lru = false;                 // at that bound: finished records go, else new ones are refused
  std::size_t audit_entries = 100'000;    // the oldest go
  std::size_t replies_per_session = 64;   // kept for retries until acknowledged
  std::size_t listed = 1'000;             // rows in one answer to a listing
  std::size_t listed_bytes =
      1u << 20;  // and their bytes, so that an answer fits a frame; one row always does
  Millis ttl_min{100};
  Millis ttl_max{24 * 3600 * 1000};
  Millis lock_delay_max{3600 * 1000};
  Millis record_ttl_max{365LL * 24 * 3600 * 1000};
  std::uint32_t attempts_max = 1'000;  // of a once
  Tuning tuning = {};
};

// One bound by name, such as waiters_per_lock; a time in milliseconds, a switch 0 or 1.
struct Setting {
  std::string name;
  std::uint64_t value = 0;
  bool operator==(const Setting&) const = default;
  FIELDS(name, value);
};

// Those that can be moved, in the order of their names.
std::vector<Setting> settings_of(const Limits& limits);
// Changes what `setting` names. Refuses an unknown name (and tells the nearest or all), and a value that is
// out of the bounds of the bound, in one line.
Checked<> apply_setting(Limits& limits, const Setting& setting);
// With every bound that can be moved as wide as it can be: what a machine holds was within that when it came.
Limits widest_limits(Limits limits);

}  // namespace lock

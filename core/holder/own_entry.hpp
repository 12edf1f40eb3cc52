// Decides which hold and which entry a subcommand means, because a script need not keep its token, and all
// entries of a hold have the same one. docs/nesting.md has the rules.
#pragma once

#include <cstddef>
#include <limits>
#include <optional>
#include <string>
#include <vector>

#include "core/base/task.hpp"
#include "core/base/variant.hpp"
#include "core/client/types.hpp"

namespace holder {

// How the caller is related to the processes that have acquired an entry. The caller's shells are numbered
// from the nearest: the process itself, its calling shell, and the parents of a subshell.
struct Kinship {
  static constexpr std::size_t kCallingShell = 1;
  static constexpr std::size_t kUnrelated = std::numeric_limits<std::size_t>::max();

  std::size_t to_acquirer = kUnrelated;  // the shell to which the entry belongs
  std::size_t to_watched = kUnrelated;   // the process of --while-pid
  bool is_renewed = false;               // The entry has --while-pid, on any machine.
  bool is_for_job = false;    // That process is no ancestor of the caller, as with `--while-pid $!`.
  bool is_outside = false;    // The caller is no part of the script for which the entry is renewed.
  bool is_abandoned = false;  // Its shells have all exited, and nothing renews it.
  // The nearest shell whose job or container may have acquired it.
  std::size_t to_starter = kUnrelated;
};

// An entry of a hold, as one of its names lists it.
struct NamedEntry {
  std::string name;
  lock::Token token;
  lock::ListedEntry entry;

  lock::DetachedEntry id() const { return {entry.session, entry.acquire}; }
  bool operator==(const NamedEntry&) const = default;
};

// The script or program that calls lockctl. lockctl reads it from /proc, and the simulator knows it.
class Shell {
 public:
  virtual ~Shell() = default;

  virtual base::Task<client::Outcome> ask(const client::Question& question) = 0;
  virtual Kinship kinship_of(const std::string& origin) const = 0;
  // Returns the holds of this name that the caller may have acquired, the latest first.
  virtual std::vector<lock::Token> known_holds(const std::string& name) const = 0;
  // Returns true if an earlier release waits for the work under this entry.
  virtual bool is_being_released(const NamedEntry& /*entry*/) const { return false; }
  // Returns true if processes that the caller has started under the entry are still running.
  virtual bool has_work(const NamedEntry& /*entry*/) { return false; }
  // Ends the renewals of the entry, if there are any. Returns false while the renewer is stopping the script,
  // because a trap for that SIGTERM does not end the script.
  virtual bool dismiss_renewer(const NamedEntry& entry) = 0;
};

// Returns the entries of the hold, as an EntryList with its token, or else the outcome of the request.
base::Task<client::Outcome> list_entries(Shell& shell, std::string name, lock::Token token);
// Does the same for the hold of `inherited`, which may be 0, or else for that of the caller's nearest shell.
base::Task<client::Outcome> find_own_hold(Shell& shell, std::string name, lock::Token inherited);
// Returns the entry of an `acquire` that the caller means, or why there is none.
base::Variant<lock::ListedEntry, lock::Code> choose_entry(const Shell& shell, const lock::EntryList& list);

}  // namespace holder

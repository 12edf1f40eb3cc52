// Remembers which holds the scripts on this machine have acquired, for their later commands.
//
// A plain `acquire` leaves no process, and the servers forget a hold that has ended. A note is a small file
// that lasts until the release or until its script has exited, so it also identifies a former holder. Notes
// are private to a user. They grant nothing, because the servers check every token.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "core/api/request.hpp"

namespace lockctl {

struct HoldNote {
  lock::Token token;
  lock::DetachedEntry entry;
  base::ClusterId cluster;
  std::uint64_t client = 0;  // the client_hash() of the `acquire`
  bool is_plain = false;     // It had neither a lease nor an owner.
  std::vector<std::string> names;
  std::string origin;       // an encoded EntryOrigin
  std::uint64_t forks = 0;  // the count_forks() at the start of the `acquire`
};

// Has no effect if neither /tmp nor /dev/shm can be written. If the hold `is_exclusive`, the script's notes
// of earlier holds with the same names are removed.
void write_note(const HoldNote& note, bool is_exclusive);
// Removes the notes of an entry. `origin` is that of the entry, which another script may have acquired.
void remove_notes(const std::string& name, const lock::DetachedEntry& entry, const std::string& origin);

// These return notes of the scripts that this process runs under, the nearest and latest first.
std::vector<HoldNote> notes_above(const std::string& name);
// Returns a limited number of plain holds that have none of the names.
std::vector<HoldNote> plain_notes_above(const std::vector<std::string>& excluded_names);

}  // namespace lockctl

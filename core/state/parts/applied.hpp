// The output of applying one log entry.
#pragma once

#include <map>
#include <optional>
#include <vector>

#include "core/api/event.hpp"
#include "core/api/placement.hpp"
#include "core/api/request.hpp"

namespace lock {

// Every command of an entry gets one reply. A request that leaves its wait queue for another reason also gets
// a late one: Granted, Cancelled, Superseded, OnceEnded, Deadlock, Refused or SessionExpired.
struct Answer {
  std::optional<std::size_t> command;  // The command's position in the entry; nullopt for a late reply.
  SessionId session;
  Sequence sequence;
  Reply reply;
  std::vector<SentMessage> posted = {};  // The reply must wait until these messages have been delivered.
  std::uint64_t awaited = 0;             // If not 0, the reply is that of this entry of Applied::finished.
  bool operator==(const Answer&) const = default;
};

struct Applied {
  std::vector<Answer> answers;
  std::vector<Event> events;
  bool changed_rights = false;           // Blocking queries must be authorized again.
  std::vector<KeyRange> left = {};       // The exported ranges.
  std::vector<KeyRange> came = {};       // The imported ranges.
  std::vector<GroupId> written_to = {};  // The groups whose outboxes have new messages.
  // The replies to the moves that have ended, by their ids, and to kRemovalOfGroups.
  std::map<std::uint64_t, Reply> finished = {};
  std::vector<Millis> hold_times = {};   // of the holds that have ended
  std::vector<Token> wanted_holds = {};  // These have no expiry, and have kept a request from its grant.
  bool operator==(const Applied&) const = default;
};

}  // namespace lock

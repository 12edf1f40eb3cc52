#include "net/server/event_line.hpp"

#include "core/api/end_reason.hpp"
#include "core/base/overload.hpp"

namespace net {

namespace {

std::string with_token(lock::Token token, lock::SessionId session) {
  return ", token " + std::to_string(token.value) + ", session " + std::to_string(session.value);
}

// "1, 2 and 3"
std::string in_words(const std::vector<base::NodeId>& ids) {
  std::string words;
  for (std::size_t i = 0; i < ids.size(); ++i) {
    if (i > 0) words += i + 1 == ids.size() ? " and " : ", ";
    words += std::to_string(ids[i].value);
  }
  return words;
}

// A key is any bytes; a line of the log stays one.
std::string key_of(const std::string& name) {
  auto key = name.substr(lock::kKeyScope.size());
  for (char& c : key) c = c < ' ' || c > '~' ? '?' : c;
  return key;
}

std::string with_verb(const std::vector<base::NodeId>& ids, const std::string& verb) {
  return in_words(ids) + " " + verb + (ids.size() == 1 ? "s" : "");
}

}  // namespace

std::string to_line(const raft::Configuration& configuration) {
  std::vector<base::NodeId> voters, learners, leaving, former;
  for (const auto& member : configuration.members) {
    if (member.suffrage == raft::Suffrage::voter) voters.push_back(member.id);
    if (member.suffrage == raft::Suffrage::learner) learners.push_back(member.id);
    if (member.suffrage == raft::Suffrage::leaving) leaving.push_back(member.id);
    if (member.outgoing) former.push_back(member.id);
  }
  if (configuration.members.empty()) return "members: none known yet";
  std::string line = "members: " + with_verb(voters, "vote");
  if (!learners.empty()) line += ", " + with_verb(learners, "learn");
  if (!leaving.empty()) line += ", " + with_verb(leaving, "leave");
  // Until the change is done every decision also needs a majority of these.
  if (configuration.is_joint()) line += "; under way from " + in_words(former);
  return line;
}

std::string to_line(const node::Note& note) {
  const auto at = [](const raft::SnapshotMeta& meta) {
    return "at index " + std::to_string(meta.at.index.value);
  };
  return base::visit(
      base::Overload{
          [](const node::DisksFull& n) {
            return n.members.empty() ? std::string("every disk has room again")
                                     : "the disk of server " + in_words(n.members) +
                                           " is full: nothing new is taken or written until it has room";
          },
          [](const node::BecameLeader& n) { return "leader of term " + std::to_string(n.term.value); },
          [](const node::SteppedDown& n) {
            return "no longer leader of term " + std::to_string(n.term.value);
          },
          [](const node::Reconfigured& n) { return to_line(n.configuration); },
          [](const node::Removed&) { return std::string("no member of the cluster any more"); },
          [](const node::LevelChanged& n) {
            return "level " + std::to_string(n.level.value) +
                   ": earlier versions of lockd can't open this folder any more";
          },
          [](const node::PeerTooOld& n) {
            return "server " + std::to_string(n.peer.value) + " runs lockd " + n.version +
                   ", which knows level " + std::to_string(n.knows.value) +
                   " only, and the cluster runs level " + std::to_string(n.needed.value) +
                   ": it gets nothing until it is started with the lockd of the others";
          },
          [](const node::MessageTooLarge& n) {
            return "server " + std::to_string(n.server.value) + " cannot catch up: it needs a message of " +
                   std::to_string(n.bytes) + " bytes and reads at most " + std::to_string(n.bytes_max) +
                   "; upgrade its lockd";
          },
          [](const node::PeerForgot& n) {
            const auto id = std::to_string(n.peer.value);
            return "server " + id + " lacks entries that it had acknowledged: its folder is an older copy, " +
                   "or its disk has lost them. It gets nothing more: lockctl members remove " + id +
                   ", and let it join with an empty folder";
          },
          [](const node::Halted& n) {
            return "entry " + std::to_string(n.at.value) + " is of a newer lockd (" + n.why +
                   "): this server applies nothing more until it is started with that one";
          },
          [&](const node::SnapshotSaved& n) {
            return "snapshot saved " + at(n.meta) + ", " + std::to_string(n.bytes) + " bytes";
          },
          [&](const node::SnapshotInstalled& n) { return "snapshot of the leader installed " + at(n.meta); },
          [](const node::SnapshotRefused& n) { return "snapshot of the leader refused: " + n.why; },
          [](const node::DiskStalled& n) {
            const auto seconds = std::chrono::floor<std::chrono::seconds>(n.since).count();
            return "the disk has been at one write for " + std::to_string(seconds) + "s" +
                   (n.leads ? ": another server is to lead" : "");
          },
          [](const node::DiskResumed&) { return std::string("the disk has done what it hung at"); },
          [](const lock::Event& event) { return to_line(event); },
          [](const node::WaiterDisconnected& n) {
            return "withdrawing a queued request of session " + std::to_string(n.session.value) +
                   ": its client has disconnected";
          },
      },
      note);
}

std::string to_line(const lock::Event& event) {
  return base::visit(
      base::Overload{
          [](const lock::LockGranted& e) { return "granted " + e.name + with_token(e.token, e.session); },
          [](const lock::HoldEnded& e) {
            return "ended " + e.name + with_token(e.token, e.session) + ": " + lock::text_of(e.reason).logged;
          },
          [](const lock::HoldDowngraded& e) {
            return "downgraded " + e.name + with_token(e.token, e.session) + ": it is shared now";
          },
          [](const lock::RequestSuperseded& e) {
            return "a request for " + e.name + " by session " + std::to_string(e.session.value) +
                   " was superseded by " + e.by;
          },
          [](const lock::StatusChanged& e) {
            return "status of " + e.name + (e.state.empty() ? " is gone" : " is " + e.state) + ", index " +
                   std::to_string(e.revision.value);
          },
          [](const lock::StaleTokenRefused& e) {
            return "refused a status of " + e.name + with_token(e.token, e.session) + ": that hold has ended";
          },
          [](const lock::KeyWritten& e) {
            return "key " + key_of(e.name) + " written, index " +
                   std::to_string(e.revision.value);
          },
          [](const lock::KeyErased& e) {
            return "key " + key_of(e.name) +
                   (e.reason == lock::KeyErased::Reason::erased ? " erased" : " expired");
          },
          [](const lock::SessionEnded& e) {
            return "session " + std::to_string(e.session.value) + (e.expired ? " expired" : " closed");
          },
      },
      event);
}

}  // namespace net

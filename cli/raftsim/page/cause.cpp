#include "cli/raftsim/page/cause.hpp"

#include <algorithm>
#include <cctype>
#include <map>

#include "cli/raftsim/page/names.hpp"
#include "cli/raftsim/page/time_axis.hpp"

namespace raftsim {

using sim::Time;

namespace {

// The keys are names of checks, or of the invariants that follow `raft_invariants:` (sim/checks.md).
const std::map<std::string, const char*>& meanings() {
  static const std::map<std::string, const char*> kMeanings = {
      {"linearizable", "The replies to the clients are not linearizable."},
      {"stale_reads", "A stale read returned a state that never existed."},
      {"fence_monotonic_at_store", "The object store accepted a write with an outdated fencing token."},
      {"each_once", "An upload that must happen exactly once happened twice or not at all."},
      {"converge_within", "The cluster did not converge after all faults had ended."},
      {"progress", "A client or server made no progress although a healthy majority was reachable."},
      {"harm_explained", "A client suffered a harm that no fault of the run explains."},
      {"availability_min", "Availability was below the required minimum."},
      {"expect", "A limit was missed."},
      {"commands", "lockctl broke a promise about the command that it ran."},
      {"store_recovered", "A server's store lost acknowledged data."},
      {"core_check", "An internal consistency check failed."},
      {"redis", "A Redis client received a reply or message that Redis would not have sent."},
      {"waits_in_vain", "A waiter was not granted a lock that is available."},
      {"election_safety", "Two servers were leader in the same term."},
      {"one_vote", "A server voted for two candidates in the same term."},
      {"follows_another", "A server followed a server that is not the leader of its term."},
      {"leader_append_only", "A leader overwrote or removed entries of its own log."},
      {"log_matching", "Two logs contain the same entry but differ before it."},
      {"leader_completeness", "A new leader lacks a committed entry."},
      {"state_machine_safety", "Two servers applied different entries at the same log index."},
      {"state_divergence", "Two servers applied the same entries but reached different states."},
      {"term_falls", "A server's term decreased."},
      {"commit_falls", "A server's commit index decreased."},
      {"applied_falls", "A server's applied index decreased."},
      {"applied_beyond_commit", "A server applied an entry that was not committed."},
      {"commit_beyond_log", "A server's commit index is beyond the end of its log."},
      {"committed_entry_removed", "A committed entry was removed from a log."},
      {"elected_without_quorum", "A server became leader without the votes of a majority."},
      {"leads_without_quorum", "A leader did not step down after losing contact with the majority."},
      {"vote_unasked", "A server granted a vote that was not requested."},
      {"vote_for_an_older_log", "A server voted for a candidate whose log is less up to date than its own."},
      {"vote_against_a_leader", "A server voted for a candidate while it was in contact with a leader."},
      {"vote_refused", "A server refused a vote that it had to grant."},
      {"commits_an_older_term", "A leader committed an entry of an earlier term by counting replicas."},
      {"commit_untold", "A follower's commit index is ahead of what its leader sent."},
      {"commit_unseen", "A follower committed entries that it had not matched against the leader's log."},
      {"accepts_unseen", "A follower acknowledged entries that it had not matched against the leader's log."},
      {"refuses_what_is_committed", "A follower rejected committed entries from its leader."},
      {"match_unheard", "A leader counted replicas that were never acknowledged."},
      {"persist_before_send", "A server sent a message before the state that it depends on was on disk."},
      {"vote_forgotten", "A server lost its vote in a crash."},
      {"term_forgotten", "A server lost its term in a crash."},
      {"durable_entry_lost", "A server lost an acknowledged entry in a crash."},
      {"durability", "A committed entry is not on the disks of a majority."},
      {"read_unconfirmed", "A leader served a read without confirming its leadership."},
      {"stale_read_index", "A read returned a state older than the commit index."},
      {"lease_outlived", "A former leader served reads after a new leader was elected."},
      {"log_clock_ahead", "The log clock ran ahead, so leases can expire too early."},
  };
  return kMeanings;
}

// If one check covers many properties, the name of the violated one precedes the first colon.
struct Broken {
  std::string kind;
  std::string detail;
};
Broken broken_by(const sim::Violation& violation) {
  const auto colon = violation.what.find(": ");
  const auto name = violation.what.substr(0, colon);
  if (colon == std::string::npos || !meanings().contains(name)) return {violation.check, violation.what};
  return {name, violation.what.substr(colon + 2)};
}

// Replaces "session 12" by the name of its client, such as "client 3".
std::string with_clients(const sim::Examined& run, std::string text) {
  constexpr std::string_view kSession = "session ";
  for (auto at = text.find(kSession); at != std::string::npos; at = text.find(kSession, at + 1)) {
    const auto from = at + kSession.size();
    const auto to = std::min(text.size(), text.find_first_not_of("0123456789", from));
    if (to == from || to - from > 18) continue;
    const auto whose = run.whole.record.sessions.find(std::stoull(text.substr(from, to - from)));
    if (whose != run.whole.record.sessions.end()) text.replace(at, to - at, name_of(run, whose->second));
  }
  return text;
}

std::optional<std::uint64_t> token_of(const check::Operation& operation) {
  if (const auto* granted = check::outcome<check::Granted>(operation)) return granted->token;
  if (const auto* run = check::outcome<check::Run>(operation)) return run->token;
  return std::nullopt;
}

std::string grants_in_conflict(const sim::Examined& run, const check::Operation& one,
                               const check::Operation& other) {
  const bool in_order = *one.end <= *other.end;
  const auto& first = in_order ? one : other;
  const auto& second = in_order ? other : one;
  const auto who = client_name(run, first.client);
  const auto late = client_name(run, second.client);
  const auto token = std::to_string(*token_of(first));
  const auto late_token = std::to_string(*token_of(second));
  if (token == late_token)
    return who + " and " + late + " were both granted " + first.key + " with token " + token + ".";
  if (*token_of(second) < *token_of(first) && second.start > *first.end)
    return late + " was granted token " + late_token + " after " + who + " had received token " + token +
           ", but fencing tokens must increase.";
  return late + " was granted " + second.key + " at " + time_text(Time(*second.end)) + " (token " +
         late_token + ") while " + who + " still held it (token " + token + ", since " +
         time_text(Time(*first.end)) + ").";
}

// Describes a re-acquisition of another client's hold. Returns nullopt if the hold is the client's own or its
// holder is unknown.
std::optional<std::string> entry_in_conflict(const sim::Examined& run, const check::Operation& entered) {
  const auto* granted = check::outcome<check::Granted>(entered);
  if (!granted || granted->entries() == 1) return std::nullopt;
  const auto first = std::ranges::find_if(run.operations, [&](const check::Operation& one) {
    const auto* its = check::outcome<check::Granted>(one);
    return its && its->token == granted->token && its->entries() == 1 && one.key == entered.key;
  });
  if (first == run.operations.end() || first->client == entered.client) return std::nullopt;
  const auto holder = client_name(run, first->client);
  auto text = client_name(run, entered.client) + " re-acquired " + holder + "'s hold of " + entered.key +
              " (token " + std::to_string(granted->token) + ") at " + time_text(Time(*entered.end));
  if (!entered.asker || !first->asker) return text + ".";
  const bool under = std::ranges::count(entered.asker->under, first->asker->session) > 0;
  const bool shown = std::ranges::count(entered.asker->shown, granted->token) > 0;
  return text + (under || shown ? "."
                                : ", although its session is not nested in that of " + holder +
                                      " and it did not present the token.");
}

// Describes a read of a value that was replaced before the read began. Returns nullopt for other conflicts.
std::optional<std::string> old_read_in_conflict(const sim::Examined& run, const check::Operation& read) {
  const auto* seen = check::outcome<check::StatusSeen>(read);
  if (!seen) return std::nullopt;
  const auto revision = seen->record ? seen->record->revision : 0;
  for (const auto& operation : run.conflict->core) {
    const auto* written = check::outcome<check::StatusWritten>(operation);
    if (!written || written->revision <= revision || *operation.end > read.start) continue;
    return client_name(run, read.client) + " read a stale state of " + read.key + " at " +
           time_text(Time(*read.end)) + " (revision " + std::to_string(revision) +
           "): " + client_name(run, operation.client) + " had received confirmation at " +
           time_text(Time(*operation.end)) + " that it was replaced (revision " +
           std::to_string(written->revision) + ").";
  }
  return std::nullopt;
}

std::string cause_of_conflict(const sim::Examined& run) {
  const auto& core = run.conflict->core;
  if (core.size() == 2 && token_of(core[0]) && token_of(core[1]))
    return grants_in_conflict(run, core[0], core[1]);
  const check::Operation* last = nullptr;
  for (const auto& operation : core) {
    if (operation.end && (!last || *operation.end > *last->end)) last = &operation;
  }
  if (!last) return meanings().at("linearizable");
  if (const auto entry = entry_in_conflict(run, *last)) return *entry;
  if (const auto old = old_read_in_conflict(run, *last)) return *old;
  const auto others = core.size() - 1;
  return client_name(run, last->client) + " sent \"" + request_text(*last) + "\" for " + last->key +
         " and received \"" + reply_text(*last) + "\" at " + time_text(Time(*last->end)) +
         (others == 0 ? ". No valid history allows this reply."
                      : ". This contradicts the " + std::to_string(others) + " other operation" +
                            (others == 1 ? "" : "s") + " shown in red.");
}

std::string cause_in_words(const sim::Examined& run) {
  if (run.conflict) return cause_of_conflict(run);
  if (!run.outlived) return cause_of(run.violation);
  const auto& held = *run.outlived;
  for (const auto& granted : run.whole.record.granted) {
    if (granted.token != held.token || granted.name != held.name || !granted.to) continue;
    return name_of(run, held.client) + " still relied on " + held.name + " (token " +
           std::to_string(held.token) + ") until " + time_text(held.to.value_or(run.whole.record.end)) +
           ", but the servers had ended that hold at " + time_text(*granted.to) + ".";
  }
  return cause_of(run.violation);
}

std::string capitalized(std::string text) {
  text[0] = static_cast<char>(std::toupper(static_cast<unsigned char>(text[0])));
  return text;
}

}  // namespace

std::string cause_of(const sim::Violation& violation) {
  auto broken = broken_by(violation);
  const auto at = meanings().find(broken.kind);
  if (at == meanings().end()) return capitalized(violation.what);
  // The first line of a missed limit names the command line, the client and the time.
  if (violation.check == "expect" && !violation.lines.empty())
    broken.detail += "; " + violation.lines.front();
  const std::string meaning = at->second;
  return meaning.substr(0, meaning.size() - 1) + ": " + broken.detail +
         (broken.detail.ends_with('.') ? "" : ".");
}

std::string cause_of(const sim::Examined& run) {
  return capitalized(with_clients(run, cause_in_words(run)));
}

}  // namespace raftsim

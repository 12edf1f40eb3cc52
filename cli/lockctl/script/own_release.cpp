#include "cli/lockctl/script/own_release.hpp"

#include <algorithm>
#include <array>
#include <cstring>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include "cli/lockctl/process/abstract_sockets.hpp"
#include "cli/lockctl/process/process_probe.hpp"
#include "cli/lockctl/script/script_mark.hpp"

namespace lockctl {
namespace {

constexpr const char* kReleaseSockets = "lockctl-own";
// A renewer that is stopped does not reply.
constexpr int kReplyTimeoutMs = 1000;

// What the name of a socket says.
struct RenewedEntry {
  lock::Token token;
  cli::Process script;
  lock::DetachedEntry id;
  pid_t job = 0;                  // It works under the entry, and may leave the script's process tree.
  std::uint64_t job_started = 0;  // if the job is the watched process, and otherwise 0
  pid_t acquirer = 0;             // It keeps the names apart if two clusters have issued the same numbers.

  cli::Process watched() const {
    return job_started != 0 ? cli::Process{.pid = job, .started = job_started} : script;
  }

  SocketName socket() const {
    const auto number = [](pid_t pid) { return static_cast<std::uint64_t>(pid); };
    return {kReleaseSockets,
            {token.value, number(script.pid), script.started, id.session.value, id.acquire.value, number(job),
             job_started, number(acquirer)}};
  }
};

std::vector<RenewedEntry> renewed_entries() {
  constexpr std::size_t kNumbers = 8;
  std::vector<RenewedEntry> entries;
  for (const auto& [kind, numbers] : listening_sockets(kReleaseSockets)) {
    if (numbers.size() != kNumbers) continue;
    entries.push_back({.token = lock::Token(numbers[0]),
                       .script = {.pid = static_cast<pid_t>(numbers[1]), .started = numbers[2]},
                       .id = {lock::SessionId(numbers[3]), lock::Sequence(numbers[4])},
                       .job = static_cast<pid_t>(numbers[5]),
                       .job_started = numbers[6],
                       .acquirer = static_cast<pid_t>(numbers[7])});
  }
  return entries;
}

std::vector<RenewedEntry> entries_of(lock::Token token) {
  auto entries = renewed_entries();
  std::erase_if(entries, [&](const RenewedEntry& entry) { return entry.token != token; });
  return entries;
}

lock::DetachedEntry id_of(const lock::ListedEntry& entry) {
  return {entry.session, entry.acquire};
}

bool is_for_ancestor(const RenewedEntry& entry) {
  return is_among(entry.script, lineage_of(::getpid()));
}

using MessageBytes = std::array<char, 1 + sizeof(base::ClusterId::value)>;

bool send_message(int connection, const ReleaseMessage& message) {
  MessageBytes bytes{static_cast<char>(message.report)};
  std::memcpy(&bytes[1], &message.cluster.value, bytes.size() - 1);
  return ::send(connection, bytes.data(), bytes.size(), MSG_NOSIGNAL) > 0;
}

// Waits until the renewer has replied or closed the connection.
void await_reply(int connection) {
  pollfd reply{connection, POLLIN, 0};
  ::poll(&reply, 1, kReplyTimeoutMs);
}

// Returns an empty origin if no trusted process supplies one. Any user may bind any name.
std::string request_origin(const RenewedEntry& entry) {
  const int connection = connect_to(entry.socket());
  if (connection < 0) return {};
  std::array<char, lock::kOriginBytesMax> origin{};
  ssize_t bytes = 0;
  if (send_message(connection, {ReleaseReport::needs_origin}) &&
      is_trusted_peer(connection, entry.script.pid)) {
    await_reply(connection);
    bytes = ::recv(connection, origin.data(), origin.size(), MSG_DONTWAIT);
  }
  ::close(connection);
  return {origin.data(), static_cast<std::size_t>(std::max<ssize_t>(bytes, 0))};
}

// Returns 0 unless the renewer has found this process among the commands of its killed script. The socket
// must be that of the entry's `acquire`, whichever user ran it.
pid_t request_orphan(const RenewedEntry& entry) {
  const int connection = connect_to(entry.socket());
  if (connection < 0) return 0;
  pid_t orphan = 0;
  if (send_message(connection, {ReleaseReport::needs_orphan}) &&
      peer_process_of(connection) == entry.acquirer) {
    await_reply(connection);
    ::recv(connection, &orphan, sizeof orphan, MSG_DONTWAIT);
  }
  ::close(connection);
  return orphan;
}

// Returns the last of this process and its ancestors that have the mark, or 0.
pid_t find_marked_orphan(const cli::Process& script) {
  pid_t orphan = 0;
  for (const auto& process : lineage_of(::getpid())) {
    if (!has_mark(process.pid, script)) break;
    orphan = process.pid;
  }
  return orphan;
}

bool is_of_this_script(const RenewedEntry& entry) {
  if (is_for_ancestor(entry) || std::ranges::count(lineage_of(::getpid()), entry.job, &cli::Process::pid) > 0)
    return true;
  const auto watched = entry.watched();
  return has_exited(watched) && (has_mark(::getpid(), watched) || request_orphan(entry) != 0);
}

}  // namespace

int listen_for_releases(pid_t watched, const OwnerChain& owners, lock::Token token,
                        const lock::DetachedEntry& entry) {
  const auto own = lineage_of(::getpid()), its = lineage_of(watched);
  if (its.empty()) return -1;
  const auto common = std::ranges::find_first_of(own, its, is_same_process);
  const bool is_related = common != own.end() && (common->pid != 1 || common->pid == its.front().parent);
  const auto& script = is_related ? *common : its.front();
  const pid_t job = owners.empty() ? watched : owners.back().process.pid;
  const auto job_started = job == watched ? its.front().started : 0;
  return listen_on(RenewedEntry{token, script, entry, job, job_started, ::getpid()}.socket());
}

bool is_trusted_peer(int connection, pid_t watched) {
  return is_peer_owner_of(connection, ::getpid()) || is_peer_owner_of(connection, watched);
}

ReleaseMessage receive_message(int connection) {
  MessageBytes bytes{};
  ::recv(connection, bytes.data(), bytes.size(), MSG_DONTWAIT);
  ReleaseMessage message{static_cast<ReleaseReport>(bytes[0])};
  std::memcpy(&message.cluster.value, &bytes[1], bytes.size() - 1);
  return message;
}

void send_origin(int connection, const std::string& origin) {
  ::send(connection, origin.data(), origin.size(), MSG_NOSIGNAL | MSG_DONTWAIT);
}

void send_orphan(int connection, pid_t orphan) {
  ::send(connection, &orphan, sizeof orphan, MSG_NOSIGNAL | MSG_DONTWAIT);
}

OwnLineage lineage_with_killed_scripts(const std::vector<EntryOrigin>& origins) {
  OwnLineage lineage;
  std::optional<std::vector<RenewedEntry>> renewed;
  for (const auto& origin : origins) {
    if (!lineage.is_local(origin) || !origin.watched || origin.lineage.empty() ||
        !has_exited(*origin.watched))
      continue;
    pid_t orphan = find_marked_orphan(*origin.watched);
    if (orphan == 0) {
      if (!renewed) renewed = renewed_entries();
      const auto entry = std::ranges::find_if(*renewed, [&](const RenewedEntry& one) {
        return one.acquirer == origin.lineage.front().pid && is_same_process(one.watched(), *origin.watched);
      });
      if (entry != renewed->end()) orphan = request_orphan(*entry);
    }
    lineage.add_killed_script(*origin.watched, orphan);
  }
  return lineage;
}

// Several entries without an origin stay as they are. Releases may have exchanged them, and data without
// origins has no record of that.
lock::EntryList with_first_origin(lock::EntryList list, const std::string& name, lock::Token token) {
  const auto lacks_origin = [](const lock::ListedEntry& one) {
    return one.is_detached && one.origin.empty();
  };
  if (std::ranges::count_if(list.entries, lacks_origin) != 1) return list;
  auto& first = list.entries.front();
  for (const auto& renewed : entries_of(token)) {
    if (!lacks_origin(first) || renewed.id != id_of(first) || !is_of_this_script(renewed)) continue;
    // The script may hold another lock with the same numbers in another cluster.
    if (auto origin = request_origin(renewed); EntryOrigin::decode(origin).may_have_name(name))
      first.origin = std::move(origin);
  }
  return list;
}

bool is_renewed_for_ancestor(lock::Token token) {
  return std::ranges::any_of(entries_of(token), is_for_ancestor);
}

// The servers remember no id of an ended entry, so the renewer is recognized by its processes.
std::optional<lock::DetachedEntry> find_renewed_entry(lock::Token token, const EntryOrigin& origin,
                                                      const lock::EntryList& list) {
  auto jobs = std::vector(origin.possible_owners().begin(), origin.possible_owners().end());
  if (!origin.watched) return std::nullopt;
  // The watched process counts as the script if it is unrelated to `acquire`.
  const std::array scripts{jobs.empty() ? *origin.watched : jobs.back(), *origin.watched};
  jobs.push_back(*origin.watched);
  const auto renewed = entries_of(token);
  for (const auto& job : jobs) {
    for (const auto& one : renewed) {
      const auto is_its_script = [&](const auto& script) { return is_same_process(one.script, script); };
      if (one.job == job.pid && std::ranges::any_of(scripts, is_its_script) &&
          std::ranges::count(list.entries, one.id, id_of) == 0)
        return one.id;
    }
  }
  return std::nullopt;
}

OwnRelease::OwnRelease(lock::Token token) {
  for (const auto& entry : entries_of(token)) {
    const bool is_own = is_of_this_script(entry);
    // After `t=$(job & lockctl acquire --while-pid $! NAME)`, nothing shows which script has the token.
    const bool may_be_own = !is_same_process(entry.watched(), entry.script) && has_exited(entry.script);
    const int connection = is_own || may_be_own ? connect_to(entry.socket()) : -1;
    if (connection >= 0) renewers_.push_back({connection, entry.id, is_own});
  }
}

OwnRelease::~OwnRelease() {
  for (const auto& renewer : renewers_) ::close(renewer.connection);
}

void OwnRelease::choose(base::ClusterId cluster, const std::optional<lock::DetachedEntry>& entry,
                        bool reports_end) const {
  for (const auto& renewer : renewers_) {
    const bool is_chosen = renewer.entry == entry;
    const auto report = is_chosen ? ReleaseReport::chosen : ReleaseReport::unrelated;
    if (is_chosen || !reports_end) send_message(renewer.connection, {report, cluster});
  }
}

void OwnRelease::confirm(base::ClusterId cluster, const std::optional<lock::DetachedEntry>& entry,
                         const lock::Released& released) const {
  for (const auto& renewer : renewers_) {
    const bool is_released = released.has_ended || renewer.entry == entry;
    const auto report = !is_released         ? ReleaseReport::withdrawn
                        : released.has_marks ? ReleaseReport::deferred
                                             : ReleaseReport::released;
    if (send_message(renewer.connection, {report, cluster}) && is_released && renewer.is_of_this_script)
      await_reply(renewer.connection);
  }
}

void OwnRelease::report_unknown(base::ClusterId cluster) const {
  for (const auto& renewer : renewers_) send_message(renewer.connection, {ReleaseReport::unknown, cluster});
}

}  // namespace lockctl

#include "cli/lockctl/cluster/own_release.hpp"

#include <algorithm>
#include <functional>
#include <poll.h>
#include <sys/socket.h>
#include <tuple>
#include <unistd.h>

#include "cli/lockctl/cluster/abstract_sockets.hpp"
#include "cli/lockctl/cluster/inner_acquirers.hpp"
#include "cli/lockctl/process/process_probe.hpp"
#include "cli/lockctl/process/script_mark.hpp"

namespace lockctl {
namespace {

constexpr const char* kReleaseSockets = "lockctl-own";
constexpr const char* kRegistrationSockets = "lockctl-add";
// A renewer that is stopped does not reply.
constexpr int kConfirmationTimeoutMs = 1000;

// The name of a socket has room for only a few digits of each hash.
constexpr std::uint64_t kHashes = 10'000;
// These bits stand in the digit before the hashes.
constexpr std::uint64_t kIsRegistered = 1, kHasMaxHold = 2;

// What the name of a socket says.
struct LocalEntry {
  lock::Token token;
  cli::Process script;
  lock::DetachedEntry id;
  pid_t owner = 0;  // It ran the `acquire --while-pid`.
  // It works under the entry: the caller of a plain `acquire`, or the job of `--while-pid $!`.
  pid_t user = 0;
  bool is_registered = false;  // It is not the renewer's own entry.
  bool has_max_hold = false;
  std::uint64_t cluster_hash = 0;
  std::uint64_t name_hash = kSeveralNames;

  SocketName socket(const char* kind) const {
    const auto number = [](pid_t pid) { return static_cast<std::uint64_t>(pid); };
    const std::uint64_t flags = (is_registered ? kIsRegistered : 0) | (has_max_hold ? kHasMaxHold : 0);
    return {kind,
            {token.value, number(script.pid), script.started, id.session.value, id.acquire.value,
             number(owner), number(user), (flags * kHashes + cluster_hash) * kHashes + name_hash}};
  }
};

std::vector<LocalEntry> entries_of(lock::Token token) {
  constexpr std::size_t kNumbers = 8;
  std::vector<LocalEntry> entries;
  for (const auto& [kind, numbers] : listening_sockets(kReleaseSockets)) {
    if (numbers.size() != kNumbers || numbers[0] != token.value) continue;
    const std::uint64_t flags = numbers[7] / kHashes / kHashes;
    entries.push_back({.token = token,
                       .script = {.pid = static_cast<pid_t>(numbers[1]), .started = numbers[2]},
                       .id = {lock::SessionId(numbers[3]), lock::Sequence(numbers[4])},
                       .owner = static_cast<pid_t>(numbers[5]),
                       .user = static_cast<pid_t>(numbers[6]),
                       .is_registered = (flags & kIsRegistered) != 0,
                       .has_max_hold = (flags & kHasMaxHold) != 0,
                       .cluster_hash = numbers[7] / kHashes % kHashes,
                       .name_hash = numbers[7] % kHashes});
  }
  return entries;
}

std::vector<LocalEntry> entries_of(base::ClusterId cluster, lock::Token token) {
  auto entries = entries_of(token);
  std::erase_if(entries, [&](const LocalEntry& one) { return one.cluster_hash != cluster.value % kHashes; });
  return entries;
}

std::uint64_t hash_of(const std::vector<std::string>& names) {
  return names.size() == 1 ? 1 + std::hash<std::string>()(names.front()) % (kHashes - 1) : kSeveralNames;
}

bool is_for_ancestor(const LocalEntry& entry) {
  return is_among(entry.script, lineage_of(::getpid()));
}

using Lineage = std::vector<cli::Process>;

bool includes(const Lineage& lineage, pid_t pid) {
  return std::ranges::count(lineage, pid, &cli::Process::pid) > 0;
}

// Returns the process that has run this `acquire`. With `--while-pid $!` that is not the owner of the hold.
pid_t caller_in(const OwnerChain& owners, const cli::Process& script) {
  const bool is_caller = !owners.empty() && includes(lineage_of(::getpid()), owners.back().process.pid);
  return is_caller ? owners.back().process.pid : script.pid;
}

// Returns how far up the lineage the entry was acquired, or nullopt if it belongs to another script. The
// commands of a killed script are no longer its descendants, but they have its mark.
std::optional<std::ptrdiff_t> distance_to(const LocalEntry& entry, const Lineage& lineage) {
  const auto is_script = [&](const cli::Process& one) { return is_same_process(one, entry.script); };
  auto top = std::ranges::find_if(lineage, is_script);
  if (top == lineage.end()) {
    // A job leaves the script's process tree when the helper that started it exits.
    const auto user = std::ranges::find(lineage, entry.user, &cli::Process::pid);
    if (user != lineage.end()) return user - lineage.begin();
    if (!has_exited(entry.script)) return std::nullopt;
    top = std::ranges::find_if(lineage, [&](const auto& one) { return !has_mark(one.pid, entry.script); });
    if (top == lineage.begin()) return std::nullopt;
    --top;
  }
  return std::ranges::find(lineage.begin(), top, entry.owner, &cli::Process::pid) - lineage.begin();
}

bool is_of_other_job(const LocalEntry& entry, const Lineage& lineage) {
  const auto process = cli::find_process(entry.user);
  return process && process->alive() && !includes(lineage, entry.user);
}

// A script may release the entry that it has given to its job with `--while-pid $!`.
bool is_of_unrelated_job(const LocalEntry& entry, const Lineage& lineage) {
  return is_of_other_job(entry, lineage) && (entry.is_registered || !includes(lineage, entry.owner));
}

// Any user may bind such a name, so the socket must belong to root or to this process's or the script's user.
// The renewer must trust this process in the same way, or it knows nothing of this process's entries.
bool has_mutual_trust(int connection, pid_t script) {
  const bool is_trusted = ::geteuid() == 0 || is_peer_of_own_user(connection) || is_of_own_user(script);
  return is_trusted && is_trusted_releaser(connection, script);
}

struct Connected {
  LocalEntry entry;
  int connection;
};

// Of equally near entries the latest counts, but a renewer's own entry outlasts those that are left to it.
std::optional<Connected> connect_to_nearest(const std::vector<LocalEntry>& entries, const char* kind) {
  if (entries.empty()) return std::nullopt;
  const auto lineage = lineage_of(::getpid());
  std::vector<std::tuple<std::ptrdiff_t, bool, bool, std::uint64_t, const LocalEntry*>> ranked;
  for (const auto& one : entries) {
    if (const auto distance = distance_to(one, lineage))
      ranked.emplace_back(*distance, is_of_other_job(one, lineage), !one.is_registered, ~one.id.session.value,
                          &one);
  }
  std::ranges::sort(ranked);
  for (const auto& rank : ranked) {
    const auto& entry = *std::get<const LocalEntry*>(rank);
    const int connection = connect_to(entry.socket(kind));
    if (connection < 0) continue;
    if (has_mutual_trust(connection, entry.script.pid)) return Connected{entry, connection};
    ::close(connection);
  }
  return std::nullopt;
}

// Returns the nearest renewer that accepts this process's sockets. That of another job comes last, because
// the sockets would vanish with that job's release.
std::optional<LocalEntry> find_renewer(const AcquiredEntry& entry) {
  auto renewers = entries_of(entry.cluster, entry.token);
  std::erase_if(renewers, [](const LocalEntry& one) { return one.is_registered; });
  auto enclosing = renewers;
  std::erase_if(enclosing, [lineage = lineage_of(::getpid())](const LocalEntry& one) {
    return is_of_unrelated_job(one, lineage);
  });
  auto renewer = connect_to_nearest(enclosing, kRegistrationSockets);
  if (!renewer) renewer = connect_to_nearest(renewers, kRegistrationSockets);
  if (!renewer) return std::nullopt;
  ::close(renewer->connection);
  return renewer->entry;
}

// The socket listens while it is in transit, so this process need not wait for the renewer.
void leave_to(const LocalEntry& renewer, int socket) {
  if (socket < 0) return;
  if (const int connection = connect_to(renewer.socket(kRegistrationSockets)); connection >= 0) {
    if (has_mutual_trust(connection, renewer.script.pid)) send_descriptor(connection, socket);
    ::close(connection);
  }
  ::close(socket);
}

void leave_acquirer_to(const LocalEntry& renewer, const AcquiredEntry& entry, pid_t acquirer) {
  leave_to(renewer, record_inner_acquirer({entry.cluster, entry.token}, hash_of(entry.names), acquirer));
}

// Describes the entry of a renewer. Returns nullopt if `watched` has exited.
std::optional<LocalEntry> describe_renewed(pid_t watched, const OwnerChain& owners,
                                           const AcquiredEntry& entry) {
  const auto own = lineage_of(::getpid()), its = lineage_of(watched);
  if (its.empty()) return std::nullopt;
  const auto common = std::ranges::find_first_of(own, its, is_same_process);
  const bool is_related = common != own.end() && (common->pid != 1 || common->pid == its.front().parent);
  const auto& script = is_related ? *common : its.front();
  const pid_t owner = caller_in(owners, script);
  return LocalEntry{.token = entry.token,
                    .script = script,
                    .id = entry.id,
                    .owner = owner,
                    .user = watched == script.pid ? owner : watched,
                    .has_max_hold = entry.has_max_hold,
                    .cluster_hash = entry.cluster.value % kHashes,
                    .name_hash = hash_of(entry.names)};
}

}  // namespace

RenewerSockets listen_for_releases(pid_t watched, const OwnerChain& owners, const AcquiredEntry& entry) {
  const auto local = describe_renewed(watched, owners, entry);
  if (!local) return {};
  return {listen_on(local->socket(kReleaseSockets)), listen_on(local->socket(kRegistrationSockets))};
}

bool is_trusted_releaser(int connection, pid_t watched) {
  return is_peer_owner_of(connection, ::getpid()) || is_peer_owner_of(connection, watched);
}

ReleaseReport receive_report(int connection) {
  auto report = ReleaseReport::unknown;
  ::recv(connection, &report, 1, MSG_DONTWAIT);
  return report;
}

void register_entry(const AcquiredEntry& entry) {
  const auto renewer = find_renewer(entry);
  if (!renewer) return;
  auto local = *renewer;
  local.id = entry.id;
  local.is_registered = true;
  local.has_max_hold = entry.has_max_hold;
  local.user = caller_in(find_owner_chain(local.script.pid), local.script);
  local.name_hash = hash_of(entry.names);
  leave_to(*renewer, listen_on(local.socket(kReleaseSockets)));
  leave_acquirer_to(*renewer, entry, local.user);
}

void register_acquirer(pid_t watched, const OwnerChain& owners, const AcquiredEntry& entry) {
  const auto renewer = find_renewer(entry);
  const auto local = renewer ? describe_renewed(watched, owners, entry) : std::nullopt;
  if (renewer && local) leave_acquirer_to(*renewer, entry, local->owner);
}

bool is_renewed_for_ancestor(lock::Token token) {
  return std::ranges::any_of(entries_of(token), is_for_ancestor);
}

bool has_local_entries(lock::Token token) {
  return !entries_of(token).empty();
}

OwnRelease::OwnRelease(lock::Token token) {
  for (const auto& entry : entries_of(token)) {
    // The commands of a killed script are no longer its descendants.
    if (!is_for_ancestor(entry) && !has_exited(entry.script)) continue;
    if (const int connection = connect_to(entry.socket(kReleaseSockets)); connection >= 0)
      connections_.push_back(connection);
  }
}

OwnRelease::OwnRelease(base::ClusterId cluster, lock::Token token, const std::string& name,
                       const std::vector<lock::DetachedEntry>& ended) {
  const auto hash = hash_of({name});
  auto entries = entries_of(cluster, token);
  std::erase_if(entries, [&](const LocalEntry& one) {
    return (one.name_hash != kSeveralNames && one.name_hash != hash) || std::ranges::count(ended, one.id) > 0;
  });
  const auto lineage = lineage_of(::getpid());
  const auto above = above_inner_acquirer({cluster, token}, hash);
  auto candidates = entries;
  is_nested_ =
      above && std::erase_if(candidates, [&](const LocalEntry& one) {
                 return !one.is_registered && (includes(*above, one.owner) || !distance_to(one, lineage));
               }) > 0;
  if (is_nested_)
    std::erase_if(candidates, [&](const auto& one) { return is_of_unrelated_job(one, lineage); });
  const auto nearest = connect_to_nearest(candidates, kReleaseSockets);
  // Without a renewer that trusts this process, the entry may be any of its scripts'.
  std::erase_if(candidates, [&](const LocalEntry& one) {
    return nearest ? one.id != nearest->entry.id
                   : !distance_to(one, lineage) || is_of_other_job(one, lineage);
  });
  for (const auto& one : entries) {
    if (std::ranges::count(candidates, one.id, &LocalEntry::id) == 0) hints_.foreign.push_back(one.id);
  }
  if (!nearest) return;
  connections_.push_back(nearest->connection);
  entry_ = nearest->entry.id;
  has_max_hold_ = nearest->entry.has_max_hold;
}

OwnRelease::~OwnRelease() {
  for (const int connection : connections_) ::close(connection);
}

void OwnRelease::report(ReleaseReport what) const {
  for (const int connection : connections_) {
    pollfd closed{connection, POLLIN, 0};
    if (::send(connection, &what, 1, MSG_NOSIGNAL) == 1) ::poll(&closed, 1, kConfirmationTimeoutMs);
  }
}

}  // namespace lockctl

#include "cli/lockctl/cluster/own_release.hpp"

#include <algorithm>
#include <array>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include "cli/lockctl/cluster/abstract_sockets.hpp"
#include "cli/lockctl/process/process_probe.hpp"

namespace lockctl {
namespace {

constexpr const char* kReleaseSockets = "lockctl-own";
// A renewer that is stopped does not reply.
constexpr int kConfirmationTimeoutMs = 1000;

// Two clusters can issue the same token. The name of a socket has room for only a part of the id.
std::uint64_t hash_of(base::ClusterId cluster) {
  return cluster.value % 1'000'000'000;
}

// What the name of a socket says.
struct RenewedEntry {
  lock::Token token;
  cli::Process script;
  lock::DetachedEntry id;
  pid_t job = 0;  // It works under the entry, and may leave the script's process tree.
  std::uint64_t cluster_hash = 0;

  SocketName socket() const {
    const auto number = [](pid_t pid) { return static_cast<std::uint64_t>(pid); };
    return {kReleaseSockets,
            {token.value, number(script.pid), script.started, id.session.value, id.acquire.value, number(job),
             cluster_hash}};
  }
};

std::vector<RenewedEntry> entries_of(lock::Token token) {
  constexpr std::size_t kNumbers = 7;
  std::vector<RenewedEntry> entries;
  for (const auto& [kind, numbers] : listening_sockets(kReleaseSockets)) {
    if (numbers.size() != kNumbers || numbers[0] != token.value) continue;
    entries.push_back({.token = token,
                       .script = {.pid = static_cast<pid_t>(numbers[1]), .started = numbers[2]},
                       .id = {lock::SessionId(numbers[3]), lock::Sequence(numbers[4])},
                       .job = static_cast<pid_t>(numbers[5]),
                       .cluster_hash = numbers[6]});
  }
  return entries;
}

bool is_for_ancestor(const RenewedEntry& entry) {
  return is_among(entry.script, lineage_of(::getpid()));
}

// The commands of a killed script are no longer its descendants.
bool may_be_own(const RenewedEntry& entry) {
  return is_for_ancestor(entry) || has_exited(entry.script) ||
         std::ranges::count(lineage_of(::getpid()), entry.job, &cli::Process::pid) > 0;
}

}  // namespace

int listen_for_releases(pid_t watched, const OwnerChain& owners, const AnnouncedHold& hold,
                        const lock::DetachedEntry& entry) {
  const auto own = lineage_of(::getpid()), its = lineage_of(watched);
  if (its.empty()) return -1;
  const auto common = std::ranges::find_first_of(own, its, is_same_process);
  const bool is_related = common != own.end() && (common->pid != 1 || common->pid == its.front().parent);
  const auto& script = is_related ? *common : its.front();
  const pid_t job = owners.empty() ? watched : owners.back().process.pid;
  return listen_on(RenewedEntry{hold.token, script, entry, job, hash_of(hold.cluster)}.socket());
}

bool is_trusted_releaser(int connection, pid_t watched) {
  return is_peer_owner_of(connection, ::getpid()) || is_peer_owner_of(connection, watched);
}

ReleaseReport receive_report(int connection) {
  auto report = ReleaseReport::unknown;
  ::recv(connection, &report, 1, MSG_DONTWAIT);
  return report;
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
      const auto is_it = [&](const auto& listed) {
        return one.id == lock::DetachedEntry{listed.session, listed.acquire};
      };
      const auto is_its_script = [&](const auto& script) { return is_same_process(one.script, script); };
      if (one.job == job.pid && std::ranges::any_of(scripts, is_its_script) &&
          std::ranges::none_of(list.entries, is_it))
        return one.id;
    }
  }
  return std::nullopt;
}

OwnRelease::OwnRelease(lock::Token token) {
  for (const auto& entry : entries_of(token)) {
    const int connection = may_be_own(entry) ? connect_to(entry.socket()) : -1;
    if (connection >= 0) renewers_.push_back({connection, entry.cluster_hash, entry.id});
  }
}

OwnRelease::~OwnRelease() {
  for (const auto& renewer : renewers_) ::close(renewer.connection);
}

void OwnRelease::choose(base::ClusterId cluster, const std::optional<lock::DetachedEntry>& entry,
                        bool reports_end) const {
  for (const auto& renewer : renewers_) {
    const bool is_chosen = renewer.entry == entry && renewer.cluster_hash == hash_of(cluster);
    const auto report = is_chosen ? ReleaseReport::chosen : ReleaseReport::unrelated;
    if (is_chosen || !reports_end) ::send(renewer.connection, &report, 1, MSG_NOSIGNAL);
  }
}

void OwnRelease::confirm(base::ClusterId cluster, const std::optional<lock::DetachedEntry>& entry,
                         bool has_hold_ended) const {
  for (const auto& renewer : renewers_) {
    const bool is_released =
        (has_hold_ended || renewer.entry == entry) && renewer.cluster_hash == hash_of(cluster);
    const auto report = is_released ? ReleaseReport::released : ReleaseReport::withdrawn;
    pollfd closed{renewer.connection, POLLIN, 0};
    if (::send(renewer.connection, &report, 1, MSG_NOSIGNAL) == 1 && is_released)
      ::poll(&closed, 1, kConfirmationTimeoutMs);
  }
}

}  // namespace lockctl

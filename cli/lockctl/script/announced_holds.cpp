#include "cli/lockctl/script/announced_holds.hpp"

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <unistd.h>

#include "cli/lockctl/process/abstract_sockets.hpp"
#include "cli/lockctl/process/process_probe.hpp"
#include "cli/lockctl/script/own_release.hpp"
#include "cli/lockctl/script/script.hpp"
#include "core/base/fnv1a.hpp"

namespace lockctl {
namespace {

constexpr const char* kAnnouncementSockets = "lockctl-keeps";
// Their numbers are CLUSTER/TOKEN/ENDPOINTS/ACQUIRER, where ENDPOINTS is a hash.
constexpr const char* kEndpointSockets = "lockctl-uses";

// The numbers of the socket of one link are PID/STARTED/CLUSTER/TOKEN/ACQUIRER/RANK/OWNER. The last three are
// left out for a chain of one link.
struct Announcement {
  SocketName socket;
  OwnerLink link;
  AnnouncedHold hold;
  pid_t acquirer = 0;  // the pid of `lockctl acquire`; distinguishes the chains of one hold
  std::uint64_t rank = 0;
};

SocketName socket_name(const OwnerChain& chain, std::size_t rank, const AnnouncedHold& hold) {
  const auto& [process, is_owner] = chain[rank];
  SocketName name{
      kAnnouncementSockets,
      {static_cast<std::uint64_t>(process.pid), process.started, hold.cluster.value, hold.token.value}};
  if (chain.size() > 1)
    name.numbers.insert(name.numbers.end(),
                        {static_cast<std::uint64_t>(::getpid()), rank, is_owner ? 1u : 0u});
  return name;
}

std::optional<Announcement> parse_announcement(const SocketName& socket) {
  auto fields = socket.numbers;
  if (fields.size() == 4) fields.insert(fields.end(), {fields[0], 0, 1});
  if (fields.size() != 7 || fields[3] == 0) return std::nullopt;
  const cli::Process process{.pid = static_cast<pid_t>(fields[0]), .started = fields[1]};
  return Announcement{.socket = socket,
                      .link = {process, fields[6] == 1},
                      .hold = {base::ClusterId(fields[2]), lock::Token(fields[3])},
                      .acquirer = static_cast<pid_t>(fields[4]),
                      .rank = fields[5]};
}

// Returns the announcements of each chain.
std::vector<std::vector<Announcement>> read_chains() {
  std::map<std::tuple<std::uint64_t, std::uint64_t, pid_t>, std::vector<Announcement>> by_acquire;
  for (const auto& socket : listening_sockets(kAnnouncementSockets)) {
    if (const auto one = parse_announcement(socket))
      by_acquire[{one->hold.cluster.value, one->hold.token.value, one->acquirer}].push_back(*one);
  }
  std::vector<std::vector<Announcement>> chains;
  for (auto& [key, chain] : by_acquire) {
    std::ranges::sort(chain, {}, &Announcement::rank);
    chains.push_back(std::move(chain));
  }
  return chains;
}

// After `read token < <(...)` the shell continues while the processes that wrote the token are still exiting.
bool has_passed_hold_on(const Announcement& one) {
  if (has_exited(one.link.process)) return true;
  await_idle(one.acquirer);
  await_idle(one.link.process.pid);
  return has_exited(one.link.process);
}

bool is_owned_within(const std::vector<Announcement>& chain, const std::vector<cli::Process>& lineage) {
  const auto nearest = std::ranges::find_if(chain, [&](const Announcement& one) {
    return std::ranges::any_of(
        lineage, [&](const auto& process) { return is_same_process(process, one.link.process); });
  });
  if (nearest == chain.end() || !nearest->link.is_owner) return false;
  std::uint64_t next_rank = 0;
  for (auto earlier = chain.begin(); earlier != nearest; ++earlier) {
    if (!has_passed_hold_on(*earlier)) return false;
    if (earlier->rank == next_rank) ++next_rank;
  }
  // The process of a link that is missing from the list may still be working.
  if (next_rank < nearest->rank) return false;
  // The owner of the process could mislead it in other ways anyway.
  return is_socket_of_owner(nearest->socket, nearest->link.process.pid);
}

std::uint64_t hash_of_endpoints(const std::vector<std::string>& endpoints) {
  auto hash = base::kFnvOffsetBasis<std::uint64_t>;
  for (const auto& endpoint : std::set(endpoints.begin(), endpoints.end()))
    hash = base::fnv1a(endpoint + ",", hash);
  return hash;
}

}  // namespace

std::vector<int> announce_hold(const OwnerChain& owners, const AnnouncedHold& hold) {
  std::vector<int> sockets;
  for (std::size_t rank = 0; rank < owners.size(); ++rank) {
    const int fd = listen_on(socket_name(owners, rank, hold));
    if (fd < 0) break;
    sockets.push_back(fd);
  }
  return sockets;
}

std::vector<AnnouncedHold> announced_holds() {
  const auto chains = read_chains();
  if (chains.empty()) return {};
  const auto lineage = lineage_of(::getpid());
  std::vector<AnnouncedHold> found;
  for (const auto& chain : chains) {
    if (is_owned_within(chain, lineage)) found.push_back(chain.front().hold);
  }
  return found;
}

int announce_endpoints(const AnnouncedHold& hold, const std::vector<std::string>& endpoints) {
  const auto acquirer = static_cast<std::uint64_t>(::getpid());
  return listen_on(
      {kEndpointSockets, {hold.cluster.value, hold.token.value, hash_of_endpoints(endpoints), acquirer}});
}

std::vector<AnnouncedHold> holds_renewed_at(const std::vector<std::string>& endpoints) {
  const auto hash = hash_of_endpoints(endpoints);
  std::vector<AnnouncedHold> found;
  for (const auto& [kind, numbers] : listening_sockets(kEndpointSockets)) {
    if (numbers.size() == 4 && numbers[2] == hash)
      found.push_back({base::ClusterId(numbers[0]), lock::Token(numbers[1])});
  }
  return found;
}

bool is_left_by_subshell(lock::Token token) {
  if (!is_renewed_for_ancestor(token)) return false;
  return std::ranges::any_of(read_chains(), [&](const std::vector<Announcement>& chain) {
    return chain.front().hold.token == token &&
           std::ranges::all_of(chain, [](const Announcement& one) { return has_exited(one.link.process); });
  });
}

std::optional<bool> runs_below(pid_t process, pid_t above) {
  const auto is_it = [&](const cli::Process& one) { return one.pid == above; };
  if (std::ranges::none_of(lineage_of(::getpid()), is_it)) return std::nullopt;
  const auto its = lineage_of(process);
  return std::any_of(its.begin() + (its.empty() ? 0 : 1), its.end(), is_it);
}

}  // namespace lockctl

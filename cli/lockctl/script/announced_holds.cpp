#include "cli/lockctl/script/announced_holds.hpp"

#include <algorithm>
#include <map>
#include <optional>
#include <tuple>
#include <unistd.h>

#include "cli/lockctl/held_work/process_probe.hpp"
#include "cli/lockctl/held_work/script_work.hpp"
#include "cli/lockctl/process/abstract_sockets.hpp"
#include "cli/lockctl/script/renewer_socket.hpp"
#include "cli/lockctl/script/script.hpp"

namespace lockctl {
namespace {

constexpr const char* kAnnouncementSockets = "lockctl-keeps";

// The numbers of the socket of one link are PID/STARTED/CLUSTER/TOKEN/ACQUIRER/RANK/OWNER.
struct Announcement {
  SocketName socket;
  OwnerLink link;
  AnnouncedHold hold;
  pid_t acquirer = 0;  // the pid of `lockctl acquire`; distinguishes the chains of one hold
  std::uint64_t rank = 0;
};

std::optional<Announcement> parse_announcement(const SocketName& socket) {
  const auto& fields = socket.numbers;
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

bool have_all_exited(const std::vector<Announcement>& chain) {
  return std::ranges::all_of(chain, [](const Announcement& one) { return has_exited(one.link.process); });
}

// The commands that ran under the hold as descendants of its owner still do as orphans.
// The mark is tested first, so that nothing is read about the processes of other scripts.
bool is_kept_for_this_process(const std::vector<Announcement>& chain, std::uint64_t own_marks) {
  const auto& last = chain.back();
  return last.link.is_owner && is_marked_by(own_marks, last.link.process) && have_all_exited(chain) &&
         is_socket_of_owner(last.socket, ::getpid());
}

}  // namespace

std::vector<int> announce_hold(const OwnerChain& owners, const AnnouncedHold& hold) {
  std::vector<int> sockets;
  for (const auto& [process, is_owner] : owners) {
    const int fd = listen_on(
        {kAnnouncementSockets,
         {static_cast<std::uint64_t>(process.pid), process.started, hold.cluster.value, hold.token.value,
          static_cast<std::uint64_t>(::getpid()), sockets.size(), is_owner ? 1U : 0U}});
    if (fd < 0) break;
    sockets.push_back(fd);
  }
  return sockets;
}

std::vector<AnnouncedHold> announced_holds() {
  const auto chains = read_chains();
  if (chains.empty()) return {};
  const auto lineage = lineage_of(::getpid());
  const auto marks = marks_of(::getpid());
  std::vector<AnnouncedHold> found;
  for (const auto& chain : chains) {
    if (is_owned_within(chain, lineage) || is_kept_for_this_process(chain, marks))
      found.push_back(chain.front().hold);
  }
  return found;
}

bool is_left_by_subshell(lock::Token token) {
  const auto lineage = lineage_of(::getpid());
  const auto is_for_ancestor = [&](const RenewerSocket& renewer) {
    return renewer.token == token &&
           std::ranges::count(lineage, static_cast<pid_t>(renewer.script), &cli::Process::pid) > 0;
  };
  const auto is_left = [&](const auto& chain) {
    return chain.front().hold.token == token && have_all_exited(chain);
  };
  return std::ranges::any_of(RenewerSocket::list(), is_for_ancestor) &&
         std::ranges::any_of(read_chains(), is_left);
}

}  // namespace lockctl

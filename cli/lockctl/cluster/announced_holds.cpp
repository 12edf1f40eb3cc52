#include "cli/lockctl/cluster/announced_holds.hpp"

#include <algorithm>
#include <charconv>
#include <cstring>
#include <fstream>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <tuple>
#include <unistd.h>

#include "cli/lockctl/cluster/process_probe.hpp"

namespace lockctl {
namespace {

constexpr std::string_view kPrefix = "lockctl-keeps/";

// Containers may share a network namespace, while their processes may have equal pids.
std::uint64_t pid_namespace() {
  struct stat its {};
  return ::stat("/proc/self/ns/pid", &its) == 0 ? its.st_ino : 0;
}

// The socket of one link is called PREFIX NAMESPACE/PID/STARTED/CLUSTER/TOKEN/ACQUIRER/RANK/OWNER. The last
// three fields are left out for a chain of one link; lockctl 0.2.0 reads and writes only that form.
struct Announcement {
  std::string socket;
  OwnerLink link;
  AnnouncedHold hold;
  pid_t acquirer = 0;  // the pid of `lockctl acquire`; distinguishes the chains of one hold
  std::uint64_t rank = 0;
};

std::string socket_prefix() {
  return std::string(kPrefix) + std::to_string(pid_namespace()) + "/";
}

std::string socket_name(const OwnerChain& chain, std::size_t rank, const AnnouncedHold& hold) {
  const auto& [process, is_owner] = chain[rank];
  const auto name = socket_prefix() + std::to_string(process.pid) + "/" + std::to_string(process.started) +
                    "/" + std::to_string(hold.cluster.value) + "/" + std::to_string(hold.token.value);
  if (chain.size() == 1) return name;
  return name + "/" + std::to_string(::getpid()) + "/" + std::to_string(rank) + (is_owner ? "/1" : "/0");
}

std::optional<Announcement> parse_announcement(const std::string& socket, std::size_t prefix_bytes) {
  std::vector<std::uint64_t> fields;
  const char* const end = socket.data() + socket.size();
  for (const char* at = socket.data() + prefix_bytes; at < end; ++at) {
    const auto parsed = std::from_chars(at, end, fields.emplace_back());
    if (parsed.ec != std::errc() || (parsed.ptr != end && *parsed.ptr != '/')) return std::nullopt;
    at = parsed.ptr;
  }
  if (fields.size() == 4) fields.insert(fields.end(), {fields[0], 0, 1});
  if (fields.size() != 7 || fields[3] == 0) return std::nullopt;
  const cli::Process process{.pid = static_cast<pid_t>(fields[0]), .started = fields[1]};
  return Announcement{.socket = socket,
                      .link = {process, fields[6] == 1},
                      .hold = {base::ClusterId(fields[2]), lock::Token(fields[3])},
                      .acquirer = static_cast<pid_t>(fields[4]),
                      .rank = fields[5]};
}

struct Address {
  explicit Address(std::string_view name) {
    unix.sun_family = AF_UNIX;
    const auto bytes = std::min(name.size(), sizeof unix.sun_path - 1);
    std::memcpy(unix.sun_path + 1, name.data(), bytes);  // the leading NUL makes the name abstract
    length = static_cast<socklen_t>(offsetof(sockaddr_un, sun_path) + 1 + bytes);
  }
  const sockaddr* get() const { return reinterpret_cast<const sockaddr*>(&unix); }
  sockaddr_un unix{};
  socklen_t length = 0;
};

// Any user may bind such a name, so the socket must belong to root or to the owner of the process, who could
// mislead it in other ways anyway.
bool is_of_owner(std::string_view name, const cli::Process& process) {
  struct stat owner {};
  if (::stat(("/proc/" + std::to_string(process.pid)).c_str(), &owner) != 0) return false;
  const int fd = ::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
  const Address address(name);
  ucred peer{};
  socklen_t size = sizeof peer;
  const bool known = fd >= 0 && ::connect(fd, address.get(), address.length) == 0 &&
                     ::getsockopt(fd, SOL_SOCKET, SO_PEERCRED, &peer, &size) == 0;
  if (fd >= 0) ::close(fd);
  return known && (peer.uid == 0 || peer.uid == owner.st_uid);
}

// Returns the announcements of each chain.
std::vector<std::vector<Announcement>> read_chains() {
  std::map<std::tuple<std::uint64_t, std::uint64_t, pid_t>, std::vector<Announcement>> by_acquire;
  const auto prefix = socket_prefix();
  // proc(5): the last column is the name, prefixed with @ if it is abstract. The flags select listening
  // sockets, because a connection that is not yet accepted has the same name.
  std::ifstream sockets("/proc/net/unix");
  for (std::string line; std::getline(sockets, line);) {
    const auto at = line.find(" @" + prefix);
    if (at == std::string::npos || line.find(" 00010000 ") == std::string::npos) continue;
    if (const auto one = parse_announcement(line.substr(at + 2), prefix.size()))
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
  return next_rank >= nearest->rank && is_of_owner(nearest->socket, nearest->link.process);
}

}  // namespace

std::vector<int> announce_hold(const OwnerChain& owners, const AnnouncedHold& hold) {
  std::vector<int> sockets;
  for (std::size_t rank = 0; hold.cluster && rank < owners.size(); ++rank) {
    const Address address(socket_name(owners, rank, hold));
    const int fd = ::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
    if (fd < 0) break;
    if (::bind(fd, address.get(), address.length) != 0 || ::listen(fd, SOMAXCONN) != 0) {
      ::close(fd);
      break;
    }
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

std::optional<bool> runs_below(pid_t process, pid_t above) {
  const auto is_it = [&](const cli::Process& one) { return one.pid == above; };
  if (std::ranges::none_of(lineage_of(::getpid()), is_it)) return std::nullopt;
  const auto its = lineage_of(process);
  return std::any_of(its.begin() + (its.empty() ? 0 : 1), its.end(), is_it);
}

}  // namespace lockctl

#include "cli/lockctl/process/abstract_sockets.hpp"

#include <algorithm>
#include <array>
#include <cerrno>
#include <charconv>
#include <cstring>
#include <fstream>
#include <linux/netlink.h>
#include <linux/rtnetlink.h>
#include <linux/sock_diag.h>
#include <linux/unix_diag.h>
#include <netinet/tcp.h>
#include <string_view>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

namespace lockctl {
namespace {

// Containers may share a network namespace, while their processes may have equal pids.
std::string socket_prefix(const std::string& kind) {
  struct stat its {};
  return kind + "/" + std::to_string(::stat("/proc/self/ns/pid", &its) == 0 ? its.st_ino : 0);
}

struct AbstractAddress {
  explicit AbstractAddress(const SocketName& name) {
    auto text = socket_prefix(name.kind);
    for (const auto number : name.numbers) text += "/" + std::to_string(number);
    unix.sun_family = AF_UNIX;
    const auto bytes = std::min(text.size(), sizeof unix.sun_path - 1);
    std::memcpy(unix.sun_path + 1, text.data(), bytes);  // the leading NUL makes the name abstract
    length = static_cast<socklen_t>(offsetof(sockaddr_un, sun_path) + 1 + bytes);
  }
  const sockaddr* get() const { return reinterpret_cast<const sockaddr*>(&unix); }
  sockaddr_un unix{};
  socklen_t length = 0;
};

std::optional<std::vector<std::uint64_t>> parse_numbers(std::string_view text) {
  std::vector<std::uint64_t> numbers;
  const char* const end = text.data() + text.size();
  for (const char* at = text.data(); at < end; ++at) {
    const auto parsed = std::from_chars(at, end, numbers.emplace_back());
    if (parsed.ec != std::errc() || (parsed.ptr != end && *parsed.ptr != '/')) return std::nullopt;
    at = parsed.ptr;
  }
  return numbers;
}

int close_unless(bool has_succeeded, int fd) {
  if (has_succeeded) return fd;
  if (fd >= 0) ::close(fd);
  return -1;
}

std::optional<ucred> peer_of(int connection) {
  ucred peer{};
  socklen_t size = sizeof peer;
  if (::getsockopt(connection, SOL_SOCKET, SO_PEERCRED, &peer, &size) != 0) return std::nullopt;
  return peer;
}

std::optional<uid_t> user_of_process(pid_t process) {
  struct stat owner {};
  if (::stat(("/proc/" + std::to_string(process)).c_str(), &owner) != 0) return std::nullopt;
  return owner.st_uid;
}

using AbstractNames = std::vector<std::string>;  // without the leading NUL

void add_name_in(nlmsghdr* message, AbstractNames& names) {
  auto left = NLMSG_PAYLOAD(message, sizeof(unix_diag_msg));
  auto* attribute = reinterpret_cast<rtattr*>(static_cast<unix_diag_msg*>(NLMSG_DATA(message)) + 1);
  for (; RTA_OK(attribute, left); attribute = RTA_NEXT(attribute, left)) {
    const std::string_view value(static_cast<const char*>(RTA_DATA(attribute)), RTA_PAYLOAD(attribute));
    if (attribute->rta_type == UNIX_DIAG_NAME && value.starts_with('\0')) names.emplace_back(value.substr(1));
  }
}

// sock_diag(7) lets the kernel skip the sockets that do not listen, of which a busy machine has thousands.
// Returns nullopt if the kernel or a sandbox does not offer it.
std::optional<AbstractNames> request_listeners(int netlink) {
  struct Request {
    nlmsghdr header{sizeof(Request), SOCK_DIAG_BY_FAMILY, NLM_F_REQUEST | NLM_F_DUMP, 0, 0};
    unix_diag_req body{AF_UNIX, 0, 0, 1U << TCP_LISTEN, 0, UDIAG_SHOW_NAME, {}};
  } request;
  if (::send(netlink, &request, sizeof request, 0) < 0) return std::nullopt;
  // The kernel fills at most one page or 8 KiB, or else the size of the previous buffer.
  alignas(nlmsghdr) std::array<char, 8192> buffer;
  for (AbstractNames names;;) {
    auto left = ::recv(netlink, buffer.data(), buffer.size(), 0);
    if (left <= 0) return std::nullopt;
    auto* message = reinterpret_cast<nlmsghdr*>(buffer.data());
    for (; NLMSG_OK(message, left); message = NLMSG_NEXT(message, left)) {
      if (message->nlmsg_type == NLMSG_DONE && *static_cast<const int*>(NLMSG_DATA(message)) == 0)
        return names;
      if (message->nlmsg_type != SOCK_DIAG_BY_FAMILY) return std::nullopt;
      add_name_in(message, names);
    }
  }
}

// proc(5): the last column is the name, prefixed with @ if it is abstract. The flags select listening
// sockets, because a connection that is not yet accepted has the same name.
AbstractNames read_listeners() {
  AbstractNames names;
  std::ifstream sockets("/proc/net/unix");
  for (std::string line; std::getline(sockets, line);) {
    const auto at = line.find(" @");
    if (at != std::string::npos && line.find(" 00010000 ") < at) names.push_back(line.substr(at + 2));
  }
  return names;
}

}  // namespace

int listen_on(const SocketName& name) {
  const AbstractAddress address(name);
  const int fd = ::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
  return close_unless(
      fd >= 0 && ::bind(fd, address.get(), address.length) == 0 && ::listen(fd, SOMAXCONN) == 0, fd);
}

int connect_to(const SocketName& name) {
  const AbstractAddress address(name);
  const int fd = ::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
  return close_unless(fd >= 0 && ::connect(fd, address.get(), address.length) == 0, fd);
}

bool is_listening(const SocketName& name) {
  const int fd = connect_to(name);
  // The backlog of a stopped process may be full.
  if (fd < 0) return errno == EAGAIN;
  ::close(fd);
  return true;
}

std::vector<SocketName> listening_sockets(const std::string& kind) {
  const int netlink = ::socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC, NETLINK_SOCK_DIAG);
  const auto listeners = request_listeners(netlink);
  if (netlink >= 0) ::close(netlink);
  std::vector<SocketName> names;
  const auto prefix = socket_prefix(kind) + "/";
  for (const auto& name : listeners ? *listeners : read_listeners()) {
    if (!name.starts_with(prefix)) continue;
    if (auto numbers = parse_numbers(std::string_view(name).substr(prefix.size())))
      names.push_back({kind, std::move(*numbers)});
  }
  return names;
}

bool is_peer_owner_of(int connection, pid_t process) {
  const auto peer = peer_of(connection);
  const auto owner = user_of_process(process);
  return peer && owner && (peer->uid == 0 || peer->uid == owner);
}

pid_t peer_process_of(int connection) {
  const auto peer = peer_of(connection);
  return peer ? peer->pid : 0;
}

bool is_socket_of_owner(const SocketName& name, pid_t process) {
  const int fd = connect_to(name);
  if (fd < 0) return false;
  const bool is_of_owner = is_peer_owner_of(fd, process);
  ::close(fd);
  return is_of_owner;
}

}  // namespace lockctl

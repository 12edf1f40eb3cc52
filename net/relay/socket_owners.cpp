#include "net/relay/socket_owners.hpp"

#include <array>
#include <cerrno>
#include <cstdio>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <linux/inet_diag.h>
#include <linux/netlink.h>
#include <linux/sock_diag.h>
#include <netinet/in.h>
#include <sstream>
#include <string>
#include <sys/socket.h>
#include <unistd.h>

#include "core/base/parse_integer.hpp"

namespace net {
namespace {

// Returns nullopt if the lookup has failed, which is also the result for a missing socket.
std::optional<std::uint64_t> socket_inode_from_netlink(std::uint16_t from, std::uint16_t to) {
  struct Request {
    nlmsghdr header{sizeof(Request), SOCK_DIAG_BY_FAMILY, NLM_F_REQUEST, 0, 0};
    inet_diag_req_v2 body{AF_INET, IPPROTO_TCP, 0, 0, ~0U, {}};
  } request;
  const auto loopback = htonl(INADDR_LOOPBACK);
  request.body.id = {htons(from), htons(to), {loopback},
                     {loopback},  0,         {INET_DIAG_NOCOOKIE, INET_DIAG_NOCOOKIE}};
  struct {
    nlmsghdr header;
    inet_diag_msg body;
  } reply{};
  const int netlink = ::socket(AF_NETLINK, SOCK_DGRAM | SOCK_CLOEXEC, NETLINK_SOCK_DIAG);
  if (netlink < 0) return std::nullopt;
  const bool has_reply = ::send(netlink, &request, sizeof request, 0) > 0 &&
                         ::recv(netlink, &reply, sizeof reply, MSG_DONTWAIT) == sizeof reply;
  ::close(netlink);
  if (!has_reply || reply.header.nlmsg_type != SOCK_DIAG_BY_FAMILY) return std::nullopt;
  return reply.body.idiag_inode;
}

std::string as_in_proc_net(std::uint16_t port) {
  std::array<char, 16> text{};
  std::snprintf(text.data(), text.size(), "%08X:%04X", htonl(INADDR_LOOPBACK), port);
  return text.data();
}

}  // namespace

std::optional<std::uint64_t> socket_inode(std::uint16_t from, std::uint16_t to) {
  const auto inode = socket_inode_from_netlink(from, to);
  if (!inode) return socket_inode_from_proc(from, to);
  return *inode == 0 ? std::nullopt : inode;
}

std::optional<std::uint64_t> socket_inode_from_proc(std::uint16_t from, std::uint16_t to) {
  constexpr int kFieldsBeforeInode = 9;
  const auto addresses = as_in_proc_net(from) + " " + as_in_proc_net(to);
  std::ifstream table("/proc/net/tcp");
  for (std::string line; std::getline(table, line);) {
    if (line.find(addresses) == std::string::npos) continue;
    std::istringstream fields(line);
    std::string skipped;
    for (int i = 0; i < kFieldsBeforeInode; ++i) fields >> skipped;
    if (std::uint64_t inode = 0; fields >> inode && inode != 0) return inode;
  }
  return std::nullopt;
}

std::vector<std::uint64_t> sockets_of(pid_t process) {
  namespace fs = std::filesystem;
  constexpr std::string_view kPrefix = "socket:[";
  std::vector<std::uint64_t> inodes;
  for (std::vector<pid_t> open{process}; !open.empty();) {
    const auto pid = std::to_string(open.back());
    open.pop_back();
    std::error_code error, closed;
    const auto directory = fs::path("/proc") / pid;
    for (fs::directory_iterator fd(directory / "fd", error), end; !error && fd != end; fd.increment(error)) {
      const auto target = fs::read_symlink(fd->path(), closed).string();
      if (!target.starts_with(kPrefix)) continue;
      const auto digits = target.substr(kPrefix.size(), target.size() - kPrefix.size() - 1);
      if (const auto inode = base::parse_integer<std::uint64_t>(digits)) inodes.push_back(*inode);
    }
    std::ifstream children(directory / "task" / pid / "children");
    for (pid_t child = 0; children >> child;) open.push_back(child);
  }
  return inodes;
}

}  // namespace net

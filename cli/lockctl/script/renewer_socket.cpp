#include "cli/lockctl/script/renewer_socket.hpp"

#include <poll.h>
#include <set>
#include <sys/socket.h>
#include <unistd.h>

#include "cli/lockctl/script/name_bits.hpp"
#include "core/base/bytes.hpp"

namespace lockctl {
namespace {

constexpr const char* kRenewerSockets = "lockctl-renews";
constexpr char kDismissal = 'd', kRefusal = 'r';
// A renewer that is stopped does not reply.
constexpr int kReplyTimeoutMs = 1000;

std::uint64_t hash_of(const std::vector<std::string>& texts) {
  std::string all;
  for (const auto& text : std::set(texts.begin(), texts.end())) all += text + ",";
  return base::crc32c(all);
}

std::uint64_t hash_of(base::ClusterId cluster) {
  return base::crc32c(std::to_string(cluster.value));
}

std::uint64_t hash_of(const lock::DetachedEntry& id) {
  return base::crc32c(std::to_string(id.session.value) + "/" + std::to_string(id.acquire.value));
}

bool has_received(int connection, char expected) {
  char message = 0;
  ::recv(connection, &message, 1, MSG_DONTWAIT);
  return message == expected;
}

}  // namespace

std::vector<RenewerSocket> RenewerSocket::list() {
  std::vector<RenewerSocket> found;
  for (const auto& [kind, its] : listening_sockets(kRenewerSockets)) {
    if (its.size() == 6) found.push_back({lock::Token(its[0]), its[1], its[2], its[3], its[4], its[5]});
  }
  return found;
}

RenewerSocket RenewerSocket::of(base::ClusterId cluster, const std::vector<std::string>& endpoints,
                                lock::Token token, const lock::DetachedEntry& entry,
                                const std::vector<std::string>& names, pid_t script) {
  return {token,          hash_of(cluster),     hash_of(endpoints),
          hash_of(entry), bits_of_names(names), static_cast<std::uint64_t>(script)};
}

SocketName RenewerSocket::name() const {
  return {kRenewerSockets, {token.value, cluster_hash, endpoints_hash, entry_hash, name_bits, script}};
}

bool RenewerSocket::is_from(base::ClusterId id) const {
  return cluster_hash == hash_of(id);
}

bool RenewerSocket::renews_at(const std::vector<std::string>& endpoints) const {
  return endpoints_hash == hash_of(endpoints);
}

bool RenewerSocket::has_entry(const lock::DetachedEntry& id) const {
  return entry_hash == hash_of(id);
}

bool RenewerSocket::may_have(const std::string& lock_name) const {
  return may_have_name(name_bits, lock_name);
}

bool RenewerSocket::dismiss() const {
  const int connection = connect_to(name());
  if (connection < 0) return true;
  pollfd reply{connection, POLLIN, 0};
  if (::send(connection, &kDismissal, 1, MSG_NOSIGNAL) == 1) ::poll(&reply, 1, kReplyTimeoutMs);
  const bool is_refused = has_received(connection, kRefusal);
  ::close(connection);
  return !is_refused;
}

bool is_dismissal(int connection) {
  return has_received(connection, kDismissal);
}

void refuse_dismissal(int connection) {
  ::send(connection, &kRefusal, 1, MSG_NOSIGNAL | MSG_DONTWAIT);
}

}  // namespace lockctl

// Measures the floor: three processes that replicate, sync and reply, and do nothing else.
//   floor_pairs DIRECTORY CLIENTS WARMUP_SECONDS SECONDS
// A pair is two requests over loopback TCP. The leader sends all requests that have arrived to both
// followers, and replies once it and one follower have synced them to their logs in DIRECTORY.
#include <array>
#include <csignal>
#include <fcntl.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <span>
#include <sys/epoll.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include "tests/bench/window.hpp"

namespace {

constexpr std::size_t kMaxClients = 4096;
constexpr int kTimeoutMs = 30'000;
using Message = std::array<char, 64>;

template <class Result>
Result checked(Result result, const char* call) {
  if (result < 0) err(1, "%s", call);
  return result;
}

void send_all(int socket, const void* data, std::size_t size) {
  if (std::cmp_not_equal(checked(send(socket, data, size, MSG_NOSIGNAL), "send"), size))
    errx(1, "a message was sent in part");
}

void receive_all(int socket, void* data, std::size_t size) {
  if (std::cmp_not_equal(checked(recv(socket, data, size, MSG_WAITALL), "recv"), size))
    errx(1, "a connection was closed");
}

// Both ends of some TCP connections.
struct Connections {
  explicit Connections(std::size_t count) {
    sockaddr_in loopback{};
    loopback.sin_family = AF_INET;
    loopback.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    auto* address = reinterpret_cast<sockaddr*>(&loopback);
    socklen_t length = sizeof loopback;
    const int listener = open_socket();
    checked(bind(listener, address, length), "bind");
    checked(getsockname(listener, address, &length), "getsockname");
    checked(listen(listener, 1), "listen");
    while (at_peer.size() < count) {
      at_peer.push_back(open_socket());
      checked(connect(at_peer.back(), address, length), "connect");
      at_leader.push_back(checked(accept(listener, nullptr, nullptr), "accept"));
    }
    close(listener);
  }

  // An accepted socket inherits TCP_NODELAY from its listener.
  static int open_socket() {
    const int opened = checked(socket(AF_INET, SOCK_STREAM, 0), "socket"), enabled = 1;
    checked(setsockopt(opened, IPPROTO_TCP, TCP_NODELAY, &enabled, sizeof enabled), "setsockopt");
    return opened;
  }

  std::vector<int> at_leader, at_peer;
};

class Poller {
 public:
  explicit Poller(const std::vector<int>& sockets) : events_(sockets.size()) {
    for (std::uint32_t index = 0; index < sockets.size(); ++index) {
      epoll_event event{.events = EPOLLIN, .data = {.u32 = index}};
      checked(epoll_ctl(epoll_, EPOLL_CTL_ADD, sockets[index], &event), "epoll_ctl");
    }
  }

  // Waits for input. The `data.u32` of each event is the index of a readable socket.
  std::span<const epoll_event> wait() {
    const int count = epoll_wait(epoll_, events_.data(), static_cast<int>(events_.size()), kTimeoutMs);
    if (checked(count, "epoll_wait") == 0) errx(1, "no message arrived for %d ms", kTimeoutMs);
    return {events_.data(), static_cast<std::size_t>(count)};
  }

 private:
  int epoll_ = checked(epoll_create1(0), "epoll_create1");
  std::vector<epoll_event> events_;
};

// A ring in a nameless file. All its blocks are written beforehand, so that no sync has to allocate one.
class Log {
 public:
  explicit Log(const char* directory)
      : file_(checked(open(directory, O_TMPFILE | O_WRONLY, 0600), directory)) {
    // Larger writes would get larger folios of the page cache, which make every later sync slower.
    const std::array<char, 4096> zeros{};
    while (offset_ < kBytes) write(zeros.data(), zeros.size());
    checked(fsync(file_), "fsync");
  }

  void write_and_sync(const void* data, std::size_t size) {
    write(data, size);
    checked(fdatasync(file_), "fdatasync");
  }

 private:
  static constexpr std::size_t kBytes = 4 << 20;

  void write(const void* data, std::size_t size) {
    if (size > kBytes - offset_) offset_ = 0;
    if (std::cmp_not_equal(checked(pwrite(file_, data, size, static_cast<off_t>(offset_)), "pwrite"), size))
      errx(1, "the disk is full");
    offset_ += size;
  }

  int file_;
  std::size_t offset_ = 0;
};

// A follower acknowledges each sync with the number of bytes that it has received so far.
[[noreturn]] void run_follower(Log& log, int leader) {
  std::vector<char> input(kMaxClients * sizeof(Message));
  std::uint64_t synced = 0;
  while (const auto size = checked(recv(leader, input.data(), input.size(), 0), "recv")) {
    log.write_and_sync(input.data(), size);
    synced += size;
    send_all(leader, &synced, sizeof synced);
  }
  errx(1, "the leader closed its connection");
}

[[noreturn]] void run_leader(Log& log, const std::vector<int>& clients, const std::vector<int>& followers) {
  Poller client_poller(clients), follower_poller(followers);
  std::vector<Message> requests(clients.size());
  std::uint64_t sent = 0, replicated = 0;
  while (true) {
    const auto batch = client_poller.wait();
    for (const auto& event : batch) {
      receive_all(clients[event.data.u32], &requests[&event - batch.data()], sizeof(Message));
    }
    const auto bytes = batch.size() * sizeof(Message);
    for (const int follower : followers) send_all(follower, requests.data(), bytes);
    sent += bytes;
    log.write_and_sync(requests.data(), bytes);
    while (replicated != sent) {
      for (const auto& event : follower_poller.wait()) {
        std::uint64_t synced = 0;
        receive_all(followers[event.data.u32], &synced, sizeof synced);
        replicated = std::max(replicated, synced);
      }
    }
    for (const auto& event : batch) send_all(clients[event.data.u32], requests.data(), sizeof(Message));
  }
}

// The child runs `serve` with a log of its own, and ends with this process at the latest.
template <class Serve>
pid_t start_server(const char* directory, Serve serve) {
  Log log(directory);
  const pid_t parent = getpid(), child = checked(fork(), "fork");
  if (child != 0) return child;
  checked(prctl(PR_SET_PDEATHSIG, SIGKILL), "prctl");
  if (getppid() == parent) serve(log);
  _exit(1);
}

void run_clients(const std::vector<int>& sockets, bench::Window& window) {
  struct Pair {
    bench::Clock::time_point began = bench::Clock::now();
    int replies = 0;
  };
  std::vector<Pair> pairs(sockets.size());
  Poller poller(sockets);
  Message message{};
  for (const int socket : sockets) send_all(socket, &message, sizeof message);
  while (!window.is_closed()) {
    for (const auto& event : poller.wait()) {
      receive_all(sockets[event.data.u32], &message, sizeof message);
      if (auto& pair = pairs[event.data.u32]; ++pair.replies == 2) {
        window.record(pair.began);
        pair = Pair{};
      }
      send_all(sockets[event.data.u32], &message, sizeof message);
    }
  }
}

}  // namespace

int main(int count, char** arguments) {
  if (count != 5) errx(2, "usage: floor_pairs DIRECTORY CLIENTS WARMUP_SECONDS SECONDS");
  const Connections clients(static_cast<std::size_t>(bench::number_in(arguments[2], 1, kMaxClients)));
  const Connections followers(2);
  std::vector<pid_t> servers;
  for (const int leader : followers.at_peer)
    servers.push_back(start_server(arguments[1], [&](Log& log) { run_follower(log, leader); }));
  servers.push_back(
      start_server(arguments[1], [&](Log& log) { run_leader(log, clients.at_leader, followers.at_leader); }));

  bench::Window window(arguments[3], arguments[4], servers);
  run_clients(clients.at_peer, window);
  if (waitpid(-1, nullptr, WNOHANG) != 0) errx(1, "a server ended during the run");
  for (const pid_t server : servers) {
    kill(server, SIGKILL);
    waitpid(server, nullptr, 0);
  }
  window.print();
}

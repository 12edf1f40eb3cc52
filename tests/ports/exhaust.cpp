// Sends every row of table.hpp to a server on many connections that read no reply, first as the team `red`
// and then anonymously. It fails if the server ends or the team `blue` loses a lock. Then it opens 20,000 TLS
// connections, and fails if one is dropped.
//
//   exhaust [CONNECTIONS [NAME...]]     default: 100 connections for each row; NAME is a row, a port or `tls`
#include <algorithm>
#include <atomic>
#include <csignal>
#include <cstdio>
#include <list>
#include <set>
#include <sys/resource.h>

#include "tests/ports/neighbor.hpp"
#include "tests/ports/tls_client.hpp"

namespace ports_test {
namespace {

using namespace std::chrono_literals;

struct Sender {
  std::unique_ptr<TlsClient> client;
  std::string own_input = {};
  std::string_view rest = {};
};

// Only an operation needs a session of its own.
void send_row(const Server& server, const Row& row, const std::string& account, int connections) {
  const auto shared_input = row.input(lock::SessionId(1u << 30));
  const bool needs_sessions = !account.empty() && row.port == Port::native && row.input({}) != shared_input;
  std::list<Sender> senders;
  for (int i = 0; i < connections; ++i) {
    auto& sender = senders.emplace_back(Sender{std::make_unique<TlsClient>(server.port(row.port), account)});
    if (row.port == Port::native) sender.client->say_hello();
    if (needs_sessions) {
      const lock::Command open = lock::OpenSession{lock::Millis(5'000), account, {}};
      const auto reply = sender.client->call_native(native_frame(1, open));
      if (const auto* opened = base::get_if<lock::SessionOpened>(&reply))
        sender.own_input = row.input(opened->session);
    }
    sender.rest = sender.own_input.empty() ? shared_input : sender.own_input;
  }
  // The time is the size of the load.
  const auto end = std::chrono::steady_clock::now() + (account.empty() ? 1ms : 5ms) * connections;
  while (std::chrono::steady_clock::now() < end) {
    for (auto& sender : senders) sender.rest = sender.client->send_some(sender.rest);
    std::this_thread::sleep_for(10ms);
  }
}

double quantile(std::vector<double> times, double share) {
  std::ranges::sort(times);
  return times.at(static_cast<std::size_t>(share * static_cast<double>(times.size() - 1)));
}

void send_table(const Server& server, const std::vector<Row>& rows, int connections, Neighbor& neighbor) {
  Neighbor::Times all;
  std::size_t peak = 0;
  for (const auto& row : rows) {
    std::printf("%-26s", row.name.c_str());
    std::fflush(stdout);
    const auto begin = std::chrono::steady_clock::now();
    if (row.port == Port::redis) server.restore_keys();
    for (const std::string account : {"red", ""}) {
      send_row(server, row, account, connections);
      const auto times = neighbor.take_times();
      const auto memory = server.take_peak_memory();
      double longest = 0;
      for (std::size_t port = 0; port < times.size(); ++port) {
        longest = std::max(longest, quantile(times.at(port), 1));
        all.at(port).insert(all.at(port).end(), times.at(port).begin(), times.at(port).end());
      }
      peak = std::max(peak, memory);
      std::printf("  %s: %4zu MiB, longest renewal %4.0f ms", account.empty() ? "anonymous" : "team", memory,
                  longest);
    }
    std::printf("  (%lld s)\n", static_cast<long long>((std::chrono::steady_clock::now() - begin) / 1s));
  }
  if (rows.empty()) return;
  std::printf("\n%zu rows, peak memory %zu MiB\n", rows.size(), peak);
  for (std::size_t port = 0; port < all.size(); ++port) {
    std::printf("renewals of the other team by %-6s  median %.1f ms, p99 %.0f ms, longest %.0f ms\n",
                name_of(static_cast<Port>(port)), quantile(all.at(port), 0.5), quantile(all.at(port), 0.99),
                quantile(all.at(port), 1));
  }
}

// A false readiness needs connections that come and go, and new ones that are silent at first.
void open_connections(const Server& server) {
  constexpr int kThreads = 4, kBatches = 200, kBatchSize = 25;
  std::atomic<int> dropped = 0;
  const auto open_batch = [&](Port port) {
    std::list<TlsClient> batch;
    for (int i = 0; i < kBatchSize; ++i) batch.emplace_back(server.port(port));
    for (; !batch.empty(); batch.pop_front()) {
      auto& client = batch.front();
      try {
        client.shake_hands("blue");
        if (port == Port::native) client.say_hello();
        if (port == Port::redis) client.call_redis(redis_command({"PING"}));
        if (port == Port::http) client.call_http(http_request("POST", "/v1/locks/blue/http?wait=2ms"));
      } catch (const std::runtime_error&) {
        ++dropped;
      }
    }
  };
  std::vector<std::jthread> threads;
  for (const Port port : std::array<Port, kThreads>{Port::http, Port::http, Port::redis, Port::native}) {
    threads.emplace_back([&, port] {
      for (int i = 0; i < kBatches; ++i) open_batch(port);
    });
  }
  threads.clear();
  std::printf("%d of %d new TLS connections were dropped\n", dropped.load(),
              kThreads * kBatches * kBatchSize);
  if (dropped > 0) throw std::runtime_error("connections were dropped");
}

void run(const Server& server, int connections, const std::set<std::string>& names) {
  std::vector<Row> rows;
  for (const auto& part : {native_rows(), http_rows(), redis_rows()}) {
    std::ranges::copy_if(part, std::back_inserter(rows), [&](const Row& row) {
      return names.empty() || names.contains(row.name) || names.contains(name_of(row.port));
    });
  }
  const bool opens_connections = names.empty() || names.contains("tls");
  if (rows.empty() && !opens_connections) throw std::runtime_error("no row has such a name");
  server.fill();
  Neighbor neighbor(server);
  send_table(server, rows, connections, neighbor);
  if (opens_connections) open_connections(server);
  neighbor.take_times();
}

}  // namespace
}  // namespace ports_test

int main(int argc, char** argv) {
  std::signal(SIGPIPE, SIG_IGN);
  rlimit files{};
  ::getrlimit(RLIMIT_NOFILE, &files);
  files.rlim_cur = files.rlim_max;
  ::setrlimit(RLIMIT_NOFILE, &files);
  std::optional<ports_test::Server> server;
  try {
    ports_test::run(server.emplace(), argc > 1 ? std::stoi(argv[1]) : 100,
                    {argv + std::min(argc, 2), argv + argc});
    return 0;
  } catch (const std::exception& error) {
    const auto log = server ? server->log() : "";
    std::printf("\n%s\nFAILED: %s\n",
                log.substr(log.size() - std::min<std::size_t>(log.size(), 2'000)).c_str(), error.what());
    return 1;
  }
}

// Fills a cluster with many records, and acquires locks that stay held for a day.
//   records_bench ENDPOINT,… RECORDS [HOLDS]
#include <algorithm>
#include <boost/asio/executor_work_guard.hpp>
#include <cstdio>
#include <cstdlib>
#include <memory>
#include <string>
#include <vector>

#include "net/client/client_driver.hpp"
#include "net/dns/endpoint.hpp"

namespace {

constexpr std::size_t kClients = 64;
constexpr std::size_t kAtOnce = 32;  // per client; fewer than the replies that a session keeps

struct Progress {
  std::size_t records;
  std::size_t holds;
  std::size_t begun = 0;
  std::size_t written = 0;
};

class Writer {
 public:
  Writer(boost::asio::io_context& io, client::Config config, Progress& progress)
      : driver_(io, std::move(config)), progress_(progress) {
    for (std::size_t i = 0; i < kAtOnce; ++i) write();
  }

 private:
  void write() {
    if (progress_.begun == progress_.records + progress_.holds) return;
    const auto number = progress_.begun++;
    const auto operation = number < progress_.records ? record(number) : hold(number);
    driver_.begin(operation, std::nullopt, [this](const client::Finished& finished) {
      const auto* reply = base::get_if<lock::Reply>(&finished.outcome);
      if (!reply || !(base::holds_alternative<lock::StatusSet>(*reply) ||
                      base::holds_alternative<lock::Granted>(*reply))) {
        std::fprintf(stderr, "records_bench: answered %s\n", reply ? lock::name_of(*reply) : "nothing");
        std::exit(1);
      }
      ++progress_.written;
      write();
    });
  }

  static std::string name(std::size_t number) {
    return "service/" + std::to_string(number % 1'000) + "/build-" + std::to_string(number);
  }
  static lock::Operation record(std::size_t number) {
    lock::SetStatus set;
    set.name = name(number);
    set.state = "done";
    set.value = std::string(64, 'x');
    return set;
  }
  static lock::Operation hold(std::size_t number) {
    lock::Acquire acquire;
    acquire.locks = {{name(number)}};
    acquire.detached = std::chrono::hours(24);
    return acquire;
  }

  net::ClientDriver driver_;
  Progress& progress_;
};

}  // namespace

int main(int argc, char** argv) {
  if (argc != 3 && argc != 4)
    return std::fprintf(stderr, "usage: records_bench ENDPOINT,… RECORDS [HOLDS]\n"), 2;
  const auto endpoints = net::parse_client_endpoints(argv[1]);
  if (!endpoints) return std::fprintf(stderr, "records_bench: %s\n", endpoints.error().c_str()), 2;
  boost::asio::io_context io(1);
  std::vector<std::unique_ptr<Writer>> writers;
  Progress progress{std::strtoul(argv[2], nullptr, 10), argc == 4 ? std::strtoul(argv[3], nullptr, 10) : 0};
  for (std::size_t i = 0; i < kClients; ++i) {
    client::Config config;
    for (const auto& endpoint : endpoints.value()) config.endpoints.push_back(net::to_string(endpoint));
    config.who = "records_bench";
    config.seed = i;
    config.first_reply_timeout = config.reply_timeout = std::chrono::seconds(30);
    writers.push_back(std::make_unique<Writer>(io, config, progress));
  }
  while (progress.written < progress.records + progress.holds) io.run_one();
}

// Counts the heap allocations of three servers and their clients, in one thread and without a store. The
// count is the same on every run, so a limit on it catches what a timed test could not.
#include <iostream>

#include "core/client/client.hpp"
#include "core/state/parts/record_store.hpp"
#include "tests/core/host/test_cluster.hpp"
#include "tests/cost/heap.hpp"

namespace host {
namespace {

// Repeats a pair or a read on one name, at server 1.
class RepeatingClient {
 public:
  RepeatingClient(TestCluster& cluster, std::uint64_t connection, std::string name, bool reads)
      : cluster_(cluster), connection_(connection), name_(std::move(name)), reads_(reads) {
    begin_round();
  }

  // Returns true if the reply has completed a pair or a read.
  bool receive(wire::ServerReply reply) {
    const auto finished = step(client::Received{link_, reply.call, std::move(reply.reply)});
    if (finished.empty()) return false;
    const auto& result = base::get<lock::Reply>(finished.front().outcome);
    if (const auto* granted = base::get_if<lock::Granted>(&result)) {
      begin(lock::Operation(lock::Release{name_, granted->token}));
      return false;
    }
    CHECK(base::holds_alternative<lock::Released>(result) || base::holds_alternative<lock::NameView>(result));
    begin_round();
    return true;
  }

 private:
  static client::Config config() {
    client::Config config;
    config.endpoints = {"a:1"};
    config.who = "build-17:40213 bench";
    return config;
  }

  void begin_round() {
    if (reads_) return begin(lock::Query(lock::GetStatus{name_}));
    begin(lock::Operation(lock::Acquire{{{name_}}, true, {}, ""}));
  }

  void begin(client::Question question) {
    call_ = call_.next();
    step(client::Begin{call_, std::move(question), {}});
  }

  std::vector<client::Finished> step(const client::Input& input) {
    auto effects = client_.step(cluster_.now, input);
    if (!effects.connects.empty()) {
      link_ = effects.connects.front().link;
      effects = client_.step(cluster_.now, client::Connected{link_});
    }
    for (auto& send : effects.sends)
      cluster_.at(1).host->client_frame(connection_,
                                        TestCluster::request(send.call, std::move(send.request)));
    return std::move(effects.finished);
  }

  TestCluster& cluster_;
  ConnectionId connection_;
  std::string name_;
  bool reads_;
  client::Client client_{config()};
  client::LinkId link_;
  client::CallId call_;
};

struct Workload {
  const char* name;
  std::uint64_t clients;
  std::uint64_t locks;
  bool reads;
  std::uint64_t allocations_max;  // per pair or read, about 5% above the count
};

void PrintTo(const Workload& workload, std::ostream* out) {
  *out << workload.name;
}

class Allocations : public testing::TestWithParam<Workload> {
 protected:
  static constexpr std::uint64_t kRounds = 6'400;

  void run_rounds() {
    for (std::uint64_t done = 0; done < kRounds;) {
      if (!cluster_.step()) cluster_.now = cluster_.now + 100us;
      for (auto& [connection, reply] : cluster_.at(1).replies)
        done += clients_.at(connection.value - 1).receive(std::move(reply)) ? 1 : 0;
      for (const auto& server : cluster_.servers) {
        server->replies.clear();
        server->notes.clear();
      }
    }
  }

  TestCluster cluster_;
  std::deque<RepeatingClient> clients_;
};

TEST_P(Allocations, StayWithinTheLimit) {
  const auto& [name, clients, locks, reads, allocations_max] = GetParam();
  cluster_.elect(1);
  // A name of this length does not fit into a string without an allocation.
  for (std::uint64_t i = 1; i <= clients; ++i)
    clients_.emplace_back(cluster_, i, "deploy/production/" + std::to_string(i % locks), reads);
  run_rounds();
  const auto before = heap::allocations();
  run_rounds();
  const auto each = (heap::allocations() - before) / kRounds;
  std::cout << each << " allocations in each of " << kRounds << " rounds\n";
  EXPECT_LE(each, allocations_max);
}

INSTANTIATE_TEST_SUITE_P(Workloads, Allocations,
                         testing::Values(Workload{"OneClient", 1, 1, false, 223},
                                         Workload{"ManyClients", 64, 64, false, 76},
                                         Workload{"Contended", 64, 1, false, 174},
                                         Workload{"Reads", 64, 64, true, 22}),
                         [](const auto& each) { return each.param.name; });

// The names and values are those of records_bench.
TEST(Memory, ARecordOf90BytesStaysWithinTheLimit) {
  constexpr std::uint64_t kRecords = 50'000;
  const auto before = heap::bytes_in_use();
  lock::RecordStore records;
  for (std::uint64_t number = 1; number <= kRecords; ++number) {
    lock::RecordState record;
    record.state = "done";
    record.value = base::Bytes(std::string(64, 'x'));
    record.revision = lock::Revision(number);
    record.touched = number;
    record.end = base::LogTime{1'000};
    const auto name = "service/" + std::to_string(number % 1'000) + "/build-" + std::to_string(number);
    records.put(name, std::move(record));
  }
  const auto each = (heap::bytes_in_use() - before) / kRecords;
  std::cout << each << " bytes for each record\n";
  EXPECT_LE(each, 540u);
}

}  // namespace
}  // namespace host

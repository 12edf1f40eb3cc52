// A cluster of hosts whose messages the test delivers.
#pragma once

#include <functional>
#include <gtest/gtest.h>
#include <memory>
#include <set>

#include "core/host/host.hpp"

namespace host {

using namespace std::chrono_literals;

class TestCluster;

struct TestServer : Clock, Wakeups, Peers, Clients, Disk, Observer {
  TestServer(TestCluster& owner, std::uint64_t number);

  Instant now() const override;
  void soon() override { wants_run = true; }
  void at(Instant when) override { wake_at = when; }
  void send(NodeId to, std::string frame) override;
  void send(ConnectionId to, std::string frame) override {
    wire::FrameReader reader;
    reader.feed(frame);
    const auto whole = reader.next().value().value();
    replies.emplace_back(to, wire::decode_reply(whole.payload, whole.level).value());
    if (to == disconnects_on_reply) host->client_gone(to);
  }
  void close(ConnectionId, const std::string& why) override { ADD_FAILURE() << why; }
  void members(const raft::Configuration&) override {}
  void write(std::vector<raft::Write> some) override {
    for (const auto& write : some) writes.push_back(write.id);
  }
  void noted(base::GroupId, const node::Note& note) override { notes.push_back(note); }
  std::int64_t wall_time_us() const override { return wall ? (*wall + now().since_origin) / 1us : 0; }

  void run() {
    wants_run = false;
    host->run();
    for (const auto write_id : std::exchange(writes, {})) host->durable(write_id);
  }

  TestCluster& cluster;
  NodeId id;
  base::Level newest_level;
  std::vector<node::Note> notes;
  std::optional<base::Duration> wall;  // the wall time at the start of the test
  bool wants_run = false;
  Instant wake_at;
  std::vector<raft::WriteId> writes;
  std::vector<std::pair<ConnectionId, wire::ServerReply>> replies;
  ConnectionId disconnects_on_reply;  // This connection ends during the next send to it.
  std::optional<Host> host;
};

class TestCluster {
 public:
  using Configure = std::function<void(node::Config&)>;

  explicit TestCluster(std::uint64_t count = 3, Configure each = {}) : configure(std::move(each)) {
    for (std::uint64_t id = 1; id <= count; ++id)
      addresses.push_back(std::string(1, static_cast<char>('a' + id - 1)) + ":1");
    for (std::uint64_t id = 1; id <= count; ++id) servers.push_back(std::make_unique<TestServer>(*this, id));
    for (const auto& server : servers) announce(server->id.value, server->newest_level);
  }

  // Announces that server's level to the others.
  void announce(std::uint64_t id, base::Level newest) {
    for (const auto& server : servers) {
      if (server->id != NodeId(id))
        server->host->peer_announced(NodeId(id), node::Announcement{newest, false, "test"});
    }
  }

  TestServer& at(std::uint64_t id) { return *servers.at(id - 1); }

  // Delivers the messages that were sent, and runs each server once. Returns false if there was nothing to
  // do.
  bool step() {
    bool has_worked = !sent.empty();
    for (auto& [from, to, bytes] : std::exchange(sent, {})) {
      wire::FrameReader reader;
      reader.feed(bytes);
      EXPECT_LE(wire::level_of_frame(bytes), std::max(at(to.value).newest_level, base::kLevelBaseline));
      EXPECT_TRUE(at(to.value).host->peer_frame(from, reader.next().value().value()).ok());
    }
    for (auto& server : servers) {
      if (!server->wants_run && server->wake_at > now) continue;
      has_worked = true;
      server->run();
    }
    return has_worked;
  }
  void settle() {
    while (step()) continue;
  }
  void run(base::Duration length) {
    for (const auto end = now + length; now < end; now = now + 10ms) settle();
  }

  // Transfers leadership to that server until it leads.
  void elect(std::uint64_t id) {
    for (int tries = 0; tries < 500 && !at(id).host->node().raft().is_leader(); ++tries) {
      run(10ms);
      const auto& raft = at(id).host->node().raft();
      if (!raft.leader() || *raft.leader() == raft.self()) continue;
      at(raft.leader()->value)
          .host->client_frame(ConnectionId(99), request(1'000 + static_cast<std::uint64_t>(tries),
                                                        lock::Admin(lock::TransferLeadership{NodeId(id)})));
    }
    ASSERT_TRUE(at(id).host->node().raft().is_leader());
    run(100ms);
    for (auto& server : servers) server->replies.clear();
  }

  static wire::Frame request(std::uint64_t call, lock::Request body, bool pass_on = false) {
    return {
        wire::FrameType::request,
        wire::encode(wire::ClientRequest{call, lock::Consistency::linearizable, std::move(body), pass_on}),
        base::kLevelNewest};
  }

  Configure configure;
  Instant now;
  std::vector<std::string> addresses;
  std::vector<std::unique_ptr<TestServer>> servers;
  struct Sent {
    NodeId from, to;
    std::string bytes;
  };
  std::vector<Sent> sent;
  std::set<std::pair<std::uint64_t, std::uint64_t>> cut;  // Each pair is a sender and a receiver.
  std::set<std::pair<std::uint64_t, std::uint64_t>> cut_for_relays;
  std::function<bool(NodeId to, const std::string& frame)> is_lost;
  std::size_t relays = 0;
};

inline TestServer::TestServer(TestCluster& owner, std::uint64_t number) : cluster(owner), id(number) {
  node::Config config;
  config.raft.self = id;
  config.raft.seed = number;
  config.cluster = base::ClusterId(7);
  if (cluster.configure) cluster.configure(config);
  newest_level = config.newest_level;
  raft::Recovered recovered;
  recovered.snapshot.configuration = raft::bootstrap(cluster.addresses.size(), cluster.addresses);
  host.emplace(config, node::recovered(recovered, config.limits).value(),
               Ports{*this, *this, *this, *this, *this, *this});
}
inline Instant TestServer::now() const {
  return cluster.now;
}
inline void TestServer::send(NodeId to, std::string frame) {
  const bool is_relay = wire::type_of_frame(frame) == wire::FrameType::relay;
  cluster.relays += is_relay ? 1 : 0;
  const std::pair link(id.value, to.value);
  if (cluster.cut.contains(link) || (is_relay && cluster.cut_for_relays.contains(link))) return;
  if (cluster.is_lost && cluster.is_lost(to, frame)) return;
  cluster.sent.push_back({id, to, std::move(frame)});
}

}  // namespace host

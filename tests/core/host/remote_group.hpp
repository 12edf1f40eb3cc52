// A cluster with a second group that some of its servers don't have.
#pragma once

#include <gmock/gmock.h>

#include "core/state/snapshot/message_codec.hpp"
#include "tests/core/host/test_cluster.hpp"

namespace host {

template <class Kind>
testing::Matcher<const lock::Reply&> is_a() {
  return testing::VariantWith<Kind>(testing::_);
}
inline testing::Matcher<const lock::Reply&> is_refused_with(const std::string& part) {
  return testing::VariantWith<lock::Refused>(
      testing::Property(&lock::Refused::text, testing::HasSubstr(part)));
}

// The cluster has five servers. After add_group(), group 1 on servers 1 to 3 owns the names from "m" on, and
// server 1 leads both groups.
struct RemoteGroup : testing::Test {
  TestCluster cluster;
  std::uint64_t calls = 0;
  lock::Identity by;  // Requests are sent under this identity.

  // `announced_by_5`: the cluster stays at that level until the server announces a higher one. Below the
  // baseline, that gives the state that an old release leaves behind.
  explicit RemoteGroup(TestCluster::Configure configure = {}, base::Level announced_by_5 = base::kLevelNewest)
      : cluster(5, [configure = std::move(configure), announced_by_5](node::Config& config) {
          config.level_min = std::min(config.level_min, announced_by_5);
          if (configure) configure(config);
        }) {
    cluster.announce(5, std::min(announced_by_5, cluster.at(5).newest_level));
    cluster.elect(1);
    reply_to(1, lock::Admin(lock::ChangeMap{lock::SetPlacementPolicy{.is_manual = true, .replicas = 3}}));
  }
  void add_group() {
    reply_to(1, lock::Admin(lock::AddGroup{}));
    reply_to(
        1, lock::Admin(lock::ChangeMap{lock::PlaceReplicas{GroupId(1), {NodeId(1), NodeId(2), NodeId(3)}}}));
    cluster.run(3s);
    reply_to(1, lock::Admin(lock::TransferLeadership{NodeId(1), GroupId(1)}));
    reply_to(1, lock::Admin(lock::MoveNames{{"m", ""}, GroupId(1)}));
    cluster.run(200ms);
  }

  // Each call uses its own connection.
  std::uint64_t begin(std::uint64_t server, lock::Request request) {
    ++calls;
    cluster.at(server).host->client_frame(ConnectionId(100 + calls),
                                          TestCluster::request(calls, std::move(request), true), by);
    return calls;
  }
  std::vector<lock::Reply> replies_of(std::uint64_t server, std::uint64_t call) {
    std::vector<lock::Reply> found;
    for (const auto& [to, reply] : cluster.at(server).replies) {
      if (to == ConnectionId(100 + call)) found.push_back(reply.reply);
    }
    return found;
  }
  lock::Reply reply_to(std::uint64_t server, lock::Request request) {
    const auto call = begin(server, std::move(request));
    for (int i = 0; i < 500 && replies_of(server, call).empty(); ++i) cluster.run(10ms);
    return replies_of(server, call).at(0);
  }
  lock::SessionId open_near(std::uint64_t server, const std::string& name, lock::Millis ttl = 60s) {
    const lock::OpenSession open{.ttl = ttl, .who = "test", .near = name};
    return base::get<lock::SessionOpened>(reply_to(server, lock::Command(open))).session;
  }
  // Forwards the command to server 1 as a peer would, because clients may not send most commands.
  void propose(GroupId group, const lock::Command& command) {
    const auto level = std::max(base::kLevelSecond, wire::level_needed(command, lock::kMessageCodec));
    const wire::ClientRequest request{0, lock::Consistency::linearizable, command};
    const auto bytes = wire::encode(request, level, lock::kMessageCodec);
    const wire::RelayedRequest relayed{++calls, server_identity(), bytes, group};
    const wire::Frame frame{wire::FrameType::relay, wire::encode(wire::RelayMessage{99, relayed}), level};
    ASSERT_TRUE(cluster.at(1).host->peer_frame(NodeId(4), frame).ok());
    cluster.run(50ms);
  }
  const lock::Machine& machine(std::uint64_t server, std::uint64_t group) {
    return cluster.at(server).host->replica(GroupId(group))->node().machine();
  }
  void isolate(std::uint64_t server) {
    for (std::uint64_t other = 1; other <= 5; ++other) cluster.cut.insert({{server, other}, {other, server}});
  }
  // Group 1 loses its majority. The first group keeps it.
  void stop_group() {
    isolate(2);
    isolate(3);
    cluster.run(2s);
  }
  void heal() {
    cluster.cut.clear();
    cluster.run(5s);
  }
  // Sends the request again while the reply asks for that, as a client does.
  template <class Reply>
  Reply expect(const lock::Request& request) {
    auto reply = reply_to(1, request);
    for (int i = 0; i < 20 && (base::holds_alternative<lock::LeadershipLost>(reply) ||
                               base::holds_alternative<lock::NotLeader>(reply));
         ++i) {
      cluster.run(100ms);
      reply = reply_to(1, request);
    }
    const auto* refused = base::get_if<lock::Refused>(&reply);
    EXPECT_TRUE(base::holds_alternative<Reply>(reply)) << (refused ? refused->text() : lock::name_of(reply));
    return base::holds_alternative<Reply>(reply) ? base::get<Reply>(reply) : Reply();
  }
  void move(lock::KeyRange names, std::uint64_t to) {
    expect<lock::NamesMoved>(lock::Admin(lock::MoveNames{std::move(names), GroupId(to)}));
  }
  GroupId owner_of(const std::string& name) { return machine(1, 0).map().directory.at(name); }
  // Returns the first failure, or the last reply.
  lock::Reply put_keys(lock::SessionId session, std::uint64_t& sequence, int count) {
    lock::Reply reply = lock::Committed{};
    for (int first = 0; first < count && base::holds_alternative<lock::Committed>(reply); first += 250) {
      lock::Transaction puts;
      for (int i = first; i < std::min(count, first + 250); ++i) puts.writes.push_back(put_of(i, "old"));
      reply = reply_to(1, sequenced(session, ++sequence, puts));
    }
    return reply;
  }
  static std::string key_at(int number) { return "k" + std::to_string(10'000 + number); }
  static lock::KeyWrite put_of(int number, const char* value) {
    return lock::PutKey{key_at(number), base::Bytes(value), {}, {}};
  }
  static lock::Command sequenced(lock::SessionId session, std::uint64_t sequence, lock::Operation operation) {
    return lock::Sequenced{session, lock::Sequence(sequence), lock::Sequence(sequence - 1),
                           std::move(operation)};
  }
  static lock::Acquire lock_of(const std::string& name) { return {{{name}}, true, std::nullopt, ""}; }
  void take(const std::string& name) { reply_to(1, sequenced(open_near(1, name), 1, lock_of(name))); }
  // Returns the name of each change that the watch has received, and "reset" for each Reset.
  std::vector<std::string> seen(std::uint64_t server, std::uint64_t watch) {
    cluster.run(1s);
    std::vector<std::string> names;
    for (const auto& reply : replies_of(server, watch)) {
      if (base::holds_alternative<lock::Reset>(reply)) names.emplace_back("reset");
      const auto* changes = base::get_if<lock::Changes>(&reply);
      for (std::size_t i = 0; changes != nullptr && i < changes->changes.size(); ++i)
        names.push_back(changes->changes[i].name);
    }
    return names;
  }
  lock::Watch resumable_watch(const std::string& name) {
    const auto reset = base::get<lock::Reset>(reply_to(4, lock::Query(lock::Watch{name, {}})));
    return {name, reset.through, reset.positions};
  }
  std::uint64_t metric(std::uint64_t server, const std::string& name) {
    const auto all = base::get<lock::Metrics>(reply_to(server, lock::Admin(lock::GetMetrics{}))).metrics;
    const auto row = std::ranges::find(all, "lockd_" + name, &lock::Metric::name);
    EXPECT_NE(row, all.end()) << name;
    return row == all.end() ? 0 : row->value;
  }
};

}  // namespace host

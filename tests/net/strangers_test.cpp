// Whatever one connection says harms no other.
#include <algorithm>
#include <boost/asio/buffer.hpp>
#include <gtest/gtest.h>
#include <memory>
#include <string>
#include <vector>

#include "core/peers/peers.hpp"
#include "net/client/port_probe.hpp"
#include "net/transport/listen.hpp"
#include "tests/net/support.hpp"

namespace testing_net {
namespace {

using namespace std::chrono_literals;
using wire::encode_frame;
using wire::FrameType;

class Strangers : public testing::Test {
 protected:
  Strangers() {
    neighbour_.say_hello();
    EXPECT_TRUE(neighbour_is_served());
    wait_until_alone(neighbour_);
  }

  // The other servers ask this one what it is as clients do, and these tests count clients.
  static void wait_until_alone(RawClient& client) {
    const auto value_of = [](const std::vector<lock::Metric>& metrics, const std::string& name) {
      const auto found = std::ranges::find(metrics, name, &lock::Metric::name);
      return found == metrics.end() ? 0 : found->value;
    };
    for (;;) {
      const auto reply = client.ask(lock::Admin(lock::GetMetrics{}));
      ASSERT_TRUE(reply);
      ASSERT_STREQ(lock::name_of(*reply), "metrics");
      const auto& metrics = base::get<lock::Metrics>(*reply).metrics;
      // Each of the two others calls and asks; the client is the fifth.
      const bool all_asked = value_of(metrics, "lockd_connections_accepted_total") >= 5;
      const auto over_limit = value_of(metrics, "lockd_connections_visitors");
      if (all_asked && value_of(metrics, "lockd_connections_clients") + over_limit == 1) return;
    }
  }

  // While the two version probes fill the limit of clients, a new client is admitted only above the limit.
  net::Endpoint endpoint_after_probes() {
    RawClient first(cluster_.endpoint(0));
    first.say_hello();
    wait_until_alone(first);
    return cluster_.endpoint(0);
  }

  bool neighbour_is_served() {
    const auto reply = neighbour_.ask(lock::Query(lock::GetHealth{}));
    return reply && base::holds_alternative<lock::Health>(*reply);
  }

  // Says this and nothing else; the connection ends with that line in the log and the neighbour is served on.
  void expect_closed(std::string_view bytes, const std::string& reason) {
    RawClient stranger(cluster_.endpoint(0));
    stranger.send(bytes);
    EXPECT_TRUE(stranger.is_closed()) << reason;
    EXPECT_TRUE(cluster_.lines().wait_for(reason)) << reason;
    EXPECT_TRUE(neighbour_is_served()) << reason;
  }

  std::string peer_hello(std::uint64_t cluster, std::uint64_t from, std::uint64_t to,
                         const std::string& address = own_loopback_address() + ":7909") {
    return encode_frame(FrameType::peer_hello,
                        wire::encode(wire::PeerHello{.cluster = base::ClusterId(cluster),
                                                     .from = base::NodeId(from),
                                                     .to = base::NodeId(to),
                                                     .address = address}));
  }

  Cluster cluster_{3,
                   {.clients_max = 2,
                    .visitors_max = 4,
                    .strangers_max = 8,
                    .hello_within = std::chrono::milliseconds(200),
                    .client_payload_bytes_max = 1024,
                    .client_unsent_bytes_max = 4096}};
  RawClient neighbour_{endpoint_after_probes()};
  const std::string hello_ = encode_frame(FrameType::client_hello, {});
};

TEST_F(Strangers, WhoSpeakAnotherProtocolAreClosed) {
  expect_closed("SSH-2.0-OpenSSH_9.2\r\n", "not a lockd connection");
  expect_closed("GET / HTTP/1.1\r\nHost: localhost\r\n\r\n", "HTTP request on the port of --listen");
  expect_closed("*1\r\n$4\r\nPING\r\n", "Redis command on the port of --listen");
  expect_closed("-ERR Protocol error\r\n", "it is a Redis port");
}

TEST_F(Strangers, OfALaterLevelAreClosed) {
  auto frame = hello_;
  frame[3] = 9;
  expect_closed(frame, "uses feature level 9");
}

TEST_F(Strangers, WhoAnnounceTooMuchAreClosedBeforeTheySendIt) {
  const auto large = encode_frame(FrameType::client_hello, std::string(100'000, 'x'));
  expect_closed(std::string_view(large).substr(0, wire::kHeaderBytes),
                "a frame of 100000 bytes exceeds the limit of 320");
}

TEST_F(Strangers, WhoseBitsWereFlippedAreClosed) {
  auto frame = encode_frame(FrameType::request,
                            wire::encode(wire::ClientRequest{1, lock::Consistency::linearizable,
                                                             lock::Query(lock::GetStatus{"build"})}));
  frame.back() = static_cast<char>(frame.back() ^ 4);
  expect_closed(hello_ + frame, "checksum");
}

TEST_F(Strangers, WhoDoNotSayHelloFirstAreClosed) {
  expect_closed(encode_frame(FrameType::request, "x"), "first frame is not a hello");
}

TEST_F(Strangers, WhoSayNothingAreClosedAfterAWhile) {
  expect_closed("", "timed out waiting for a hello");
}

TEST_F(Strangers, WhoSayNothingAreOneLineTogether) {
  std::vector<std::unique_ptr<RawClient>> all;
  for (int i = 0; i < 8; ++i) all.push_back(std::make_unique<RawClient>(cluster_.endpoint(0)));
  for (const auto& stranger : all) EXPECT_TRUE(stranger->is_closed());
  EXPECT_TRUE(cluster_.lines().wait_for("timed out waiting for a hello"));
  // The second one tells how many more they were.
  EXPECT_LE(cluster_.lines().count("timed out waiting for a hello"), 2u);
}

TEST_F(Strangers, WhoseRequestCannotBeReadAreClosed) {
  expect_closed(hello_ + encode_frame(FrameType::request, "\xff\xff\xff"), "closed connection from 127.");
}

TEST_F(Strangers, WhoSendAPeersFrameAsClientsAreClosed) {
  expect_closed(hello_ + encode_frame(FrameType::peer, "x"), "unexpected frame type from a client");
}

TEST_F(Strangers, OfAnotherClusterAreClosed) {
  expect_closed(peer_hello(8, 2, 1), "another cluster");
}

TEST_F(Strangers, WhoMeantAnotherServerAreClosed) {
  expect_closed(peer_hello(7, 2, 3), "expected to reach server 3");
}

TEST_F(Strangers, WhoBearThisServersIdOrNoneAreClosed) {
  expect_closed(peer_hello(7, 1, 1), "claims server id 1, which is invalid or this server's own");
  expect_closed(peer_hello(7, 0, 1), "claims server id 0, which is invalid or this server's own");
}

TEST_F(Strangers, WhoAreNoMembersAndSayNoAddressAreClosed) {
  expect_closed(peer_hello(7, 4, 1, "nowhere"), "server 4: 'nowhere' has no port");
}

// A joining server can't know its leader's address by any other way.
TEST_F(Strangers, OfThisClusterAreAnsweredWhereTheySayThatTheyAre) {
  boost::asio::io_context io;
  auto acceptor = net::listen(io, cluster_.endpoint(8), false);
  ASSERT_TRUE(acceptor.ok());
  RawClient caller(cluster_.endpoint(0));
  caller.send(peer_hello(7, 4, 1) +
              encode_frame(FrameType::peer, wire::encode(raft::Message(raft::PreVote{raft::Term(1), {}}))));
  auto socket = acceptor->accept();
  wire::FrameReader reader;
  char bytes[1024];
  std::vector<wire::Frame> frames;
  // What was said before the connection was there has been dropped, as of any peer: say it again.
  while (frames.size() < 2) {
    caller.send(encode_frame(FrameType::peer, wire::encode(raft::Message(raft::PreVote{raft::Term(1), {}}))));
    reader.feed({bytes, socket.read_some(boost::asio::buffer(bytes))});
    while (auto frame = reader.next().value()) frames.push_back(*frame);
  }
  EXPECT_EQ(wire::decode_peer_hello(frames[0].payload)->to, base::NodeId(4));
  const auto answer = wire::decode_message(frames[1].payload, frames[1].level);
  ASSERT_TRUE(answer.ok()) << answer.error();
  EXPECT_EQ(std::string(raft::name_of(answer.value())).substr(0, 7), "PreVote");
}

TEST_F(Strangers, OfThisClusterAreBounded) {
  std::vector<std::unique_ptr<RawClient>> callers;
  for (std::uint64_t id = 4; id < 4 + peers::Peers::Limits{}.guests_max; ++id) {
    callers.push_back(std::make_unique<RawClient>(cluster_.endpoint(0)));
    callers.back()->send(peer_hello(7, id, 1));
    ASSERT_TRUE(cluster_.lines().wait_for("server " + std::to_string(id) + " connected from"));
  }
  expect_closed(peer_hello(7, 999, 1), "server 999: too many connections from servers that are not members");
}

TEST_F(Strangers, WhosePeerMessageCannotBeReadAreClosed) {
  expect_closed(peer_hello(7, 2, 1) + encode_frame(FrameType::peer, "\xff"), "closed connection from 127.");
}

TEST_F(Strangers, BeyondTheNumberOfClientsAreAnsweredInPassingOnly) {
  RawClient second(cluster_.endpoint(0)), third(cluster_.endpoint(0));
  for (auto* client : {&second, &third}) {
    client->say_hello();
    const auto hello = client->receive();
    ASSERT_TRUE(hello);
    EXPECT_EQ(wire::decode_server_hello(hello->payload)->is_full, client == &third);
  }
  EXPECT_TRUE(third.ask(lock::Query(lock::GetHealth{})));
  EXPECT_TRUE(third.ask(lock::Admin(lock::GetMetrics{})));
  EXPECT_FALSE(third.ask(open_session()));
  const auto wait = encode_frame(
      FrameType::request, wire::encode(wire::ClientRequest{1, lock::Consistency::linearizable,
                                                           lock::Query(lock::WaitStatus{"build", {}})}));
  expect_closed(hello_ + wait, "too many clients (2 connected)");
}

TEST_F(Strangers, AreToldThatAServerIsFull) {
  const auto knock = [&] { return net::probe_ports({net::to_string(cluster_.endpoint(0))}, {}, 5s).front(); };
  EXPECT_FALSE(knock().is_full);
  RawClient second(cluster_.endpoint(0));
  second.say_hello();
  ASSERT_TRUE(second.receive());
  EXPECT_EQ(knock().problem, "");
  EXPECT_TRUE(knock().is_full);
}

TEST_F(Strangers, BeyondTheNumberOfVisitorsMakeTheOldestLeave) {
  RawClient second(cluster_.endpoint(0));
  second.say_hello();
  ASSERT_TRUE(second.receive());
  std::vector<std::unique_ptr<RawClient>> visitors;
  for (int i = 0; i < 5; ++i) {
    visitors.push_back(std::make_unique<RawClient>(cluster_.endpoint(0)));
    visitors.back()->say_hello();
    ASSERT_TRUE(visitors.back()->receive());
  }
  EXPECT_TRUE(visitors.front()->is_closed());
  EXPECT_TRUE(visitors.back()->ask(lock::Query(lock::GetHealth{})));
}

TEST_F(Strangers, WhoDoNotReadTheirRepliesAreClosed) {
  RawClient stranger(cluster_.endpoint(0));
  stranger.say_hello();
  std::string requests;
  // More replies than any socket buffer takes: the server must give up, and not hoard them.
  for (std::uint64_t call = 1; call <= 200'000; ++call) {
    requests += encode_frame(FrameType::request,
                             wire::encode(wire::ClientRequest{call, lock::Consistency::linearizable,
                                                              lock::Query(lock::GetHealth{})}));
  }
  stranger.send(requests);
  EXPECT_TRUE(cluster_.lines().wait_for("is not reading its replies"));
  EXPECT_TRUE(neighbour_is_served());
}

TEST(LargeReplies, ArePostponedForAClientThatRequestsManyAtOnce) {
  Cluster cluster(1);
  ASSERT_TRUE(cluster.lines().wait_for("feature level is now " + std::to_string(base::kLevelNewest.value)));
  RawClient client(cluster.endpoint(0));
  client.say_hello();
  const auto session = base::get<lock::SessionOpened>(client.ask(open_session()).value()).session;
  const lock::PutKey put{"large", base::Bytes(std::string(500'000, 'x')), {}, {}};
  const lock::Sequenced write{session, lock::Sequence(1), {}, lock::Transaction{{}, {}, {put}}};
  ASSERT_STREQ(lock::name_of(client.ask(lock::Command(write)).value()), "committed");
  std::string requests;
  for (std::uint64_t call = 100; call < 164; ++call) {
    const wire::ClientRequest request{call, lock::Consistency::linearizable,
                                      lock::Query(lock::GetKeys{lock::only("large")})};
    requests += encode_frame(FrameType::request, wire::encode(request));
  }
  client.send(requests);
  for (int replies = 0; replies < 64; ++replies) ASSERT_TRUE(client.receive()) << replies;
}

// Each within its own bounds.
TEST(CrowdedMemory, IsKeptFreeOfWhoeverHoldsMostOfIt) {
  Cluster cluster(1, {.clients_held_bytes_max = 256u << 10});
  RawClient neighbour(cluster.endpoint(0));
  neighbour.say_hello();
  ASSERT_TRUE(neighbour.receive());
  const auto large = encode_frame(FrameType::request, std::string(200u << 10, 'x'));
  std::vector<std::unique_ptr<RawClient>> clients;
  for (int i = 0; i < 4; ++i) {
    clients.push_back(std::make_unique<RawClient>(cluster.endpoint(0)));
    clients.back()->say_hello();
    ASSERT_TRUE(clients.back()->receive());
    clients.back()->send(std::string_view(large).substr(0, 100u << 10));
  }
  EXPECT_TRUE(cluster.lines().wait_for("buffer limit exceeded"));
  EXPECT_TRUE(neighbour.ask(lock::Query(lock::GetHealth{})));
}

}  // namespace
}  // namespace testing_net

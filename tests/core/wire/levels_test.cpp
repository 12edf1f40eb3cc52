// The encoding at an earlier level equals what programs of that level produce.
#include <gtest/gtest.h>

#include "core/state/snapshot/message_codec.hpp"
#include "core/wire/peer/codec.hpp"

namespace wire {
namespace {

constexpr auto kFirst = base::kLevelFirst;
const base::Level kSecond(2);

TEST(Levels, AConfigurationOfTheFirstIsWhatItWas) {
  raft::SnapshotMeta meta;
  meta.configuration = raft::bootstrap(1, {"a:1"});
  const std::string as_released(
      "\0\0\0\x01\x01\x03"
      "a:1\0\x01\0\0\x01\x01",
      15);
  EXPECT_EQ(encode(meta), as_released);
  meta.configuration.level = kSecond;
  const auto raised = encode(meta);
  EXPECT_NE(raised, as_released);
  EXPECT_EQ(decode_snapshot_meta(raised).value(), meta);
}

TEST(Levels, AConfigurationOfALaterOneCannotBeReadEarlier) {
  auto members = raft::bootstrap(1, {"a:1"});
  members.level = kSecond;
  const raft::Message append =
      raft::Append{raft::Term(1), {}, {}, {{{raft::Index(1), raft::Term(1)}, {}, members}}};
  const auto bytes = encode(append);
  EXPECT_TRUE(decode_message(bytes).ok());
  EXPECT_FALSE(decode_message(bytes, kFirst).ok());
}

TEST(Levels, ARequestDeterminesTheLevelThatItNeeds) {
  EXPECT_EQ(level_needed(lock::Admin(lock::GetMembers{})), kFirst);
  EXPECT_EQ(level_needed(lock::Command(lock::KeepAlive{lock::SessionId(1)})), kFirst);
  EXPECT_EQ(level_needed(lock::Admin(lock::RaiseLevel{})), kSecond);
  EXPECT_EQ(level_needed(lock::Query(lock::GetBackup{})), kSecond);
  // A leader that does not know the field still lets the server join.
  EXPECT_EQ(level_needed(lock::Admin(lock::AddMember{.address = "a:1", .newest = kSecond})), kFirst);
}

TEST(Levels, WhatAnOlderProgramDoesNotKnowIsLeftOut) {
  lock::Members members;
  members.level = kSecond;
  members.level_held_by = {base::NodeId(1)};
  const ServerReply reply{1, members};
  EXPECT_EQ(decode_reply(encode(reply, kSecond), kSecond).value(), reply);
  EXPECT_EQ(decode_reply(encode(reply, kFirst), kFirst).value(), (ServerReply{1, lock::Members{}}));
}

// A cluster at the first level continues to serve authenticated clients.
TEST(Levels, TheCallerIsLeftOutAtTheFirst) {
  const lock::Command named(lock::KeepAlive{lock::SessionId(1), {"alice", {}}});
  const lock::Command nameless(lock::KeepAlive{lock::SessionId(1)});
  EXPECT_EQ(level_needed(named), kFirst);
  EXPECT_EQ(encode(lock::kMessageCodec, std::vector{named}, kFirst),
            encode(lock::kMessageCodec, std::vector{nameless}, kFirst));
  EXPECT_EQ(
      decode_commands(lock::kMessageCodec, encode(lock::kMessageCodec, std::vector{named}, kSecond), kSecond)
          .value(),
      std::vector{named});
}

TEST(Levels, ARequestOfALaterOneIsUnknown) {
  const ClientRequest request{.call = 1, .request = lock::Admin(lock::RaiseLevel{})};
  EXPECT_FALSE(decode_request(encode(request), kFirst).ok());
}

// A reader ignores the fields that a later version appends.
TEST(Levels, AServersHelloMayBeLonger) {
  const ServerHello hello{
      base::ClusterId(7), base::NodeId(3), base::Level(9), true, true, "1.0", {"a:1"}, true};
  EXPECT_EQ(decode_server_hello(encode(hello) + "more").value(), hello);
  EXPECT_FALSE(decode_server_hello("x").ok());
}

TEST(Levels, AServerBelowTheBaselineIsRefusedWithTheUpgradeStep) {
  ServerHello hello;
  hello.cluster = base::ClusterId(7);
  hello.node = base::NodeId(3);
  for (; hello.newest < base::kLevelBaseline; hello.newest = hello.newest.next()) {
    // The first release sends an empty hello.
    const auto read = decode_server_hello(hello.newest == kFirst ? "" : encode(hello));
    ASSERT_FALSE(read.ok());
    EXPECT_EQ(read.failure().code, base::ErrorCode::too_old);
    EXPECT_NE(read.error().find("stop all servers"), std::string::npos);
  }
  EXPECT_EQ(decode_server_hello(encode(hello)).value(), hello);
}

TEST(Levels, AServerMaySendAPeerItsIncarnation) {
  PeerHello hello{base::ClusterId(7), base::NodeId(3), base::NodeId(1), "a:1"};
  const auto short_one = encode(hello);
  EXPECT_EQ(decode_peer_hello(short_one).value(), hello);
  hello.incarnation = 300;
  const auto long_one = encode(hello);
  EXPECT_EQ(decode_peer_hello(long_one).value(), hello);
  EXPECT_TRUE(long_one.starts_with(short_one)) << "83c91c0 reads that, and nothing behind it";
  EXPECT_FALSE(decode_peer_hello(short_one + '\0').ok());
  EXPECT_FALSE(decode_peer_hello(long_one + "x").ok());
  EXPECT_FALSE(decode_peer_hello(short_one.substr(1)).ok());
}

TEST(Levels, AClientsHelloMayBeLongerOrEmpty) {
  const ClientHello hello{"a key"};
  EXPECT_EQ(decode_client_hello(encode(hello) + "more").value(), hello);
  EXPECT_EQ(decode_client_hello("").value(), ClientHello{});
  EXPECT_EQ(encode(ClientHello{}), "") << "83c91c0 closes on anything else";
  EXPECT_FALSE(decode_client_hello("\x09").ok());
}

}  // namespace
}  // namespace wire

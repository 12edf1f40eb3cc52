// Generates the message tables and the example of protocol.md from the field lists and the codec.
#include <gtest/gtest.h>

#include "core/base/hex.hpp"
#include "core/wire/frame.hpp"
#include "core/wire/peer/codec.hpp"
#include "core/wire/peer/relay.hpp"
#include "core/wire/peer/report.hpp"
#include "tests/reference/schema.hpp"

namespace reference {
namespace {

using wire::FrameType;

Table frame_types() {
  Table table{{"Type", "Name", "Sender", "Payload"}};
  // The reader rejects an unknown type as soon as it has that byte.
  for (char type = 1;; ++type) {
    wire::FrameReader reader;
    reader.feed(std::string("LKD\1") + type);
    if (!reader.next().ok()) return table;
    table.rows.push_back({std::to_string(type)});
  }
}

std::string hex_bytes(std::string_view bytes) {
  std::string text;
  for (std::size_t i = 0; i < bytes.size(); ++i) {
    if (i > 0) text += i % 24 == 0 ? "\n           " : " ";
    text += base::hex(static_cast<unsigned char>(bytes[i])).substr(14);
  }
  return text;
}

std::string dump(const std::string& title, FrameType type, const std::string& payload) {
  const auto header = wire::encode_frame(type, payload).substr(0, wire::kHeaderBytes);
  return title + "\n  header   " + hex_bytes(header) + "\n" +
         (payload.empty() ? "" : "  payload  " + hex_bytes(payload) + "\n");
}

std::string example_exchange() {
  using namespace lock;
  std::string text;
  std::uint64_t call = 0;
  const auto request = [&](const std::string& title, const Command& command) {
    text += "\n" + dump("client: " + title, FrameType::request,
                        wire::encode(wire::ClientRequest{.call = ++call, .request = command}));
  };
  const auto reply = [&](const std::string& title, const Reply& message) {
    text += dump("server: " + title, FrameType::reply, wire::encode(wire::ServerReply{call, message}));
  };
  const SessionId session(7);
  const Token token(42);
  const Lease lease{{1'000}, {11'000}};
  const wire::ServerHello hello{.cluster = base::ClusterId(5),
                                .node = NodeId(1),
                                .newest = base::kLevelNewest,
                                .version = "0.8.0",
                                .members = {"a:7101"},
                                .is_lone = true};

  text +=
      dump("client: hello without an access key", FrameType::client_hello, wire::encode(wire::ClientHello{}));
  text += dump(R"(server: hello, cluster 5, server 1, version "0.8.0", members ["a:7101"])",
               FrameType::server_hello, wire::encode(hello));
  request(R"(call 1, OpenSession, ttl 10 s, who "me")", OpenSession{Millis(10'000), "me"});
  reply("SessionOpened, session 7, lease from 1000 to 11000", SessionOpened{session, lease});
  request(R"(call 2, session 7, sequence 1, Acquire "db", exclusive, wait)",
          Sequenced{session, Sequence(1), Sequence(0), Acquire{{{"db"}}, true, std::nullopt, ""}});
  reply("Granted, token 42", Granted{token, {{1'002}, lease.end}});
  return text;
}

TEST(Reference, DescribesEveryMessageOfTheProtocol) {
  Page page("protocol.md");
  Schema schema(page);
  schema.describe<lock::Mode>("Mode");
  schema.describe<lock::Queueing>("Queueing");
  schema.describe<lock::KeyWrite>("KeyWrite");
  schema.describe<lock::PolicyChange>("PolicyChange");
  schema.describe<lock::MapChange>("MapChange");
  schema.describe<lock::Operation>("Operation");
  schema.describe<lock::Admin>("Admin");
  schema.describe<lock::Command>("Command");
  schema.describe<lock::Query>("Query");
  schema.describe<lock::Request>("Request");
  schema.describe<lock::Reply>("Reply");
  schema.describe_structs("structs");
  schema.add<wire::ClientHello>();
  schema.add<wire::ServerHello>();
  schema.add<wire::ClientRequest>();
  schema.add<wire::ServerReply>();
  schema.describe_structs("payloads");

  schema.describe<raft::Payload>("raft.Payload");
  schema.describe<raft::Message>("raft.Message");
  schema.describe<decltype(wire::RelayMessage::what)>("Relay");
  schema.add<wire::PeerHello>();
  schema.add<wire::RelayMessage>();
  schema.add<wire::Report>();
  schema.describe_structs("peer-structs");

  page.fill("frames", frame_types());
  page.fill("example", block(example_exchange()));
  page.check();
}

}  // namespace
}  // namespace reference

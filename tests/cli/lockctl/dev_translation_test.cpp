// Tests that the relay replaces the addresses in what a server sends to a named client, and nothing else.
#include <gtest/gtest.h>

#include "cli/lockctl/dev/relay/translation.hpp"
#include "core/wire/codec.hpp"
#include "core/wire/frame.hpp"

namespace dev_translation_test {
namespace {

constexpr const char* kShared = "127.0.0.1:7101";
constexpr const char* kOwn = "127.0.0.1:20000";

// Expects the same result however the stream is divided.
void expect_translation(std::unique_ptr<lockctl::Translation> (*make)(), const std::string& sent,
                        const std::string& expected) {
  for (const std::size_t size : {std::size_t{1}, std::size_t{7}, sent.size()}) {
    const auto translation = make();
    std::string received;
    for (std::size_t at = 0; at < sent.size(); at += size) {
      auto part = sent.substr(at, size);
      ASSERT_TRUE(translation->translate({{kShared, kOwn}}, part));
      received += part;
    }
    EXPECT_EQ(received, expected) << "in parts of " << size;
  }
}

std::string native_stream(const std::string& address) {
  wire::ServerHello hello;
  hello.newest = base::kLevelNewest;
  hello.members = {address, "127.0.0.1:7102"};
  hello.address = address;
  auto stream = wire::encode_frame(wire::FrameType::server_hello, wire::encode(hello), base::kLevelFirst);
  wire::ServerReply message;
  message.location = lock::Location{{}, address, 1};
  lock::Health health;
  health.members = hello.members;
  for (const auto& reply : {lock::Reply(lock::NotLeader{address}), lock::Reply(health)}) {
    message.reply = reply;
    stream += wire::encode_frame(wire::FrameType::reply, wire::encode(message, base::kLevelNewest));
  }
  return stream;
}

std::string redis_array(std::initializer_list<std::string> strings) {
  auto text = "*" + std::to_string(strings.size()) + "\r\n";
  for (const auto& one : strings) text += "$" + std::to_string(one.size()) + "\r\n" + one + "\r\n";
  return text;
}

std::string sentinel_stream(const std::string& port) {
  return redis_array({"127.0.0.1", port}) +
         redis_array({"name", "127.0.0.1:" + port, "ip", "127.0.0.1", "port", port}) +
         redis_array({"message", "+switch-master", "lockd 127.0.0.1 7102 127.0.0.1 " + port});
}

TEST(RelayTranslation, ReplacesTheAddressesOfTheNativeProtocol) {
  expect_translation(lockctl::make_native_translation, native_stream(kShared), native_stream(kOwn));
}

TEST(RelayTranslation, RefusesAStreamThatIsNotNative) {
  std::string bytes(100, 'x');
  EXPECT_FALSE(lockctl::make_native_translation()->translate({}, bytes));
}

TEST(RelayTranslation, ReplacesTheAddressesOfSentinel) {
  expect_translation(lockctl::make_redis_translation, sentinel_stream("7101"), sentinel_stream("20000"));
}

TEST(RelayTranslation, KeepsOtherRedisValues) {
  const auto values = ":7101\r\n$-1\r\n+OK\r\n" +
                      redis_array({"7101", kShared, sentinel_stream("7101"), std::string(2000, '$'), "7101"});
  expect_translation(lockctl::make_redis_translation, values, values);
}

}  // namespace
}  // namespace dev_translation_test

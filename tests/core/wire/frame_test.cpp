#include "core/wire/frame.hpp"

#include <gtest/gtest.h>
#include <rapidcheck.h>
#include <utility>
#include <vector>

#include "core/base/check.hpp"

namespace wire {
namespace {

using Content = std::pair<FrameType, std::string>;

rc::Gen<Content> any_content() {
  return rc::gen::pair(
      rc::gen::map(rc::gen::inRange(1, 7), [](int type) { return static_cast<FrameType>(type); }),
      rc::gen::arbitrary<std::string>());
}

// What the reader makes of a stream that arrives all at once; nothing where it refuses it.
std::optional<std::vector<Content>> read_all(FrameReader& reader) {
  std::vector<Content> read;
  for (;;) {
    auto next = reader.next();
    if (!next.ok()) return std::nullopt;
    if (!next.value()) return read;
    read.emplace_back(next.value()->type, next.value()->payload);
  }
}

std::string error_for(const std::string& bytes, std::size_t payload_max = kPayloadBytesMax) {
  FrameReader reader(payload_max);
  reader.feed(bytes);
  const auto next = reader.next();
  return next.ok() ? "" : next.error();
}

TEST(FrameReader, CutsTheSameFramesHoweverTheStreamIsSplit) {
  EXPECT_TRUE(rc::check([] {
    const auto contents = *rc::gen::container<std::vector<Content>>(any_content());
    std::string stream;
    for (const auto& [type, payload] : contents) stream += encode_frame(type, payload);

    FrameReader reader;
    std::vector<Content> read;
    for (std::size_t at = 0; at < stream.size();) {
      const auto piece = std::min(*rc::gen::inRange<std::size_t>(1, 40), stream.size() - at);
      reader.feed(std::string_view(stream).substr(at, piece));
      at += piece;
      const auto cut = read_all(reader);
      RC_ASSERT(cut.has_value());
      read.insert(read.end(), cut->begin(), cut->end());
    }
    RC_ASSERT(read == contents);
    RC_ASSERT(reader.buffered() == 0u);
  }));
}

TEST(FrameReader, HandsOutNothingOfAFrameThatIsNotWhole) {
  const auto frame = encode_frame(FrameType::peer, "payload");
  for (std::size_t n = 0; n < frame.size(); ++n) {
    FrameReader reader;
    reader.feed(std::string_view(frame).substr(0, n));
    EXPECT_EQ(read_all(reader), std::vector<Content>());
    EXPECT_EQ(reader.buffered(), n);
  }
}

TEST(FrameReader, NeverHandsOutAFrameWithOneBitFlipped) {
  EXPECT_TRUE(rc::check([] {
    const auto [type, payload] = *any_content();
    const auto frame = encode_frame(type, payload);
    for (std::size_t bit = 0; bit < frame.size() * 8; ++bit) {
      auto damaged = frame;
      damaged[bit / 8] = static_cast<char>(damaged[bit / 8] ^ (1 << bit % 8));
      FrameReader reader;
      reader.feed(damaged);
      const auto next = reader.next();
      const bool handed_out = next.ok() && next.value().has_value();
      RC_ASSERT(!handed_out);
    }
  }));
}

TEST(FrameReader, StaysBrokenAfterAnError) {
  FrameReader reader;
  reader.feed("GET / HTTP/1.1\r\n");
  EXPECT_FALSE(reader.next().ok());
  reader.feed(encode_frame(FrameType::request, "x"));
  EXPECT_FALSE(reader.next().ok());
}

TEST(FrameReader, KnowsAStrangerByTheFirstByte) {
  EXPECT_EQ(error_for("G"), "not a lockd connection");
  EXPECT_EQ(error_for("LKE"), "not a lockd connection");
  EXPECT_EQ(error_for("LK"), "");
}

TEST(FrameReader, NamesTheLevelThatItDoesNotKnow) {
  EXPECT_EQ(error_for("LKD\x09"), "the remote end uses feature level 9, but this version supports 1 to 7");
  EXPECT_EQ(error_for("LKD\x02"), "");
  FrameReader old(kPayloadBytesMax, base::kLevelFirst);
  old.feed("LKD\x02");
  EXPECT_FALSE(old.next().ok());
}

TEST(FrameReader, TellsTheLevelOfAFrameAndHellosAreOfTheFirst) {
  FrameReader reader;
  reader.feed(encode_frame(FrameType::request, "x", base::kLevelFirst) +
              encode_frame(FrameType::request, "x", base::kLevelNewest) +
              encode_frame(FrameType::server_hello, "x", base::kLevelNewest));
  EXPECT_EQ(reader.next().value()->level, base::kLevelFirst);
  EXPECT_EQ(reader.next().value()->level, base::kLevelNewest);
  EXPECT_EQ(reader.next().value()->level, base::kLevelFirst);
}

TEST(FrameReader, RefusesAnUnknownType) {
  EXPECT_EQ(error_for(std::string("LKD\x01\x00", 5)), "unknown frame type 0");
  EXPECT_EQ(error_for("LKD\x01\x0C"), "unknown frame type 12");
}

TEST(FrameReader, SaysThatAFrameWasDamaged) {
  auto frame = encode_frame(FrameType::request, "hello");
  frame.back() ^= 1;
  EXPECT_EQ(error_for(frame), "checksum mismatch in a frame of 5 bytes");
}

TEST(FrameReader, RefusesAFrameThatIsTooLongBeforeItsPayloadArrives) {
  const auto header = encode_frame(FrameType::request, std::string(101, 'x')).substr(0, 9);
  EXPECT_EQ(error_for(header, 100), "a frame of 101 bytes exceeds the limit of 100");
  EXPECT_EQ(error_for(header, 101), "");
}

TEST(FrameReader, LimitsThePayloadFromTheNextFrameOn) {
  FrameReader reader(100);
  reader.feed(encode_frame(FrameType::peer_hello, std::string(100, 'x')));
  reader.feed(encode_frame(FrameType::peer, std::string(1000, 'y')));
  ASSERT_TRUE(reader.next().ok());
  reader.limit_payload(1000);
  const auto next = reader.next();
  ASSERT_TRUE(next.ok() && next.value());
  EXPECT_EQ(next.value()->payload, std::string(1000, 'y'));
}

TEST(FrameReader, KeepsNoMoreThanTwiceWhatIsUnread) {
  const auto frame = encode_frame(FrameType::peer, std::string(1000, 'x'));
  FrameReader reader;
  for (int i = 0; i < 1000; ++i) {
    reader.feed(frame);
    ASSERT_TRUE(reader.next().value());
    ASSERT_EQ(reader.buffered(), 0u);
  }
}

TEST(EncodeFrame, RefusesAPayloadThatNobodyWouldRead) {
  EXPECT_THROW(encode_frame(FrameType::peer, std::string(kMessageBytesMax + 1, 'x')), base::CheckFailed);
}

TEST(Fragments, AreJoinedIntoTheMessageThatWasSent) {
  for (const std::size_t size : {kPayloadBytesMax, kPayloadBytesMax + 1, 2 * kPayloadBytesMax + 7}) {
    std::string payload(size, 'x');
    for (std::size_t at = 0; at < size; at += 4'099) payload[at] = static_cast<char>(at);
    const auto bytes = encode_frame(FrameType::group, payload) + encode_frame(FrameType::peer, "next");
    FrameReader reader;
    reader.feed(std::string_view(bytes).substr(0, size));
    EXPECT_FALSE(reader.next().value());
    reader.feed(std::string_view(bytes).substr(size));
    const auto whole = reader.next().value().value();
    EXPECT_TRUE(whole.type == FrameType::group && whole.payload == payload) << size;
    EXPECT_EQ(reader.next().value().value().payload, "next");
  }
}

TEST(Fragments, AreRefusedPastTheLimitOfTheReaderAndWhenTheyAreShort) {
  const auto bytes = encode_frame(FrameType::peer, std::string(kPayloadBytesMax + 2, 'x'));
  EXPECT_EQ(error_for(bytes, kPayloadBytesMax + 1), "a message exceeds the limit of 8388609 bytes");
  EXPECT_EQ(error_for(bytes, kClientPayloadBytesMax), "a frame of 8388608 bytes exceeds the limit of 655360");
  EXPECT_EQ(error_for(encode_frame(FrameType::fragment, "")),
            "a fragment must be a full-size frame");
}

}  // namespace
}  // namespace wire

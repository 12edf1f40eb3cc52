// Frames: what a connection carries. Every frame says the level at which its payload is encoded, hellos
// always the first, so that a stranger is told apart at the first frame.
//
//   magic "LKD" (3)  level (1)  type (1)  length (4, little-endian)  crc32c (4, of type, length and
//   payload)  payload
//
// A longer message than kPayloadBytesMax is sent as full `fragment` frames, followed by one
// frame of the message's own type with the remainder.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "core/base/id.hpp"
#include "core/base/level.hpp"
#include "core/base/result.hpp"

namespace wire {

constexpr std::size_t kHeaderBytes = 13;
// Of one frame.
constexpr std::size_t kPayloadBytesMax = 8u << 20;
// Of all fragments of a message. Only the map of a cluster, or a move that 0.2.0 began, needs more than a frame.
constexpr std::size_t kMessageBytesMax = 512u << 20;
// Of a client's: more than a log entry takes, so that whatever the bounds of the locks allow can be asked for.
constexpr std::size_t kClientPayloadBytesMax = 640u << 10;

enum class FrameType : std::uint8_t {
  peer_hello = 1,
  client_hello = 2,
  server_hello = 3,
  peer = 4,
  request = 5,
  reply = 6,
  relay = 7,   // between servers
  group = 8,   // likewise: a peer frame of a group but the first, as in_group() makes it
  alive = 9,   // likewise, usually empty: what is to be known of a server whose groups rest
  report = 10,  // likewise
  fragment = 11  // FrameReader never returns one
};

// An `alive` frame with this payload reports that the receiver's data is arriving slowly.
constexpr std::string_view kBacklogNotice = "b";

struct Frame {
  FrameType type;
  std::string payload;
  base::Level level = base::kLevelFirst;
};

// Returns one frame, or several in a row. Requires at most kMessageBytesMax bytes.
std::string encode_frame(FrameType type, std::string_view payload, base::Level level = base::kLevelNewest,
                         std::size_t fragment_bytes = kPayloadBytesMax);

// Between two replicas of a group but the first.
struct GroupFrame {
  base::GroupId group;
  base::NodeId from;
  base::NodeId to;
  std::string_view message;  // as the payload of a peer frame
};
std::string in_group(const GroupFrame& frame);
// It points into `payload`.
base::Result<GroupFrame> out_of_group(std::string_view payload);

// Of a whole frame.
base::Level level_of_frame(std::string_view frame);
FrameType type_of_frame(std::string_view frame);

// Cuts a stream of bytes into frames. After an error it stays in error: close the connection.
class FrameReader {
 public:
  // `payload_max`: of all fragments of a message together. `newest`: the highest level that this end knows.
  // `fragment_bytes`: what the sender passes to encode_frame().
  explicit FrameReader(std::size_t payload_max = kMessageBytesMax, base::Level newest = base::kLevelNewest,
                       std::size_t fragment_bytes = kPayloadBytesMax)
      : payload_max_(payload_max), newest_(newest), fragment_bytes_(fragment_bytes) {}

  void feed(std::string_view bytes);
  // From the next frame on: a stranger may say less than a peer.
  void limit_payload(std::size_t payload_max) { payload_max_ = payload_max; }
  // A frame; nothing when more bytes are needed; an error for bytes that can't be ours (magic, level, type,
  // length, checksum), saying which.
  base::Result<std::optional<Frame>> next();
  std::size_t buffered() const { return buffer_.size() - consumed_; }
  std::size_t memory() const { return buffer_.capacity() + fragments_.capacity(); }

 private:
  // What is wrong with the part of the next header that is there; said before its payload is waited for.
  std::optional<std::string> flaw() const;
  base::Result<std::optional<Frame>> next_frame();

  std::size_t payload_max_;
  base::Level newest_;
  std::size_t fragment_bytes_;
  std::string buffer_;
  std::size_t consumed_ = 0;
  std::string fragments_;  // of the message that is arriving
  std::optional<std::string> broken_;
};

}  // namespace wire

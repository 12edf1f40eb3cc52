#include "core/wire/frame.hpp"

#include <algorithm>
#include <cstring>
#include <limits>
#include <utility>

#include "core/base/bytes.hpp"
#include "core/base/check.hpp"

namespace wire {
namespace {

constexpr std::string_view kMagic = "LKD";
constexpr std::size_t kLevelAt = 3, kTypeAt = 4, kLengthAt = 5, kChecksumAt = 9;
// Type and length, which the checksum covers together with the payload.
constexpr std::size_t kCoveredBytes = kChecksumAt - kTypeAt;

bool is_hello(FrameType type) {
  return type == FrameType::peer_hello || type == FrameType::client_hello || type == FrameType::server_hello;
}

bool is_known(std::uint8_t type) {
  return type >= static_cast<std::uint8_t>(FrameType::peer_hello) &&
         type <= static_cast<std::uint8_t>(FrameType::fragment);
}

// Overwrites the checksum field and the last byte of the length with a copy of type and length, so that the
// covered bytes are contiguous, and then restores that byte. From level 3 the sum depends on the level too,
// because one flipped bit turns 3 into 1 or 2.
std::uint32_t checksum(char* header, std::size_t payload_bytes, base::Level level) {
  char* covered = header + kHeaderBytes - kCoveredBytes;
  const char last_of_length = *covered;
  std::memmove(covered, header + kTypeAt, kCoveredBytes);
  const auto sum = base::crc32c({covered, kCoveredBytes + payload_bytes});
  *covered = last_of_length;
  return sum ^ static_cast<std::uint32_t>(level >= base::kLevelThird ? level.value : 0);
}

constexpr std::size_t kIdleBufferBytesMax = 16u << 10;

void put_u32(char* bytes, std::uint32_t value) {
  for (int i = 0; i < 4; ++i) bytes[i] = static_cast<char>(value >> (8 * i));
}

std::uint32_t u32_at(const char* bytes) {
  return base::Decoder({bytes, 4}).u32_fixed();
}

std::string one_frame(FrameType type, std::string_view payload, base::Level level) {
  if (is_hello(type)) level = base::kLevelFirst;
  std::string frame;
  frame.reserve(kHeaderBytes + payload.size());
  frame.append(kMagic).append(kHeaderBytes - kMagic.size(), '\0').append(payload);
  char* header = frame.data();
  header[kLevelAt] = static_cast<char>(level.value);
  header[kTypeAt] = static_cast<char>(type);
  put_u32(header + kLengthAt, static_cast<std::uint32_t>(payload.size()));
  put_u32(header + kChecksumAt, checksum(header, payload.size(), level));
  return frame;
}

}  // namespace

std::string encode_frame(FrameType type, std::string_view payload, base::Level level,
                         std::size_t fragment_bytes) {
  CHECK(payload.size() <= kMessageBytesMax);
  if (payload.size() <= fragment_bytes) return one_frame(type, payload, level);
  std::string frames;
  for (; payload.size() > fragment_bytes; payload.remove_prefix(fragment_bytes))
    frames += one_frame(FrameType::fragment, payload.substr(0, fragment_bytes), level);
  frames += one_frame(type, payload, level);
  return frames;
}

std::string in_group(const GroupFrame& frame) {
  std::string bytes;
  base::Encoder out(bytes);
  out.varint(frame.group.value);
  out.varint(frame.from.value);
  out.varint(frame.to.value);
  bytes.append(frame.message);
  return bytes;
}

base::Result<GroupFrame> out_of_group(std::string_view payload) {
  base::Decoder in(payload);
  const base::GroupId group(in.varint());
  const base::NodeId from(in.varint());
  const base::NodeId to(in.varint());
  if (!in.ok() || !group || from.value > std::numeric_limits<std::uint32_t>::max())
    return base::Error{"cannot decode a group frame"};
  return GroupFrame{group, from, to, in.rest()};
}

base::Level level_of_frame(std::string_view frame) {
  CHECK(frame.size() >= kHeaderBytes);
  return base::Level(static_cast<std::uint8_t>(frame[kLevelAt]));
}

FrameType type_of_frame(std::string_view frame) {
  CHECK(frame.size() >= kHeaderBytes);
  return static_cast<FrameType>(frame[kTypeAt]);
}

void FrameReader::feed(std::string_view bytes) {
  if (broken_) return;
  // Moves at most as much as was consumed since the last time, so every byte is moved a bounded number of
  // times.
  if (consumed_ > 0 && consumed_ >= buffer_.size() - consumed_) {
    buffer_.erase(0, consumed_);
    consumed_ = 0;
  }
  buffer_.append(bytes);
}

base::Result<std::optional<Frame>> FrameReader::next() {
  for (;;) {
    auto read = next_frame();
    if (!read.ok() || !read.value()) return read;
    Frame& frame = *read.value();
    if (frame.type != FrameType::fragment && fragments_.empty()) return read;
    fragments_ += frame.payload;
    if (frame.type == FrameType::fragment) continue;
    frame.payload = std::exchange(fragments_, {});
    return read;
  }
}

base::Result<std::optional<Frame>> FrameReader::next_frame() {
  if (!broken_) broken_ = flaw();
  if (broken_) return base::Error{*broken_};
  // Many idle connections must not each keep the memory of a large message.
  if (buffered() == 0 && buffer_.capacity() > kIdleBufferBytesMax) {
    std::string().swap(buffer_);
    consumed_ = 0;
  }
  if (buffered() < kHeaderBytes) return std::optional<Frame>();
  char* header = buffer_.data() + consumed_;
  const std::size_t length = u32_at(header + kLengthAt);
  if (buffered() - kHeaderBytes < length) return std::optional<Frame>();

  const auto type = static_cast<FrameType>(header[kTypeAt]);
  const base::Level level(static_cast<std::uint8_t>(header[kLevelAt]));
  const auto expected = u32_at(header + kChecksumAt);
  if (checksum(header, length, level) != expected) {
    broken_ = "checksum mismatch in a frame of " + std::to_string(length) + " bytes";
    return base::Error{*broken_};
  }
  Frame frame{type, std::string(header + kHeaderBytes, length), level};
  consumed_ += kHeaderBytes + length;
  return std::optional<Frame>(std::move(frame));
}

std::optional<std::string> FrameReader::flaw() const {
  const std::string_view header = std::string_view(buffer_).substr(consumed_, kHeaderBytes);
  if (header.substr(0, kMagic.size()) != kMagic.substr(0, header.size())) return "not a lockd connection";
  if (header.size() <= kLevelAt) return std::nullopt;
  const base::Level level(static_cast<std::uint8_t>(header[kLevelAt]));
  if (level < base::kLevelFirst || level > newest_) {
    return "the remote end uses feature level " + std::to_string(level.value) +
           ", but this version supports 1 to " + std::to_string(newest_.value);
  }
  if (header.size() <= kTypeAt) return std::nullopt;
  if (const auto type = static_cast<std::uint8_t>(header[kTypeAt]); !is_known(type)) {
    return "unknown frame type " + std::to_string(type);
  } else if (is_hello(static_cast<FrameType>(type)) && level != base::kLevelFirst) {
    return "a hello must use feature level 1, not " + std::to_string(level.value);
  }
  if (header.size() < kChecksumAt) return std::nullopt;
  const std::size_t length = u32_at(header.data() + kLengthAt);
  if (const auto most = std::min(payload_max_, kPayloadBytesMax); length > most)
    return "a frame of " + std::to_string(length) + " bytes exceeds the limit of " + std::to_string(most);
  if (fragments_.size() + length > payload_max_)
    return "a message exceeds the limit of " + std::to_string(payload_max_) + " bytes";
  if (static_cast<FrameType>(header[kTypeAt]) == FrameType::fragment && length != fragment_bytes_)
    return "a fragment must be a full-size frame";
  return std::nullopt;
}

}  // namespace wire

// Fuzzes the bytes after a full fragment frame. The message that FrameReader returns begins with the
// fragment's payload.
#include "core/wire/frame.hpp"
#include "tests/fuzz/targets.hpp"

namespace fuzz {
namespace {

// A server allows kMessageBytesMax, which would take 64 fragments for each input.
constexpr std::size_t kRemainderBytesMax = 4'096;

const wire::FrameReader& reader_after_fragment() {
  static const auto reader = [] {
    wire::FrameReader made(wire::kPayloadBytesMax + kRemainderBytesMax);
    made.feed(wire::encode_frame(wire::FrameType::fragment, std::string(wire::kPayloadBytesMax, 'f')));
    CHECK(!made.next().value());
    // This drops the bytes that were consumed.
    made.feed({});
    return made;
  }();
  return reader;
}

bool after_fragment(std::string_view bytes) {
  auto reader = reader_after_fragment();
  reader.feed(bytes);
  const auto next = reader.next();
  if (!next.ok()) CHECK(!reader.next().ok());
  if (!next.ok() || !next.value()) return false;
  const auto& message = *next.value();
  CHECK(message.type != wire::FrameType::fragment && message.payload.starts_with('f'));
  const auto remainder = std::string_view(message.payload).substr(wire::kPayloadBytesMax);
  CHECK(bytes.starts_with(wire::encode_frame(message.type, remainder, message.level)));
  return true;
}

std::string last_frame(std::size_t bytes) {
  return wire::encode_frame(wire::FrameType::report, repeat("r", bytes));
}

Inputs fragment_samples() {
  return {last_frame(0), last_frame(3) + last_frame(1),
          wire::encode_frame(wire::FrameType::fragment, "short")};
}

const Registration kFragmentTarget({
    {.name = "fragments",
     .run = after_fragment,
     .samples = fragment_samples,
     .limits = {{"bytes after the fragment", kRemainderBytesMax, last_frame}},
     .cost = 400},
});

}  // namespace
}  // namespace fuzz

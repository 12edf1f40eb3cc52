// Decodes the chunked transfer coding (RFC 9112 §7.1). Beast 1.81 aborts on some bodies that are split at the
// wrong byte, so this decoder keeps its state between any two bytes.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

namespace net::http {

class ChunkedBody {
 public:
  enum class Progress : std::uint8_t { incomplete, complete, invalid, body_too_large, metadata_too_large };

  // Metadata is the chunk extensions and the trailer fields together. It is discarded.
  ChunkedBody(std::size_t body_bytes_max, std::size_t metadata_bytes_max)
      : body_bytes_max_(body_bytes_max), metadata_bytes_left_(metadata_bytes_max) {}

  // Consumes `input` up to the end of the body, and appends the data to `body`. Requires that every earlier
  // call returned `incomplete`, and had the same `body`.
  Progress decode(std::string_view& input, std::string& body);

 private:
  enum class State : std::uint8_t { size, after_size, extension, data, trailer_start, trailer, end };

  Progress on_size(char c, std::size_t body_bytes);
  Progress on_metadata(char c);
  Progress end_line(State next);
  Progress end_size_line() { return end_line(chunk_bytes_left_ > 0 ? State::data : State::trailer_start); }
  Progress on_framing(char c, std::size_t body_bytes);

  std::size_t body_bytes_max_;
  std::size_t metadata_bytes_left_;
  std::uint64_t chunk_bytes_left_ = 0;
  std::size_t size_digits_ = 0;
  State state_ = State::size;
  bool expects_line_feed_ = false;  // `state_` applies after it
};

}  // namespace net::http

#include "net/http/chunked_body.hpp"

#include <algorithm>
#include <charconv>
#include <utility>

namespace net::http {

namespace {

// This limits leading zeros.
constexpr std::size_t kSizeDigitsMax = 16;

}  // namespace

ChunkedBody::Progress ChunkedBody::decode(std::string_view& input, std::string& body) {
  auto progress = Progress::incomplete;
  while (progress == Progress::incomplete && !input.empty()) {
    std::size_t taken = 1;
    if (state_ == State::data && !expects_line_feed_ && chunk_bytes_left_ > 0) {
      taken = std::min<std::uint64_t>(chunk_bytes_left_, input.size());
      body += input.substr(0, taken);
      chunk_bytes_left_ -= taken;
    } else {
      progress = on_framing(input.front(), body.size());
    }
    input.remove_prefix(taken);
  }
  return progress;
}

// Only CRLF ends a line. A proxy that reads a bare CR or LF differently would see another end of the body.
ChunkedBody::Progress ChunkedBody::on_framing(char c, std::size_t body_bytes) {
  if (std::exchange(expects_line_feed_, false)) {
    if (c != '\n') return Progress::invalid;
    return state_ == State::end ? Progress::complete : Progress::incomplete;
  }
  switch (state_) {
    case State::size:
      return on_size(c, body_bytes);
    case State::after_size:
      if (c == '\r') return end_size_line();
      if (c == ';') state_ = State::extension;
      return c == ';' || c == ' ' || c == '\t' ? on_metadata(c) : Progress::invalid;
    case State::extension:
      return c == '\r' ? end_size_line() : on_metadata(c);
    case State::data:
      return c == '\r' ? end_line(State::size) : Progress::invalid;
    case State::trailer_start:
      state_ = State::trailer;
      return c == '\r' ? end_line(State::end) : on_metadata(c);
    case State::trailer:
      return c == '\r' ? end_line(State::trailer_start) : on_metadata(c);
    case State::end:
      break;
  }
  return Progress::invalid;
}

ChunkedBody::Progress ChunkedBody::on_size(char c, std::size_t body_bytes) {
  unsigned digit = 0;
  if (std::from_chars(&c, &c + 1, digit, 16).ec != std::errc()) {
    state_ = State::after_size;
    return std::exchange(size_digits_, 0) > 0 ? on_framing(c, body_bytes) : Progress::invalid;
  }
  if (++size_digits_ > kSizeDigitsMax) return Progress::invalid;
  chunk_bytes_left_ = chunk_bytes_left_ * 16 + digit;
  return chunk_bytes_left_ > body_bytes_max_ - body_bytes ? Progress::body_too_large : Progress::incomplete;
}

ChunkedBody::Progress ChunkedBody::on_metadata(char c) {
  if (static_cast<unsigned char>(c) < ' ' && c != '\t') return Progress::invalid;
  if (metadata_bytes_left_ == 0) return Progress::metadata_too_large;
  --metadata_bytes_left_;
  return Progress::incomplete;
}

ChunkedBody::Progress ChunkedBody::end_line(State next) {
  state_ = next;
  expects_line_feed_ = true;
  return Progress::incomplete;
}

}  // namespace net::http

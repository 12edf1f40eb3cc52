#include "core/redis/protocol/resp.hpp"

#include <algorithm>
#include <cerrno>
#include <charconv>
#include <cmath>
#include <cstdlib>
#include <utility>

#include "core/base/heap_bytes.hpp"
#include "core/base/overload.hpp"
#include "core/base/parse_integer.hpp"
#include "core/base/redact.hpp"
#include "core/redis/protocol/limits.hpp"

namespace redis {
namespace {

constexpr std::size_t kIdleInputBytesMax = 4u << 10;
constexpr std::size_t kChunkBytes = 64u << 10;

void line_of(char kind, std::string_view text, std::string& out) {
  out += kind;
  // A line must not contain a line end.
  for (const char c : text) out += c == '\r' || c == '\n' ? ' ' : c;
  out += "\r\n";
}

void items_of(char kind, const std::vector<Reply>& items, std::size_t count, int protocol, std::string& out) {
  line_of(kind, std::to_string(count), out);
  for (const auto& item : items) write(item, protocol, out);
}

void bulk_of(char kind, std::string_view text, std::string& out) {
  line_of(kind, std::to_string(text.size()), out);
  out += text;
  out += "\r\n";
}

bool is_blank(char c) {
  return c == ' ' || (c >= '\t' && c <= '\r');
}

// Removes one character or escape sequence from the front of a quoted text, and returns the byte it stands
// for.
char take_quoted(std::string_view& text, char quote) {
  const auto take = [&](std::size_t bytes, char result) {
    text.remove_prefix(bytes);
    return result;
  };
  if (text.size() < 2 || text[0] != '\\' || (quote == '\'' && text[1] != quote)) return take(1, text[0]);
  if (text[1] == 'x' && text.size() >= 4) {
    if (const auto byte = base::parse_integer<std::uint8_t>(text.substr(2, 2), 16))
      return take(4, static_cast<char>(*byte));
  }
  constexpr std::string_view kLetters = "abnrt", kControls = "\a\b\n\r\t";
  const auto at = kLetters.find(text[1]);
  return take(2, at == std::string_view::npos ? text[1] : kControls[at]);
}

template <class Number>
std::optional<Number> parse_number(const std::string& text, Number (*parse)(const char*, char**)) {
  if (text.empty() || is_blank(text.front())) return std::nullopt;
  char* end = nullptr;
  errno = 0;
  const Number value = parse(text.c_str(), &end);
  const bool is_out_of_range = errno == ERANGE && (std::isinf(value) || value == 0);
  if (end != text.c_str() + text.size() || is_out_of_range || std::isnan(value)) return std::nullopt;
  return value;
}

// A frame of lockd's own protocol begins with "LKD" and a feature level (core/wire/frame.hpp).
bool is_native_frame(std::string_view input) {
  return input.size() > 3 && input.starts_with("LKD") && input[3] >= 1 && input[3] <= 8;
}

CommandReader::Malformed too_long(std::size_t bytes_max) {
  return {"Protocol error: command too large: the limit is " + std::to_string(bytes_max) + " bytes"};
}

}  // namespace

std::optional<std::int64_t> integer_of(std::string_view text) {
  if (text.starts_with("-0") || (text.starts_with('0') && text.size() > 1)) return std::nullopt;
  return base::parse_integer<std::int64_t>(text);
}

std::optional<double> number_of(const std::string& text) {
  return parse_number<double>(text, std::strtod);
}

std::optional<long double> long_number_of(const std::string& text) {
  constexpr std::size_t kRedisBytesMax = 5'119;
  return text.size() > kRedisBytesMax ? std::nullopt : parse_number<long double>(text, std::strtold);
}

std::string text_of(double number) {
  char text[32];
  return {text, std::to_chars(std::begin(text), std::end(text), number, std::chars_format::general, 17).ptr};
}

std::optional<Arguments> split_arguments(std::string_view text) {
  Arguments args;
  for (;;) {
    while (!text.empty() && is_blank(text.front())) text.remove_prefix(1);
    if (text.empty() || args.size() > kArgumentsMax) return args;
    auto& argument = args.emplace_back(text.substr(0, text.find_first_of(" \t\r\n\"'")));
    text.remove_prefix(argument.size());
    if (text.empty() || is_blank(text.front())) continue;
    const char quote = text.front();
    text.remove_prefix(1);
    while (!text.empty() && text.front() != quote) argument += take_quoted(text, quote);
    if (text.empty() || (text.size() > 1 && !is_blank(text[1]))) return std::nullopt;
    text.remove_prefix(1);
  }
}

Reply ok() {
  return {Status{"OK"}};
}

Reply error(const std::string& what) {
  return {Failure{"ERR " + base::redact(what)}};
}

Reply texts(const std::vector<std::string>& items) {
  Array array;
  for (const auto& item : items) array.items.push_back({item});
  return {std::move(array)};
}

std::size_t bytes_in(const Reply& reply) {
  const auto all = [](const std::vector<Reply>& items) {
    std::size_t bytes = 0;
    for (const auto& item : items) bytes += bytes_in(item);
    return bytes;
  };
  return base::visit(base::Overload{
                         [](const std::string& text) { return text.size(); },
                         [](const BigNumber& v) { return v.digits.size(); },
                         [](const Verbatim& v) { return v.text.size(); },
                         [&](const Array& v) { return all(v.items); },
                         [&](const Map& v) { return all(v.items); },
                         [&](const Pairs& v) { return all(v.items); },
                         [&](const Members& v) { return all(v.items); },
                         [&](const Push& v) { return all(v.items); },
                         [](const auto&) { return std::size_t{8}; },
                     },
                     reply.value);
}

std::size_t memory_of(const Reply& reply) {
  return sizeof(reply) + base::visit(
                             [&](const auto& value) {
                               std::size_t bytes = 0;
                               if constexpr (requires { value.items; }) {
                                 for (const auto& item : value.items) bytes += memory_of(item);
                               } else if constexpr (requires { value.text; }) {
                                 bytes = value.text.size();
                               } else {
                                 bytes = bytes_in(reply);
                               }
                               return bytes;
                             },
                             reply.value);
}

void write(const Reply& reply, int protocol, std::string& out) {
  base::visit(
      base::Overload{
          [&](const Nil&) { out += protocol == 3 ? "_\r\n" : "$-1\r\n"; },
          [&](const NilArray&) { out += protocol == 3 ? "_\r\n" : "*-1\r\n"; },
          [&](const Status& v) { line_of('+', v.text, out); },
          [&](const Failure& v) { line_of('-', v.text, out); },
          [&](std::int64_t v) { line_of(':', std::to_string(v), out); },
          [&](const std::string& v) { bulk_of('$', v, out); },
          [&](const Array& v) { items_of('*', v.items, v.items.size(), protocol, out); },
          [&](const Map& v) {
            items_of(protocol == 3 ? '%' : '*', v.items, v.items.size() / (protocol == 3 ? 2 : 1), protocol,
                     out);
          },
          [&](const Pairs& v) {
            if (protocol == 2) return items_of('*', v.items, v.items.size(), protocol, out);
            line_of('*', std::to_string(v.items.size() / 2), out);
            for (std::size_t i = 0; i < v.items.size(); ++i) {
              if (i % 2 == 0) out += "*2\r\n";
              write(v.items[i], protocol, out);
            }
          },
          [&](const Members& v) {
            items_of(protocol == 3 ? '~' : '*', v.items, v.items.size(), protocol, out);
          },
          [&](const Double& v) {
            protocol == 3 ? line_of(',', text_of(v.value), out) : write({text_of(v.value)}, protocol, out);
          },
          [&](const Boolean& v) {
            protocol == 3 ? line_of('#', v.value ? "t" : "f", out) : line_of(':', v.value ? "1" : "0", out);
          },
          [&](const BigNumber& v) {
            protocol == 3 ? line_of('(', v.digits, out) : bulk_of('$', v.digits, out);
          },
          [&](const Verbatim& v) {
            protocol == 3 ? bulk_of('=', v.text, out) : bulk_of('$', std::string_view(v.text).substr(4), out);
          },
          [&](const PendingToken&) { out += protocol == 3 ? "_\r\n" : "$-1\r\n"; },
          [&](const Push& v) { items_of(protocol == 3 ? '>' : '*', v.items, v.items.size(), protocol, out); },
      },
      reply.value);
}

void CommandReader::feed(std::string_view bytes) {
  if (backlog_.empty() && !has_enough()) return append(bytes);
  backlog_bytes_ += bytes.size();
  while (!bytes.empty()) {
    if (backlog_.empty() || backlog_.back().size() == kChunkBytes)
      backlog_.emplace_back().reserve(kChunkBytes);
    const auto part = bytes.substr(0, kChunkBytes - backlog_.back().size());
    backlog_.back() += part;
    bytes.remove_prefix(part.size());
  }
}

void CommandReader::append(std::string_view bytes) {
  // Moves no more bytes than it frees.
  if (taken_ >= input_.size() - taken_) {
    input_.erase(0, taken_);
    parsed_ -= std::exchange(taken_, 0);
  }
  input_ += bytes;
}

std::size_t CommandReader::buffered() const {
  return base::heap_bytes(input_) + backlog_.size() * kChunkBytes +
         arguments_.capacity() * sizeof(std::string) + argument_memory_;
}

std::optional<std::string_view> CommandReader::take_line() {
  const auto rest = std::string_view(input_).substr(parsed_);
  const auto end = rest.find('\n', searched_);
  searched_ = end == rest.npos ? rest.size() : 0;
  if (end == rest.npos) return std::nullopt;
  parsed_ += end + 1;
  return rest.substr(0, end > 0 && rest[end - 1] == '\r' ? end - 1 : end);
}

CommandReader::Next CommandReader::incomplete() const {
  if (has_enough()) return too_long(bytes_max_);
  return Incomplete{};
}

CommandReader::Next CommandReader::complete(Arguments args) {
  if (parsed_ - taken_ > bytes_max_) return too_long(bytes_max_);
  taken_ = parsed_;
  // Many idle clients must not each keep the memory of a large command.
  if (unread() == 0 && input_.capacity() > kIdleInputBytesMax) {
    std::string().swap(input_);
    taken_ = parsed_ = 0;
  }
  return args;
}

std::optional<CommandReader::Next> CommandReader::take_argument() {
  if (!argument_bytes_) {
    const auto line = take_line();
    if (!line) return incomplete();
    if (!line->starts_with('$'))
      return Malformed{"Protocol error: expected '$', got '" + std::string(line->substr(0, 1)) + "'"};
    const auto size = integer_of(line->substr(1));
    if (!size || *size < 0 || static_cast<std::size_t>(*size) > bytes_max_) {
      return Malformed{"Protocol error: invalid bulk length: the limit is " + std::to_string(bytes_max_) +
                       " bytes"};
    }
    argument_bytes_ = static_cast<std::size_t>(*size);
  }
  if (input_.size() < parsed_ + *argument_bytes_ + 2) return incomplete();
  argument_memory_ += base::heap_bytes(arguments_.emplace_back(input_, parsed_, *argument_bytes_));
  parsed_ += *argument_bytes_ + 2;
  argument_bytes_.reset();
  return std::nullopt;
}

CommandReader::Next CommandReader::next() {
  for (; !backlog_.empty() && !has_enough(); backlog_.pop_front()) {
    append(backlog_.front());
    backlog_bytes_ -= backlog_.front().size();
  }
  if (arguments_missing_ == 0) {
    // Such a client sends no line end, so it would wait for a reply until its timeout.
    if (is_native_frame(std::string_view(input_).substr(parsed_)))
      return Malformed{"Protocol error: this is the Redis port; use the address of lockd --listen"};
    const auto line = take_line();
    if (!line) return incomplete();
    if (!line->starts_with('*')) {
      auto args = split_arguments(*line);
      if (!args) return Malformed{"Protocol error: unbalanced quotes in request"};
      if (args->size() > kArgumentsMax) {
        return Malformed{"Protocol error: too many arguments in an inline command: the limit is " +
                         std::to_string(kArgumentsMax)};
      }
      return complete(std::move(*args));
    }
    const auto count = integer_of(line->substr(1));
    if (!count || *count > static_cast<std::int64_t>(kArgumentsMax)) {
      return Malformed{"Protocol error: invalid multibulk length: the limit is " +
                       std::to_string(kArgumentsMax) + " arguments"};
    }
    arguments_missing_ = static_cast<std::size_t>(std::max<std::int64_t>(*count, 0));
  }
  for (; arguments_missing_ > 0; --arguments_missing_) {
    if (auto result = take_argument()) return std::move(*result);
  }
  argument_memory_ = 0;
  return complete(std::exchange(arguments_, {}));
}

}  // namespace redis

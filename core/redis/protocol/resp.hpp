// The Redis serialization protocol, versions 2 and 3 (https://redis.io/docs/reference/protocol-spec).
#pragma once

#include <cstdint>
#include <list>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/variant.hpp"

namespace redis {

struct Reply;

struct Nil {
  bool operator==(const Nil&) const = default;
};
struct NilArray {
  bool operator==(const NilArray&) const = default;
};
struct Status {
  std::string text;  // OK
  bool operator==(const Status&) const = default;
};
struct Failure {
  std::string text;  // begins with an error code, such as ERR or WRONGTYPE
  bool operator==(const Failure&) const = default;
};
struct Array {
  std::vector<Reply> items;
  bool operator==(const Array& other) const;
};
// Keys and values alternate. RESP2 encodes them as a flat array.
struct Map {
  std::vector<Reply> items;
  bool operator==(const Map& other) const;
};
// Like Map, but RESP3 encodes an array of pairs.
struct Pairs {
  std::vector<Reply> items;
  bool operator==(const Pairs& other) const;
};
// RESP2 encodes it as a string.
struct Double {
  double value = 0;
  bool operator==(const Double&) const = default;
};
// These three come only from scripts. RESP2 encodes the first as an integer and the others as strings.
struct Boolean {
  bool value = false;
  bool operator==(const Boolean&) const = default;
};
struct BigNumber {
  std::string digits;
  bool operator==(const BigNumber&) const = default;
};
struct Verbatim {
  std::string text;  // begins with a format of three bytes and a colon
  bool operator==(const Verbatim&) const = default;
};
// The members of a set. RESP2 encodes them as an array.
struct Members {
  std::vector<Reply> items;
  bool operator==(const Members& other) const;
};
// The token of a key that this transaction creates. It is filled in after the commit.
struct PendingToken {
  std::string key;
  bool operator==(const PendingToken&) const = default;
};
// A message that the client did not request.
struct Push {
  std::vector<Reply> items;
  bool operator==(const Push& other) const;
};
struct Reply {
  base::Variant<Nil, NilArray, Status, Failure, std::int64_t, std::string, Array, Map, Pairs, Members, Double,
                PendingToken, Push, Boolean, BigNumber, Verbatim>
      value = Nil{};
  bool operator==(const Reply& other) const { return value == other.value; }

  bool is_failure() const { return base::holds_alternative<Failure>(value); }
};

inline bool Array::operator==(const Array& other) const {
  return items == other.items;
}
inline bool Map::operator==(const Map& other) const {
  return items == other.items;
}
inline bool Pairs::operator==(const Pairs& other) const {
  return items == other.items;
}
inline bool Members::operator==(const Members& other) const {
  return items == other.items;
}
inline bool Push::operator==(const Push& other) const {
  return items == other.items;
}

Reply ok();
Reply error(const std::string& what);  // ERR what
Reply texts(const std::vector<std::string>& items);

// Returns nullopt unless the text is a 64-bit integer as std::to_string() writes it. `007` and `-0` are not.
std::optional<std::int64_t> integer_of(std::string_view text);
// Both return nullopt if the text is not a number, is NaN, or is out of range. `inf` and `0x1p3` are numbers.
std::optional<double> number_of(const std::string& text);
std::optional<long double> long_number_of(const std::string& text);
// Returns up to 17 significant digits, as Redis 7.0 writes a score.
std::string text_of(double number);

// Returns the total size of the reply's strings.
std::size_t bytes_in(const Reply& reply);
std::size_t memory_of(const Reply& reply);
void write(const Reply& reply, int protocol, std::string& out);

using Arguments = std::vector<std::string>;

// Splits a line at white space, with the quotes and escapes of redis-cli. Returns nullopt if a quote is not
// closed, or does not end its argument. It stops after one argument more than a command may have.
std::optional<Arguments> split_arguments(std::string_view text);

// Parses commands: arrays of strings, or inline commands. Arrays do not nest.
class CommandReader {
 public:
  struct Incomplete {};
  struct Malformed {
    std::string why;
  };

  explicit CommandReader(std::size_t bytes_max) : bytes_max_(bytes_max) {}

  void feed(std::string_view bytes);
  // Nothing can be read after Malformed. An empty line is a command without arguments.
  base::Variant<Arguments, Incomplete, Malformed> next();
  std::size_t unread() const { return input_.size() - taken_ + backlog_bytes_; }
  // Returns the memory of the input, and of the arguments that have been copied out of an incomplete command.
  std::size_t buffered() const;

 private:
  using Next = base::Variant<Arguments, Incomplete, Malformed>;

  // Returns true if input_ has more than the longest command.
  bool has_enough() const { return input_.size() - taken_ > bytes_max_; }
  void append(std::string_view bytes);
  // Consumes a line and returns it without its end. Returns nullopt if the end has not arrived.
  std::optional<std::string_view> take_line();
  // Reads the next argument into `arguments_`. Returns nullopt if it did, and otherwise the result of next().
  std::optional<Next> take_argument();
  // Both refuse a command that is over the limit, so the result does not depend on how the bytes arrive.
  Next incomplete() const;
  Next complete(Arguments args);

  // The reader keeps its place in an incomplete command, so that it looks at each byte once.
  std::size_t bytes_max_;
  std::string input_;
  std::size_t taken_ = 0;     // bytes of input_ that belong to commands already returned
  std::size_t parsed_ = 0;    // bytes of input_ that are consumed
  std::size_t searched_ = 0;  // bytes after those that are known to hold no line end
  Arguments arguments_;
  std::size_t argument_memory_ = 0;  // what the strings of arguments_ have allocated
  std::size_t arguments_missing_ = 0;
  std::optional<std::size_t> argument_bytes_;  // of the next argument, once its length has arrived
  // What follows input_. It is kept in chunks, so that a long pipeline is not copied as it grows.
  std::list<std::string> backlog_;
  std::size_t backlog_bytes_ = 0;
};

}  // namespace redis

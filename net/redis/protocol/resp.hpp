// The Redis serialization protocol, versions 2 and 3 (https://redis.io/docs/reference/protocol-spec).
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/variant.hpp"

namespace net::redis {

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
  std::string text;  // begins with a word for programs, such as ERR or WRONGTYPE
  bool operator==(const Failure&) const = default;
};
struct Array {
  std::vector<Reply> items;
  bool operator==(const Array& other) const;
};
// Keys and values by turns; to who speaks version 2 a list.
struct Map {
  std::vector<Reply> items;
  bool operator==(const Map& other) const;
};
// The same, to who speaks version 3 as a list of pairs.
struct Pairs {
  std::vector<Reply> items;
  bool operator==(const Pairs& other) const;
};
// To who speaks version 2 a text.
struct Double {
  double value = 0;
  bool operator==(const Double&) const = default;
};
// Of a set; to who speaks version 2 a list.
struct Members {
  std::vector<Reply> items;
  bool operator==(const Members& other) const;
};
// Of a key that the same transaction makes, its token: known once that has happened.
struct PendingToken {
  std::string key;
  bool operator==(const PendingToken&) const = default;
};
// Told without having been asked.
struct Push {
  std::vector<Reply> items;
  bool operator==(const Push& other) const;
};
struct Reply {
  base::Variant<Nil, NilArray, Status, Failure, std::int64_t, std::string, Array, Map, Pairs, Members, Double,
                PendingToken, Push>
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

// Nothing: it is no whole number of 64 bits in decimal digits, with nothing around it.
std::optional<std::int64_t> integer_of(std::string_view text);
// Nothing: it is no number, or none that can be compared. `inf` is one.
std::optional<double> number_of(std::string_view text);
// The shortest that number_of() reads as the same.
std::string text_of(double number);

// Of the texts in it.
std::size_t bytes_in(const Reply& reply);
void write(const Reply& reply, int protocol, std::string& out);

using Arguments = std::vector<std::string>;

// Finds commands in what arrives: arrays of texts, or lines as people type them. Arrays do not nest.
class CommandReader {
 public:
  struct Incomplete {};
  struct Malformed {
    std::string why;
  };

  explicit CommandReader(std::size_t bytes_max) : bytes_max_(bytes_max) {}

  void feed(std::string_view bytes);
  // After Malformed nothing more can be read. An empty line is a command without words.
  base::Variant<Arguments, Incomplete, Malformed> next();
  std::size_t unread() const { return input_.size() - taken_; }

 private:
  using Next = base::Variant<Arguments, Incomplete, Malformed>;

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
  std::size_t arguments_missing_ = 0;
  std::optional<std::size_t> argument_bytes_;  // of the next argument, once its length has arrived
};

}  // namespace net::redis

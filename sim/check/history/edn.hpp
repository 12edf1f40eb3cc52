// A reader for EDN (extensible data notation), the format in which Clojure programs print data.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace check {

// The limit on nesting within the outermost value.
inline constexpr int kEdnDepthMax = 64;

// An atom (a keyword with its colon, a number or a string's content) or a list (the items between brackets of
// any kind). The items of a map are its keys and values, alternating.
struct Edn {
  std::string atom;
  std::vector<Edn> items;
  bool is_list = false;

  bool is_nil() const { return !is_list && atom == "nil"; }
};

class EdnReader {
 public:
  explicit EdnReader(std::string_view text) : text_(text) {}

  std::size_t line() const { return line_; }
  // Returns the next significant character, or 0 at the end.
  char peek();
  bool take(char c);
  // Skips tags (`#inst`, `#jepsen.history.Op`). Returns nullopt if the value is incomplete or exceeds a
  // limit.
  std::optional<Edn> value(int depth = 0);
  // Names the limit that value() has exceeded; empty if it has exceeded none.
  const std::string& exceeded() const { return exceeded_; }
  // Returns a string's content or a bare word, and nullopt for anything else.
  std::optional<std::string> atom();

 private:
  void skip();
  std::optional<std::string> quoted();

  std::string_view text_;
  std::size_t at_ = 0;
  std::size_t line_ = 1;
  std::size_t values_ = 0;  // within the outermost value
  std::string exceeded_;
};

}  // namespace check

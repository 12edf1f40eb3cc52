// EDN (extensible data notation), as Clojure programs print their data.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace check {

// Levels of nesting within the outermost value.
inline constexpr int kEdnDepthMax = 64;

// A word with its colon, a number, a text's content; or what stands between brackets of any kind, of a map
// keys and values in turn.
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
  // The next character that means something; 0 at the end.
  char peek();
  bool take(char c);
  // Tags (`#inst`, `#jepsen.history.Op`) are left out. Nothing: there is no whole value here, or it exceeds a
  // limit.
  std::optional<Edn> value(int depth = 0);
  // Names the limit that value() has exceeded; empty if it has exceeded none.
  const std::string& exceeded() const { return exceeded_; }
  // A text's content, or a bare word; nothing at anything else.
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

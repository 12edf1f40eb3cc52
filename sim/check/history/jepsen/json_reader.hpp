// Reads JSON values as EDN values, one at a time. It has the interface and the limits of EdnReader.
#pragma once

#include "sim/check/history/jepsen/edn.hpp"

namespace check {

class JsonReader {
 public:
  explicit JsonReader(std::string_view text) : text_(text) {}

  std::size_t line() const { return line_; }
  // Skips the blanks and commas between values.
  char peek();
  std::string_view rest();
  bool take(char c);
  std::optional<Edn> value();
  const std::string& exceeded() const { return exceeded_; }

 private:
  void consume(std::size_t bytes);

  std::string_view text_;  // what is left
  std::size_t line_ = 1;
  std::string exceeded_;
};

}  // namespace check

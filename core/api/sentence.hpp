// The text of a refusal as a pattern, which can be filled in and matched.
#pragma once

#include <optional>
#include <span>

#include "core/api/refusal.hpp"

namespace lock {

struct Sentence {
  Code code;
  // A format string of fmt. `{}` or `{1}` inserts an argument unchanged. `{:duration}` writes milliseconds as
  // `1m 30s`, `{:right}` writes the name of a right as a verb, and `{:names}` writes a name pattern as an
  // object.
  std::string_view pattern;

  // Treats missing arguments as empty and ignores surplus ones.
  std::string format(std::span<const std::string> arguments) const;
  // Returns arguments for which format() gives `text`, or nullopt if it finds none. Takes linear time.
  std::optional<std::vector<std::string>> match(std::string_view text) const;
};

// Returns nullptr if the code has no sentence there.
const Sentence* find_sentence(std::span<const Sentence> sentences, Code code);
// Returns the frozen sentences of levels 1 and 2.
std::span<const Sentence> released_sentences();

}  // namespace lock

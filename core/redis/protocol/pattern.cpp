#include "core/redis/protocol/pattern.hpp"

#include <utility>

namespace redis {
namespace {

// Removes the set at the front of `pattern`, and returns whether it contains `c`.
bool is_in_set(std::string_view& pattern, char c) {
  pattern.remove_prefix(1);
  const bool is_inverted = pattern.starts_with('^');
  if (is_inverted) pattern.remove_prefix(1);
  bool found = false;
  while (!pattern.empty() && pattern.front() != ']') {
    const bool is_escaped = pattern.front() == '\\' && pattern.size() > 1;
    if (is_escaped) pattern.remove_prefix(1);
    char first = pattern.front(), last = first;
    // As in Redis, a `]` after a `-` ends the range and not the set.
    if (!is_escaped && pattern.size() > 2 && pattern[1] == '-') {
      last = pattern[2];
      pattern.remove_prefix(2);
      if (first > last) std::swap(first, last);
    }
    found = found || (c >= first && c <= last);
    pattern.remove_prefix(1);
  }
  if (!pattern.empty()) pattern.remove_prefix(1);
  return found != is_inverted;
}

}  // namespace

bool matches(std::string_view pattern, std::string_view text) {
  std::size_t steps = 0;
  return matches(pattern, text, steps);
}

// Backtracks only to the last `*`, so the time is at most the product of the two lengths.
bool matches(std::string_view pattern, std::string_view text, std::size_t& steps) {
  std::string_view pattern_after_star, text_after_star;
  bool has_star = false;
  while (!text.empty() || !pattern.empty()) {
    ++steps;
    if (pattern.starts_with('*')) {
      pattern.remove_prefix(1);
      pattern_after_star = pattern;
      text_after_star = text;
      has_star = true;
      continue;
    }
    auto rest = pattern;
    bool fits = !text.empty() && !rest.empty();
    if (fits && rest.front() == '[') {
      fits = is_in_set(rest, text.front());
      steps += pattern.size() - rest.size();
    } else if (fits) {
      const bool is_any = rest.front() == '?';
      if (rest.front() == '\\' && rest.size() > 1) rest.remove_prefix(1);
      fits = is_any || rest.front() == text.front();
      rest.remove_prefix(1);
    }
    if (fits) {
      pattern = rest;
      text.remove_prefix(1);
      continue;
    }
    if (!has_star || text_after_star.empty()) return false;
    text_after_star.remove_prefix(1);
    text = text_after_star;
    pattern = pattern_after_star;
  }
  return true;
}

std::string_view literal_prefix(std::string_view pattern) {
  return pattern.substr(0, pattern.find_first_of("*?[\\"));
}

}  // namespace redis

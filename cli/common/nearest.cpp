#include "cli/common/nearest.hpp"

#include <algorithm>

#include "cli/common/join.hpp"
#include "core/base/edit_distance.hpp"

namespace cli {
namespace {

std::string_view without_dashes(std::string_view word) {
  return word.substr(std::min(word.find_first_not_of('-'), word.size()));
}

// One replaced letter turns a short word into an unrelated one, such as `set` into `get`.
bool is_other_short_word(std::string_view word, std::string_view candidate) {
  return word.size() <= 3 && word.size() == candidate.size() && !std::ranges::is_permutation(word, candidate);
}

}  // namespace

std::optional<std::string> nearest(std::string_view word, const std::vector<std::string>& valid) {
  std::optional<std::string> best;
  std::size_t best_distance = std::max<std::size_t>(1, without_dashes(word).size() / 3) + 1;
  for (const auto& candidate : valid) {
    if (is_other_short_word(without_dashes(word), without_dashes(candidate))) continue;
    const bool begun = word.size() >= 3 && std::string_view(candidate).starts_with(word);
    const std::size_t d = begun ? 1 : base::edit_distance(word, candidate);
    if (d >= best_distance) continue;
    best_distance = d;
    best = candidate;
  }
  return best;
}

std::string did_you_mean(std::string_view word, const std::vector<std::string>& valid) {
  if (const auto close = nearest(word, valid)) return "; did you mean " + *close + "?";
  return "; expected one of " + join(valid, ", ");
}

}  // namespace cli

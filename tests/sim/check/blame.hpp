// The definition of the reply that a counterexample must blame.
#pragma once

#include <gtest/gtest.h>

#include "sim/check/history/drawing.hpp"
#include "sim/check/search/verdict.hpp"

namespace check::test {

inline History known_at(History history, std::int64_t now) {
  std::erase_if(history, [&](const Operation& one) { return one.start > now; });
  for (auto& one : history) {
    if (one.end && *one.end > now) one.end = std::nullopt, one.ret = std::nullopt;
  }
  return history;
}

// `has_order` takes a history.
testing::AssertionResult blames_first_wrong_reply(const NotLinearizable& found, const History& history,
                                                  const auto& has_order) {
  const auto failure = [&](const char* what) {
    return testing::AssertionFailure() << what << ": " << found.why << "\n" << draw(history);
  };
  if (!found.blamed || !found.blamed->end) return failure("no reply is blamed");
  if (has_order(known_at(history, *found.blamed->end))) return failure("the reply has an explanation");
  if (!has_order(known_at(history, *found.blamed->end - 1))) return failure("an earlier reply has none");
  const auto subject = "client " + std::to_string(found.blamed->client) + "'s";
  if (found.why.find(subject) != found.why.find("client ")) return failure("another call is named first");
  return testing::AssertionSuccess();
}

}  // namespace check::test

#include "core/api/refusal.hpp"

#include <gtest/gtest.h>

#include "core/api/sentence.hpp"

namespace lock {
namespace {

using namespace std::chrono_literals;

TEST(Refusal, IsRecoveredFromEveryReleasedSentence) {
  for (const Sentence& sentence : released_sentences()) {
    const Refused refused{sentence.code, {"1000", "2000", "3000", "4000", "5000"}};
    const auto recovered = from_released_text(released_text(refused));
    EXPECT_STREQ(name_of(recovered.code), name_of(refused.code));
    ASSERT_LE(recovered.arguments.size(), refused.arguments.size());
    EXPECT_TRUE(std::equal(recovered.arguments.begin(), recovered.arguments.end(), refused.arguments.begin()))
        << name_of(refused.code);
  }
}

TEST(Refusal, KeepsRightsPatternsAndDurationsAsData) {
  const std::pair<Refused, std::string> cases[] = {
      {refusal(Code::lacks_right, "Ann Lee", "write", "a/*"),
       "Ann Lee lacks the right to write the record of every a/*; `lockctl access` shows what it has"},
      {refusal(Code::anonymous_lacks_right, "administer", "*"),
       "whoever shows no certificate and no access key lacks the right to administer the cluster"},
      {refusal(Code::bad_lease, 100ms, 90'000ms), "a lease lasts 100ms to 1m 30s"},
      {refusal(Code::limit_differs, "a", 3, 2), "a is in use with at most 3 holders, not 2; ask for 3"}};
  for (const auto& [refused, text] : cases) {
    EXPECT_EQ(released_text(refused), text);
    EXPECT_EQ(from_released_text(text), refused);
  }
}

TEST(Refusal, KeepsAnUnknownSentenceUnchanged) {
  for (const char* text : {"", "{}", "no {0} such sentence", "a lease lasts"}) {
    EXPECT_EQ(from_released_text(text), refusal(Code::other, text));
    EXPECT_EQ(from_released_text(text).text(), text);
  }
}

TEST(Refusal, IsRewordedWithoutChangingWhatOldProgramsReceive) {
  const auto refused = refusal(Code::reply_too_large);
  EXPECT_TRUE(refused.text().starts_with("the reply is too large"));
  EXPECT_TRUE(released_text(refused).starts_with("names live in too many ranges"));
}

TEST(Refusal, TakesTheKindFromTheSentenceAndNotFromWordsInAnArgument) {
  const auto text = released_text(refusal(Code::name_has_space, "x lacks the right to see y; try later"));
  EXPECT_EQ(from_released_text(text).kind(), RefusalKind::invalid);
}

TEST(Refusal, IsNotForgedByAKeyThatEndsLikeAnotherSentence) {
  const auto key = "kv:" + released_text(refusal(Code::locks_out_caller, "x"));
  const auto text = released_text(refusal(Code::anonymous_lacks_right, "write", key));
  EXPECT_EQ(from_released_text(text).code, Code::anonymous_lacks_right);
}

TEST(Refusal, KeepsANewCodeThroughAServerThatKnowsOnlySentences) {
  for (std::size_t number = 0; number < kCodeCount; ++number) {
    const Refused refused{static_cast<Code>(number), {"1000", "2000"}};
    if (find_sentence(released_sentences(), refused.code) != nullptr) continue;
    const auto recovered = from_released_text(released_text(refused));
    EXPECT_STREQ(name_of(recovered.code), name_of(refused.code));
    EXPECT_EQ(recovered.text(), refused.text());
  }
}

TEST(Refusal, ShowsEveryArgumentThatItsReleasedSentenceShows) {
  const std::vector<std::string> arguments = {"<a>", "<b>", "<c>", "<d>", "<e>"};
  for (const Sentence& sentence : released_sentences()) {
    const Refused refused{sentence.code, arguments};
    for (const auto& argument : arguments) {
      EXPECT_EQ(refused.text().find(argument) == std::string::npos,
                released_text(refused).find(argument) == std::string::npos)
          << name_of(refused.code) << " " << argument;
    }
  }
}

TEST(Refusal, RewordsTheServersThatBlockALevel) {
  const auto refused =
      refusal(Code::level_not_raised, 1, "server 2 knows no higher one; server 3 is not reached");
  EXPECT_EQ(refused.text(),
            "the cluster stays at feature level 1: "
            "server 2 supports no higher level; server 3 is unreachable");
}

}  // namespace
}  // namespace lock

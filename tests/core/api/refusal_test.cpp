#include "core/api/refusal.hpp"

#include <fstream>
#include <gtest/gtest.h>
#include <sstream>

#include "core/api/refusal_class.hpp"
#include "core/api/sentence.hpp"

namespace lock {
namespace {

using namespace std::chrono_literals;

std::string documentation() {
  std::ostringstream page;
  page << std::ifstream(LOCKD_SOURCE_DIR "/docs/reference/errors.md").rdbuf();
  return page.str();
}

TEST(Refusal, IsDocumentedWithItsNumberKindAndText) {
  std::ostringstream rows;
  for (std::size_t number = 0; number < kCodeCount; ++number) {
    const Refused refused{static_cast<Code>(number), std::vector<std::string>(5, "…")};
    rows << "| " << number << " | `" << name_of(refused.code) << "` | " << class_of(refused).name << " | "
         << refused.text() << " |\n";
  }
  const auto page = documentation();
  EXPECT_EQ(page.substr(page.find("| 0 | ")), rows.str());
}

TEST(Refusal, HasEveryClassDocumented) {
  const auto page = documentation();
  for (std::size_t number = 0; number < kCodeCount; ++number) {
    const auto& its = class_of({static_cast<Code>(number)});
    std::ostringstream row;
    row << "| `" << its.name << "` | " << (its.is_temporary ? "yes" : "no") << " | " << its.exit_code << " | "
        << its.run_exit_code << " | " << its.http_status << " `" << its.http_code << "` | `"
        << its.redis_error << "` |";
    ASSERT_NE(page.find(row.str()), std::string::npos) << row.str();
  }
}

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
  const Refused paced = refusal(Code::paced, 1'000);
  EXPECT_EQ(from_released_text(released_text(paced)), paced);
}

}  // namespace
}  // namespace lock

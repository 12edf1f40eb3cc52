// Tests the reference model of keys. A faulty state machine is imitated by applying one command and showing
// the model another, or by changing what the machine returned.
#include "sim/invariants/key_model.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace check {
namespace {

using lock::Millis;
using testing::HasSubstr;

class KeyModelTest : public testing::Test {
 protected:
  using Tamper = std::function<void(lock::Applied&)>;

  KeyModelTest() {
    model_.adopt({}, 0, machine_);
    lock::OpenSession open;
    open.ttl = Millis(10'000);
    EXPECT_EQ(apply(open, open), "");
  }

  std::string apply(const lock::Command& applied, const lock::Command& shown, const Tamper& tamper = {}) {
    auto result = machine_.apply(stamp_, {applied});
    if (tamper) tamper(result);
    return model_.follow({{}, ++index_, &shown, false, result, machine_}).value_or("");
  }
  std::string run(const lock::Transaction& applied, const lock::Transaction& shown,
                  const Tamper& tamper = {}) {
    sequence_ = sequence_.next();
    return apply(lock::Sequenced{kSession, sequence_, {}, applied},
                 lock::Sequenced{kSession, sequence_, {}, shown}, tamper);
  }
  std::string run(const lock::Transaction& transaction) { return run(transaction, transaction); }
  std::string advance_to(std::uint64_t stamp_ms, const Tamper& tamper = {}) {
    stamp_ = lock::LogTime{stamp_ms};
    auto result = machine_.apply(stamp_, {});
    if (tamper) tamper(result);
    return model_.follow({{}, ++index_, nullptr, false, result, machine_}).value_or("");
  }

  static lock::Transaction put(std::optional<Millis> ttl = {}, lock::SessionId session = {},
                               bool keeps = false) {
    return {{}, {}, {lock::PutKey{"a", base::Bytes("1"), ttl, session, keeps}}};
  }

  static constexpr lock::SessionId kSession{1};
  lock::Machine machine_;
  KeyModel model_;
  lock::LogTime stamp_;
  std::uint64_t index_ = 0;
  lock::Sequence sequence_;
};

TEST_F(KeyModelTest, AcceptsAKeyThatExpiresExactlyOnTime) {
  EXPECT_EQ(run(put(Millis(100))), "");
  EXPECT_EQ(advance_to(99), "");
  EXPECT_EQ(advance_to(100), "");
  EXPECT_TRUE(machine_.keys().empty());
}

TEST_F(KeyModelTest, FindsATtlThatIsOffByOne) {
  EXPECT_THAT(run(put(Millis(101)), put(Millis(100))), HasSubstr("ttl=101ms]; expected"));
}

TEST_F(KeyModelTest, FindsATtlThatARewriteShouldHaveRemoved) {
  EXPECT_EQ(run(put(Millis(100))), "");
  EXPECT_THAT(run(put({}, {}, true), put()), HasSubstr("the state has"));
}

TEST_F(KeyModelTest, FindsATtlThatARewriteShouldHaveKept) {
  EXPECT_EQ(run(put(Millis(100))), "");
  EXPECT_THAT(run(put(), put({}, {}, true)), HasSubstr("the state has"));
}

TEST_F(KeyModelTest, FindsAnExpiryWithoutItsEvent) {
  EXPECT_EQ(run(put(Millis(100))), "");
  EXPECT_THAT(advance_to(100, [](auto& applied) { applied.events.clear(); }), HasSubstr("expected [expired"));
}

TEST_F(KeyModelTest, FindsAKeyThatOutlivesItsSession) {
  EXPECT_EQ(run(put({}, kSession)), "");
  const auto ends = [](auto& applied) { applied.events.push_back(lock::SessionEnded{kSession, true}); };
  EXPECT_THAT(advance_to(1, ends), HasSubstr("expected [expired"));
}

TEST_F(KeyModelTest, FindsAKeyThatVanishes) {
  EXPECT_EQ(run(put()), "");
  const auto silent = [](auto& applied) {
    applied.events.clear();
    applied.answers.front().reply = lock::Committed{};
  };
  EXPECT_THAT(run({{}, {}, {lock::EraseKey{"a"}}}, {}, silent), HasSubstr("the state has []"));
}

TEST_F(KeyModelTest, FindsAnIgnoredCondition) {
  auto guarded = put();
  guarded.values = {{"b", {}}};
  EXPECT_THAT(run(put(), guarded), HasSubstr("expected conflict at \"b\""));
}

TEST_F(KeyModelTest, FindsARefusalWithoutAReason) {
  EXPECT_THAT(run(put(Millis(0)), put(Millis(1))),
              HasSubstr("returns refused bad_key_ttl; expected committed"));
}

TEST_F(KeyModelTest, FindsARevisionThatIsUsedAgain) {
  EXPECT_EQ(run(put()), "");
  const auto reuses = [](auto& applied) {
    base::get<lock::KeyWritten>(applied.events.front()).revision = lock::Revision(1);
    base::get<lock::Committed>(applied.answers.front().reply).revision = lock::Revision(1);
  };
  EXPECT_THAT(run(put(), put(), reuses), HasSubstr("after revision 1"));
}

TEST_F(KeyModelTest, FindsARetryThatRunsAgain) {
  const lock::Transaction add{{}, {}, {lock::AddToKey{"n", 1}}};
  const lock::Sequenced first{kSession, lock::Sequence(1), {}, add},
      second{kSession, lock::Sequence(2), {}, add};
  EXPECT_EQ(apply(first, first), "");
  EXPECT_EQ(apply(first, first), "");
  EXPECT_THAT(apply(second, first), HasSubstr("when it is repeated"));
}

}  // namespace
}  // namespace check

#include "sim/real/call_records.hpp"

#include <filesystem>
#include <fstream>
#include <gmock/gmock.h>

#include "sim/real/external_holds.hpp"

namespace real {
namespace {

// One server, and two copies whose lockctl the test stands in for.
class CallRecordsTest : public testing::Test {
 protected:
  CallRecordsTest() { std::filesystem::create_directories(folder_); }
  ~CallRecordsTest() override { std::filesystem::remove_all(folder_); }

  // Without a token, the request has no reply yet.
  void record_request(sim::Place place, int start, int token = 0) const {
    std::ofstream file(records_.file_of(place));
    file << R"({"client": 1, "key": "a", "op": "acquire", "args": {"mode": "exclusive", "wait": true}, )"
         << R"("session": )" << place << R"(, "level": 1, "start": )" << start << R"(, "end": )";
    if (token == 0) return void(file << "null}\n");
    file << start + 1 << R"(, "ret": {"granted": true, "token": )" << token << "}}\n";
  }

  const std::string folder_ = testing::TempDir() + "records-" + std::to_string(::getpid());
  const sim::Scenario scenario_ =
      sim::parse_scenario(R"({"raftsim": 1, "name": "x", "cluster": {"servers": 1, "clients": 2}})", "s.json")
          .value();
  const CallRecords records_{scenario_, folder_};
  std::vector<std::optional<sim::Place>> settled_;
  ExternalHolds holds_{
      records_, {1, 2}, [this](const auto&, const auto& grant) { settled_.push_back(grant.client); }};
};

TEST_F(CallRecordsTest, AHoldBelongsToTheCopyThatRecordsItsToken) {
  record_request(1, 10, 55);
  record_request(2, 20);
  holds_.on_grant({"a", 5}, {0, 2, {}});
  EXPECT_TRUE(holds_.settle());
  EXPECT_EQ(holds_.holder("a"), std::nullopt);
  record_request(2, 20, 5);
  EXPECT_FALSE(holds_.settle());
  EXPECT_EQ(holds_.holder("a"), 2U);
  EXPECT_THAT(settled_, testing::ElementsAre(2U));
  EXPECT_FALSE(holds_.has_unrecorded_grants());
}

TEST_F(CallRecordsTest, AGrantWithoutARecordedRequestHasNoKnownCopy) {
  holds_.on_grant({"a", 5}, {0, 2, {}});
  EXPECT_THAT(settled_, testing::ElementsAre(std::nullopt));
  EXPECT_TRUE(holds_.has_unrecorded_grants());
}

TEST_F(CallRecordsTest, TwoHoldersAreAViolationUnlessCallsAreMissing) {
  record_request(1, 10, 1);
  EXPECT_FALSE(records_.check(true).violation);
  record_request(2, 20, 2);
  const auto complete = records_.check(true), partial = records_.check(false);
  EXPECT_EQ(complete.calls, 2U);
  ASSERT_TRUE(complete.violation);
  EXPECT_EQ(complete.violation->check, "linearizable");
  EXPECT_FALSE(partial.violation);
  EXPECT_TRUE(partial.inconclusive);
}

TEST_F(CallRecordsTest, AnUnreadableHistoryIsNoPass) {
  std::ofstream(records_.file_of(1)) << "{\"client\": \n";
  EXPECT_THAT(records_.check(true).inconclusive.value_or(""), testing::HasSubstr("client1.jsonl:1"));
}

}  // namespace
}  // namespace real

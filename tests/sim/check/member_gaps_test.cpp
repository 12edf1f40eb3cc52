// Records requests for a pool with members as a client does, and checks the histories.
#include <gtest/gtest.h>

#include "core/history/history.hpp"
#include "sim/check/check_file.hpp"
#include "sim/check/history/history_file.hpp"

namespace check {
namespace {

class MemberHistories : public testing::Test {
 protected:
  static lock::Operation from_pool(std::uint32_t count = 1, bool wait = true) {
    lock::Acquire request{{{"rigs"}}, wait, {}, {}};
    request.any = count;
    request.members.emplace();
    return request;
  }
  static lock::Operation by_name(const std::string& name, bool wait = true) {
    return lock::Acquire{{{name}}, wait, {}, {}};
  }
  static lock::Reply grant(std::uint64_t token, std::vector<std::string> names = {}) {
    lock::Granted granted{lock::Token(token), {}};
    granted.names = std::move(names);
    return granted;
  }
  static lock::Reply held_with(std::uint64_t token) {
    lock::NameView view;
    view.holders.emplace_back().token = lock::Token(token);
    view.holder_count = 1;
    return view;
  }
  // Each request has a client and a session of its own. Without a reply, its outcome is unknown.
  void record(client::Question request, std::int64_t start, std::optional<std::int64_t> end = {},
              std::optional<lock::Reply> reply = {}, std::optional<std::int64_t> queued = {}) {
    client::Recorded recorded{++clients_, std::move(request), start, end, std::move(reply)};
    recorded.asker = client::Asker{lock::SessionId(clients_), {}, base::kLevelThird};
    recorded.queued_ns = queued;
    for (const auto& line : client::history_lines(recorded, clients_)) text_ += line + "\n";
  }
  // Returns the check that fails, or an empty text.
  std::string failure() const {
    const auto report = check_history(parse_json(text_, "history").value(), Model::lock).value();
    return report.answer == Answer::pass ? "" : report.check;
  }
  void replace(const std::string& part, const std::string& other) {
    text_.replace(text_.find(part), part.size(), other);
  }

 private:
  std::uint64_t clients_ = 0;
  std::string text_;
};

TEST_F(MemberHistories, GrantMembersOnlyExclusively) {
  record(from_pool(), 10, 20, grant(1, {"rig/1"}));
  EXPECT_EQ(failure(), "");
  replace("exclusive", "shared");
  EXPECT_EQ(failure(), "pools");
}

TEST_F(MemberHistories, ShowTwoHoldersOfOneMember) {
  record(from_pool(2), 0, 10, grant(1, {"r1", "r2"}));
  record(from_pool(), 20, 30, grant(2, {"r3"}));
  EXPECT_EQ(failure(), "");
  record(by_name("r2"), 40, 50, grant(3));
  EXPECT_EQ(failure(), "linearizable");
}

TEST_F(MemberHistories, ShowATokenThatDoesNotRise) {
  record(from_pool(), 0, 10, grant(2, {"r1"}));
  record(from_pool(), 20, 30, grant(1, {"r2"}));
  EXPECT_EQ(failure(), "tokens");
}

TEST_F(MemberHistories, ShowAGrantOfTooFewMembers) {
  record(from_pool(2), 0, 10, grant(1, {"r1"}));
  EXPECT_EQ(failure(), "pools");
}

TEST_F(MemberHistories, AllowADenialAlthoughThePoolsNameIsFree) {
  record(from_pool(1, false), 0, 10, lock::Held{});
  record(from_pool(), 20, 30, lock::Deadlock{});
  EXPECT_EQ(failure(), "");
}

TEST_F(MemberHistories, AllowADenialOfAFreeNameOnlyWhileARequestForAPoolWaits) {
  record(from_pool(2), 0, 100, lock::Held{});
  record(by_name("r1", false), 20, 30, lock::Held{});
  EXPECT_EQ(failure(), "");
  record(by_name("r1", false), 200, 210, lock::Held{});
  EXPECT_EQ(failure(), "linearizable");
}

TEST_F(MemberHistories, AllowAnUnknownHolderOnlyAfterAnUnknownOutcome) {
  record(lock::Query(lock::GetStatus{"r1"}), 20, 30, held_with(1));
  EXPECT_EQ(failure(), "linearizable");
  record(from_pool(), 0);
  EXPECT_EQ(failure(), "");
}

TEST_F(MemberHistories, AllowALaterRequestToTakeAMemberThatWasDrained) {
  record(from_pool(), 0, 100, grant(2, {"r1"}), 5);
  record(by_name("r1"), 20, 30, grant(1));
  record(lock::Operation(lock::Break{"r1", lock::Token(1), "done", true}), 40, 50, lock::Broken{});
  EXPECT_EQ(failure(), "");
}

}  // namespace
}  // namespace check

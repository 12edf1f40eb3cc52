// Tests which entry holder::release() ends, and when, for a shell whose processes are a table.
#include "core/holder/release.hpp"

#include <gtest/gtest.h>
#include <map>
#include <set>
#include <utility>

#include "core/holder/calls.hpp"

namespace holder {
namespace {

// One hold, whose entries have the origins in `kin`.
class TableShell : public Shell {
 public:
  void add(const std::string& origin, const Kinship& kinship) {
    kin_[origin] = kinship;
    list_.entries.push_back({lock::SessionId(kin_.size()), lock::Sequence(1), true, false, origin});
  }
  ReleaseResult run(bool is_immediate = false) {
    return release(*this, {"a", lock::Token(5), true, "", is_immediate}).run();
  }

  std::vector<std::string> changes;  // the origins of the released entries, or what else has changed
  bool is_broken = false;
  bool loses_last_entry = false;  // after the next listing
  std::set<std::string> working, pending;

 private:
  base::Task<client::Outcome> ask(const client::Question& question) override {
    const auto* operation = base::get_if<lock::Operation>(&question);
    if (operation == nullptr) {
      const lock::Reply listing(list_);
      if (std::exchange(loses_last_entry, false)) list_.entries.pop_back();
      co_return listing;
    }
    if (const auto* renewal = base::get_if<lock::Renew>(operation)) {
      changes.emplace_back(renewal->is_released ? "leased" : "blocked");
      co_return is_broken && !renewal->is_stopping ? lock::Reply(lock::NotHeld{})
                                                   : lock::Reply(lock::Renewed{});
    }
    const auto* request = base::get_if<lock::Release>(operation);
    changes.push_back(request != nullptr ? request->record.value().origin : "break");
    co_return request != nullptr ? lock::Reply(lock::Released{}) : lock::Reply(lock::Broken{});
  }
  Kinship kinship_of(const std::string& origin) const override { return kin_.at(origin); }
  std::vector<lock::Token> known_holds(const std::string& /*name*/) const override { return {}; }
  bool is_being_released(const NamedEntry& named) const override {
    return pending.contains(named.entry.origin);
  }
  bool has_work(const NamedEntry& named) override { return working.contains(named.entry.origin); }
  bool dismiss_renewer(const NamedEntry& /*entry*/) override { return true; }

  lock::EntryList list_;
  std::map<std::string, Kinship> kin_;
};

using Changes = std::vector<std::string>;
constexpr Kinship kOwnEntry{.to_acquirer = Kinship::kCallingShell};
constexpr Kinship kOwnRenewedEntry{.to_acquirer = Kinship::kCallingShell, .is_renewed = true};

TEST(ReleaseRule, EndsTheLatestEntryOfTheCallingShell) {
  TableShell shell;
  shell.add("first", kOwnEntry);
  shell.add("second", kOwnEntry);
  shell.add("job", {.to_starter = Kinship::kCallingShell});
  EXPECT_EQ(shell.run().kind, ReleaseResult::Kind::sent);
  EXPECT_EQ(shell.changes, Changes{"second"});
}

TEST(ReleaseRule, WaitsForWorkUnlessItIsImmediate) {
  TableShell shell;
  shell.add("own", kOwnEntry);
  shell.working = {"own"};
  EXPECT_EQ(shell.run().kind, ReleaseResult::Kind::deferred);
  EXPECT_EQ(shell.changes, Changes{"leased"});
  shell.run(true);
  EXPECT_EQ(shell.changes, (Changes{"leased", "own"}));
}

TEST(ReleaseRule, ConfirmsABreakOnlyAfterTheWork) {
  TableShell shell;
  shell.add("own", kOwnEntry);
  shell.working = {"own"};
  shell.is_broken = true;
  EXPECT_EQ(shell.run().kind, ReleaseResult::Kind::deferred);
  EXPECT_EQ(shell.changes, (Changes{"leased", "blocked"}));
}

TEST(ReleaseRule, LetsAnotherCallerEndAnEntryThatIsBeingReleased) {
  TableShell shell;
  shell.add("forgotten", {.is_abandoned = true});
  shell.pending = {"forgotten"};
  EXPECT_TRUE(reply_as<lock::Released>(shell.run().outcome));
  EXPECT_EQ(shell.changes, Changes{"forgotten"});
}

TEST(ReleaseRule, NeverTakesAnOuterEntryForOneThatIsBeingReleased) {
  TableShell shell;
  shell.add("outer", {});
  shell.add("own", kOwnEntry);
  shell.pending = {"own"};
  EXPECT_NE(reply_as<lock::Refused>(shell.run().outcome), nullptr);
  EXPECT_EQ(shell.changes, Changes{});
}

TEST(ReleaseRule, KeepsARenewedEntryIfThatOfAJobMayBeMeant) {
  TableShell shell;
  shell.add("own", kOwnRenewedEntry);
  shell.add("job", {.to_starter = Kinship::kCallingShell});
  EXPECT_EQ(shell.run().kind, ReleaseResult::Kind::kept);
  EXPECT_EQ(shell.changes, Changes{});
}

TEST(ReleaseRule, EndsARenewedEntryIfTheJobHasReleasedAndExitedSinceTheListing) {
  TableShell shell;
  shell.add("own", kOwnRenewedEntry);
  shell.add("job", {.is_abandoned = true, .to_starter = 0});
  shell.loses_last_entry = true;
  EXPECT_EQ(shell.run().kind, ReleaseResult::Kind::sent);
  EXPECT_EQ(shell.changes, Changes{"own"});
}

TEST(ReleaseRule, EndsARenewedEntryBesideThatOfASibling) {
  TableShell shell;
  shell.add("own", kOwnRenewedEntry);
  shell.add("sibling", {.is_renewed = true, .is_for_job = true, .is_outside = true});
  shell.run();
  EXPECT_EQ(shell.changes, Changes{"own"});
}

TEST(ReleaseRule, BreaksTheHoldOfAnotherScriptUnlessItIsImmediate) {
  TableShell shell;
  shell.add("script", {.is_renewed = true, .is_outside = true});
  EXPECT_EQ(shell.run().kind, ReleaseResult::Kind::broken);
  shell.run(true);
  EXPECT_EQ(shell.changes, (Changes{"break", "script"}));
}

}  // namespace
}  // namespace holder

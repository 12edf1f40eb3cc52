#include "sim/real/server_log.hpp"

#include <gtest/gtest.h>

#include "core/base/redact.hpp"
#include "net/log/log_format.hpp"
#include "net/server/event_fields.hpp"

namespace real {
namespace {

// Logs the note as lockd does, but with another message, and reads the line.
LogEvent logged(const node::Note& note, base::GroupId group = {}) {
  std::string line;
  const net::Log log("lockd[2]", net::Verbosity::details, [&](const net::LogLine& written) {
    line = net::format_line(net::LogFormat::json, written, {});
  });
  log.event("reworded", net::log_fields(group, note));
  return read_json_line(line).value_or(LogEvent{});
}

std::string fields_of(const LogEvent& e) {
  return e.event + "|" + e.lock + "|" + e.state + "|" + e.reason + "|" + std::to_string(e.token) + "|" +
         std::to_string(e.session) + "|" + std::to_string(e.index) + "|" + std::to_string(e.term);
}

void expect_event(const node::Note& note, const std::string& fields) {
  EXPECT_EQ(fields_of(logged(note)), fields);
}

TEST(ServerLog, ReportsLeaders) {
  expect_event(node::BecameLeader{raft::Term(7)}, "leader_elected||||0|0|0|7");
  expect_event(node::SteppedDown{raft::Term(8)}, "stepped_down||||0|0|0|8");
  EXPECT_EQ(logged(node::BecameLeader{raft::Term(7)}, base::GroupId(3)).group, 3u);
}

TEST(ServerLog, ReportsGrantsAndStaleTokens) {
  expect_event(lock::LockGranted{"\"a\", token b", lock::Token(5), lock::SessionId(9), {}},
               "lock_granted|\"a\", token b|||5|9|0|0");
  expect_event(lock::StaleTokenRefused{"x", lock::Token(5), lock::SessionId(4)},

               "stale_token_refused|x|||5|4|0|0");
}

TEST(ServerLog, NamesEveryReasonAsAScenarioDoes) {
  const auto expect = [](lock::EndReason reason, const std::string& name) {
    expect_event(lock::HoldEnded{"jobs: 4", lock::Token(1), lock::SessionId(2), reason, {}},
                 "hold_ended|jobs: 4||" + name + "|1|2|0|0");
  };
  expect(lock::EndReason::released, "released");
  expect(lock::EndReason::session_closed, "session_closed");
  expect(lock::EndReason::session_expired, "session_expired");
  expect(lock::EndReason::lease_expired, "lease_expired");
  expect(lock::EndReason::over_max, "over_max");
  expect(lock::EndReason::broken, "broken");
}

TEST(ServerLog, ReportsStatusChangesAndSessions) {
  lock::StatusChanged changed;
  changed.name = "object/3";
  changed.revision = lock::Revision(12);
  expect_event(changed, "status_persisted|object/3|||0|0|12|0");
  changed.state = "done";
  expect_event(changed, "status_persisted|object/3|done||0|0|12|0");
  expect_event(lock::SessionEnded{lock::SessionId(6), true}, "session_ended|||expired|0|6|0|0");
  expect_event(lock::SessionEnded{lock::SessionId(6), false}, "session_ended|||closed|0|6|0|0");
}

TEST(ServerLog, ReportsAJointConfiguration) {
  raft::Configuration configuration;
  const auto add = [&](std::uint64_t id, raft::Suffrage suffrage, bool outgoing) {
    auto& member = configuration.members.emplace_back();
    member.id = raft::NodeId(id);
    member.suffrage = suffrage;
    member.outgoing = outgoing;
  };
  add(1, raft::Suffrage::voter, true);
  add(2, raft::Suffrage::voter, false);
  add(3, raft::Suffrage::learner, false);
  add(12, raft::Suffrage::leaving, true);
  EXPECT_EQ(logged(node::Reconfigured{configuration}).members, configuration);
}

TEST(ServerLog, HidesAnAccessKeyInAField) {
  const auto key = std::string(base::kKeyBeginning) + std::string(43, 'A');
  EXPECT_EQ(logged(lock::LockGranted{key, lock::Token(5), lock::SessionId(9), {}}).lock, "[hidden]");
}

TEST(ServerLog, IgnoresOtherLines) {
  for (const char* line : {"", "[]", "lockd[1]: granted", R"({"message":"leader of term 2"})",
                           R"({"event":1})", R"({"event":"members","voters":"1"})"})
    EXPECT_FALSE(read_json_line(line)) << line;
}

}  // namespace
}  // namespace real

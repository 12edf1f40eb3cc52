// The same events in each form in which Jepsen writes them.
#include <array>
#include <filesystem>
#include <fstream>
#include <gmock/gmock.h>
#include <unistd.h>

#include "sim/check/check_recording.hpp"

namespace check {
namespace {

using testing::HasSubstr;
using Events = std::vector<std::array<std::string, 4>>;  // process, type, function and value

base::Result<Recording> recording_in(const std::string& text, const ReadOptions& options = {}) {
  const auto path = testing::TempDir() + "jepsen-" + std::to_string(::getpid());
  std::ofstream(path) << text;
  auto recording = read_recording(path, std::nullopt, options);
  std::filesystem::remove(path);
  return recording;
}

// `form` has a % for each of the four parts of an event.
std::string text_of(const Events& events, const std::string& form = "%\t:%\t:%\t%") {
  std::string text;
  for (const auto& event : events) {
    auto line = form;
    for (const auto& part : event) line.replace(line.find('%'), 1, part);
    text += line + "\n";
  }
  return text;
}

base::Result<Report> check_as(const std::string& form, const Events& events, const std::string& head = "") {
  const auto recording = recording_in(head + text_of(events, form));
  return recording.ok() ? check_recording(recording.value()) : recording.failure();
}

// Each call is a process, a function, the value of its invocation and the value of its success.
Events one_by_one(const Events& calls) {
  Events events;
  for (const auto& [process, f, argument, result] : calls)
    events.insert(events.end(), {{process, "invoke", f, argument}, {process, "ok", f, result}});
  return events;
}

// Returns the name of the model and the first line of the report, or the error without the file's name.
std::string outcome_of(const Events& events, const ReadOptions& options = {}) {
  const auto recording = recording_in(text_of(events), options);
  if (!recording.ok()) return recording.error().substr(recording.error().find(':'));
  return std::string(name_of(recording->model.value_or(Model::lock))) + " | " +
         check_recording(recording.value())->lines.front();
}

constexpr const char* kConsole = "INFO [2026-01-01 10:00:00,000] jepsen worker 0 - jepsen.util %\t:%\t:%\t%";
constexpr const char* kForms[] = {
    "#jepsen.history.Op{:process %, :type :%, :f :%, :value %}",
    "{:process %, :type :%, :f :%, :value %, :error \"at jepsen.util$retry\"}", "%\t:%\t:%\t%\t:an-error",
    kConsole, "2026-01-01 10:00:00,000{GMT}\tINFO\t[jepsen worker 0] jepsen.print: %\t:%\t:%\t%"};

void expect_in_all_forms(const Events& events, Answer answer) {
  for (const auto* form : kForms) {
    const auto report = check_as(form, events);
    ASSERT_TRUE(report.ok()) << report.error();
    EXPECT_EQ(report->answer, answer) << form;
  }
}

TEST(JepsenLog, WithoutOperationsIsRefusedWithThatCause) {
  for (const auto* log :
       {"2026-01-01 10:00:00,120{GMT}\tINFO\t[jepsen test runner] jepsen.core: Running test:\n {:a 1,\n :b "
        "2}\n",
        "2026-01-01 10:00:00,120{GMT}\tINFO\t[main] jepsen.cli: Test options:\n",
        "Compiling shop.core\nINFO [2026-01-01 10:00:00,000] jepsen node n1 - shop.db installing\n"}) {
    const auto recording = recording_in(log);
    ASSERT_FALSE(recording.ok()) << log;
    EXPECT_THAT(recording.error(), HasSubstr("the log has no operations"));
  }
  EXPECT_TRUE(recording_in("process,type,f,key\n0,invoke,acquire,INFO-jepsen\n").ok());
}

TEST(JepsenFiles, ShowAStaleRead) {
  expect_in_all_forms({{":nemesis", "info", "start", "nil"},
                       {"0", "invoke", "write", "[7 -1]"},
                       {"0", "ok", "write", "[7 -1]"},
                       {"0", "invoke", "write", "[7 2]"},
                       {"0", "ok", "write", "[7 2]"},
                       {"1", "invoke", "read", "[7 nil]"},
                       {"1", "ok", "read", "[7 -1]"}},
                      Answer::violation);
}

TEST(JepsenFiles, SayNothingAboutTheValueWhenASwapFails) {
  expect_in_all_forms({{"0", "invoke", "write", "1"},
                       {"0", "ok", "write", "1"},
                       {"0", "invoke", "cas", "[1 2]"},
                       {"0", "fail", "cas", "[1 2]"}},
                      Answer::pass);
}

TEST(JepsenFiles, MayHaveTransactions) {
  expect_in_all_forms({{"0", "invoke", "txn", "[[:w 1 5]]"},
                       {"0", "ok", "txn", "[[:w 1 5]]"},
                       {"1", "invoke", "txn", "[[:r 1 nil]]"},
                       {"1", "ok", "txn", "[[:r 1 nil]]"}},
                      Answer::violation);
}

TEST(JepsenFiles, HaveOtherLinesThatAreSkippedAndUnknownFunctionsThatAreNot) {
  const auto report =
      check_as(kConsole, {{"0", "invoke", "dequeue", "nil"}},
               "INFO [2026-01-01 10:00:00,000] main - jepsen.util Relative time begins now\n");
  ASSERT_FALSE(report.ok());
  EXPECT_NE(report.error().find(":2: unknown :f :dequeue"), std::string::npos) << report.error();
}

TEST(JepsenFiles, MayBeJsonInAnArrayOrInLines) {
  const std::string call = R"({"process": 0, "type": "invoke", "f": "cas", "value": [7, [null, "nil"]]})";
  const std::string reply = R"({ "type": "ok", "process": 0, "f": "cas", "value": [7, [null, "nil"]]})";
  const std::string fault = R"({"process": "nemesis", "type": "info", "f": "kill"})";
  for (const auto& text :
       {"[\n" + call + ",\n" + fault + "," + reply + "]", "\n" + call + "\n" + fault + reply}) {
    const auto recording = recording_in(text);
    ASSERT_TRUE(recording.ok()) << recording.error();
    EXPECT_EQ(recording->history, (History{{0, "7", Cas{Value(), "\"nil\""}, 2, 4, Swapped{true}}}));
    EXPECT_EQ(recording->faults, (std::vector<FaultPeriod>{{"kill", 3}}));
  }
  EXPECT_NE(recording_in(call + "\n{\"type\": ").error().find(":2: expected an event"), std::string::npos);
  EXPECT_NE(recording_in(call + std::string(100'000, '[')).error().find("64 levels"), std::string::npos);
  EXPECT_NE(recording_in("[" + call + "][" + reply + "]").error().find("after the end"), std::string::npos);
}

TEST(JepsenFiles, ShowTwoHoldersOfAMutex) {
  EXPECT_EQ(
      outcome_of(one_by_one({{"1", "acquire", "nil", "nil"},
                             {"2", "release", "nil", "nil"},
                             {"2", "acquire", "nil", "nil"},
                             {"3", "acquire", "nil", "nil"}})),
      "mutex | client 3's acquire returned \"ok\" at line 8, while client 2 still held the lock that it had "
      "acquired "
      "at line 6");
}

TEST(JepsenFiles, NameOwnersAndFencingTokens) {
  const auto second_hold = [](const std::string& value) {
    return outcome_of(one_by_one({{"1", "acquire", "nil", "{:client \"n1\" :fence 5}"},
                                  {"1", "release", "nil", "nil"},
                                  {"2", "acquire", "nil", value},
                                  {"3", "release", "nil", "{:client \"n2\"}"}}));
  };
  const auto passes = "fenced-mutex | linearizable: 4 operations on 1 key, model fenced-mutex";
  EXPECT_EQ(second_hold("{:client \"n2\" :fence 6}"), passes);
  EXPECT_THAT(second_hold("{:client \"n2\" :fence 0}"), HasSubstr("--assume valid-tokens"));
  EXPECT_NE(second_hold("{:client \"n2\" :fence 5}").find("conflicts with: client 1's acquire by n1"),
            std::string::npos);
  EXPECT_NE(second_hold("{:client \"n3\" :fence 6}").find("client 3's release by n2"), std::string::npos);
  EXPECT_EQ(second_hold("{:fence \"x\"}"),
            ":6: invalid :value for :acquire; expected a fencing token that is a positive integer");
}

TEST(JepsenFiles, NeedThePermitsOfASemaphore) {
  const auto events = one_by_one({{"1", "acquire", "nil", "nil"}, {"2", "acquire", "nil", "nil"}});
  EXPECT_NE(outcome_of(events, {Model::semaphore}).find("add --permits N"), std::string::npos);
  EXPECT_NE(outcome_of(events, {Model::semaphore, 1}).find("still held"), std::string::npos);
  EXPECT_NE(outcome_of(events, {Model::semaphore, 2}).find("| linearizable"), std::string::npos);
}

TEST(JepsenFiles, DistinguishSetsFromCounters) {
  const auto after_adds = [](const std::string& result) {
    return outcome_of(
        one_by_one({{"1", "add", "1", "1"}, {"1", "add", "2", "2"}, {"2", "read", "nil", result}}));
  };
  EXPECT_EQ(after_adds("[2 1]"), "set | linearizable: 3 operations on 1 key, model set");
  EXPECT_EQ(after_adds("#{1}"),
            "set | client 2's read returned \"[1]\" at line 6, which lacks 2, although client 1's "
            "add 2 returned \"ok\" at line 4");
  EXPECT_EQ(after_adds("1"),
            "counter | client 2's read returned \"1\" at line 6, but the additions allow only 3");
  EXPECT_EQ(outcome_of(one_by_one({{"1", "add", "[:a 1]", "[:a 1]"}, {"1", "read", "[:b nil]", "[:b []]"}})),
            "set | linearizable: 2 operations on 2 keys, model set");
}

TEST(JepsenFiles, ShowCyclesOfTransactionsOnLists) {
  const std::array<std::string, 4> append = {"1", "txn", "[[:append 9 1]]", "[[:append 9 1]]"};
  EXPECT_EQ(outcome_of(one_by_one({append, {"2", "txn", "[[:r 9 nil]]", "[[:r 9 nil]]"}})),
            "list-append | client 2's txn r 9 returned \"[]\" at line 4, which cannot be explained; no "
            "serial order exists: client 1's txn at line 1 returned before client 2's txn at line 3 was "
            "called; client 2's txn at line 3 read key 9 without the append of client 1's txn at line 1");
  EXPECT_NE(outcome_of(one_by_one({append, append})).find("undecided, because 1 is appended to key 9 twice"),
            std::string::npos);
}

TEST(JepsenFiles, FollowKnossosForSeveralRegisters) {
  EXPECT_EQ(
      outcome_of(
          one_by_one({{"1", "txn", "[[:write :y 2]]", "[[:write :y 2]]"},
                      {"1", "txn", "[[:read :x nil] [:read :y nil]]", "[[:read :x 0] [:read :y nil]]"}}),
          {.model = Model::multi_register, .decisions = {.accepted = {Assumption::nil_is_any}}}),
      "multi-register | strictly serializable: 2 operations on 2 keys, model multi-register");
}

TEST(JepsenFiles, AreValidEvenIfNothingSucceeded) {
  expect_in_all_forms({{"0", "invoke", "write", "1"}, {"0", "fail", "write", "1"}}, Answer::undecided);
  expect_in_all_forms({{":nemesis", "info", "start", "nil"}}, Answer::undecided);
}

TEST(JepsenFiles, OfOtherWorkloadsAreRefusedByName) {
  for (const auto& call : Events{{"1", "transfer", "{:from 1}", "nil"}, {"1", "read", "nil", "{0 10, 1 10}"}})
    EXPECT_NE(outcome_of(one_by_one({call})).find("the bank workload"), std::string::npos);
}

// Each of these would pass if the part that is not understood were ignored.
TEST(JepsenFiles, AreRefusedIfAPartOfThemWouldNotBeChecked) {
  const auto error_in = [](const std::string& text, const ReadOptions& options = {}) {
    const auto recording = recording_in(text, options);
    return recording.ok() ? "" : recording.error();
  };
  EXPECT_THAT(error_in(R"({"client": 1, "type": "invoke", "f": "acquire"})"), HasSubstr("missing :process"));
  EXPECT_THAT(error_in(R"({"process": 1, "type": "invoke", "op": "acquire"})"), HasSubstr("missing :f"));
  EXPECT_THAT(error_in(R"({"process": 1, "f": "acquire"})"), HasSubstr("unknown :type"));
  EXPECT_THAT(error_in(text_of(one_by_one({{"1", "read", "[1 nil]", "[2 1]"}}))),
              HasSubstr(":2: invalid :value for :read; expected the key that was invoked"));
  EXPECT_THAT(
      error_in("{:process 1 :type :invoke :f :get :key 1} {:process 1 :type :ok :f :get :key 2 :value 1}"),
      HasSubstr("another :key"));
  EXPECT_THAT(error_in(text_of(one_by_one({{"1", "acquire", "nil", "{:fencing-token 5}"}})),
                       {.model = Model::fenced_mutex}),
              HasSubstr(":2: no acquisition has a fencing token"));
}

TEST(JepsenFiles, MayOmitTheProcessOfATransaction) {
  const auto recording =
      recording_in("{:type :invoke :f :write :value [[:w 0 1]]} {:type :ok :f :write :value [[:w 0 1]]}");
  ASSERT_TRUE(recording.ok()) << recording.error();
  EXPECT_EQ(recording->history.size(), 1u);
}

TEST(JepsenFiles, MayHaveTokensThatAreStrings) {
  EXPECT_THAT(outcome_of(one_by_one({{"1", "acquire", "nil", "\"5\""},
                                     {"1", "release", "nil", "nil"},
                                     {"1", "acquire", "nil", "\"3\""}}),
                         {.model = Model::fenced_mutex}),
              HasSubstr("conflicts"));
}

TEST(JepsenFiles, ShowAGetOfNilAfterAPut) {
  expect_in_all_forms(one_by_one({{"1", "put", "\"a\"", "\"a\""}, {"1", "get", "nil", "nil"}}),
                      Answer::violation);
}

TEST(JepsenFiles, RecordFaultPeriods) {
  Events events;
  for (const auto* f :
       {"start", "stop", "kill", "start-partition", "pause", "start", "resume", "heal", "bump-clock"})
    events.insert(events.end(), 2, {":nemesis", "info", f, "nil"});
  EXPECT_EQ(recording_in(text_of(events))->faults, (std::vector<FaultPeriod>{{"start", 1, 3},
                                                                             {"kill", 5, 11},
                                                                             {"start-partition", 7, 15},
                                                                             {"pause", 9, 13},
                                                                             {"bump-clock", 17}}));
}

}  // namespace
}  // namespace check

// A verdict never depends on an assumption that the user has not made.
#include <array>
#include <gmock/gmock.h>

#include "sim/check/check_recording.hpp"

namespace check::readings {
namespace {

using testing::AllOf;
using testing::HasSubstr;
using testing::Not;
using testing::StartsWith;

std::string event(int process, const std::string& type, const std::string& f,
                  const std::string& value = "nil") {
  return "{:process " + std::to_string(process) + " :type :" + type + " :f :" + f + " :value " + value +
         "}\n";
}

// The result is the argument unless it is given.
std::string call(int process, const std::string& f, const std::string& argument = "nil",
                 const std::string& result = "") {
  return event(process, "invoke", f, argument) + event(process, "ok", f, result.empty() ? argument : result);
}

std::string reading(const std::string& result) {
  return call(9, "read", "nil", result);
}

// Returns "pass", "violation", "undecided" or "invalid", and then the output.
std::string verdict(const std::string& text, const std::vector<std::string>& assumed = {},
                    std::optional<Model> model = {}, Format format = Format::edn) {
  const auto recording = parse_recording(format, text, "file", {model, 2, decisions_named(assumed).value()});
  if (!recording.ok()) return "invalid " + recording.error();
  const auto report = check_recording(recording.value()).value();
  std::string all = std::array{"pass", "violation", "undecided"}[static_cast<std::size_t>(report.answer)];
  for (const auto& line : report.lines) all += "\n" + line;
  return all;
}

void expect_decided_by(const std::string& text, const std::string& passing, const std::string& violating) {
  EXPECT_THAT(verdict(text), AllOf(StartsWith("undecided"), HasSubstr(passing), HasSubstr(violating)));
  EXPECT_THAT(verdict(text, {passing}), StartsWith("pass"));
  EXPECT_THAT(verdict(text, {violating}), StartsWith("violation"));
}

void expect_decided_by(const std::string& text, Model passing, Model violating) {
  const auto names = [](Model model) { return HasSubstr(std::string("--model ") + name_of(model)); };
  EXPECT_THAT(verdict(text), AllOf(StartsWith("undecided"), names(passing), names(violating)));
  EXPECT_THAT(verdict(text, {}, passing), StartsWith("pass"));
  EXPECT_THAT(verdict(text, {}, violating), StartsWith("violation"));
}

TEST(OpenAssumptions, CoverReadsOfNil) {
  expect_decided_by(call(1, "write", "5") + reading("nil"), "nil-is-any", "nil-is-nil");
  expect_decided_by(call(1, "add", "5") + reading("nil"), "nil-is-any", "nil-is-nil");
  expect_decided_by(call(1, "txn", "[[:write :x 5]]") + call(2, "txn", "[[:read :x nil]]"), "nil-is-any",
                    "nil-is-nil");
  EXPECT_THAT(verdict(reading("nil") + call(1, "write", "5")), StartsWith("pass"));
  EXPECT_THAT(verdict(call(1, "write", "5") + reading("nil") + reading("6")), StartsWith("violation"));
}

TEST(OpenAssumptions, CoverTheInitialValue) {
  expect_decided_by(reading("0") + call(1, "write", "3"), Model::register_zero, Model::register_nil);
  expect_decided_by(call(1, "txn", "[[:read :x nil]]", "[[:read :x 0]]"), Model::multi_register, Model::txn);
  EXPECT_THAT(verdict(call(1, "write", "3") + reading("0")), StartsWith("violation"));
}

TEST(OpenAssumptions, CoverTheModelOfALock) {
  // A lease that may have expired must not excuse two later holders.
  expect_decided_by(call(1, "acquire") + event(1, "invoke", "release") + event(1, "info", "release") +
                        call(1, "release") + call(2, "acquire") + call(3, "acquire"),
                    Model::mutex, Model::owner_mutex);
  expect_decided_by(call(1, "acquire", "nil", "7") + call(1, "release") + call(2, "acquire", "nil", "6"),
                    Model::mutex, Model::fenced_mutex);
}

TEST(OpenAssumptions, CoverMissingOwnersAndTokens) {
  const auto foreign_release = call(1, "acquire", "nil", "{:owner :a :token 1}") + call(2, "release");
  expect_decided_by(foreign_release, "any-owner", "process-is-owner");
  const auto without_token =
      call(1, "acquire", "nil", "{:token 5}") + call(1, "release") + call(2, "acquire");
  EXPECT_THAT(verdict(without_token),
              AllOf(StartsWith("undecided"), HasSubstr("(line 6); use --assume valid-tokens")));
  EXPECT_THAT(verdict(without_token, {"valid-tokens"}), StartsWith("pass"));
  EXPECT_THAT(verdict(without_token + call(3, "acquire")), StartsWith("violation"));
}

TEST(OpenAssumptions, CoverTheArgumentsOfLockCalls) {
  const auto names = call(1, "acquire", ":a") + call(1, "release", ":b") + call(2, "acquire", ":a");
  const auto tokens = call(1, "acquire", "7") + call(1, "release") + call(2, "acquire", "5");
  for (const auto& text : {names, tokens}) {
    EXPECT_THAT(verdict(text), AllOf(StartsWith("undecided"), HasSubstr("--assume unused-arguments")));
    EXPECT_THAT(verdict(text, {"unused-arguments"}), StartsWith("pass"));
  }
  EXPECT_THAT(verdict(tokens, {}, Model::fenced_mutex), StartsWith("violation"));
  EXPECT_THAT(verdict(call(1, "acquire", "5") + call(1, "release") + call(2, "acquire", "7"), {},
                      Model::fenced_mutex),
              StartsWith("pass"));
  EXPECT_THAT(verdict(call(1, "acquire", ":a") + call(1, "release", ":a")), StartsWith("pass"));
  EXPECT_THAT(verdict(call(1, "acquire", "nil", "5") + call(1, "release", "5") +
                      call(1, "acquire", "nil", "7") + call(1, "release", "7")),
              StartsWith("pass"));
}

TEST(OpenAssumptions, CoverFieldsBesideAnOwner) {
  const auto first = call(1, "acquire", "{:owner :a}"), second = call(2, "acquire", "{:owner :b}");
  EXPECT_THAT(verdict(first + call(1, "release", "{:owner :a}") + second), StartsWith("pass"));
  EXPECT_THAT(verdict(first + call(1, "release", "{:owner :a}", "{:owner :a :released 0}") + second),
              AllOf(StartsWith("undecided"), HasSubstr("ok-is-success")));
  EXPECT_THAT(verdict(first + call(1, "release", "{:owner :a :lock :y}") + second),
              AllOf(StartsWith("undecided"), HasSubstr("unused-arguments")));
  EXPECT_THAT(verdict(first + call(2, "release", "{:owner :b}", "{:owner :a}") + second),
              StartsWith("invalid"));
  EXPECT_THAT(verdict(call(1, "acquire", "2") + call(2, "acquire", "2"), {}, Model::semaphore),
              StartsWith("undecided"));
}

TEST(OpenAssumptions, CoverAReleaseWithAnotherToken) {
  for (const auto& [old, current] : {std::pair("5", "6"), {"{:owner :a :token 5}", "{:owner :a :token 6}"}}) {
    const auto holds =
        call(1, "acquire", "nil", old) + call(1, "release", old) + call(1, "acquire", "nil", current);
    EXPECT_THAT(verdict(holds + call(1, "release", current), {}, Model::fenced_mutex), StartsWith("pass"));
    EXPECT_THAT(verdict(holds + call(1, "release", old), {}, Model::fenced_mutex), StartsWith("undecided"));
  }
}

TEST(OpenAssumptions, CoverTwoLocksThatAreNamedByArguments) {
  const auto text = call(1, "acquire", ":x") + call(2, "acquire", ":y");
  EXPECT_THAT(verdict(text), AllOf(StartsWith("undecided"), HasSubstr(":key")));
  EXPECT_THAT(verdict(text, {"unused-arguments"}), StartsWith("violation"));
}

TEST(OpenAssumptions, CoverACounterThatMayBeASet) {
  expect_decided_by(call(1, "add", "0") + reading("nil"), Model::counter, Model::set);
  EXPECT_THAT(verdict(call(1, "add", "0") + reading("nil") + reading("0")), StartsWith("pass"));
}

std::string at(std::string text, const std::string& start, const std::string& end) {
  text.insert(text.rfind('{') + 1, ":time " + end + " ");
  return text.insert(1, ":time " + start + " ");
}

TEST(OpenAssumptions, KeepTheOrderOfAProcessAmongEqualTimes) {
  const auto stale_read = [](const std::string& other, const std::string& written, const std::string& read) {
    return verdict(at(call(2, "read", "nil", "2"), other, "31") + at(call(1, "write", "1"), "10", "11") +
                       at(call(1, "write", "2"), written, "13") + at(call(1, "read", "nil", "1"), read, "15"),
                   {"time-order"});
  };
  EXPECT_THAT(stale_read("30", "12", "14"), StartsWith("violation"));
  EXPECT_THAT(stale_read("30", "13", "13"), Not(StartsWith("pass")));
  EXPECT_THAT(stale_read("13", "12", "13"), AllOf(StartsWith("undecided"), HasSubstr("finer times")));
  EXPECT_THAT(stale_read("30", "12", "5"), Not(StartsWith("pass")));
  EXPECT_THAT(verdict(at(reading("2"), "1", "9") + at(call(1, "write", "1"), "1", "1") +
                          at(call(1, "write", "2"), "1", "1"),
                      {"time-order"}),
              StartsWith("pass"));
}

TEST(OpenAssumptions, TakeCallsThatTouchAsConcurrentInTheOrderOfTimes) {
  const auto text = at(reading("1"), "10", "11") + at(call(1, "write", "1"), "11", "12");
  EXPECT_THAT(verdict(text, {"time-order"}, Model::register_nil), StartsWith("pass"));
}

TEST(OpenAssumptions, KeepTheOrderOfLinesWithoutATime) {
  const auto text =
      at(call(1, "write", "1"), "10", "11") + call(1, "write", "2") + call(2, "read", "nil", "1");
  EXPECT_THAT(verdict(text, {"time-order"}), StartsWith("violation"));
}

TEST(Strings, MayBeginWithOneThatWasReadBefore) {
  std::string text;
  for (const std::string value : {"\"1\"", "\"10\""})
    text += call(1, "put", value) + call(1, "get", "nil", value);
  EXPECT_THAT(verdict(text), StartsWith("pass"));
}

TEST(LockCalls, DoNotTakeTheirOwnerFromAFailure) {
  const auto text = call(1, "acquire", "{:owner :a}") + event(2, "invoke", "acquire", "{:owner :b}") +
                    event(2, "fail", "acquire", "{:owner :a}") + call(2, "release") +
                    call(3, "acquire", "{:owner :c}");
  EXPECT_THAT(verdict(text, {}, Model::owner_mutex), StartsWith("violation"));
}

TEST(LockCalls, DoNotTakeAResultOfZeroForAGrant) {
  EXPECT_THAT(verdict(call(1, "acquire", "nil", "1") + call(2, "acquire", "nil", "0")),
              StartsWith("undecided"));
}

TEST(OpenAssumptions, CoverTimesThatContradictTheLines) {
  const auto old_read = at(reading("1"), "5.5", "6"), first = at(call(1, "write", "1"), "1", "2");
  expect_decided_by(first + old_read + at(call(2, "write", "2"), "3", "5.25"), "line-order", "time-order");
  expect_decided_by(first + at(call(2, "write", "2"), "7", "8") + old_read, "time-order", "line-order");
  expect_decided_by(
      at(call(1, "write", "1"), "\"2026-01-31T10:00:00.5Z\"", "#inst \"2026-01-31T10:00:01Z\"") +
          at(reading("1"), "\"2026-01-31T10:59:59+01:00\"", "\"2026-01-31 11:00:00,25+0100\""),
      "line-order", "time-order");
  const auto write_then_read = [&](const std::string& written, const std::string& read) {
    return at(call(1, "write", "1"), written, written) + at(reading("1"), read, read);
  };
  expect_decided_by(write_then_read("\"2026-04-30T23:00:09Z\"", "\"2026-05-01 01:00:04.5 +0200 CEST\""),
                    "line-order", "time-order");
  EXPECT_THAT(verdict(write_then_read(":noon", ":dawn")),
              AllOf(StartsWith("undecided"), HasSubstr("line-order")));
  EXPECT_THAT(verdict(write_then_read(":noon", ":dawn"), {"line-order"}), StartsWith("pass"));
  EXPECT_THAT(verdict(old_read + at(call(1, "write", "2"), "1", "2")), StartsWith("violation"));
}

TEST(OpenAssumptions, CoverResultsThatAreNotUnderstood) {
  for (const auto& text : {call(1, "write", "1") + call(2, "cas", "[1 2]", "0") + reading("2"),
                           call(1, "write", "1", "2") + reading("1"), call(1, "add", "1", "7") + reading("1"),
                           call(1, "acquire", "nil", "{:owner :a :acquired false}")}) {
    EXPECT_THAT(verdict(text), AllOf(StartsWith("undecided"), HasSubstr("--assume ok-is-success"))) << text;
    EXPECT_THAT(verdict(text, {"ok-is-success"}), StartsWith("pass")) << text;
  }
  EXPECT_THAT(verdict(call(1, "acquire", "nil", "true") + call(2, "acquire", "nil", "0")),
              StartsWith("undecided"));
  EXPECT_THAT(verdict(call(1, "write", "1", "\"OK\"") + reading("1")), StartsWith("pass"));
}

TEST(OpenAssumptions, AreAnnouncedAsViolationsOnlyIfEveryReadingIsOne) {
  const auto announcements = [](const std::string& text) {
    int count = 0;
    Budget budget;
    budget.on_violation = [&] { ++count; };
    EXPECT_TRUE(check_recording(parse_recording(Format::edn, text, "file").value(), budget).ok());
    return count;
  };
  EXPECT_EQ(announcements(reading("0")), 0);
  EXPECT_EQ(announcements(call(1, "write", "5") + reading("nil")), 0);
  EXPECT_GT(announcements(reading("0") + reading("1")), 0);
}

TEST(OpenAssumptions, HaveNamesThatMustNotContradictEachOther) {
  EXPECT_THAT(decisions_named({"line-order", "time-order"}).error(), HasSubstr("contradicts"));
  EXPECT_THAT(decisions_named({""}).error(), HasSubstr("expected one of nil-is-any"));
}

TEST(ResultOfFalse, MeansWhatItSays) {
  const auto held = call(1, "acquire", "nil", "true");
  EXPECT_THAT(verdict(held + call(2, "acquire", "nil", "false") + call(2, "release", "nil", "false")),
              StartsWith("pass"));
  EXPECT_THAT(verdict(call(1, "write", "1") + call(2, "cas", "[1 2]", "false")), StartsWith("violation"));
  EXPECT_THAT(verdict(call(1, "write", "1", "false") + reading("1")), StartsWith("violation"));
  EXPECT_THAT(verdict(call(1, "write", "false") + reading("false")), StartsWith("pass"));
  EXPECT_THAT(verdict(held + call(1, "release", "nil", "false") + call(2, "acquire")),
              StartsWith("violation"));
  expect_decided_by(call(2, "acquire", "nil", "false") + held, "spurious-refusals", "true-refusals");
}

TEST(TypedValues, DistinguishKeysElementsOwnersAndStrings) {
  const auto is_violation = [](const std::string& text, std::optional<Model> model = {}) {
    return verdict(text, {}, model).starts_with("violation");
  };
  EXPECT_TRUE(is_violation(call(1, "write", "[1 5]") + call(2, "read", "[\"1\" nil]", "[\"1\" 5]")));
  EXPECT_TRUE(is_violation(call(1, "add", "4") + reading("#{\"4\"}")));
  EXPECT_TRUE(is_violation(call(1, "add", "[\"a b\"]") + reading("[[\"a\" \"b\"]]")));
  EXPECT_FALSE(is_violation(call(1, "add", "{:a 1 :b #{1 2}}") + reading("[{:b #{2N 1} :a 1}]")));
  EXPECT_TRUE(is_violation(call(1, "write", "#uuid \"x\"") + reading("\"x\"")));
  EXPECT_TRUE(
      is_violation(call(1, "txn", "[[:append 1 4]]") + call(2, "txn", "[[:r 1 nil]]", "[[:r 1 [\"4\"]]]")));
  EXPECT_TRUE(is_violation(call(1, "acquire", "{:owner 1}") + call(1, "release", "{:owner \"1\"}"),
                           Model::owner_mutex));
  EXPECT_TRUE(is_violation(call(1, "put", "\"4\"") + call(2, "get", "nil", "4")));
  EXPECT_FALSE(is_violation(call(1, "get", "nil", "\"\"") + call(1, "put", "4") + call(1, "put", "\"a\"")));
  EXPECT_THAT(verdict(call(1, "append", "\"4\"") + call(2, "get", "nil", "4")),
              HasSubstr("expected a string"));
  EXPECT_THAT(verdict(call(1, "add", "4") + reading("\"4\"")), HasSubstr("expected an integer"));
}

TEST(IgnoredEvents, AreCountedWithTheirReasons) {
  EXPECT_THAT(
      verdict(call(1, "write", "1") + event(2, "invoke", "write", "2") + event(2, "fail", "write", "2") +
                  "{:process :nemesis :type :info :f :kill :node 3}" + reading("nil"),
              {"nil-is-any"}),
      testing::EndsWith(
          "\nignored: 1 event of the nemesis, 1 failed call, 1 read of nil, 1 unknown field \"node\""));
  EXPECT_THAT(verdict("0 :invoke :write 1\nstarting\n\n0 :ok :write 1\nended\n", {}, {}, Format::jepsen_etcd),
              testing::EndsWith("\nignored: 2 lines that are not events"));
}

TEST(IgnoredEvents, NeverIncludeThoseOfClients) {
  const std::string hole(1, '\0');
  for (const auto& text : {call(1, "acquire") + hole, "[" + call(1, "acquire") + "]\n" + hole, "; a" + hole})
    EXPECT_THAT(verdict(text), HasSubstr("a zero byte"));
  EXPECT_THAT(verdict(call(1, "write", "\"" + hole + "\"")), StartsWith("pass"));
  EXPECT_THAT(verdict(call(1, "write", "\\;") + reading("1")), StartsWith("violation"));
  EXPECT_THAT(verdict("; a\r" + reading("1")), StartsWith("violation"));
  EXPECT_THAT(verdict("{:process :a :type :ok :value [[:r 1 2]]}"), StartsWith("invalid"));
  EXPECT_THAT(verdict(call(1, "write", "[1 5]") + reading("nil")),
              HasSubstr("[key value], as in other calls"));
  EXPECT_THAT(verdict(call(1, "acquire", "nil :key :a") + call(2, "acquire")), HasSubstr("missing :key"));
  EXPECT_THAT(verdict(event(1, "invoke", "write", "1") + event(1, "fail", "read")), StartsWith("invalid"));
  for (const auto* line :
       {"1 :okay :read 3", "2 ok acquire nil", "c1 :invoke :acquire nil", "0 :invoke :read nil0 :ok :read 3"})
    EXPECT_THAT(verdict(line, {}, {}, Format::jepsen_etcd), StartsWith("invalid file:1: "));
}

std::size_t size_of_counterexample(const std::string& text, Model model) {
  const auto recording = parse_recording(Format::edn, text, "file", {model, 2}).value();
  const auto counterexample = check_recording(recording)->counterexample;
  return counterexample ? counterexample->core.size() : 0;
}

TEST(ExpiredLeases, AreCheckedInMemoryThatGrowsWithTheirNumber) {
  std::string text;
  for (int hold = 1; hold <= 20'000; ++hold)
    text += call(hold, "acquire") + event(hold, "invoke", "release") + event(hold, "info", "release");
  const auto recording = parse_recording(Format::edn, text, "file", {Model::owner_mutex}).value();
  Budget budget;
  budget.bytes = 8U << 20;
  EXPECT_EQ(check_recording(recording, budget).value().answer, Answer::pass);
}

TEST(WrongHolders, AreExplainedByTheirOwnOperations) {
  auto rounds = event(5, "invoke", "acquire") + event(5, "info", "acquire") + call(5, "release") +
                event(1, "invoke", "acquire");
  for (int round = 1; round <= 100; ++round) {
    rounds += event((round + 1) % 3, "invoke", "acquire") + event(round % 3, "ok", "acquire");
    rounds += call(round % 3, "release");
  }
  rounds += event(2, "ok", "acquire");
  for (const auto model : {Model::mutex, Model::owner_mutex, Model::reentrant_mutex}) {
    EXPECT_EQ(size_of_counterexample(rounds + call(0, "acquire"), model), 2) << name_of(model);
    EXPECT_EQ(size_of_counterexample(rounds + call(2, "release") + call(2, "release"), model), 2)
        << name_of(model);
  }
  EXPECT_EQ(size_of_counterexample(rounds + call(0, "acquire") + call(1, "acquire"), Model::semaphore), 3);
}

TEST(WrongHolders, IncludeOneWhoseTokenHasNotIncreased) {
  std::string holds;
  for (int token = 1; token <= 301; ++token)
    holds +=
        call(token % 3, "acquire", "nil", std::to_string(std::min(token, 300))) + call(token % 3, "release");
  EXPECT_EQ(size_of_counterexample(holds, Model::fenced_mutex), 2);
  EXPECT_EQ(size_of_counterexample(holds, Model::reentrant_fenced_mutex), 2);
}

}  // namespace
}  // namespace check::readings

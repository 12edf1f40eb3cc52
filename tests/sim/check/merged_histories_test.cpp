// Tests histories that come from several files, from CSV, or from clients with names.
#include <filesystem>
#include <fstream>
#include <gmock/gmock.h>
#include <unistd.h>

#include "core/base/random.hpp"
#include "generate.hpp"
#include "sim/check/check_recording.hpp"
#include "sim/check/excerpt.hpp"

namespace check::merged {
namespace {

using testing::HasSubstr;
using namespace std::chrono_literals;

// Returns the events of one hold. Each call takes a tenth of a second.
std::string hold(const std::string& process, const std::string& from, const std::string& to) {
  const auto event = [&](const char* type, const char* f, const std::string& time) {
    return R"({"process": )" + process + R"(, "type": ")" + type + R"(", "f": ")" + f + R"(", "time": )" +
           time + "}\n";
  };
  return event("invoke", "acquire", from) + event("ok", "acquire", from + ".1") +
         event("invoke", "release", to) + event("ok", "release", to + ".1");
}

class MergedFiles : public testing::Test {
 protected:
  void TearDown() override { std::filesystem::remove_all(folder_); }

  // Returns the lines of the report without the directory, or the error.
  std::string check(const std::vector<std::string>& texts, const ReadOptions& options = {}) {
    std::filesystem::create_directories(folder_);
    std::vector<std::string> paths;
    for (const auto& text : texts) {
      paths.push_back(folder_ / std::string(1, static_cast<char>('a' + paths.size())));
      std::ofstream(paths.back()) << text;
    }
    const auto recording =
        paths.size() > 1 ? read_merged(paths, {}, options) : read_recording(paths[0], {}, options);
    const auto report = recording.ok() ? check_recording(recording.value()) : recording.failure();
    std::string lines = report.ok() ? "" : report.error();
    for (const auto& line : report.ok() ? report->lines : std::vector<std::string>()) lines += line + "\n";
    const auto prefix = folder_.string() + "/";
    for (std::size_t at; (at = lines.find(prefix)) != std::string::npos;) lines.erase(at, prefix.size());
    return lines;
  }

 private:
  std::filesystem::path folder_ =
      std::filesystem::temp_directory_path() / ("raftsim-merge-" + std::to_string(getpid()));
};

TEST_F(MergedFiles, ShowTwoHoldersWithTheirFilesAndTimes) {
  const auto lines = check({hold("1", "10", "30"), hold("1", "20", "40")});
  EXPECT_THAT(
      lines,
      HasSubstr(R"(client 1 (b)'s acquire returned "ok" at time 20.1, while client 1 (a) still held)"));
  EXPECT_THAT(lines, HasSubstr("  b:1: client 1 (b)'s acquire, sent at time 20, answered at time 20.1\n"));
  EXPECT_THAT(check({hold("1", "30", "40"), hold("1", "10", "20"), ""}),
              HasSubstr("linearizable: 4 operations"));
}

TEST_F(MergedFiles, AreExcusedOnlyByAClockErrorAsLargeAsTheOverlap) {
  const std::vector files{hold(R"("web1")", "10", "30"), hold(R"("web2")", "28", "40")};
  EXPECT_THAT(check(files, {.clock_error = 1899ms, .time_unit = 1s}),
              HasSubstr("while client web1 still held"));
  EXPECT_THAT(check(files, {.clock_error = 1900ms, .time_unit = 1s}),
              HasSubstr("linearizable: 4 operations"));
  EXPECT_THAT(check(files, {.clock_error = 1ms, .time_unit = 1ms}),
              HasSubstr("while client web1 still held"));
  EXPECT_THAT(check(files, {.clock_error = 1s}), HasSubstr("a:1: --clock-error needs the unit"));
}

TEST_F(MergedFiles, NeedComparableTimes) {
  const std::string untimed = R"({"process": 1, "type": "invoke", "f": "acquire"})";
  EXPECT_THAT(check({hold("1", "1", "2"), "\n" + untimed}), HasSubstr("b:2: missing :time"));
  const std::string dated =
      R"({"process": 1, "type": "invoke", "f": "acquire", "time": "1970-01-01T01:00:15+01:00"}
                               {"process": 1, "type": "ok", "f": "acquire", "time": "1970-01-01T00:00:16Z"})";
  EXPECT_THAT(check({hold("1", "10", "20"), dated}),
              HasSubstr("b:1: some times are dates and others numbers"));
  EXPECT_THAT(check({hold("1", "10", "20"), dated}, {.time_unit = 1s}), HasSubstr("still held"));
}

TEST_F(MergedFiles, RefuseTimesThatGoBackOrLackAZone) {
  const auto other = hold("2", "13", "17");
  EXPECT_THAT(check({hold("1", "30", "40") + hold("1", "10", "20"), other}),
              HasSubstr("a:5: the time of process 1 goes back"));
  const auto at = [](const std::string& time) {
    return "time,process,type,f\n" + time + ",1,invoke,acquire\n";
  };
  EXPECT_THAT(check({at("2027-01-04T10:00:00Z"), at("2027-01-04 11:00:00")}),
              HasSubstr("b:2: some times are local"));
}

TEST_F(MergedFiles, NameThoseThatCanConflictWithNoOther) {
  EXPECT_THAT(check({hold("1", "10", "20"), hold("1", "13000", "17000")}),
              HasSubstr("warning: b begins after"));
  EXPECT_THAT(check({hold("1", "10", "20"), ""}), HasSubstr("warning: b has no calls"));
}

TEST_F(MergedFiles, DoNotLetAShortHoldReleaseAnotherWithinTheClockError) {
  const std::vector files{hold("1", "10", "30"), hold("2", "20", "21")};
  EXPECT_THAT(check(files, {.clock_error = 2s, .time_unit = 1s}), HasSubstr("which conflicts with"));
  EXPECT_THAT(check(files, {.model = Model::mutex, .clock_error = 2s, .time_unit = 1s}),
              HasSubstr("use --model owner-mutex"));
}

TEST_F(MergedFiles, TakeANumberAndAStringForOneKey) {
  const std::string json = R"({"process": 1, "type": "invoke", "f": "acquire", "key": 42, "time": 1}
                              {"process": 1, "type": "ok", "f": "acquire", "key": 42, "time": 2})";
  EXPECT_THAT(check({json, "time,process,type,f,key\n3,b,invoke,acquire,42\n4,b,ok,acquire,42\n"}),
              HasSubstr("still held"));
}

TEST_F(MergedFiles, ReadTokensFromAColumnOfJoinedTables) {
  const std::string header = "\xEF\xBB\xBFprocess,type,f,token\n";
  EXPECT_THAT(check({header + "a,invoke,acquire\na,ok,acquire,7\na,invoke,release\na,ok,release\n" + header +
                     "b,invoke,acquire\nb,ok,acquire,5\n"}),
              testing::AllOf(HasSubstr("token"), testing::Not(HasSubstr("linearizable: 3")),
                             testing::Not(HasSubstr("unknown"))));
}

TEST_F(MergedFiles, KeepAValueBesideTheColumnsOfALock) {
  EXPECT_THAT(check({"process,type,f,value,token\na,invoke,acquire\na,ok,acquire,true,7\nb,invoke,acquire\nb,"
                     "ok,acquire,false,7\n"}),
              testing::StartsWith("linearizable"));
  EXPECT_THAT(check({"process,type,f,value,owner\na,invoke,write,1,a\na,ok,write,1,a\n"}),
              testing::StartsWith("linearizable"));
}

TEST_F(MergedFiles, CheckATokenColumnInEveryForm) {
  EXPECT_THAT(check({"process,type,f,value,token\na,invoke,:acquire\na,ok,:acquire,ok,7.0\na,invoke,:"
                     "release\na,ok,:release\n"
                     "b,invoke,:acquire\nb,ok,:acquire,ok,5.0\n"}),
              testing::AllOf(HasSubstr("token 5"), testing::Not(HasSubstr("unknown"))));
}

TEST_F(MergedFiles, RefuseACellThatNoCheckCouldRead) {
  const auto with = [&](const std::string& column, const std::string& cell) {
    return check({"process;type;f;" + column + "\na;invoke;acquire\na;ok;acquire;" + cell + "\n"});
  };
  for (const char* column : {"token", "value"}) {
    for (const char* cell : {"4.49843E+14", "4,49843E+14"})
      EXPECT_THAT(with(column, cell), HasSubstr("3: a spreadsheet has rounded the number")) << column << cell;
  }
  for (const char* cell : {"449,843,000", "#VALUE!"})
    EXPECT_THAT(with("token", cell), HasSubstr("a fencing token that is a positive integer")) << cell;
}

TEST_F(MergedFiles, SkipTheAnalysisInTheLogOfAFailedJepsenRun) {
  std::string log;
  for (const char* event : {":invoke :write 1", ":ok :write 1", ":invoke :read nil", ":ok :read 2"})
    log += std::string("2026-02-03 10:00:00,000 INFO [jepsen worker 0] jepsen.util: 0 ") + event + "\n";
  const auto verdict = check({log});
  EXPECT_THAT(verdict, testing::Not(HasSubstr("expected")));
  EXPECT_THAT(check({log + "INFO [jepsen test runner] jepsen.core: {:valid? false,\n :op {:process 0,\n"
                           "      :type :ok,\n      :f :read}}\n\nAnalysis invalid!\n"}),
              HasSubstr(verdict.substr(0, verdict.find('\n'))));
}

TEST_F(MergedFiles, DoNotTakeNumbersForTokensBecauseOfAClockError) {
  const auto file = [](const std::string& at) {
    return "time,process,type,f,value\n" + at + "0,a,invoke,acquire\n" + at + "1,a,ok,acquire,1\n" + at +
           "2,a,invoke,release\n" + at + "3,a,ok,release\n";
  };
  EXPECT_THAT(check({file("1"), file("2")}, {.clock_error = 1s, .time_unit = 1s}),
              HasSubstr("use --model owner-mutex or --model fenced-mutex"));
}

TEST_F(MergedFiles, NameTheFileOfAnErrorThatOnlyTheWholeHistoryShows) {
  const std::string keyed = R"({"process": 1, "type": "invoke", "f": "acquire", "key": "x", "time": 1})";
  EXPECT_THAT(check({keyed, hold("1", "10", "20")}), HasSubstr("b:1: missing :key"));
}

TEST_F(MergedFiles, MayHaveOperationsInTheOwnFormat) {
  const auto line = [](const std::string& rest) { return R"({"client": 1, "key": "k", )" + rest + "}\n"; };
  const std::vector files{line(R"("op": "write", "args": {"value": "1"}, "start": 1, "end": 2, "ret": {})"),
                          line(R"("op": "read", "start": 5, "end": 6, "ret": {"value": null})")};
  EXPECT_THAT(check(files), HasSubstr("b:1: client 1 (b)'s read, sent at time 5"));
  EXPECT_THAT(check(files, {.clock_error = 4ns}), HasSubstr("linearizable: 2 operations"));
}

TEST_F(MergedFiles, NeverTurnAPassIntoAViolationByAClockError) {
  base::Random random(1, "clock errors");
  for (int round = 0; round < 200; ++round) {
    std::vector<std::string> files(3);
    for (int i = 0; i < 12; ++i)
      files[random.below(3)] += hold("1", std::to_string(2 * i), std::to_string(2 * i + 1));
    const ReadOptions options{.model = round % 2 == 0 ? std::nullopt : std::optional(Model::owner_mutex),
                              .clock_error = std::chrono::milliseconds(random.below(5000)),
                              .time_unit = 1s};
    ASSERT_THAT(check(files, options), testing::StartsWith("linearizable")) << round;
  }
}

TEST_F(MergedFiles, ReadCsvAsSpreadsheetsSaveIt) {
  for (const char* text :
       {"process,type,f,value\nann,invoke,write,\"a,\"\"b\"\nann,ok,write,\nbo,invoke,read,\nbo,ok,read,7\n",
        "\xEF\xBB\xBF\"Process\";\"Type\";\"F\";\"Value\";;\r\nann;INVOKE;Write;\"a,\"\"b\";;\r\nann;OK;"
        "write;TRUE\r\n"
        "bo;invoke;read\r\nbo;ok;read;7;;\r\n;;;;;\r\n",
        "f\tvalue\tprocess\ttype\nwrite\ta,\"b\tann\tinvoke\nwrite\t\tann\tok\nread\t\tbo\tinvoke\nread\t 7 "
        "\tbo\tok"}) {
    const auto lines = check({text});
    EXPECT_THAT(lines, HasSubstr("client bo's read returned \"7\" at line 5")) << text;
  }
}

TEST_F(MergedFiles, RefuseBrokenCsvWithItsLine) {
  EXPECT_THAT(check({"host,event\na,b\n"}),
              HasSubstr("a:1: expected a header with the columns process, type and f"));
  EXPECT_THAT(check({"process,type,f\n1,invoke,read\n1,ok,read,5\n"}),
              HasSubstr("a:3: the row has more cells"));
  EXPECT_THAT(check({"process,type,f\n1,invoke,\"read\n"}), HasSubstr("a:2: a quote is not closed"));
  EXPECT_THAT(check({"process,type,f,value\n1,invoke,write,\"a\nb\"\n1,done,write\n"}),
              HasSubstr("a:4: unknown :type"));
}

// The order must respect the times, and be legal as a sequential history.
TEST(Linearization, IsValidForEveryPassingHistory) {
  for (const auto model : {Model::register_nil, Model::kv, Model::lock}) {
    base::Random random(1, name_of(model));
    for (int round = 0; round < 2000; ++round) {
      const auto history = test::some_history(random, model, 7);
      const auto order = linearize(history, model, "k");
      ASSERT_TRUE(order);
      ASSERT_EQ(order->stuck == nullptr, base::holds_alternative<Linearizable>(check(history, model)))
          << round;
      History sequential;
      auto latest_start = std::numeric_limits<std::int64_t>::min();
      for (const auto& step : order->steps) {
        latest_start = std::max(latest_start, step.operation->start);
        ASSERT_GE(step.operation->end.value_or(latest_start), latest_start) << round;
        auto& copy = sequential.emplace_back(*step.operation);
        copy.start = 2 * std::ssize(sequential);
        if (copy.end) copy.end = copy.start + 1;
      }
      // The leases of a lock need the original times.
      if (model == Model::lock) continue;
      ASSERT_TRUE(base::holds_alternative<Linearizable>(check(sequential, model))) << round;
      const auto known = [](const History& all) {
        return std::ranges::count_if(all, [](const auto& one) { return !!one.ret; });
      };
      ASSERT_TRUE(order->stuck || known(sequential) == known(history)) << round;
    }
  }
}

}  // namespace
}  // namespace check::merged

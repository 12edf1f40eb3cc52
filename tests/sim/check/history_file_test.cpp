#include <gtest/gtest.h>

#include "generate.hpp"
#include "sim/check/check_file.hpp"
#include "tests/sim/check/writer/history_write.hpp"

namespace check {
namespace {

std::string error_of(std::string_view text) {
  const auto parsed = parse_json(text, "h.json");
  return parsed.ok() ? "" : parsed.error();
}

TEST(HistoryFile, ReadsTheDocumentedLine) {
  const auto parsed =
      parse_json(R"({"client": 3, "key": "jobs/42", "op": "acquire", "args": {"mode": "exclusive"}, )"
                 R"("start": 1200, "end": 9100, "ret": {"granted": true, "token": 57}})",
                 "h.json");
  ASSERT_TRUE(parsed.ok()) << parsed.error();
  EXPECT_EQ(parsed.value(), (History{{3, "jobs/42", Acquire{}, 1200, 9100, Granted{57}}}));
}

TEST(HistoryFile, ReadsBackWhatItWrites) {
  for (const auto model : {Model::lock, Model::register_nil, Model::kv, Model::txn}) {
    base::Random random(7, name_of(model));
    for (int i = 0; i < 300; ++i) {
      const auto history = test::some_history(random, model, 8);
      std::string text;
      for (const auto& operation : history) text += to_json(operation) + "\n";
      const auto parsed = parse_json(text, "h.json");
      ASSERT_TRUE(parsed.ok()) << parsed.error() << "\n" << text;
      ASSERT_EQ(parsed.value(), history) << text;
    }
  }
}

TEST(HistoryFile, SaysWhichLineIsNoJson) {
  EXPECT_EQ(error_of("\n{\"client\": 1,\n")
                .rfind("h.json:2: not a JSON object; expected one operation per line", 0),
            0u);
}

TEST(HistoryFile, RefusesWhatItDoesNotKnow) {
  EXPECT_EQ(error_of(R"({"client":1,"key":"k","op":"aquire","start":0,"end":null})")
                .rfind("h.json:1: unknown operation \"aquire\"; expected one of acquire, append", 0),
            0u);
  EXPECT_EQ(
      error_of(R"({"client":1,"key":"k","op":"release","args":{"token":1,"tokn":2},"start":0,"end":null})"),
      "h.json:1: unknown key \"args.tokn\"; valid keys: stopped, token");
  EXPECT_EQ(error_of(R"({"client":1,"key":"k","op":"status_get","start":0,"end":null,"note":1})")
                .rfind("h.json:1: unknown key \"note\"", 0),
            0u);
  EXPECT_NE(error_of(R"({"client":1,"key":"k","op":"acquire","args":{"mode":"sharp"},"start":0,"end":null})")
                .find("expected \"exclusive\", \"shared\" or \"counted\""),
            std::string::npos);
}

TEST(HistoryFile, RefusesImpossibleOutcomes) {
  EXPECT_NE(
      error_of(
          R"({"client":1,"key":"k","op":"release","args":{"token":1},"start":9,"end":3,"ret":{"released":true}})")
          .find("\"end\" is before \"start\""),
      std::string::npos);
  EXPECT_NE(
      error_of(
          R"({"client":1,"key":"k","op":"release","args":{"token":1},"start":9,"end":null,"ret":{"released":true}})")
          .find("which marks an unknown outcome"),
      std::string::npos);
  EXPECT_EQ(error_of(R"({"client":1,"key":"k","op":"release","args":{"token":1},"start":9,"end":10})"),
            "h.json:1: missing \"ret\"; expected an object");
  EXPECT_NE(error_of(R"({"client":1,"key":"k","op":"release","args":{"token":-1},"start":9,"end":null})")
                .find("\"args.token\" is -1; expected a non-negative integer"),
            std::string::npos);
  EXPECT_NE(error_of(R"({"client":1,"key":"k","op":"expire","args":{"token":1},"start":9,"end":10,"ret":{}})")
                .find("expected null"),
            std::string::npos);
}

TEST(HistoryFile, EdnFailuresDidNotHappen) {
  const auto parsed = parse_history(Format::edn,
      "[{:process 1, :type :invoke, :f :cas, :value [1 2]} {:process 1, :type :fail, :f :cas, :value [1 2]}\n"
      " {:process :nemesis, :type :info, :f :start}\n"
      " {:process 2, :type :invoke, :f :write, :value 3} {:process 2, :type :info, :f :write}]",
      "h.edn");
  ASSERT_TRUE(parsed.ok()) << parsed.error();
  ASSERT_EQ(parsed.value().size(), 1u);
  EXPECT_EQ(parsed.value()[0].op, Op(Write{"3"}));
  EXPECT_FALSE(parsed.value()[0].end.has_value());
}

TEST(HistoryFile, EdnOfManyKeysNamesTheKeyBeforeTheValue) {
  const auto parsed = parse_history(Format::edn,
      "{:type :invoke, :f :write, :value [0 1], :process 0, :time 1, :index 0}\n"
      "{:type :ok, :f :write, :value [0 1], :process 0}\n"
      "{:type :info, :f :start-partition, :value {\"n1\" #{\"n2\" \"n3\"}}, :process :nemesis}\n"
      "#jepsen.history.Op{:type :invoke, :f :cas, :value [3 [1 2]], :process 1}\n"
      "{:type :fail, :f :cas, :value [3 [1 2]], :process 1, :error [:not-found \"no key\"]}\n"
      "{:type :invoke, :f :cas, :value [3 [1 2]], :process 2}\n"
      "{:type :invoke, :f :read, :value [0 nil], :process 3}\n{:type :ok, :f :read, :value [0 nil], :process "
      "3}\n",
      "history.edn");
  ASSERT_TRUE(parsed.ok()) << parsed.error();
  ASSERT_EQ(parsed->size(), 3u);
  EXPECT_EQ(parsed.value()[0].key, "0");
  EXPECT_EQ(parsed.value()[0].op, Op(Write{"1"}));
  EXPECT_EQ(parsed.value()[1].key, "3");
  EXPECT_EQ(parsed.value()[1].op, Op((Cas{"1", "2"})));
  EXPECT_EQ(parsed.value()[2].ret, Ret(ValueSeen{}));
  EXPECT_NE(parse_history(Format::edn, "{:type :invoke, :f :read, :value [1 2 3], :process 0}", "h.edn")
                .error()
                .find("invalid :value for :read"),
            std::string::npos);
}

TEST(HistoryFile, ReadsTransactions) {
  const auto parsed = parse_json(
      R"({"client": 3, "op": "txn", "args": {"txn": [["r", "a"], ["w", "b", "2"], ["w", "c", null], )"
      R"(["add", "n", 1]]}, "start": 1, "end": 2, )"
      R"("ret": {"txn": [["r", "a", "7"], ["w", "b", "2"], ["w", "c", null], ["add", "n", 4]]}})"
      "\n"
      R"({"client": 3, "key": "", "op": "txn", "args": {"txn": [["r", "a", "7"], ["w", "b", "2"]]}, )"
      R"("start": 3, "end": 4, "ret": {"differs": ["a", "7"]}})",
      "h.json");
  ASSERT_TRUE(parsed.ok()) << parsed.error();
  using What = MicroOp::What;
  const MicroOp wrote{What::write, "b", "2"}, erased{What::write, "c", Value()};
  EXPECT_EQ(parsed.value(),
            (History{{3, "", Txn{{{What::read, "a"}, wrote, erased, {What::add, "n", "1"}}}, 1, 2,
                      Committed{{{What::read, "a", "7"}, wrote, erased, {What::add, "n", "4"}}}},
                     {3, "", Txn{{{What::read, "a", "7"}, wrote}}, 3, 4, ValueDiffers{"a", "7"}}}));
}

TEST(HistoryFile, RefusesTransactionsThatCannotBe) {
  const auto error = [](const std::string& steps, const std::string& ret, const std::string& more = "") {
    return error_of(R"({"client": 3, )" + more + R"("op": "txn", "args": {"txn": [)" + steps +
                    R"(]}, "start": 1, "end": 2, "ret": )" + ret + "}");
  };
  for (const char* steps :
       {R"(["x", "a"])", R"(["w", "a"])", R"(["add", "a", "1"])", R"(["r", "a", [1]])", R"(["r"])", "7"}) {
    EXPECT_NE(error(steps, "{}").find("expected an array of [\"r\", KEY]"), std::string::npos) << steps;
  }
  for (const char* ret : {R"({"txn": [["r", "a"]]})", R"({"txn": [["r", "b", "1"]]})", R"({"txn": []})"}) {
    EXPECT_EQ(
        error(R"(["r", "a"])", ret),
        "h.json:1: \"ret.txn\" does not match \"args.txn\"; expected the same steps, each with its value");
  }
  EXPECT_EQ(error(R"(["r", "a"])", R"({"txn": [["r", "a", "1"]], "x": 1})"),
            "h.json:1: unknown key \"ret.x\"; valid keys: differs, txn");
  EXPECT_EQ(error(R"(["r", "a"])", R"({"txn": [["r", "a", "1"]]})", R"("key": "a", )"),
            "h.json:1: \"key\" of a txn is \"a\"; omit it or use \"\"");
}

TEST(HistoryFile, EdnHasTransactionsOnRegisters) {
  const auto parsed = parse_history(Format::edn,
      "{:type :invoke, :f :txn, :value [[:r 1 nil] [:w 2 3]], :process 0, :time 1, :index 0}\n"
      "{:type :invoke, :f :txn, :value [[:w 1 5]], :process 1}\n"
      "{:type :invoke, :f :txn, :value [[:r 2 nil]], :process 2}\n"
      "{:type :ok, :f :txn, :value [[:r 1 nil] [:w 2 3]], :process 0}\n"
      "{:type :info, :f :txn, :value [[:w 1 5]], :process 1, :error :timeout}\n"
      "{:type :fail, :f :txn, :value [[:r 2 nil]], :process 2}\n",
      "h.edn");
  ASSERT_TRUE(parsed.ok()) << parsed.error();
  using What = MicroOp::What;
  EXPECT_EQ(parsed.value(), (History{{0, "", Txn{{{What::read, "1"}, {What::write, "2", "3"}}}, 1, 4,
                                      Committed{{{What::read, "1", Value()}, {What::write, "2", "3"}}}},
                                     {1, "", Txn{{{What::write, "1", "5"}}}, 2, {}, {}}}));
  const auto wrong = [](const std::string& value) {
    return parse_history(Format::edn, "{:type :invoke, :f :txn, :value " + value + ", :process 0}", "h.edn").error();
  };
  EXPECT_EQ(wrong("7"), "h.edn:1: invalid :value for :txn; expected steps such as [[:r 1 nil] [:w 2 3]]");
}

TEST(HistoryFile, EdnSaysWhereItIsBroken) {
  EXPECT_EQ(
      parse_history(Format::edn, "[{:process 1, :type :invoke, :f :read}\n {:process 1, :type :oops, :f :read}]", "h.edn")
          .error(),
      "h.edn:2: unknown :type :oops; expected :invoke, :ok, :fail or :info");
  EXPECT_NE(parse_history(Format::edn, "[{:process 1, :type :ok, :f :read, :value 1}]", "h.edn")
                .error()
                .find("which has no pending operation"),
            std::string::npos);
  EXPECT_FALSE(parse_history(Format::edn, "[{:process 1", "h.edn").ok());
}

TEST(HistoryFile, AnEdnErrorQuotesALineBreakAsABlank) {
  for (const char* event : {"{:process 1, :type \"a\nb\"}", "{:process 1, :type :ok, :f \"a\nb\"}"})
    EXPECT_NE(parse_history(Format::edn, event, "h.edn").error().find(" :a b; "), std::string::npos) << event;
}

TEST(HistoryFile, AFailedSwapInAnEtcdLogFoundAnotherValue) {
  const auto parsed = parse_history(Format::jepsen_etcd,
      "INFO  jepsen.util - 0\t:invoke\t:cas\t[1 2]\nINFO  jepsen.util - 0\t:fail\t:cas\t[1 2]\n", "e.log");
  ASSERT_TRUE(parsed.ok()) << parsed.error();
  ASSERT_EQ(parsed.value().size(), 1u);
  EXPECT_EQ(parsed.value()[0].ret, Ret(Swapped{false}));
}

TEST(CheckFile, SaysWhichFileCannotBeRead) {
  EXPECT_EQ(read_recording("no/such/file").error(),
            "cannot read no/such/file: No such file or directory; expected a history file");
}

TEST(CheckFile, RefusesAHistoryOfTwoModels) {
  const History history{{1, "k", Read{}, 0, 1, ValueSeen{}}, {1, "k", Get{}, 2, 3, ValueSeen{"x"}}};
  EXPECT_FALSE(check_history(history, std::nullopt).ok());
  EXPECT_FALSE(check_history(history, Model::lock).ok());
}

TEST(CheckFile, ReportsWhichCheckFailed) {
  const History twice{{1, "a", Acquire{}, 0, 10, Granted{1}}, {2, "b", Acquire{}, 20, 30, Granted{1}}};
  const auto report = check_history(twice, std::nullopt);
  ASSERT_TRUE(report.ok());
  EXPECT_EQ(report.value().answer, Answer::violation);
  EXPECT_EQ(report.value().check, "tokens");
  EXPECT_EQ(report.value().lines.size(), 3u);
}

TEST(HistoryFile, SaysThatAFolderIsNoHistory) {
  const auto report = read_recording(LOCKD_SOURCE_DIR);
  ASSERT_FALSE(report.ok());
  EXPECT_EQ(report.error(), std::string(LOCKD_SOURCE_DIR) +
                                ": is a directory; expected a history file, or a directory with history.edn");
}

TEST(HistoryFile, ComplainsInOneLine) {
  const auto error = error_of(R"({"client":1,"key":"k","op":"status_get","start":0,"end":null,"no\nte":1})");
  EXPECT_NE(error.find("unknown key"), std::string::npos);
  EXPECT_EQ(error.find('\n'), std::string::npos);
}

TEST(HistoryFile, SaysThatAListIsNoSetOfLines) {
  EXPECT_NE(error_of("[\n{\"client\": 1},\n").find("expected one object per line"), std::string::npos);
}

TEST(HistoryFile, SaysThatThereIsNothingInAFile) {
  const auto report = read_recording("/dev/null");
  ASSERT_FALSE(report.ok());
  EXPECT_EQ(report.error(), "/dev/null: is empty; expected a history file");
}

}  // namespace
}  // namespace check

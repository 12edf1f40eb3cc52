#include <filesystem>
#include <fstream>
#include <gtest/gtest.h>
#include <unistd.h>

#include "core/base/bytes.hpp"
#include "generate.hpp"
#include "sim/check/check_recording.hpp"
#include "tests/sim/check/writer/history_write.hpp"

namespace check {
namespace {

// Covers every operation, outcome and optional field.
History everything() {
  using What = MicroOp::What;
  Acquire pooled{false, 100, Mode::counted, 3, 4, 5, "priority", -7, 1, {"a", "b"}};
  Once once{1, 2, false, "in", false, Once::Period{-3, 4}};
  History history = {
      {1, "k", pooled, -50, 5, Granted{7, 2, 0}, 1, -10, Asker{9, {8}, {7}, 2}},
      {2, "k", Acquire{}, 1, 2, NotGranted{true, true}},
      {1, "j", Release{7}, 6, 8, Stood{true}},
      {1, "k", Renew{7, 10}, 6, 8, Stood{false}},
      {1, "k", CheckHold{7}, 6, 8, Stood{true}},
      {1, "k", StatusSet{"done", -3, "out", 7, 2, 5}, 9, 12, StatusWritten{4}},
      {1, "k", StatusSet{"done", {}, "", {}, {}, 5}, 9, 12, RevisionDiffers{0}},
      {1, "k", StatusSet{"done", {}, "", {}, {}, 5}, 9, 12, StaleToken{}},
      {1, "k", StatusClear{3}, 9, 12, Cleared{true}},
      {2, "k", StatusGet{}, 13, 14, StatusSeen{RecordSeen{"done", 3, "out", 4, 7}, {5, 6}, true}},
      {2, "k", StatusGet{}, 13, 14, StatusSeen{}},
      {1, "k", Expire{7, true}, 9, {}, {}},
      {3, "r", Read{}, 0, 1, ValueSeen{"1"}},
      {3, "r", Write{{}}, 2, 3, Done{}},
      {3, "r", Cas{"1", {}}, 2, 3, Swapped{true}},
      {3, "t", Get{}, 0, 1, ValueSeen{}},
      {3, "t", Put{"x"}, 2, 3, Done{}},
      {3, "t", Append{"y"}, 2, 3, Done{}},
      {1, "k", Leave{7}, 6, 8, Stood{true}},
      {1, "k", Downgrade{7}, 6, 8, Stood{true}},
      {1, "k", Break{7, true}, 6, 8, Stood{true}},
      {1, "o", once, 6, 8, Run{9, 1}},
      {1, "o", Once{}, 6, 8, JobOutcome{"failed", -1, "v", 2, 3, true}},
      {1, "o", OnceFinish{9, -1, "v", true}, 6, 8, Finished{"done", 5}},
      {4, "", Txn{{{What::read, "a"}, {What::write, "b", Value()}, {What::add, "n", "-2"}}}, 6, 8,
       Committed{{{What::read, "a", "7"}, {What::write, "b", Value()}, {What::add, "n", "4"}}}},
      {4, "", Txn{{{What::read, "a", "7"}}}, 6, 8, ValueDiffers{"a", "7"}},
      {5, "m", MutexAcquire{"n1", 2}, 6, 8, Granted{3}},
      {5, "m", MutexRelease{}, 6, 8, Done{}},
      {5, "s", Add{"1"}, 6, 8, Done{}},
      {5, "s", Read{}, 6, 8, Elements{{"1", "2"}}},
      {5, "", ListTxn{{{"a", "1"}, {"a"}}}, 6, 8, ListsSeen{{Elements{{"1"}}}}}};
  return history;
}

TEST(BinaryHistory, RefusesAHolderWithoutATokenAsTheJsonFormatDoes) {
  const std::string line = R"({"client":1,"key":"k","op":"status_get","args":{},"start":1,"end":2,)"
                           R"("ret":{"state":null,"holders":[)";
  EXPECT_FALSE(parse_json(line + "0]}}", "h").ok());
  auto history = parse_json(line + "7]}}", "h").value();
  StatusSeen seen;
  seen.holders = {0};
  history.front().ret = seen;
  EXPECT_FALSE(parse_binary(to_binary(history), "h.bin").ok());
}

TEST(BinaryHistory, ReadsBackWhatItWrites) {
  EXPECT_EQ(parse_binary(to_binary(everything()), "h.bin").value(), everything());
  EXPECT_EQ(parse_binary(to_binary({}), "h.bin").value(), History());
  for (const auto model : {Model::lock, Model::register_nil, Model::kv, Model::txn}) {
    base::Random random(7, name_of(model));
    for (int i = 0; i < 300; ++i) {
      const auto history = test::some_history(random, model, 20);
      const auto read = parse_binary(to_binary(history), "h.bin");
      ASSERT_TRUE(read.ok()) << read.error();
      ASSERT_EQ(read.value(), history);
    }
  }
}

TEST(BinaryHistory, LendsItsLongTexts) {
  const std::string longest(15, 'x');  // the longest string that is stored inline
  const History history{{1, longest + "key", Put{longest + "1"}, 0, 1, Done{}},
                        {1, longest + "key", Get{}, 2, 3, ValueSeen{longest + "1"}},
                        {1, longest, Get{}, 4, 5, ValueSeen{longest}}};
  History copy;
  {
    const auto bytes = to_binary(history);
    const auto read = parse_binary(bytes, "h.bin", true);
    ASSERT_TRUE(read.ok()) << read.error();
    EXPECT_EQ(read.value(), history);
    const auto text = *outcome<ValueSeen>(read.value()[1])->value;
    EXPECT_TRUE(text.data() > bytes.data() && text.data() < bytes.data() + bytes.size());
    copy = read.value();
  }
  EXPECT_EQ(copy, history);
}

TEST(BinaryHistory, StaysReadable) {
  using namespace std::string_literals;
  const auto bytes =
      "\x89raftsim history\r\n"         // the magic string
      "\x01\x04\x02"                    // format 1, register-zero, two operations
      "\x03\0\x01r\x09\x01\x01\x31"     // client 3, the new name r, a write of 1
      "\x01\x14\x05\x0A"                // with an end: from 10, for 5, done
      "\x03\x01\x08"                    // client 3, the first name, a read
      "\x01\x02\x08\x08\x01\x01\x31"s;  // starts 1 later, lasts 8, reads 1
  std::string whole = bytes;
  base::Encoder(whole).u32_fixed(base::crc32c(bytes));
  const History history{{3, "r", Write{"1"}, 10, 15, Done{}}, {3, "r", Read{}, 11, 19, ValueSeen{"1"}}};
  EXPECT_EQ(to_binary(history, Model::register_zero), whole);
  ASSERT_TRUE(parse_binary(whole, "h.bin").ok()) << parse_binary(whole, "h.bin").error();
  EXPECT_EQ(parse_binary(whole, "h.bin").value(), history);
  EXPECT_EQ(model_in_binary(whole), Model::register_zero);
}

TEST(BinaryHistory, RefusesEveryCorruption) {
  const auto whole = to_binary(everything());
  for (std::size_t i = 0; i < whole.size(); ++i) {
    EXPECT_FALSE(parse_binary(whole.substr(0, i), "h.bin").ok()) << i;
    auto changed = whole;
    changed[i] = static_cast<char>(changed[i] ^ 4);
    EXPECT_FALSE(parse_binary(changed, "h.bin").ok()) << i;
    // The checksum is valid, but the content is not.
    changed.resize(whole.size() - 4);
    base::Encoder(changed).u32_fixed(base::crc32c(changed));
    const auto read = parse_binary(changed, "h.bin");
    std::string lines;
    for (const auto& operation : read.ok() ? read.value() : History()) {
      const bool is_in_json_format =
          operation.op.index() <= Op(Txn{}).index() && !outcome<Elements>(operation);
      if (is_in_json_format) lines += to_json(operation) + "\n";
    }
    EXPECT_TRUE(parse_json(lines, "h.json").ok()) << i << ": " << parse_json(lines, "h.json").error();
  }
  EXPECT_FALSE(parse_binary(whole + "x", "h.bin").ok());
  auto later = whole;
  later[18] = 2;
  EXPECT_NE(parse_binary(later, "h.bin").error().find("format 2; this raftsim reads format 1"),
            std::string::npos);
}

TEST(BinaryHistory, GetsTheVerdictOfItsSourceFile) {
  const auto folder = std::filesystem::temp_directory_path() / ("raftsim-binary-" + std::to_string(getpid()));
  std::filesystem::create_directories(folder);
  const auto edn = folder / "h.edn";
  const auto binary = folder / "h.bin";
  // The register starts at 0, which only the option says.
  std::ofstream(edn)
      << "{:process 0, :type :invoke, :f :read, :value nil}\n{:process 0, :type :ok, :f :read, :value 0}\n";
  const auto source = read_recording(edn, {}, {.model = Model::register_zero}).value();
  std::ofstream(binary) << to_binary(source.history, source.model);
  const auto first = check_recording(source);
  const auto second = check_recording(read_recording(binary).value());
  std::filesystem::remove_all(folder);
  ASSERT_TRUE(first.ok() && second.ok());
  EXPECT_EQ(first->answer, Answer::pass);
  EXPECT_EQ(second->lines, first->lines);
}

TEST(BinaryHistory, IsNotCheckedWithOtherPermits) {
  const auto stem = std::filesystem::temp_directory_path() / ("raftsim-permits-" + std::to_string(getpid()));
  const auto edn = stem.string() + ".edn", binary = stem.string() + ".bin";
  std::ofstream(edn) << "{:process 0, :type :invoke, :f :acquire}\n{:process 0, :type :ok, :f :acquire}\n";
  const auto source = read_recording(edn, {}, {.model = Model::semaphore, .permits = 2}).value();
  std::ofstream(binary) << to_binary(source.history, source.model);
  const auto same = read_recording(binary, {}, {.model = Model::semaphore, .permits = 2});
  const auto other = read_recording(binary, {}, {.model = Model::semaphore, .permits = 1});
  std::filesystem::remove(edn);
  std::filesystem::remove(binary);
  EXPECT_TRUE(same.ok());
  ASSERT_FALSE(other.ok());
  EXPECT_NE(other.error().find("another --model or --permits"), std::string::npos);
}

}  // namespace
}  // namespace check

// Tests the log formats, and that logging never waits for the reader.
#include <csignal>
#include <cstdlib>
#include <fcntl.h>
#include <gtest/gtest.h>
#include <memory>
#include <sys/resource.h>
#include <sys/stat.h>
#include <unistd.h>
#include <utility>
#include <vector>

#include "net/log/crash.hpp"
#include "net/log/log_writer.hpp"
#include "net/server/slow_start.hpp"
#include "tests/net/support.hpp"

namespace net {
namespace {

using testing_net::kPatience;

class Pipe {
 public:
  Pipe() { EXPECT_EQ(::pipe2(ends_, O_CLOEXEC), 0); }
  ~Pipe() {
    stop_reading();
    ::close(ends_[1]);
  }
  int end() const { return ends_[1]; }
  void stop_reading() {
    if (ends_[0] >= 0) ::close(std::exchange(ends_[0], -1));
  }
  // Returns the line without its newline.
  std::string read_line() {
    while (read_.find('\n') == std::string::npos) {
      char bytes[4096];
      const auto got = ::read(ends_[0], bytes, sizeof bytes);
      if (got <= 0) return "the end";
      read_.append(bytes, static_cast<std::size_t>(got));
    }
    const auto line = read_.substr(0, read_.find('\n'));
    read_.erase(0, line.size() + 1);
    return line;
  }

 private:
  int ends_[2] = {-1, -1};
  std::string read_;
};

LogLine line(std::string_view text) {
  return {Severity::info, "lockd[1]", text};
}

TEST(LogFormats, HaveTimeAndLevelWhereTheyAreAskedFor) {
  const std::chrono::system_clock::time_point at(std::chrono::milliseconds(1'766'509'523'042));
  EXPECT_EQ(format_line(LogFormat::plain, line("stopping"), at), "lockd[1]: stopping\n");
  EXPECT_EQ(format_line(LogFormat::journal, line("stopping"), at), "<6>lockd[1]: stopping\n");
  EXPECT_EQ(format_line(LogFormat::text, {Severity::error, "lockd", "no"}, at),
            "2025-12-23T17:05:23.042Z error lockd: no\n");
  EXPECT_EQ(format_line(LogFormat::json, line("stopping"), at),
            R"({"time":"2025-12-23T17:05:23.042Z","level":"info","source":"lockd[1]","message":"stopping"})"
            "\n");
}

TEST(LogFormats, EscapeWhatCouldForgeALineOrControlATerminal) {
  EXPECT_EQ(format_line(LogFormat::plain, line("caf\u00e9\n\x1b[2J\u009b\xe2\x80\xae\xff"), {}),
            "lockd[1]: caf\u00e9??[2J???\n");
}

TEST(LogFormats, KeepJsonWhatItIsWhateverOthersSay) {
  const auto message = [](std::string_view text) {
    const auto whole = format_line(LogFormat::json, line(text), {});
    const std::string before = R"("message":)";
    const auto begin = whole.find(before) + before.size();
    return whole.substr(begin, whole.size() - begin - 2);
  };
  EXPECT_EQ(message("a \"b\" \\ c\n\x01"), R"("a \"b\" \\ c\n\u0001")");
  EXPECT_EQ(message("café €, \U0001F512"), "\"café €, \U0001F512\"");
  EXPECT_EQ(message("caf\xe9"), "\"caf\uFFFD\"");
  EXPECT_EQ(message("\xc0\xaf \xed\xa0\x80"), "\"\uFFFD\uFFFD \uFFFD\uFFFD\uFFFD\"");
}

TEST(LogFormats, SuitTheReader) {
  const Pipe pipe;
  EXPECT_EQ(format_for(pipe.end()), LogFormat::plain);
  struct stat file {};
  ASSERT_EQ(::fstat(pipe.end(), &file), 0);
  const auto stream = std::to_string(file.st_dev) + ":" + std::to_string(file.st_ino);
  ::setenv("JOURNAL_STREAM", stream.c_str(), 1);
  EXPECT_EQ(format_for(pipe.end()), LogFormat::journal);
  ::unsetenv("JOURNAL_STREAM");
  const testing_net::TemporaryFolder folder;
  const int log = ::open((folder / "log").c_str(), O_CREAT | O_WRONLY | O_CLOEXEC, 0600);
  EXPECT_EQ(format_for(log), LogFormat::text);
  ::close(log);
  const int terminal = ::posix_openpt(O_RDWR | O_NOCTTY | O_CLOEXEC);
  EXPECT_EQ(format_for(terminal), LogFormat::text);
  ::close(terminal);
}

// Each line is either written in order or counted as lost at its position.
TEST(LogWriters, NeverBlockAndCountDroppedLines) {
  Pipe pipe;
  LogWriter writer(pipe.end());
  const std::string text(1000, 'x');
  const std::size_t all = 5 * LogWriter::kBytesMax / text.size();
  for (std::size_t i = 0; i < all; ++i) writer.write(line(std::to_string(i) + " " + text));
  EXPECT_FALSE(writer.flush(std::chrono::milliseconds(1)));
  std::size_t next = 0, lost = 0;
  while (next < all) {
    const auto read = pipe.read_line();
    if (read.ends_with(" dropped: the log reader is too slow")) {
      ASSERT_TRUE(read.starts_with("lockd: "));
      const auto count = std::strtoul(read.c_str() + 7, nullptr, 10);
      lost += count;
      next += count;
    } else {
      ASSERT_TRUE(read.starts_with("lockd[1]: " + std::to_string(next) + " x")) << read;
      ++next;
    }
  }
  EXPECT_EQ(next, all);
  EXPECT_GT(lost, 0u);
  writer.write(line("and on"));
  EXPECT_EQ(pipe.read_line(), "lockd[1]: and on");
  EXPECT_TRUE(writer.flush(kPatience));
}

TEST(LogWriters, LeaveTheOpenFileAsOthersHaveIt) {
  Pipe pipe;
  const int flags = ::fcntl(pipe.end(), F_GETFL);
  LogWriter writer(pipe.end());
  writer.write(line("one"));
  EXPECT_EQ(pipe.read_line(), "lockd[1]: one");
  EXPECT_EQ(::fcntl(pipe.end(), F_GETFL), flags);
}

TEST(LogWriters, ContinueIfAnotherProgramMadeTheFileNonBlocking) {
  Pipe pipe;
  ASSERT_EQ(::fcntl(pipe.end(), F_SETFL, O_NONBLOCK), 0);
  LogWriter writer(pipe.end());
  const std::string text(1000, 'x');
  for (int i = 0; i < 200; ++i) writer.write(line(text));
  for (int i = 0; i < 200; ++i) ASSERT_EQ(pipe.read_line(), "lockd[1]: " + text);
}

TEST(LogWriters, OutliveTheirReader) {
  Pipe pipe;
  LogWriter writer(pipe.end());
  pipe.stop_reading();
  writer.write(line("one"));
  EXPECT_TRUE(writer.flush(kPatience));
}

// Sanitizers handle crashes themselves.
#if !defined(__SANITIZE_ADDRESS__) && !defined(__SANITIZE_THREAD__)
// Logs more than the writer thread can write before the process ends.
void log_many_lines() {
  const Log log("lockd[1]", Verbosity::events);
  for (int i = 0; i < 5000; ++i) log.event("line " + std::to_string(i));
}

TEST(Crashes, LetTheLogOutBefore) {
  const auto crash = [](int signal) {
    prepare_for_crashes();
    log_many_lines();
    ::raise(signal);
  };
  EXPECT_EXIT(crash(SIGSEGV), testing::KilledBySignal(SIGSEGV), "line 4999");
  EXPECT_EXIT(crash(SIGABRT), testing::KilledBySignal(SIGABRT), "line 4999");
}

TEST(Crashes, ForWantOfMemorySayWhatToDo) {
  const auto use_all_memory = [] {
    prepare_for_crashes();
    log_many_lines();
    const rlimit limit{.rlim_cur = 1u << 30, .rlim_max = 1u << 30};
    ::setrlimit(RLIMIT_AS, &limit);
    std::vector<std::unique_ptr<char[]>> all;
    for (;;) all.push_back(std::make_unique_for_overwrite<char[]>(100'000));
  };
  EXPECT_EXIT(use_all_memory(), testing::ExitedWithCode(71), "line 4999(.|\n)*lockd: out of memory with");
}
#endif

TEST(SlowStarts, AreLogged) {
  testing_net::Lines lines;
  const Log log("lockd", Verbosity::events, lines.sink());
  const testing_net::TemporaryFolder folder;
  const SlowStart slow(log, folder / "", std::chrono::milliseconds(10));
  EXPECT_TRUE(lines.wait_for("still loading " + (folder / "")));
  EXPECT_TRUE(lines.wait_for("after 20ms; not serving yet"));
}

}  // namespace
}  // namespace net

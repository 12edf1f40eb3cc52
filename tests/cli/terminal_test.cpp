// lockctl run where a person types: a shell with job control, in a tmux of its own.
#include <fstream>
#include <functional>
#include <gtest/gtest.h>

#include "lockctl_world.hpp"

namespace {

using namespace std::chrono_literals;

// The letter of /proc/PID/stat; ' ': no such process.
char state_of(pid_t pid) {
  const auto stat = world::read_file("/proc/" + std::to_string(pid) + "/stat");
  const auto end = stat.rfind(") ");
  return end == std::string::npos ? ' ' : stat[end + 2];
}

class Terminal : public testing::Test {
 protected:
  void SetUp() override {
    if (!world::installed_or_skip("tmux") || !world::installed_or_skip("bash")) return;
    // A readline that knows no colours and no bracketed paste, and no settings of whoever runs the tests.
    const auto shell = "exec env -i PATH=\"$PATH\" TERM=dumb HISTFILE= INPUTRC=/dev/null LOCKD_ENDPOINTS=" +
                       world::endpoints() + " bash --norc --noprofile -i";
    const auto up = tmux({"-f", "/dev/null", "new-session", "-d", "-x", "200", "-y", "50", "-s", "t", shell});
    ASSERT_EQ(up.code, 0) << up.err;
    type("echo 1 > " + at("prompt"));
    ASSERT_TRUE(soon([&] { return world::pid_in(at("prompt")) == 1; })) << screen();
  }
  // The server is gone already if the test has ended its shell.
  void TearDown() override { (void)tmux({"kill-server"}); }

  world::Outcome tmux(std::vector<std::string> words) const {
    words.insert(words.begin(), {"tmux", "-L", socket_});
    return world::Running(words, {{"TMUX_TMPDIR", world::folder()}}, world::folder()).wait();
  }
  void press(const std::string& key) const { EXPECT_EQ(tmux({"send-keys", "-t", "t", key}).code, 0); }
  void type(const std::string& line) const {
    EXPECT_EQ(tmux({"send-keys", "-t", "t", "-l", line}).code, 0);
    press("Enter");
  }
  std::string screen() const { return tmux({"capture-pane", "-p", "-t", "t"}).out; }
  // A file of this test alone.
  std::string at(const std::string& what) const { return world::folder() + "/" + socket_ + "." + what; }
  static bool soon(const std::function<bool()>& condition) { return world::eventually(condition, 60s); }

  // Types it, and waits until the command runs.
  pid_t run(const std::string& script) const {
    type(world::lockctl() + " run -t 2m " + name_ + " -- sh -c 'echo $$ > " + at("pid") + "; " + script +
         "'");
    EXPECT_TRUE(soon([&] { return world::pid_in(at("pid")) != 0; })) << screen();
    return world::pid_in(at("pid"));
  }
  // A line of the shell with lockctl in it: LOCKCTL stands for the beginning of `lockctl run`.
  void type_line(std::string line) const {
    const std::string_view placeholder = "LOCKCTL";
    for (auto at = line.find(placeholder); at != std::string::npos; at = line.find(placeholder, at))
      line.replace(at, placeholder.size(), world::lockctl() + " run -t 2m " + name_);
    type(line);
  }
  // What the shell says of the line before. Only a shell that has its terminal back answers at all.
  std::string code() const {
    type("echo $? > " + at("code"));
    EXPECT_TRUE(soon([&] { return world::read_file(at("code")).ends_with('\n'); })) << screen();
    return world::read_file(at("code"));
  }

 private:
  const std::string name_ = world::fresh_name();
  const std::string socket_ = "tty" + name_.substr(5);
};

TEST_F(Terminal, InterruptEndsTheCommandAndTheShellSees130) {
  const auto command = run("exec sleep 300");
  ASSERT_NE(command, 0);
  press("C-c");
  EXPECT_TRUE(soon([&] { return world::dead(command); })) << screen();
  EXPECT_EQ(code(), "130\n") << screen();
}

TEST_F(Terminal, CommandReadsWhatIsTyped) {
  ASSERT_NE(run("read a; echo got $a > " + at("got")), 0);
  type("hello");
  EXPECT_TRUE(soon([&] { return world::read_file(at("got")) == "got hello\n"; })) << screen();
  EXPECT_EQ(code(), "0\n") << screen();
}

TEST_F(Terminal, StopsWithItsCommandAndGoesOnInTheForeground) {
  const auto command = run("read a; echo got $a > " + at("got") + "; exit 7");
  ASSERT_NE(command, 0);
  press("C-z");
  ASSERT_TRUE(soon([&] { return state_of(command) == 'T'; })) << state_of(command) << screen();
  type("echo 2 > " + at("prompt"));
  ASSERT_TRUE(soon([&] { return world::pid_in(at("prompt")) == 2; })) << screen();
  EXPECT_EQ(state_of(command), 'T');
  type("fg");
  ASSERT_TRUE(soon([&] { return state_of(command) != 'T'; })) << screen();
  type("again");
  EXPECT_TRUE(soon([&] { return world::read_file(at("got")) == "got again\n"; })) << screen();
  EXPECT_EQ(code(), "7\n") << screen();
}

TEST_F(Terminal, CommandInAPipelineReadsWhatIsTyped) {
  type_line("LOCKCTL -- sh -c 'echo $$ > " + at("pid") + "; read a; echo got $a' | cat > " + at("got"));
  ASSERT_TRUE(soon([&] { return world::pid_in(at("pid")) != 0; })) << screen();
  type("hello");
  EXPECT_TRUE(soon([&] { return world::read_file(at("got")) == "got hello\n"; })) << screen();
  EXPECT_EQ(code(), "0\n") << screen();
}

// bash ends a script or a loop when a command died by SIGINT, and goes on when it exited, with 130 too.
TEST_F(Terminal, InterruptEndsTheScriptAroundIt) {
  type("cat > " + at("script") + " << END");
  type_line("LOCKCTL -- sh -c 'echo \\$\\$ > " + at("pid") + "; exec sleep 300'");
  type("echo went on > " + at("next"));
  type("END");
  type("bash " + at("script"));
  ASSERT_TRUE(soon([&] { return world::pid_in(at("pid")) != 0; })) << screen();
  press("C-c");
  EXPECT_EQ(code(), "130\n") << screen();
  EXPECT_EQ(world::read_file(at("next")), "");
}

TEST_F(Terminal, InterruptEndsTheLoopAroundIt) {
  type_line("for i in 1 2 3; do LOCKCTL -- sh -c 'echo $$ >> " + at("pid") + "; exec sleep 300'; done");
  ASSERT_TRUE(soon([&] { return world::pid_in(at("pid")) != 0; })) << screen();
  press("C-c");
  code();
  EXPECT_EQ(world::lines_of(at("pid")).size(), 1u) << screen();
}

TEST_F(Terminal, StopsTheScriptAroundItToo) {
  type("cat > " + at("script") + " << END");
  type_line("LOCKCTL -- sh -c 'echo \\$\\$ > " + at("pid") + "; exec sleep 300'");
  type("END");
  type("sh " + at("script"));
  ASSERT_TRUE(soon([&] { return world::pid_in(at("pid")) != 0; })) << screen();
  const auto command = world::pid_in(at("pid"));
  press("C-z");
  ASSERT_TRUE(soon([&] { return state_of(command) == 'T'; })) << screen();
  type("echo 2 > " + at("prompt"));
  EXPECT_TRUE(soon([&] { return world::pid_in(at("prompt")) == 2; })) << screen();
  type("fg");
  // Ctrl-C would discard that line if the shell had not read it yet.
  ASSERT_TRUE(soon([&] { return state_of(command) != 'T'; })) << screen();
  press("C-c");
  EXPECT_EQ(code(), "130\n") << screen();
}

TEST_F(Terminal, CommandInTheBackgroundReadsInTheForeground) {
  type_line("LOCKCTL -- sh -c 'echo $$ > " + at("pid") + "; read a; echo got $a > " + at("got") + "' &");
  ASSERT_TRUE(soon([&] { return state_of(world::pid_in(at("pid"))) == 'T'; })) << screen();
  type("fg");
  type("hello");
  EXPECT_TRUE(soon([&] { return world::read_file(at("got")) == "got hello\n"; })) << screen();
  EXPECT_EQ(code(), "0\n") << screen();
}

TEST_F(Terminal, TellsTheCommandOnceOfAKey) {
  run("trap \"echo 1 >> " + at("keys") + "\" INT; while ! test -e " + at("enough") +
      "; do sleep 0.05; done; true");
  press("C-c");
  ASSERT_TRUE(soon([&] { return !world::lines_of(at("keys")).empty(); })) << screen();
  std::ofstream(at("enough")).flush();
  EXPECT_EQ(code(), "0\n") << screen();
  EXPECT_EQ(world::lines_of(at("keys")).size(), 1u) << screen();
}

// In one line that fits, however narrow the terminal is.
TEST_F(Terminal, TellsAtOnceForWhomItWaits) {
  const auto name = world::fresh_name();
  world::acquired(name);
  const auto waiting = "lockctl: waiting for " + name + ": held for ";
  type(world::lockctl() + " run " + name + " -- true");
  EXPECT_TRUE(soon([&] { return screen().find("\n" + waiting) != std::string::npos; })) << screen();
  press("C-c");
  EXPECT_EQ(code(), "130\n") << screen();
  EXPECT_EQ(screen().find(waiting), std::string::npos) << "it is gone with the waiting: " << screen();
  type("clear; stty cols 40");
  type(world::lockctl() + " run " + name + " -- true");
  const auto told = [&] {
    const auto text = screen();
    const auto begin = text.find("\nlockctl: waiting for ");
    return begin == std::string::npos ? "" : text.substr(begin + 1, text.find('\n', begin + 1) - begin - 1);
  };
  ASSERT_TRUE(soon([&] { return !told().empty(); })) << screen();
  EXPECT_LT(told().size(), 40u) << screen();
  EXPECT_EQ(screen().find("in the queue"), std::string::npos) << "it runs on: " << screen();
  press("C-c");
}

// U+202E reverses the text after it. It is valid in a name, and other users choose the names of a pool.
TEST_F(Terminal, EscapesNamesAndNotesOfOtherUsers) {
  const auto pool = world::fresh_name(), reverse = std::string("\xE2\x80") + "\xAE";
  ASSERT_EQ(world::ctl({"status", pool + "-" + reverse + "x", "--set", "ready"}).code, 0);
  ASSERT_EQ(world::ctl({"acquire", "--note", "a" + reverse + "b\x1b[2J", pool}).code, 0);
  type(world::lockctl() + " acquire --any '" + pool + "-*'; " + world::lockctl() + " acquire -n " + pool);
  EXPECT_EQ(code(), "124\n") << screen();
  EXPECT_NE(screen().find(" " + pool + "-?x\n"), std::string::npos) << screen();
  EXPECT_NE(screen().find("(note: a?b?[2J)"), std::string::npos) << screen();
}

TEST_F(Terminal, OnceReplaysOutputUnchanged) {
  const auto name = world::fresh_name();
  ASSERT_EQ(world::ctl({"once", name, "--", "printf", "plain\\033[1mbold\\033[0m\\n"}).code, 0);
  type(world::lockctl() + " once " + name + " -- true");
  EXPECT_EQ(code(), "0\n") << screen();
  EXPECT_NE(screen().find("plainbold\n"), std::string::npos) << screen();
}

}  // namespace

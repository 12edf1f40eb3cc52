// Help, the start of the user's command, and the hints for wrong guesses. No test here needs a cluster.
#include "cli/lockctl/args/command_line.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sstream>
#include <sys/stat.h>

#include "cli/lockctl/args/syntax.hpp"
#include "cli/lockctl/verbs.hpp"
#include "tests/cli/lockctl_world.hpp"

namespace {

using testing::HasSubstr;
using testing::Not;

std::vector<std::string> split_at_spaces(const std::string& line) {
  std::istringstream in(line);
  return {std::istream_iterator<std::string>(in), {}};
}

world::Outcome lockctl_line(const std::string& line, world::Environment environment = {}) {
  auto words = split_at_spaces(line);
  words.insert(words.begin(), world::lockctl());
  environment.emplace("LOCKD_ENDPOINTS", "");
  return world::Running(words, environment, world::folder()).wait();
}

// Parses in this process. Returns the help or the error, or "" for a valid line.
std::string text_for_line(const std::string& line,
                          const std::vector<lockctl::Verb>& verbs = lockctl::all_verbs()) {
  auto words = split_at_spaces("lockctl --config none " + line);
  std::vector<char*> argv;
  argv.reserve(words.size());
  for (auto& word : words) argv.push_back(word.data());
  const auto read = lockctl::read_command_line(verbs, static_cast<int>(argv.size()), argv.data());
  if (const auto* help = base::get_if<lockctl::HelpText>(&read)) return help->text;
  const auto* error = base::get_if<lockctl::InvalidUsage>(&read);
  return error ? error->message : "";
}

// Returns `NAME|ARG|ARG...` as a subcommand with the flags of `run` receives them, or the error.
std::string name_and_command(const std::string& line) {
  std::string name, wait, any, shell_line;
  bool no_wait = false;
  std::vector<std::string> command;
  const auto declare = [&](lockctl::Flags& flags) -> lockctl::ReadFlags {
    flags.value("--any", any, "NAMES", "");
    flags.operand_unless({"--any"}, "NAME", name, "");
    flags.toggle("-n", no_wait, "");
    flags.value("-w,--wait", wait, "DURATION", "");
    flags.value("-c,--command", shell_line, "LINE", "");
    flags.command(command);
    return [](const lockctl::Global&) { return lockctl::Action(); };
  };
  auto error =
      text_for_line(line, {{.name = "run", .about = "", .help = "", .declare = declare, .aliases = {"go"}}});
  if (!error.empty()) return error;
  for (const auto& argument : command) name += "|" + argument;
  return name;
}

TEST(ProgramHelp, ListsEverydaySubcommandsFirstAndGlobalOptionsLast) {
  const auto help = text_for_line("--help");
  EXPECT_THAT(help, testing::ContainsRegex("\n  one command +lockctl run NAME -- COMMAND\n"));
  EXPECT_THAT(help, HasSubstr("\nEveryday commands:\n  acquire "));
  EXPECT_LT(help.find("Everyday commands:"), help.find("Cluster commands:"));
  EXPECT_LT(help.find("Other commands:"), help.find("Global options:"));
  EXPECT_THAT(help, HasSubstr("  -o, --output text|json"));
  EXPECT_THAT(help, HasSubstr("[$LOCKD_ENDPOINTS]"));
}

TEST(ProgramHelp, OfEverySubcommandFitsIn100ColumnsAndMentionsTheGlobalOptions) {
  std::vector<std::string> names = {""};
  for (const auto& verb : lockctl::syntax_of(lockctl::all_verbs()).verbs) names.push_back(verb.name);
  for (const auto& name : names) {
    const auto help = text_for_line(name + " --help");
    EXPECT_THAT(help, HasSubstr("\nGlobal options")) << name;
    EXPECT_THAT(help, Not(HasSubstr("REQUIRED"))) << name;
    std::istringstream lines(help);
    for (std::string line; std::getline(lines, line);)
      EXPECT_LE(std::ranges::count_if(line, [](char c) { return (c & 0xc0) != 0x80; }), 100) << line;
  }
}

TEST(ProgramHelp, IsAlsoASubcommandThatWorksWithInvalidSettings) {
  const world::Environment invalid = {{"LOCKCTL_CONFIG", "missing.toml"}, {"LOCKD_TIMEOUT", "soon"}};
  EXPECT_EQ(lockctl_line("help", invalid).out, text_for_line("--help"));
  EXPECT_EQ(lockctl_line("help run", invalid).out, text_for_line("run --help"));
  EXPECT_EQ(lockctl_line("help kv del", invalid).out, text_for_line("kv rm --help"));
  EXPECT_THAT(text_for_line("help kv gte"), HasSubstr("did you mean get?"));
  for (const char* line : {"version", "-V", "--version"})
    EXPECT_EQ(lockctl_line(line, invalid).out, std::string("lockctl " LOCKD_VERSION) + world::kVersionSuffix)
        << line;
}

TEST(UsersCommand, StartsAfterTheNameWithoutDashes) {
  EXPECT_EQ(name_and_command("run a ls"), "a|ls");
  EXPECT_EQ(name_and_command("go a ls"), "a|ls");
  EXPECT_EQ(name_and_command("run -nw 5 a ls"), "a|ls");
  EXPECT_EQ(name_and_command("run a -w5 -n --wait=5 ls"), name_and_command("run a -w5 -n --wait=5 -- ls"));
  EXPECT_EQ(name_and_command("run a --wait 5 --ns run -qojson ls"), "a|ls");
  EXPECT_EQ(name_and_command("--ns run run run run"), "run|run");
  EXPECT_EQ(name_and_command("run --any a,b ls x"), "|ls|x");
}

TEST(UsersCommand, KeepsItsOwnFlags) {
  EXPECT_EQ(name_and_command("run a sh -c x --help -V -o --wait= --config y"),
            "a|sh|-c|x|--help|-V|-o|--wait=|--config|y");
  EXPECT_EQ(name_and_command("run a -n -- git log -- file"), "a|git|log|--|file");
}

TEST(UsersCommand, IsNotGuessedIfTheLineHasDashesOrAShellLine) {
  for (const char* line : {"run a b -- ls", "run a -w 5 b -- ls", "run a b -n -- ls", "run a -c echo b"})
    EXPECT_THAT(name_and_command(line), HasSubstr("unexpected argument 'b'")) << line;
  EXPECT_THAT(name_and_command("run a --bogus ls"), HasSubstr("unknown option --bogus"));
}

TEST(OutputFlag, HasAShortFormThatAlsoFormatsUsageErrors) {
  for (const char* line : {"-o json frob", "-ojson frob", "frob -qo json", "run --bogus -ojson a ls"})
    EXPECT_THAT(lockctl_line(line).err, HasSubstr(R"("code":"usage")")) << line;
  EXPECT_THAT(lockctl_line("run --bogus a kubectl -o json").err, testing::StartsWith("lockctl: unknown"));
}

TEST(OutputFlag, IsNotMistakenForThatOfFlock) {
  for (const char* line : {"run -o a ls", "run -no a -- ls", "run a -o -- ls", "run --close a ls"})
    EXPECT_THAT(text_for_line(line), HasSubstr("flock's -o (--close) is not needed")) << line;
}

TEST(WrongGuess, PointsToWhatWasMeant) {
  const std::pair<const char*, const char*> guesses[] = {
      {"lock a", "lockctl run NAME"},
      {"unlock a", "lockctl release"},
      {"get k", "lockctl kv get"},
      {"put k v", "lockctl kv put"},
      {"del k", "lockctl kv rm"},
      {"endpoint health", "lockctl health"},
      {"snapshot save f", "lockctl backup"},
      {"member add x", "lockd --join"},
      {"statsu ls", "did you mean status?"},
      {"ls --json", "-o json"},
      {"ls --cacert f", "--ca?"},
      {"kv cas k 1 2", "lockctl kv put KEY VALUE --if-index"},
      {"-n /var/lock/x ./deploy.sh", "lockctl run"},
      {"/var/lock/x ./deploy.sh", "lockctl flock"},
      {"run --max 3 a -- ls", "-S N"},
      {"acquire --limit=3 a", "-S N"},
      {"run -j3 a ls", "-S N"},
      {"run --any a b c -- ls", "with commas"},
      {"acquire --any a, b, c", "with commas"},
      {"run --any a,b --note x y z -- ls", "quote a value"},
      {"run -w deploy true", "-w: "},
      {"once --keep job true", "--keep: "},
      {"fence --token file true", "is not a fencing token"},
      {"release --force a", "lockctl break"},
      {"break a", "--token and --reason are required; `lockctl status a` prints the whole command"},
      {"-w 5 run a ls", "-w must come after the subcommand"}};
  for (const auto& [line, hint] : guesses) EXPECT_THAT(text_for_line(line), HasSubstr(hint)) << line;
}

TEST(WrongGuess, GetsNoUnrelatedSuggestion) {
  for (const char* line : {"ls --nb", "kv let k", "elephant"})
    EXPECT_THAT(text_for_line(line), testing::AllOf(HasSubstr("unknown"), Not(HasSubstr("did you mean"))))
        << line;
}

TEST(BadValue, IsReportedUnderItsVariable) {
  const std::tuple<const char*, const char*, const char*> cases[] = {
      {"ls", "LOCKD_ENDPOINTS", "a:0"},
      {"run --red a ls", "LOCKD_ENDPOINTS", "a:0;b:0"},
      {"ls", "LOCKD_NS", "/x"},
      {"ls", "LOCKD_OUTPUT", "xml"},
      {"ls", "LOCKD_TIMEOUT", "0"},
      {"ls", "LOCKD_QUIET", "maybe"},
      {"ls", "LOCKD_HISTORY", "missing/h"},
      {"ls", "LOCKCTL_CONFIG", "missing.toml"},
      {"release a", "LOCKD_TOKEN", "abc"},
      {"run a ls", "LOCKD_SHOW_ARGS", "maybe"},
      {"run a ls", "LOCKD_ALLOW_LEFTOVERS", "maybe"}};
  for (const auto& [line, variable, value] : cases) {
    EXPECT_THAT(lockctl_line(line, {{variable, value}}).err,
                testing::StartsWith(std::string("lockctl: ") + variable + ": "));
  }
}

TEST(BadValue, IsReportedUnderItsFlagEvenIfTheVariableIsTheSame) {
  EXPECT_THAT(lockctl_line("ls --timeout soon", {{"LOCKD_TIMEOUT", "soon"}}).err, HasSubstr("--timeout: "));
}

TEST(HistoryFlag, RefusesANamedPipe) {
  ASSERT_EQ(::mkfifo((world::folder() + "/history.fifo").c_str(), 0600), 0);
  EXPECT_THAT(lockctl_line("ls --history history.fifo").err, HasSubstr("is a named pipe"));
}

}  // namespace

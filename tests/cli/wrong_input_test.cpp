// What a person gets for what is wrong: one line that says what, where and what would be right, the exit code
// of the documentation, and nothing done. As a transcript: the command, the line, the code.
#include <algorithm>
#include <filesystem>
#include <fstream>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "lockctl_world.hpp"
#include "tests/net/loopback.hpp"

namespace {

namespace fs = std::filesystem;
using testing::ContainsRegex;

class WrongInput : public testing::Test {
 protected:
  WrongInput() {
    fs::create_directories(place_);
    write("misspelt.json", "{\"name\": \"x\", \"sedes\": 3}");
    write("cut.json", "{\"name\":");
    write("history.json",
          "{\"client\": 1, \"key\": \"k\", \"op\": \"acqire\", \"start\": 1, \"end\": 2, \"ret\": {}}\n");
    write("prose.json", "not a history\n");
  }
  ~WrongInput() override { fs::remove_all(place_); }

  void write(const std::string& name, const std::string& text) { std::ofstream(place_ / name) << text; }

  // `line`: a regular expression (POSIX, extended).
  void expect(const std::string& command, const std::string& line, int code, int lines = 1) {
    std::istringstream in(command);
    std::vector<std::string> words;
    for (std::string word; in >> word;) words.push_back(word);
    expect(std::move(words), line, code, lines);
  }
  void expect(std::vector<std::string> words, const std::string& line, int code, int lines = 1) {
    std::string shown;
    for (const auto& word : words) shown += (shown.empty() ? "$ " : " ") + word;
    SCOPED_TRACE(shown);
    words.front() = std::string(LOCKD_BINARY_DIR "/") + words.front();
    world::Running running(std::move(words), {{"LOCKD_ENDPOINTS", ""}}, place_.string());
    const auto end = running.wait();
    EXPECT_EQ(end.code, code) << end.err;
    EXPECT_EQ(std::ranges::count(end.err, '\n'), lines) << end.err;
    EXPECT_THAT(end.err, ContainsRegex(line));
    EXPECT_EQ(end.out, "");
  }

  std::string at(const std::string& name) const { return (place_ / name).string(); }
  std::string address(int port) const {
    return testing_net::own_loopback_address() + ":" + std::to_string(port);
  }
  // A server that runs until the test ends.
  world::Running serve(const std::string& data) const {
    return world::Running(
        {LOCKD_BINARY_DIR "/lockd", "--data", data, "--listen", address(7121), "--members", address(7121)},
        {}, place_.string());
  }

  fs::path place_ = fs::path(world::folder()) / "wrong";
};

TEST_F(WrongInput, OfAName) {
  const std::string ls = "lockctl --endpoints 127.0.0.1:1 status ";
  expect({"lockctl", "--endpoints", "127.0.0.1:1", "status", "two words"},
         "invalid name 'two words': must not contain spaces", 2);
  expect(ls + "a/", "invalid name 'a/': must not end with '/'", 2);
  expect(ls + "a=b", "invalid name 'a=b': must not contain '='", 2);
  expect("lockctl status kv:a", "'kv:a' is a key", 2);
  expect(ls + "a,b", "'a,b': expected one lock name", 2);
  expect(ls + "-- -a", "invalid name '-a'", 2);
  expect(ls + std::string(300, 'n'), "has 300 bytes, and the limit is 256", 2);
  expect({"lockctl", "--endpoints", "127.0.0.1:1", "status", "\xff"}, "must be valid UTF-8", 2);
  expect("lockctl --endpoints 127.0.0.1:1 run a/ -- true", "invalid name 'a/'", 125);
  expect("lockctl --endpoints 127.0.0.1:1 --ns /x ls", "--ns: invalid name", 2);
}

TEST_F(WrongInput, OfADuration) {
  const std::string acquire = "lockctl --endpoints 127.0.0.1:1 acquire x ";
  expect(acquire + "-t 5x", "-t/--ttl: '5x' is not a duration: use a number and a unit, such as 500ms", 2);
  expect(acquire + "-t 1ms", "-t/--ttl: 1ms is out of range; use 100ms to 30d", 2);
  expect(acquire + "-w -1s", "-w: '-1s' is not a duration", 2);
  expect(acquire + "--timeout 0", "--timeout: must be greater than 0", 2);
  const std::string run = "lockctl --endpoints 127.0.0.1:1 run ";
  expect(run + "-k 10s x -- true", "-k 10s is at least half of the lease", 125);
  expect(run + "-k 3s --max-hold 6s x -- true", "-k 3s is at least half of the hold limit .--max-hold 6s.",
         125);
  expect("lockd --data " + at("d") + " --heartbeat fast", "--heartbeat: 'fast' is not a duration", 64);
}

TEST_F(WrongInput, OfALock) {
  const std::string acquire = "lockctl --endpoints 127.0.0.1:1 acquire ";
  expect(acquire + "a,b,a", "a appears twice in 'a,b,a'", 2);
  expect(acquire + "a,,b", "empty lock name in 'a,,b'", 2);
  expect(acquire + "-s -x a", "only one of -x, -s and -S can be used", 2);
  expect(acquire + "-S none a", "-S: 'none' is not a number", 2);
  expect(acquire + "-S 0 a", "-S: 0 is out of range; use 1 to", 2);
  expect(acquire + "--queue lifo a", "--queue: 'lifo' is not valid", 2);
  expect(acquire + "--queue priority a", "--queue priority: missing number; .*priority=5", 2);
  expect(acquire + "--queue newest --barge a", "--barge cannot be used with --queue", 2);
  expect(acquire + "--max-hold 1ms a", "--max-hold: 1ms is out of range", 2);
  expect(acquire + "--lock-delay 31d a", "--lock-delay: .*", 2);
  const std::string once = "lockctl --endpoints 127.0.0.1:1 once ";
  expect(once + "a,b -- true", "'a,b': a job takes a single name", 125);
  expect(once + "a:s -- true", "'a:s': a job cannot be shared", 125);
  expect(once + "--retries -1 a -- true", "--retries: '-1' is not a number", 125);
  expect(once + "--on-fail stop a -- true", "--on-fail: 'stop' is not valid", 125);
  expect(once + "-k 10s a -- true", "-k 10s is at least half of the lease", 125);
  const std::string elect = "lockctl --endpoints 127.0.0.1:1 elect ";
  expect(elect + "a,b -- true", "'a,b': an election takes a single name", 125);
  expect(elect + "a:s -- true", "'a:s': an election cannot be shared", 125);
}

TEST_F(WrongInput, OfServers) {
  const std::string members = "lockctl --endpoints 127.0.0.1:1 members ";
  expect(members + "add", "a new server adds itself: start it with `lockd --join HOST:PORT", 2);
  expect(members + "remov 3", "unknown subcommand 'members remov'; did you mean remove\\?", 2);
  expect(members + "remove", "missing ID", 2);
  expect(members + "remove me", "'me' is not a server id; `lockctl members` lists the ids", 2);
  expect(members + "replace 3", "missing NEW", 2);
  expect(members + "replace 3 3", "server 3 cannot replace itself", 2);
  expect(members + "priority 3 300", "priority: 300 is out of range; use 0 to 255", 2);
  expect(members + "remove 3 -w soon", "-w: 'soon' is not a duration", 2);
  expect("lockctl transfer two", "'two' is not a server id", 2);
  expect("lockctl snapshot --all --server 127.0.0.1:1", "--all cannot be used with --server", 2);
  expect("lockctl metrics --server nowhere:0", "--server: 'nowhere:0' has no port", 2);
  const std::string nobody = "lockctl --timeout 300ms --endpoints " + testing_net::refusing_endpoint() + " ";
  const std::string line = "no server was reached within 300ms: tried " + testing_net::refusing_endpoint() +
                           " .Connection refused";
  expect(nobody + "members", line, 124);
  expect(nobody + "members remove 3", line, 124);
  expect(nobody + "transfer", line, 124);
  expect(nobody + "metrics", line, 124);
  expect(nobody + "snapshot", line, 124);
  expect(nobody + "snapshot --all", line, 124);
}

TEST_F(WrongInput, OfWords) {
  expect("lockctl", "missing subcommand, .*; see `lockctl --help`", 2);
  expect("lockctl frob", "unknown subcommand 'frob'", 2);
  expect("lockctl relase x", "unknown subcommand 'relase'; did you mean release\\?", 2);
  expect("lockctl once x", "missing command; usage: lockctl once NAME -- COMMAND", 125);
  expect("lockctl fence x --token 4", "missing command", 125);
  expect("lockctl dev throttle 1", "unknown subcommand 'dev throttle'", 2);
  expect("lockctl completion tcsh", "SHELL: 'tcsh' is not valid", 2);
  expect("lockctl limits waiters", "'waiters': expected NAME=VALUE", 2);
  expect("lockctl run x y -- true", "unexpected argument 'y'; put `--` directly before the command", 125);
  expect("lockctl run x", "missing command; usage: lockctl run", 125);
  expect("lockctl run x -c true -- true", "-c cannot be used with a second command", 125);
  expect("lockctl run x -c echo one", "unexpected argument 'one'; .* quote a value", 125);
  expect("lockctl run x -e -s -- true", "only one of -x, -s and -S can be used", 125);
  expect("lockctl acquire --while-pid abc x", "--while-pid: 'abc' is not a number", 2);
  expect("lockctl fence f -- true", "missing token; pass --token or set LOCKD_TOKEN", 125);
  expect("lockctl release x --token abc", "--token: 'abc' is not a fencing token", 2);
  expect("lockctl status x --set done --value @/tmp", "--value: cannot read file '/tmp': Is a directory", 2);
  expect("lockctl kv txn " + std::string(300, '['), "nested more than 256 levels deep", 2);
  expect("lockctl kv txn @/dev/zero", "too large; the limit is 520192 bytes", 2);
  expect({"lockctl", "status", "x", "--set", ""}, "--set", 2);
  expect("lockctl dev", "missing subcommand .up, run, status, ls, endpoints, logs, add, .*, stop, down", 2);
  expect("lockctl dev up --servers 10", "--servers: must be from 1 to 9", 2);
  expect("lockctl --endpoints nowhere:0 ls", "--endpoints: 'nowhere:0' has no port .*; use HOST:PORT", 2);
  expect("lockctl --endpoints https://a:1 ls", "--endpoints: 'https://a:1' begins with https://", 2);
  expect("lockctl --endpoints a:1,,b:1 ls", "--endpoints: 'a:1,,b:1' has an empty entry before a comma", 2);
  expect("lockd", "--data: missing", 64);
  expect("lockd --dat x", "--dat", 64);
  expect("lockd --data " + at("d") + " --listen 0.0.0.0:7121 --bootstrap 0.0.0.0:7121",
         "not a loopback address.*--insecure", 64);
  EXPECT_FALSE(fs::exists(at("d")));
}

TEST_F(WrongInput, OfAClusterThatIsNotThere) {
  const auto one = testing_net::refusing_endpoint(), two = testing_net::refusing_endpoint(2);
  const std::string nobody = "lockctl --endpoints " + one + "," + two + " --timeout 300ms ";
  const std::string line = "no server was reached within .*: tried " + one + " .Connection refused., " + two;
  expect(nobody + "run x -- true", line, 125);
  expect(nobody + "acquire x", line, 125);
  expect(nobody + "release x --token 4", line + ".*x may stay held", 124, 2);
  expect(nobody + "check x --token 4", line, 124);
  expect(nobody + "status x", line, 124);
  expect(nobody + "status x --set done", line, 124);
  expect(nobody + "ls", line, 124);
  expect(nobody + "once x -- true", line, 125);
  expect(nobody + "break x --token 4 --reason r", line, 124);
  expect(nobody + "downgrade x --token 4", line, 124);
  expect(nobody + "audit x", line, 124);
  expect(nobody + "limits", line, 124);
  expect(nobody + "limits waiters=5", line, 124);
  expect("lockctl --timeout 300ms --endpoints " + one + ";" + two + " run --red x -- true",
         "no majority of the 2 clusters is reachable: no server was reached within 300ms: tried " + one +
             " .Connection refused.; no server was reached within 300ms: tried " + two,
         125);
  expect("lockctl --endpoints 127.0.0.1:1;127.0.0.1:2,127.0.0.1:1 run --red x -- true",
         "127.0.0.1:1 is listed in two clusters", 125);
  expect(nobody + "bench --secs 300ms --warmup 0s", line, 125);
}

TEST_F(WrongInput, OfAScenario) {
  expect("raftsim run " + at("misspelt.json"), "misspelt.json:1:15: sedes: unknown key, did you mean 'seeds'",
         64);
  expect("raftsim run " + at("cut.json"), "cut.json:1:[0-9]+: invalid JSON", 64);
  expect("raftsim run " + at("none.json"), "cannot read .*none.json: No such file", 64);
}

TEST_F(WrongInput, OfAFileThatIsFarTooLarge) {
  write("huge", "");
  fs::resize_file(place_ / "huge", std::uintmax_t{1} << 40);
  const std::string lockctl = "lockctl --endpoints " + address(7129);
  for (const std::string file : {"huge", "/dev/zero"}) {
    expect(lockctl + " kv import " + file, "exceeds 4 GiB|can have at most 64 MiB", 2);
    expect(lockctl + " --access-key-file " + file + " ls", "not an access key: longer than 256 bytes", 2);
    expect("raftsim run " + file, "exceeds 64 MiB, the limit for a scenario file", 64);
  }
  expect("raftsim check huge", "exceeds [0-9]+ MiB, the limit for a history file; raise --memory", 64);
  expect("raftsim report huge", "exceeds [0-9]+ MiB, the limit for a results file", 64);
}

TEST_F(WrongInput, OfAHistory) {
  expect("raftsim check " + at("history.json"),
         "history.json:1: unknown operation \"acqire\"; expected one of", 64);
  expect("raftsim check " + at("prose.json"),
         "prose.json:1: not a JSON object; expected one operation per line", 64);
  expect("raftsim check " + at("none.json"), "cannot read .*none.json: No such file", 64);
}

TEST_F(WrongInput, OfAPortInUseAndOfAStoreThatIsInUseAbsentOrCorrupt) {
  const auto here = address(7121);
  const std::string first = "lockd --data " + at("one");
  {
    const auto server = serve(at("one"));
    ASSERT_TRUE(world::eventually([&] { return server.err().find("leader of term") != std::string::npos; }));
    expect("lockd --data " + at("two") + " --listen " + here + " --members " + here,
           "cannot listen on " + here + ": Address already in use", 69);
    EXPECT_FALSE(fs::exists(at("two")));
    expect(first, "one is in use by another lockd", 74);
  }
  expect("lockd --data " + at("two"),
         "two contains no lockd database; create or join a cluster with --members", 78);
  fs::resize_file(at("one/lockd.db"), fs::file_size(at("one/lockd.db")) / 2);
  expect(first, "lockd.db is corrupt: .*; if the other servers have a leader", 65);
}

TEST_F(WrongInput, OfAFolderWithWhatAnotherStoreHasLeft) {
  const auto here = address(7121);
  const std::string lockd = "lockd --data " + at("old"), listen = " --listen " + here;
  fs::create_directory(at("old"));
  write("old/lockd.db-wal", "a log");
  const std::string left =
      "old/lockd.db-wal is left over from a database .* if the other servers have a leader";
  expect(lockd + listen + " --members " + here, left, 78);
  expect(lockd + listen + " --join " + address(7122), left, 78);
  expect(lockd, left, 78);
  expect("lockd recover --data " + at("old"), left, 78);

  fs::create_directories(at("dev/.lockd-dev/node1"));
  write("dev/.lockd-dev/node1/lockd.db", "a store");
  expect("lockctl dev up --dir " + at("dev"),
         "node1 belongs to an earlier cluster .*; remove .*, or use --dir", 125);
  EXPECT_TRUE(fs::exists(at("dev/.lockd-dev/node1/lockd.db")));
}

}  // namespace

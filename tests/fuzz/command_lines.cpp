// Fuzzes the command lines of lockd and lockctl, and lockd's configuration file. No command is executed.
#include <cstdio>

#include "cli/common/config_text.hpp"
#include "cli/lockctl/args/command_line.hpp"
#include "cli/lockctl/verbs.hpp"
#include "cli/lockd/options.hpp"
#include "tests/fuzz/targets.hpp"

namespace fuzz {
namespace {

std::vector<char*> argv_of(std::vector<std::string>& arguments) {
  std::vector<char*> argv;
  argv.reserve(arguments.size());
  for (auto& argument : arguments) argv.push_back(argument.data());
  return argv;
}

bool lockd_accepts(std::vector<std::string> arguments) {
  auto argv = argv_of(arguments);
  const auto parsed = lockd::parse_options(static_cast<int>(argv.size()), argv.data());
  const auto* error = base::get_if<lockd::UsageError>(&parsed);
  if (error) CHECK(!error->message.empty());
  return !error;
}

// A blank separates the arguments.
bool lockd_arguments(std::string_view bytes) {
  // A mutated path could name any file.
  if (bytes.find("--config") != bytes.npos) return false;
  return lockd_accepts(split("lockd " + std::string(bytes), ' '));
}

Inputs lockd_samples() {
  return {
      "--data d --bootstrap a:1,b:2,c:3 --id 2 --cluster c --insecure --http [::1]:2 --redis a:3 -v",
      "--data d --join a:1 --listen 127.0.0.1:2 --advertise b:2 --learner --priority 0 --join-within 1m",
      "--data=d --listen none --socket /s --cert c --key k --ca a --log-format json --loops 2 --hold-level",
      "--data d --heartbeat 50ms --election-min 1s --election-max 2s --snapshot-entries 100 "
      "--snapshot-bytes 1000000 --keep-entries 10 --keep-bytes 1000 -q"};
}

bool lockd_config(std::string_view bytes) {
  return lockd_accepts({"lockd", "--config", write_scratch_file("lockd.toml", bytes)});
}

Inputs config_samples() {
  using namespace std::string_literals;
  return {"# a comment\ndata = \"d\"\nbootstrap = [\"a:1\",\n  'b:2']\nid = 1\nsnapshot-entries = 1_000\n",
          "[default]\r\ndata = '''d'''\r\ninsecure = true\r\ncluster = 1.10\r\nheartbeat = \"50ms\"\r\n",
          "; as the first release read it\ndata = d\njoin = a:1 b:2\nlisten = 127.0.0.1:3\nlearner\n",
          "\xFF\xFE"
          "d\0a\0t\0a\0=\0'\0=\xD8\0\xDE'\0\r\0"s};
}

bool lockctl_arguments(std::string_view bytes) {
  // `@PATH` and --config read a file, and `-` reads standard input.
  static const bool has_no_input = std::freopen("/dev/null", "r", stdin) != nullptr;
  CHECK(has_no_input);
  if (bytes.find('@') != bytes.npos || bytes.find("--config") != bytes.npos) return false;
  static const auto verbs = lockctl::all_verbs();
  auto arguments = split("lockctl " + std::string(bytes), ' ');
  auto argv = argv_of(arguments);
  const auto parsed = lockctl::read_command_line(verbs, static_cast<int>(argv.size()), argv.data());
  const auto* error = base::get_if<lockctl::InvalidUsage>(&parsed);
  if (error) CHECK(!error->message.empty() && error->code != 0);
  return !error;
}

Inputs lockctl_samples() {
  return split(
      "--ns team --timeout 5s --output json -q run -t 60s -k 10s -w 2m -E 0 a,b:s -- true|"
      "run -nq a -ojson sh -c true|help kv get|run --any 2/gpu* -- true|run -S 3 --queue newest a -c "
      "true|run --redis-key k -- true|"
      "once --every monday --zone UTC --retries 5 --on-fail next --input-hash h j -- true|elect a -- true|"
      "acquire -t 1h a|renew a --token 41 -t 10m|break a --token 41 --reason r --now|fence f --token 41 -- "
      "true|"
      "status a --set done --code 0 --value v --if-index 0|status a --wait -w 10m|watch a/ --since 4711|"
      "audit kv:a|ls --late a/|kv put k v --new -t 30s|kv next k --by 10|kv rm k --if-index 17|"
      "kv txn {\"then\":[{\"rm\":\"k\"}]}|access allow ci to lock,write deploy/|access disallow ci|"
      "access quota a/ locks=50 bytes=10000|access key ci --lasts 90d --note n|access test ci lock a|"
      "limits lock_delay_max=10m evict_lru=on waiters=5|members address 2 a:1|members priority 2 5|"
      "members replace 3 6|transfer 2 -w 30s|groups place 2 4 5 6|groups move a/ 2|groups set --max 8|"
      "cert server --one a.example 10.0.0.1|cert client ci|bench --workload contended --clients 16 --secs 1|"
      "dev up --servers 3|dev kill leader|completion bash",
      '|');
}

const Registration kCommandLineTargets({
    {.name = "lockd_arguments", .run = lockd_arguments, .samples = lockd_samples, .cost = 25},
    {.name = "lockd_config",
     .run = lockd_config,
     .samples = config_samples,
     .bytes_max = cli::kConfigBytesMax,
     .limits = {{"bytes", cli::kConfigBytesMax,
                 [](std::size_t n) { return padded("data='d'\n#", 'x', "\n", n); }},
                {"lines", cli::kConfigLinesMax, [](std::size_t n) { return "data='d'" + repeat("\n", n); }},
                {"tokens", cli::kConfigTokensMax,
                 [](std::size_t n) { return "data='d" + repeat(" d", n - 2) + "'"; }}},
     .cost = 25},
    {.name = "lockctl_arguments", .run = lockctl_arguments, .samples = lockctl_samples, .cost = 50},
});

}  // namespace
}  // namespace fuzz

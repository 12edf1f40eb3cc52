// raftsim init: writes one of the example scenarios.
#include <algorithm>
#include <array>
#include <filesystem>
#include <string_view>

#include "cli/common/shell_word.hpp"
#include "cli/raftsim/output_file.hpp"
#include "cli/raftsim/verbs.hpp"

namespace raftsim {
namespace {

struct Example {
  std::string_view name;
  const char* keys;  // those after `name`
};

// The first one is the default.
constexpr std::array kExamples{Example{"lease", R"(
  "about": "Does a command keep its lock while its machine is cut off for 20s? Try 30s as workload[0].ttl.",
  "seeds": {"first": 1, "count": 10},
  "cluster": {"servers": 3, "clients": 2},
  "workload": [{"command": "lockctl run -t $ttl deploy -- sleep 50", "ttl": "60s"}],
  "timeline": [
    {"at": "25s", "do": "partition", "shape": "isolate", "select": "holder:deploy", "for": "20s"},
    {"at": "50s", "do": "heal"}
  ],
  "expect": {"commands_killed": 0, "exit_codes": [0]})"},
                               Example{"zones", R"(
  "about": "Do the commands keep their lock while a data center is cut off? Try zone:east as timeline[0].select.",
  "seeds": {"first": 1, "count": 10},
  "cluster": {"servers": 3, "clients": 3, "zones": {"east": [1, 2], "west": [3], "office": ["client:1", "client:2", "client:3"]}},
  "workload": [{"command": "lockctl run -t $ttl report -- sleep 2", "ttl": "15s", "repeat": "1s"}],
  "timeline": [
    {"at": "10s", "do": "partition", "shape": "split", "select": "zone:west", "for": "25s"},
    {"at": "40s", "do": "heal"}
  ],
  "expect": {"commands_killed": 0, "exit_codes": [0]})"},
                               Example{"restart", R"(
  "about": "How long does a rolling restart delay the commands, if each server is down for 5s? Try 1 as cluster.servers.",
  "seeds": {"first": 1, "count": 10},
  "cluster": {"servers": 3, "clients": 4},
  "workload": [{"command": "lockctl run counter -- sleep 0.1", "repeat": "500ms"}],
  "timeline": [
    {"at": "8s", "do": "restart", "rolling": true, "for": "5s"},
    {"at": "30s", "do": "heal"}
  ],
  "expect": {"exit_codes": [0], "longest_wait": {"max": "3s"}})"},
                               Example{"skew", R"(
  "about": "Is a lock safe if the clients' clocks run slow? The limit is 500 ppm. Try -300000 as clock.client_drift_ppm.",
  "seeds": {"first": 1, "count": 10},
  "cluster": {"servers": 3, "clients": 4},
  "clock": {"drift_ppm": 400, "client_drift_ppm": -400},
  "workload": [{"command": "lockctl run -t $ttl backup -- sleep 5", "ttl": "2s", "repeat": "100ms"}],
  "timeline": [
    {"every": "5s", "do": "partition", "shape": "isolate", "select": "holder:backup", "for": "3s"},
    {"at": "30s", "do": "heal"}
  ])"},
                               Example{"upload", R"(
  "about": "Ten clients have the same upload, and the one that starts it crashes. Do the others have the result within 10s? Try 15s as workload[0].ttl.",
  "seeds": {"first": 1, "count": 10},
  "cluster": {"servers": 5, "clients": 10},
  "workload": [{"command": "lockctl once -t $ttl upload -- sleep 2", "ttl": "5s"}],
  "timeline": [
    {"when": {"event": "lock_granted"}, "do": "crash", "select": "event.client", "for": "30s"},
    {"at": "40s", "do": "heal"}
  ],
  "expect": {"jobs_doubled": 0, "exit_codes": [0], "longest_wait": {"max": "10s"}})"},
                               Example{"cron", R"(
  "about": "Three machines start a job every minute, and one of them is down for three minutes. Is a period missed? Try 1 as cluster.clients.",
  "seeds": {"first": 1, "count": 10},
  "cluster": {"servers": 3, "clients": 3},
  "workload": [{"command": "lockctl once --every 1m report -- sleep 5", "cron": "* * * * *"}],
  "timeline": [
    {"at": "90s", "do": "crash", "select": "client:1", "for": "3m"},
    {"at": "330s", "do": "heal"}
  ],
  "expect": {"jobs_doubled": 0, "jobs_missed": 0})"},
                               Example{"election", R"(
  "about": "The leader crashes at 2s, and the others elect a new one in a higher term. It returns at 4s as a follower. Try 5 as cluster.servers.",
  "seeds": [1],
  "cluster": {"servers": 3, "clients": 1},
  "network": {"latency": {"uniform": ["5ms", "15ms"]}},
  "workload": [{"program": "locks", "keys": 1, "hold": "700ms", "pause": "700ms"}],
  "timeline": [
    {"at": "2s", "do": "crash", "select": "leader", "for": "2s"},
    {"at": "5s", "do": "heal"}
  ],
  "require": {"per_seed": {"leader_changes": 1}})"},
                               Example{"overwrite", R"(
  "about": "The leader is cut off with its clients, and appends entries that it cannot commit. The others elect a new leader, whose entries overwrite them after the partition.",
  "seeds": [1],
  "cluster": {"servers": 3, "clients": 3},
  "network": {"latency": {"uniform": ["5ms", "15ms"]}},
  "workload": [{"program": "locks", "keys": 3, "hold": "100ms", "pause": "100ms", "begin": "1.7s"}],
  "timeline": [
    {"at": "2s", "do": "partition", "shape": "isolate", "select": "leader", "clients": "near", "for": "2s"},
    {"at": "4.5s", "do": "heal"}
  ],
  "require": {"per_seed": {"leader_changes": 1}})"},
                               Example{"amnesia", R"(
  "about": "A server restarts just after it has voted, and its disk has forgotten the vote. It could now elect a second leader in the same term, so the checks fail. Try false as disk.forgets_votes.",
  "seeds": [1],
  "cluster": {"servers": 3, "clients": 1},
  "network": {"latency": {"uniform": ["5ms", "15ms"]}},
  "disk": {"forgets_votes": true},
  "workload": [{"program": "locks", "keys": 1, "hold": "700ms", "pause": "700ms"}],
  "timeline": [
    {"when": {"event": "vote_granted"}, "do": "crash", "select": "event.node", "for": "20ms"},
    {"at": "3s", "do": "heal"}
  ])"}};

}  // namespace

std::vector<std::string> example_names() {
  std::vector<std::string> names;
  names.reserve(kExamples.size());
  for (const auto& example : kExamples) names.emplace_back(example.name);
  return names;
}

int init(const std::string& example, const std::string& file) {
  if (std::error_code unknown; std::filesystem::is_regular_file(file, unknown))
    return complain(file + " exists already; remove it, or name another file with -o"), kUsage;
  OutputFile out(file);
  out.stream() << "{\n  \"raftsim\": 1,\n  \"name\": \"" << example << "\","
               << std::ranges::find(kExamples, example, &Example::name)->keys << "\n}\n";
  if (const auto written = out.flush(); !written.ok()) return complain(written.error()), kUsage;
  complain("wrote " + file + "; run it with `raftsim run " + cli::shell_word(file) + "`");
  return kPass;
}

}  // namespace raftsim

#include "cli/lockctl/args/guesses.hpp"

#include <algorithm>
#include <vector>

namespace lockctl {
namespace {

struct Guess {
  std::vector<std::string> guessed;
  std::string hint;
};

std::optional<std::string> hint_among(const std::vector<Guess>& guesses, const std::string& guessed) {
  for (const auto& guess : guesses) {
    if (std::ranges::count(guess.guessed, guessed) > 0) return guess.hint;
  }
  return std::nullopt;
}

}  // namespace

std::optional<std::string> hint_for_words(const std::string& words) {
  static const std::vector<Guess> kGuesses = {
      {{"lock", "trylock", "take", "hold", "exec", "with"},
       "use `lockctl run NAME -- COMMAND` to hold a lock while a command runs, or `lockctl acquire NAME`"},
      {{"unlock", "free"}, "use `lockctl release NAME`, or `lockctl break NAME` for another client's hold"},
      {{"steal", "force-unlock", "revoke"}, "use `lockctl break NAME` to end another client's hold"},
      {{"extend", "refresh", "keepalive", "lease"}, "use `lockctl renew NAME` to extend a lease"},
      {{"get"}, "use `lockctl kv get KEY` for a key, or `lockctl status NAME` for a lock"},
      {{"put", "set"}, "use `lockctl kv put KEY VALUE`"},
      {{"rm", "del", "delete", "remove"},
       "use `lockctl kv rm KEY` for a key, or `lockctl release NAME` for a lock"},
      {{"cas", "kv cas", "kv compare-and-swap"}, "use `lockctl kv put KEY VALUE --if-index N`"},
      {{"txn"}, "use `lockctl kv txn`"},
      {{"next", "incr", "kv incr", "kv increment"}, "use `lockctl kv next KEY`"},
      {{"key", "keys", "kv keys", "kv scan"}, "use `lockctl kv ls` to list keys"},
      {{"locks", "ps"}, "use `lockctl ls` to list locks"},
      {{"show", "info", "describe", "inspect", "who", "holder"},
       "use `lockctl status NAME` for a lock, or `lockctl health` for the cluster"},
      {{"wait"}, "use `lockctl status NAME --wait` to wait for a job, or `lockctl run` to wait for a lock"},
      {{"log", "logs", "history", "events"}, "use `lockctl audit NAME` for the history of a lock"},
      {{"endpoint", "endpoints", "ping", "cluster", "leader"},
       "use `lockctl health` for the state of each server"},
      {{"nodes", "servers", "peers"}, "use `lockctl members`"},
      {{"stats"}, "use `lockctl metrics` for a server's metrics, or `lockctl status NAME` for a lock"},
      {{"move-leader"}, "use `lockctl transfer`"},
      {{"auth", "acl", "user", "users", "role", "roles"}, "use `lockctl access`"},
      {{"config"},
       "lockctl reads ~/.config/lockd/lockctl.toml and /etc/lockd/lockctl.toml; see `lockctl --help`"},
      {{"up", "start"}, "use `lockctl dev up` to start a local cluster"},
      {{"down", "stop"},
       "use `lockctl dev stop` to stop the local cluster, or `lockctl dev down` to delete it"},
      {{"dump", "save", "snapshot save"}, "use `lockctl backup FILE`"},
      {{"restore", "snapshot restore"}, "use `lockd restore FILE`"},
      {{"members add", "members join"},
       "a new server adds itself: start it with `lockd --join HOST:PORT --data DIR --listen HOST:PORT`"},
      {{"members update"}, "use `lockctl members address`"},
      {{"cron", "schedule", "schedules", "timers"},
       "use `lockctl once --every` to run a job on a schedule, and `lockctl jobs` to list the jobs"},
      {{"drain", "cordon", "pool disable", "pool cordon", "pool offline"},
       "use `lockctl pool drain POOL MEMBER --reason TEXT`"},
      {{"enable", "uncordon", "undrain", "pool uncordon", "pool undrain", "pool online", "pool resume"},
       "use `lockctl pool enable POOL MEMBER`"},
      {{"pool create", "pool new"},
       "use `lockctl pool add POOL MEMBER...`; the first member creates the pool"},
      {{"pool delete", "pool del"},
       "use `lockctl pool rm POOL MEMBER...`; the pool ends with its last member"},
      {{"pool label"}, "use `lockctl pool add POOL MEMBER --label KEY=VALUE`"},
      {{"pool show", "pool status", "pool members"}, "use `lockctl pool ls POOL`"},
      {{"pool run", "pool acquire", "pool lock", "pool get"},
       "use `lockctl run --pool POOL -- COMMAND` or `lockctl acquire --pool POOL`"},
      {{"access add"}, "use `lockctl access allow`"},
      {{"access deny", "access remove", "access rm"}, "use `lockctl access disallow` to remove a permission"},
  };
  if (words.starts_with('/')) return "use `lockctl flock FILE COMMAND` to lock a file on all machines";
  return hint_among(kGuesses, words);
}

std::optional<std::string> hint_for_flag(const std::string& verb, const std::string& flag,
                                         bool runs_command) {
  static const std::vector<Guess> kWithoutVerb = {
      {{"-n", "--nonblock", "--nb", "-w", "--wait", "-x", "-e", "--exclusive", "-s", "--shared", "-E", "-c"},
       "use `lockctl run [OPTIONS] NAME -- COMMAND`, or `lockctl flock` with the arguments of flock"},
  };
  static const std::vector<Guess> kOfAcquire = {
      {{"--max", "--limit", "-j", "--jobs", "--slots", "--concurrency"},
       "use `-S N` to allow up to N holders"},
  };
  static const std::vector<Guess> kOfRelease = {
      {{"--force", "-f"}, "use `lockctl break NAME` to end another client's hold"},
  };
  static const std::vector<Guess> kOfFlock = {
      {{"-o", "--close"}, "flock's -o (--close) is not needed: the command inherits no lock descriptor"},
      {{"-F", "--no-fork"}, "lockctl must keep running beside the command to renew the lease"},
      {{"-u", "--unlock"}, "use `lockctl release NAME` for a lock from `lockctl acquire`"},
  };
  static const std::vector<Guess> kGuesses = {
      {{"--json", "--format", "--write-out"}, "use `-o json`"},
      {{"--namespace"}, "did you mean --ns?"},
      {{"--cacert", "--ca-file"}, "did you mean --ca?"},
      {{"--host", "--port", "--server", "--addr", "--address", "--url"}, "use `--endpoints HOST[:PORT]`"},
  };
  if (const auto hint = hint_among(kWithoutVerb, flag); hint && verb.empty()) return hint;
  if (const auto hint = hint_among(kOfAcquire, flag); hint && (verb == "run" || verb == "acquire"))
    return hint;
  if (const auto hint = hint_among(kOfRelease, flag); hint && verb == "release") return hint;
  if (const auto hint = hint_among(kOfFlock, flag); hint && runs_command) return hint;
  return hint_among(kGuesses, flag);
}

}  // namespace lockctl

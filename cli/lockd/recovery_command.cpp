#include "cli/lockd/recovery_command.hpp"

#include <CLI/CLI.hpp>
#include <chrono>
#include <cstdio>
#include <fmt/chrono.h>
#include <sys/random.h>

#include "cli/lockd/unit_hint.hpp"
#include "core/api/limits.hpp"
#include "core/base/cluster_family.hpp"
#include "core/base/duration.hpp"
#include "core/base/plural.hpp"
#include "core/base/redact.hpp"
#include "net/log/log_format.hpp"

namespace lockd {
namespace {

using namespace std::chrono_literals;

// No lease limit can be raised above this.
lock::Millis longest_lease_ever() {
  return lock::widest_limits({}).ttl_max;
}

std::string duration_text(lock::Millis duration) {
  return base::format_duration(duration);
}

void print_line(const std::string& subcommand, const std::string& line) {
  std::fprintf(stderr, "lockd %s: %s\n", subcommand.c_str(), net::escape_line(base::redact(line)).c_str());
}

}  // namespace

void describe_grant_after(CLI::App& app, std::string& argument) {
  app.add_option("--grant-after", argument,
                 "Grant no locks for this long after the start, or grant at once with `now`; a time shorter "
                 "than the default risks two holders (default: " +
                     duration_text(lock::Limits{}.ttl_max) +
                     ", or the limit ttl_max if that is longer). `lockctl grace end` ends the wait early")
      ->type_name("DURATION|now");
}

int fail(const std::string& subcommand, const std::string& line, int code) {
  print_line(subcommand, line);
  return code;
}

int fail(const std::string& subcommand, const Failed& why) {
  return fail(subcommand, why.message, why.code);
}

base::Result<std::optional<lock::Millis>> read_grant_after(const std::string& subcommand,
                                                           const std::string& argument) {
  if (argument.empty()) return std::optional<lock::Millis>();
  if (argument == "now") return std::optional(lock::Millis(0));
  const auto duration = base::parse_duration(argument);
  if (!duration) return base::Error{"--grant-after: " + duration.error() + ", or now"};
  const auto grant_after = std::chrono::ceil<lock::Millis>(duration.value());
  if (const auto hint = unit_hint("grant-after", argument))
    print_line(subcommand, "warning: --grant-after: " + *hint);
  if (grant_after <= longest_lease_ever()) return std::optional(grant_after);
  return base::Error{"--grant-after: must be at most " + duration_text(longest_lease_ever()) +
                     ", the longest possible lease"};
}

std::string describe_grants(const node::Remains& remains, lock::Millis grant_after, const std::string& lost) {
  const auto start =
      grant_after == 0ms
          ? "* Locks are granted as soon as the server starts, or when an earlier grace period ends.\n"
          : "* No lock is granted for " + duration_text(grant_after) + " after the server starts.\n";
  if (grant_after >= remains.longest_lease)
    return start + "  By then every lease granted " + lost + " has expired.\n" +
           "  If all clients of the old cluster stop sooner, end the wait with `lockctl grace end`.\n";
  return start + "  A lock granted " + lost + " with a longer lease (up to " +
         duration_text(remains.longest_lease) +
         ") may then have\n  two holders, which only fencing tokens can tell apart.\n";
}

base::Result<lock::Token> current_epoch(lock::Token last) {
  return node::epoch_at(last, std::chrono::system_clock::now() - node::kEpochOrigin);
}

// The id comes from the operating system's random source.
base::Variant<NewCluster, Failed> draw_cluster(base::ClusterId predecessor, lock::Token last) {
  std::uint64_t random = 0;
  if (::getrandom(&random, sizeof random, 0) != sizeof random)
    return Failed{"cannot generate a cluster id: getrandom failed", EX_OSERR};
  const auto epoch = current_epoch(last);
  if (!epoch) return Failed{epoch.error(), EX_CONFIG};
  return NewCluster{base::successor_of(predecessor, random), epoch.value()};
}

std::string date_of(std::int64_t ms) {
  // fmt::gmtime() throws if the year does not fit an int, which no count of milliseconds reaches.
  const auto seconds = std::chrono::floor<std::chrono::seconds>(std::chrono::milliseconds(ms));
  return fmt::format("{:%FT%T}Z", fmt::gmtime(seconds.count()));
}

std::int64_t now_ms() {
  const auto now = std::chrono::system_clock::now().time_since_epoch();
  return std::chrono::duration_cast<std::chrono::milliseconds>(now).count();
}

std::string describe_state(const node::Remains& remains) {
  return base::count_of(remains.locks, "name") + " held or waited for, " +
         base::count_of(remains.records, "record") + ", " + base::count_of(remains.keys, "key") + ", " +
         base::count_of(remains.sessions, "session") + ", tokens up to " +
         std::to_string(remains.token.value);
}

}  // namespace lockd

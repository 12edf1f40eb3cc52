#include "cli/lockd/recovery_command.hpp"

#include <CLI/CLI.hpp>
#include <algorithm>
#include <chrono>
#include <cstdio>
#include <sys/random.h>

#include "core/api/limits.hpp"
#include "core/base/duration.hpp"
#include "core/base/utc.hpp"
#include "net/tls/redact.hpp"

namespace lockd {
namespace {

using namespace std::chrono_literals;

// 2020-01-01, UTC.
constexpr auto k2020 = std::chrono::sys_days{std::chrono::year{2020} / 1 / 1};

// No lease limit can be raised above this.
lock::Millis longest_lease_ever() {
  return lock::widest_limits({}).ttl_max;
}

std::string duration_text(lock::Millis duration) {
  return base::format_duration(duration);
}

}  // namespace

std::optional<int> parse(CLI::App& app, int argc, char** argv) {
  try {
    app.parse(argc, argv);
    return std::nullopt;
  } catch (const CLI::CallForHelp&) {
    std::fputs(app.help().c_str(), stdout);
    return EX_OK;
  } catch (const CLI::Error& error) {
    auto line = net::redact(error.what());
    std::ranges::replace(line, '\n', ' ');
    std::fprintf(stderr, "%s: %s; %s --help shows how\n", app.get_name().c_str(), line.c_str(),
                 app.get_name().c_str());
    return EX_USAGE;
  }
}

void describe_grant_after(CLI::App& app, std::string& argument) {
  app.add_option(
         "--grant-after", argument,
         "Grant nothing for so long, or grant from now on, instead of after the longest lease there can "
         "be: risks two holders")
      ->type_name("DUR|now");
}

int fail(const std::string& doing, const std::string& line, int code) {
  std::fprintf(stderr, "lockd %s: %s\n", doing.c_str(), net::redact(line).c_str());
  return code;
}

int fail(const std::string& doing, const Failed& why) {
  return fail(doing, why.message, why.code);
}

base::Result<std::optional<lock::Millis>> read_grant_after(const std::string& argument) {
  if (argument.empty()) return std::optional<lock::Millis>();
  if (argument == "now") return std::optional(lock::Millis(0));
  const auto duration = base::parse_duration(argument);
  if (!duration) return base::Error{"--grant-after: " + duration.error() + "; or now"};
  const auto grant_after = std::chrono::ceil<lock::Millis>(duration.value());
  if (grant_after <= longest_lease_ever()) return std::optional(grant_after);
  return base::Error{"--grant-after: no lease is longer than " + duration_text(longest_lease_ever()) +
                     ": give that or less"};
}

std::string describe_grants(const node::Remains& remains, lock::Millis grant_after, const std::string& lost) {
  const auto longest = duration_text(remains.longest_lease);
  if (grant_after >= remains.longest_lease) {
    return "* Nothing is granted for " + duration_text(grant_after) +
           " once the server runs: no lock that was granted " + lost +
           "\n  has a longer lease. --grant-after shortens it.\n";
  }
  const std::string when =
      grant_after == 0ms ? "Locks are granted as soon as the server runs"
                         : "Nothing is granted for " + duration_text(grant_after) + " once the server runs";
  return "* " + when + ". A lock that was granted " + lost + ", with a\n  longer lease (at most " + longest +
         "), may then have two holders: only fencing tells them apart.\n";
}

// The id comes from the operating system's random source.
base::Variant<NewCluster, Failed> draw_cluster(lock::Token last) {
  std::uint64_t id = 0;
  while (id == 0) {
    if (::getrandom(&id, sizeof id, 0) != sizeof id)
      return Failed{"the operating system gives no random numbers", EX_OSERR};
  }
  const auto epoch = node::epoch_at(last, std::chrono::system_clock::now() - k2020);
  if (!epoch) return Failed{epoch.error(), EX_CONFIG};
  return NewCluster{base::ClusterId(id), epoch.value()};
}

std::string date_of(std::int64_t ms) {
  const std::chrono::sys_time<std::chrono::milliseconds> time{std::chrono::milliseconds(ms)};
  return base::in_utc(std::chrono::floor<std::chrono::seconds>(time)) + "Z";
}

std::int64_t now_ms() {
  const auto now = std::chrono::system_clock::now().time_since_epoch();
  return std::chrono::duration_cast<std::chrono::milliseconds>(now).count();
}

std::string describe_state(const node::Remains& remains) {
  return std::to_string(remains.locks) + " names held or waited for, " + std::to_string(remains.records) +
         " records, " + std::to_string(remains.sessions) + " sessions, tokens up to " +
         std::to_string(remains.token.value);
}

}  // namespace lockd

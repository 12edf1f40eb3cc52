#include "sim/real/lockd_program.hpp"

#include <boost/asio/io_context.hpp>
#include <chrono>
#include <cstdlib>
#include <filesystem>
#include <string_view>
#include <unistd.h>

#include "net/os/find_program.hpp"
#include "sim/real/process.hpp"
#include "sim/real/process_clock.hpp"

namespace real {

namespace fs = std::filesystem;

namespace {

struct VersionOutput {
  std::string first_line;
  bool is_skewed;
};

VersionOutput run_version(const std::string& program, const std::string& folder) {
  boost::asio::io_context io;
  const auto clock = folder + "/clock";
  const Skew skew(clock);
  bool ended = false;
  std::string said;
  const Process version(io, {program, "--version"}, {{"SKEWED_CLOCK_FILE", clock}}, folder + "/version.log",
                        {[&](const std::string& line) { said += said.empty() ? line : ""; },
                         [&](const Exit&) { ended = true; }});
  for (int looks = 0; !ended && looks < 100; ++looks) io.run_one_for(std::chrono::milliseconds(100));
  fs::remove(clock);
  return {said, skew.is_seen()};
}

}  // namespace

base::Result<std::string> find_lockd(const std::string& asked) {
  if (!asked.empty()) {
    if (::access(asked.c_str(), X_OK) == 0 && !fs::is_directory(asked)) return fs::absolute(asked).string();
    return base::Error{"--lockd " + asked + ": no such executable"};
  }
  if (const auto found = net::find_program("lockd")) return *found;
  return base::Error{"cannot find lockd next to raftsim or in PATH; use --lockd"};
}

std::optional<std::string> find_executable(const std::string& name) {
  if (name.find('/') == std::string::npos) return net::find_program(name);
  return ::access(name.c_str(), X_OK) == 0 && !fs::is_directory(name) ? std::optional(name) : std::nullopt;
}

base::Result<LockdBuild> probe_lockd(const std::string& lockd, const std::string& folder) {
  const auto [said, is_skewed] = run_version(lockd, folder);
  if (!said.starts_with("lockd "))
    return base::Error{"--lockd " + lockd + ": not a lockd executable: --version printed " +
                       (said.empty() ? "nothing" : "'" + said + "'")};
  for (const char* old :
       {"lockd 0.1.", "lockd 0.2.", "lockd 0.3.", "lockd 0.4.", "lockd 0.5.", "lockd 0.6."}) {
    if (said.starts_with(old)) return base::Error{lockd + " is " + said + "; use lockd 0.7.0 or later"};
  }
  return LockdBuild{is_skewed};
}

std::optional<std::string> find_skewed_lockctl(const std::string& lockd, const std::string& folder) {
  const auto lockctl = find_executable(fs::path(lockd).replace_filename("lockctl"));
  return lockctl && run_version(*lockctl, folder).is_skewed ? lockctl : std::nullopt;
}

}  // namespace real

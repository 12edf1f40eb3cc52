// A test program that includes this header neither depends on the user's settings nor changes the user's
// files. Before the first test, it gets its own home, temporary and working directory, and a fixed locale,
// time zone and umask. The programs that it starts inherit them. Under ctest it also gets its own session,
// because lockctl looks for a script's work among the orphans of the script's session and process group.
#pragma once

#include <algorithm>
#include <array>
#include <csignal>
#include <cstdlib>
#include <filesystem>
#include <gtest/gtest.h>
#include <stdexcept>
#include <string>
#include <string_view>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <unistd.h>
#include <vector>

namespace testing_isolation {

// lockctl uses the local cluster of the nearest parent directory that has one.
inline bool is_below_local_cluster(const std::filesystem::path& directory) {
  std::error_code unreadable;
  return std::filesystem::exists(directory / ".lockd-dev", unreadable) ||
         (directory.has_relative_path() && is_below_local_cluster(directory.parent_path()));
}

// A new directory without a local cluster above it. Tests that change the user can use it like /tmp.
class TemporaryDirectory {
 public:
  TemporaryDirectory() {
    auto parent = std::filesystem::canonical(std::filesystem::temp_directory_path());
    if (is_below_local_cluster(parent)) parent = is_below_local_cluster("/tmp") ? "/var/tmp" : "/tmp";
    path_ = (parent / "tests-XXXXXX").string();
    if (::mkdtemp(path_.data()) == nullptr) throw std::runtime_error("cannot create " + path_);
    std::filesystem::permissions(path_, std::filesystem::perms::all | std::filesystem::perms::sticky_bit);
  }
  TemporaryDirectory(const TemporaryDirectory&) = delete;
  TemporaryDirectory& operator=(const TemporaryDirectory&) = delete;
  // A forked child that exits leaves the directory to its parent.
  ~TemporaryDirectory() {
    std::error_code ignored;
    if (::getpid() == creator_) std::filesystem::remove_all(path_, ignored);
  }

  const std::string& path() const { return path_; }

 private:
  std::string path_;
  pid_t creator_ = ::getpid();
};

// Returns whether a NAME=VALUE entry configures lockd, lockctl, raftsim or a tool that the tests run.
inline bool is_user_setting(std::string_view entry) {
  static constexpr auto kPrefixes = std::to_array<std::string_view>(
      {"LOCKD_", "XDG_", "GIT_", "LC_", "LANGUAGE=", "TZDIR=", "GITHUB_STEP_SUMMARY=", "NOTIFY_SOCKET=",
       "WATCHDOG_", "JOURNAL_STREAM=", "BASH_ENV=", "CDPATH=", "ZDOTDIR=", "COLUMNS=", "MAKEFLAGS=",
       "MAKELEVEL=", "MANOPT=", "SSH_", "TMUX"});
  const auto name = entry.substr(0, entry.find('='));
  return name.ends_with("_proxy") || name.ends_with("_PROXY") ||
         std::ranges::any_of(kPrefixes, [&](std::string_view prefix) { return entry.starts_with(prefix); });
}

class Environment : public testing::Environment {
 public:
  // NOLINTBEGIN(concurrency-mt-unsafe): no test has started a thread yet
  void SetUp() override {
    // The directory outlives the static objects that tests create later, such as a shared cluster.
    static const TemporaryDirectory directory;
    const auto home = directory.path() + "/home";
    // The new session gets no SIGINT from the terminal, so the program ends with ctest instead.
    if (::setsid() != -1) ::prctl(PR_SET_PDEATHSIG, SIGKILL);
    ::umask(022);
    std::filesystem::create_directory(home);
    std::filesystem::current_path(home);

    std::vector<std::string> entries;
    for (char** entry = environ; *entry != nullptr; ++entry) entries.emplace_back(*entry);
    for (const auto& entry : entries) {
      if (is_user_setting(entry)) ::unsetenv(entry.substr(0, entry.find('=')).c_str());
    }
    ::setenv("HOME", home.c_str(), 1);
    ::setenv("TMPDIR", directory.path().c_str(), 1);
    ::setenv("TEST_TMPDIR", (directory.path() + "/").c_str(), 1);  // for testing::TempDir()
    ::setenv("LOCKCTL_CONFIG", "none", 1);
    ::setenv("GIT_CONFIG_NOSYSTEM", "1", 1);
    ::setenv("SHELL", "/bin/bash", 1);
    ::setenv("LANG", "C.UTF-8", 1);
    ::setenv("TZ", "Etc/UTC", 1);
  }
  // NOLINTEND(concurrency-mt-unsafe)
};

// GoogleTest owns the environment.
inline const testing::Environment* const kEnvironment = testing::AddGlobalTestEnvironment(new Environment);

}  // namespace testing_isolation

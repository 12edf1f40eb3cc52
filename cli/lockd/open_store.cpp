#include "cli/lockd/open_store.hpp"

#include <chrono>
#include <filesystem>
#include <optional>
#include <string>
#include <thread>
#include <utility>

#include "core/store/folder.hpp"
#include "net/server/delayed_start.hpp"
#include "net/server/slow_start.hpp"

namespace lockd {

namespace {

// One that was killed a moment ago may still be on its way out.
Opened open_patiently(const std::string& folder) {
  using namespace std::chrono_literals;
  const auto until = std::chrono::steady_clock::now() + 2s;
  for (;;) {
    auto opened = store::Store::open(folder);
    const auto* failure = base::get_if<store::Failure>(&opened);
    const bool busy = failure && failure->fault == store::Fault::busy;
    if (!busy || std::chrono::steady_clock::now() >= until) return opened;
    std::this_thread::sleep_for(20ms);
  }
}

// The umask does not apply to existing files, or below a default ACL.
void make_private(const std::string& folder) {
  namespace fs = std::filesystem;
  std::error_code ignored;
  for (const auto& path : {store::database_path(folder), store::wal_path(folder)})
    fs::permissions(path, fs::perms::group_all | fs::perms::others_all, fs::perm_options::remove, ignored);
}

Opened open_once_there_is_space(const net::Log& log, const std::string& folder,
                                const std::function<Opened()>& open) {
  Opened opened;
  (void)write_once_there_is_space(log, [&] {
    opened = open();
    const auto* failure = base::get_if<store::Failure>(&opened);
    return failure ? std::optional(*failure) : std::nullopt;
  });
  make_private(folder);
  return opened;
}

}  // namespace

std::optional<store::Failure> write_once_there_is_space(
    const net::Log& log, const std::function<std::optional<store::Failure>()>& write) {
  std::optional<net::DelayedStart> delay;
  for (;; delay->wait(std::chrono::seconds(1))) {
    auto failure = write();
    if (!failure || failure->cause != store::Cause::no_space) return failure;
    if (delay) continue;
    delay.emplace().report_ready();
    log.error(failure->message + "; the server starts when space is freed");
  }
}

Opened create_once_there_is_space(const net::Log& log, const std::string& folder,
                                  const store::Identity& identity, const raft::Configuration& initial,
                                  std::span<const raft::Write> first_writes) {
  bool is_retry = false;
  return open_once_there_is_space(log, folder, [&] {
    // An earlier attempt may have failed after it had created the database.
    const bool is_created = std::exchange(is_retry, true) && store::Store::exists(folder);
    return is_created ? store::Store::open(folder)
                      : store::Store::create(folder, identity, initial, {}, first_writes);
  });
}

Opened open_store(const net::Log& log, const std::string& folder) {
  // Opening writes, as a running server does, and so it waits for space in the same way.
  return open_once_there_is_space(log, folder, [&] {
    const net::SlowStart slow(log, folder);
    return open_patiently(folder);
  });
}

}  // namespace lockd

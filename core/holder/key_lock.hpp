// A lock that is a key, as with `SET KEY VALUE NX` in Redis. The key is bound to the session, so it needs no
// renewals of its own and cannot be taken while the session lives.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/base/lifeline.hpp"
#include "core/holder/confirmation.hpp"
#include "core/holder/supervisor.hpp"

namespace holder {

struct KeyResult {
  enum class Kind : std::uint8_t {
    acquired,
    held,      // Another client has the key, and the caller does not wait any longer.
    deadlock,  // An ancestor has the key. Key locks are not re-entrant.
    session_lost,
    interrupted,
    failed,  // A request ended with `outcome`.
  };
  Kind kind;
  client::Outcome outcome = client::Unknown{};
};

class KeyLock {
 public:
  struct Config {
    std::string key;
    std::string value;
    Duration timeout;  // of each request
    bool no_wait = false;
    std::optional<Duration> wait = {};            // nullopt means no limit
    std::vector<lock::SessionId> ancestors = {};  // the sessions that the caller runs under
    Done on_wait = {};                            // may be empty
  };

  KeyLock(client::Driver& driver, client::EventLoop& loop, Config config);

  // The session stays open. Closing it erases a key that was written.
  void acquire(std::function<void(const KeyResult&)> done);
  // Ends the acquisition after the pending request.
  void interrupt();

  // The following require that the key was acquired.
  lock::Token token() const { return lock::Token(revision_.value); }
  Lease lease();
  // Erases the key and closes the session. `done` learns whether the key was still held.
  void release(const CommandEnd& end, std::function<void(bool was_held)> done);

 private:
  void write();
  void on_written(const client::Finished& written);
  void wait_until_free();
  void check_wait();
  void fail_wait(const client::Outcome& outcome);
  void watch();
  void read(client::Driver::OnFinished finished);
  void read_current();
  void see(lock::Revision revision, bool is_erased);
  void check_still_held();
  void report_loss() const;

  client::Driver& driver_;
  client::EventLoop& loop_;
  Config config_;
  std::function<void(const KeyResult&)> done_;
  std::unique_ptr<client::Timer> timer_;
  std::optional<Instant> until_;
  std::optional<Confirmation> confirmation_;
  Lease::OnTaken on_taken_;
  lock::Revision revision_;  // 0 until the key is written
  lock::Revision newest_;    // the newest revision reported for the key
  bool newest_is_erased_ = false;
  bool is_interrupted_ = false;
  bool is_waiting_ = false;
  bool is_watched_ = false;
  bool is_free_ = false;
  bool is_gone_ = false;
  base::Lifeline lifeline_;
};

}  // namespace holder

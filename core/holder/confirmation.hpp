// Decides whether a grant may be reported to the user. It confirms a provisional grant, renews a lease of
// which less than half is left, and then requires that the lease has time left by the local clock.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "core/base/lifeline.hpp"
#include "core/holder/calls.hpp"

namespace holder {

// A lease with less time left counts as over, so that no holder is told that 0 ms are left.
constexpr Duration kLeastLeft = std::chrono::milliseconds(1);

struct Grant {
  // Requires that `finished` is the outcome of `request`, an Acquire or a Once, and that it is a Granted.
  static Grant of(const lock::Operation& request, const client::Finished& finished);
  // Returns the request with which the grant's own session releases it. The name routes it to the hold's
  // group.
  lock::Leave leave() const { return {entry.acquire, name}; }
  lock::Leave leave_unused() const { return lock::leave_unused(entry.acquire, name, granted); }

  lock::DetachedEntry entry = {};  // the session and the request
  lock::Granted granted = {};
  std::string name = {};                 // one of the hold's names
  std::optional<lock::Millis> ttl = {};  // of a detached hold
  Instant deadline = {};                 // by the local clock
};

struct Confirmed {
  enum class Kind : std::uint8_t {
    valid,
    ended,    // The hold has ended, or its lease has by the local clock.
    unknown,  // The servers have not replied, or have refused the renewal. The hold may exist.
  };
  Kind kind;
  Instant deadline = {};  // of a valid hold
};

// Destroying it ends the confirmation after the pending request.
class Confirmation {
 public:
  struct Config {
    Duration timeout;  // of each request
    // The close confirms a detached grant, so that the usual case needs no further request.
    bool closes_session = false;
  };
  using OnConfirmed = std::function<void(const Confirmed&)>;

  Confirmation(client::Driver& driver, client::EventLoop& loop, Grant grant, Config config);

  // Returns whether a detached grant is valid without any request.
  static bool is_ready(const Grant& grant, Instant now);
  // The pending request owns `done`.
  void start(OnConfirmed done);

 private:
  bool may_renew() const;
  void check_attached(OnConfirmed done);
  void check_detached(OnConfirmed done);
  void close(OnConfirmed done);
  void renew(OnConfirmed done);

  client::Driver& driver_;
  client::EventLoop& loop_;
  Grant grant_;
  Config config_;
  int renewals_ = 0;
  bool has_failed_ = false;  // The last renewal got no reply, or was refused.
  base::Lifeline lifeline_;
};

}  // namespace holder

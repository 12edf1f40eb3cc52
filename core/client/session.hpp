// The session as its client knows it: its id, when to renew it, and until when to believe in it.
#pragma once

#include <deque>
#include <map>
#include <optional>
#include <utility>

#include "core/base/variant.hpp"
#include "core/client/types.hpp"

namespace client {

// How long a lease is to its client: (end - stamp - 1 ms)(1 - 2 rho), rounded down. Twice rho, since the
// servers' clock may run fast by as much as the client's runs slow; the millisecond, since a stamp is rounded
// down to one.
Duration believed(const lock::Lease& lease, std::uint32_t clock_error_ppm);

// A small request that is sent again and again, and whose answer shows that the link is alive.
struct Beat {
  Instant due;
  std::optional<Instant> awaited;  // the last one was sent then, and is unanswered on this link
};

// A hold that a renewal has reported as ended. That renewal and later ones do not extend it.
struct Loss {
  Instant deadline;
  std::string why;
};

class Session {
 public:
  explicit Session(const Config& config);

  bool none() const { return base::holds_alternative<None>(state_); }
  bool opening() const { return base::holds_alternative<Opening>(state_); }
  bool open() const { return base::holds_alternative<Open>(state_); }
  std::optional<lock::SessionId> id() const;
  std::optional<Instant> deadline() const;
  // Returns null unless the hold is known to have ended. That may be known before its grant arrives.
  const Loss* loss_of(lock::Token token) const;
  // It was resumed, and not renewed since.
  bool is_unmeasured() const;
  // Returns the local deadline of a lease in the reply to a request that was first sent at `asked`.
  Instant end_of(const lock::Lease& lease, Instant asked) const;
  // Computes the end of a hold with a maximum in the same way. A later reply can only make it earlier.
  void note_end(lock::Token token, const lock::Lease& lease, Instant asked);
  // Returns an instant in the past if that end is not known, or has passed.
  Instant noted_end(lock::Token token, lock::LogTime end) const;

  // How often to renew.
  Duration period() const { return period_; }

  void begin_opening();
  // `sent`: just before that very OpenSession left.
  void opened(lock::SessionId id, const lock::Lease& lease, Instant sent);
  // `sent`: just before that very KeepAlive left. The deadline never falls.
  void kept_alive(const lock::KeptAlive& kept, Instant sent);
  void gone();

  // The renewals. Only where open().
  Beat& keep_alive();
  const Beat& keep_alive() const;

 private:
  struct None {};
  struct Opening {};
  struct Open {
    lock::SessionId id;
    Instant deadline;
    Beat keep_alive;
    bool is_resumed = false;  // and has not been renewed here
    std::map<lock::Token, Loss> losses = {};
  };

  // When the request left that got this stamp: the log clock had not passed it then.
  struct Anchor {
    Instant sent;
    lock::LogTime stamp;
  };
  void note(const Anchor& anchor);

  base::Variant<None, Opening, Open> state_;
  Instant measured(const Anchor& anchor, lock::LogTime time) const;

  // The latest renewals, all by the clock of one group. That clock may stand still while a hold is in another
  // group, so no renewal says anything about a hold that was granted before it.
  std::deque<Anchor> recent_;
  // The first renewal of a resumed session, which is answered before any request is sent.
  std::optional<Anchor> resumed_at_;
  // With several clocks, two holds can have the same end at different instants, so the key has the token.
  std::map<std::pair<lock::Token, lock::LogTime>, Instant> ends_;
  Duration period_;
  std::uint32_t clock_error_ppm_;
  std::size_t renewals_known_;
};

}  // namespace client

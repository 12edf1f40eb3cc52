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
  // As Client::when.
  std::optional<Instant> when(lock::LogTime time) const;
  // Until when to believe in a hold whose lease was told to a request that left here at `asked`.
  std::optional<Instant> end_of(const lock::Lease& lease, Instant asked) const;
  // The end of a hold of this session, as told in the same way.
  void note_end(lock::Token token, const lock::Lease& lease, Instant asked);
  std::optional<Instant> noted_end(lock::Token token, lock::LogTime end) const;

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

  // The one by which `when` is latest, whatever it is asked. Of any session: they share one log clock. Where
  // there are several it is the last from before: the clock of a session's home may have stood still while
  // the group that counts its holds went on.
  std::optional<Anchor> anchor_;
  base::GroupId home_;  // whose clock that is
  bool has_several_clocks_ = false;
  std::deque<Anchor> recent_;  // by which an end is measured once, when it is told
  // With several clocks, two holds can have the same end at different instants, so the key has the token.
  std::map<std::pair<lock::Token, lock::LogTime>, Instant> ends_;
  Duration period_;
  std::uint32_t clock_error_ppm_;
  std::size_t renewals_known_;
};

}  // namespace client

// The session's requests that have no final reply yet, by sequence number.
//
// The servers keep replies until the client acknowledges them, so only a limited number of requests can
// follow the oldest unanswered one. A request that waits for a lock can be passed (lock::Passed), and then no
// longer counts as the oldest.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "core/client/types.hpp"

namespace client {

inline void keep_earliest(std::optional<Instant>& least, std::optional<Instant> candidate) {
  if (candidate && (!least || *candidate < *least)) least = candidate;
}

// That a request stands on a link.
struct Asked {
  Instant sent;
  Instant again;          // ask once more then
  bool final_due = true;  // else it may take for ever: in the queue of a lock, or waiting for a status
  LinkId direct = {};   // 0: the first link

  // Returns true if the first link is silent without the reply.
  bool is_awaited() const { return final_due && !direct; }
};

struct Numbered {
  lock::Operation operation;
  std::optional<CallId> call;            // whose outcome its answer is
  std::optional<lock::Sequence> undoes;  // a Cancel or Leave by which the client takes back that request

  std::optional<Asked> asked = {};
  std::optional<Instant> first_sent = {};
  // How often it was sent without being told that nothing has happened.
  std::uint32_t in_doubt = 0;
  bool was_queued = false;
};

class Window {
 public:
  // `last`: the number behind which it goes on.
  explicit Window(lock::Sequence last = {}) : last_(last) {}

  // Returns the next request's distance from the requests that are answered or passed.
  std::uint64_t width() const { return last_.value + 1 - through().value; }
  lock::Sequence add(Numbered numbered);
  // It will never be asked again.
  void answered(lock::Sequence sequence);
  // Does the same for a request and those that undo it.
  void forget(lock::Sequence sequence);
  // Everything up to here has been answered.
  lock::Sequence acknowledged() const;

  // The request does not stay dormant, because the caller may change when it is due.
  Numbered* find(lock::Sequence sequence);
  // These omit the dormant requests: those that are passed, and known to be queued on a current link.
  std::map<lock::Sequence, Numbered>& unanswered() { return unanswered_; }
  const std::map<lock::Sequence, Numbered>& unanswered() const { return unanswered_; }
  // Marks the requests on one direct connection as unsent, or all requests. They are then not dormant.
  void forget_asked(std::optional<LinkId> direct);
  // For the next session, which numbers from 1.
  void restart();

  void queued(lock::Sequence sequence, const Asked& asked);
  // Returns true if only the end of a wait can make the window narrower.
  bool has_only_waiters() const;
  // Requires has_only_waiters(), because a request in flight would lack the allowance for passed ones.
  // Passes as many requests as it may, and returns the others.
  std::vector<lock::Sequence> pass_waiters();
  bool is_passed(lock::Sequence sequence) const;
  std::optional<lock::Passed> passed() const;
  // The dormant requests are repeated together, by wake(), when the first of them is due.
  std::optional<Instant> dormant_until() const { return dormant_.empty() ? std::nullopt : dormant_until_; }
  void wake(std::optional<LinkId> direct = {});

 private:
  lock::Sequence through() const;
  std::map<lock::Sequence, Numbered>::const_iterator first_unpassed() const;
  void rest_if_queued(lock::Sequence sequence);

  std::map<lock::Sequence, Numbered> unanswered_;
  std::map<lock::Sequence, Numbered> dormant_;
  std::vector<lock::Sequence> passed_;  // in order; all other unanswered requests are later
  std::optional<Instant> dormant_until_;
  lock::Sequence last_;
};

}  // namespace client

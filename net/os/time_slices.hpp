// Divides an event loop's time among clients. Their work runs in turns, and a slice is a few milliseconds of
// turns. Other ready work, such as messages from peers, runs between two slices, so that no number of active
// clients makes the cluster lose its leader.
//
// The next turn goes to the account that has used the least time, and there to the client that has used the
// least (start-time fair queuing). Urgent work has a head start in both comparisons.
#pragma once

#include <boost/asio/io_context.hpp>
#include <chrono>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "core/base/lifeline.hpp"
#include "net/os/account_table.hpp"
#include "net/os/timer.hpp"

namespace net {

class TimeSlices {
 public:
  using Time = std::chrono::steady_clock::time_point;
  using Clock = std::function<Time()>;
  class Client;

  explicit TimeSlices(boost::asio::io_context& io, Clock now = std::chrono::steady_clock::now)
      : io_(io), now_(std::move(now)), rest_timer_(io) {}
  ~TimeSlices();
  TimeSlices(const TimeSlices&) = delete;
  TimeSlices& operator=(const TimeSlices&) = delete;

  // A client may outlive this object, but must not be given work then.
  std::shared_ptr<Client> add_client(const std::string& account);
  // This client is an account of its own, and each of its turns ends the slice.
  std::shared_ptr<Client> add_background_client();

 private:
  using Duration = std::chrono::steady_clock::duration;
  struct Waiting {
    std::shared_ptr<Client> client;
    std::function<void()> work;
    bool is_urgent = false;
  };
  struct Account {
    bool is_background = false;
    Duration used{};
    Duration clock{};  // A client that has used less counts as having used this much.
    std::multimap<Duration, Waiting> waiting;
    // After a long turn the account rests, so that others can finish requests that need several turns.
    Time rests_until{}, urgent_rests_until{};

    Time ready_at(bool is_urgent) const { return is_urgent ? urgent_rests_until : rests_until; }
  };

  // Begins the client's turn if nothing has to run before it.
  bool try_begin_turn(Client& client);
  void begin_turn(Client& client, Time now);
  void end_turn(bool is_urgent);
  void enqueue(Client& client, std::function<void()> work);
  // Returns null, and starts a timer, if every waiting account rests.
  std::shared_ptr<Account> choose(Time now);
  void begin_slice(Time now);
  void call_next();
  void next();

  boost::asio::io_context& io_;
  Clock now_;
  AccountTable<Account> accounts_;
  std::vector<std::shared_ptr<Account>> waiting_;  // the accounts that have work
  Duration clock_{};                               // like Account::clock, for accounts
  std::shared_ptr<Client> running_;
  Time turn_began_;
  std::optional<Time> slice_ends_;  // is set while a call of next() is posted
  bool has_overrun_ = false;
  std::size_t arrived_ = 0;
  Timer rest_timer_;
  base::Lifeline lifeline_;
};

// Usually one connection.
class TimeSlices::Client : public std::enable_shared_from_this<Client> {
 public:
  Client(TimeSlices& slices, std::shared_ptr<Account> account)
      : slices_(slices), account_(std::move(account)) {}

  // Runs `work` at once if no other work waits and the slice has time left, and otherwise in a later turn.
  // It never runs within another turn.
  template <class Work>
  void run(Work work) {
    if (!slices_.try_begin_turn(*this)) return slices_.enqueue(*this, std::move(work));
    auto& slices = slices_;
    const bool is_urgent = is_urgent_;
    work();
    slices.end_turn(is_urgent);
  }
  // Applies to the work that run() gets from now on.
  void set_urgent(bool is_urgent) { is_urgent_ = is_urgent; }
  bool is_running() const { return slices_.running_.get() == this; }
  // Urgency has no effect unless this is true.
  bool is_contended() const { return !slices_.waiting_.empty(); }

 private:
  friend class TimeSlices;

  TimeSlices& slices_;
  std::shared_ptr<Account> account_;
  Duration used_{};
  bool is_urgent_ = false;
};

}  // namespace net

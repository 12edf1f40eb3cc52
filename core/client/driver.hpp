// The port through which logic above the client protocol calls the cluster. A driver runs one Client on an
// event loop: net::ClientDriver over sockets, and those of sim/client/drivers.hpp over the simulated network.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "core/client/client.hpp"

namespace client {

// Destroying a driver closes its connections. Pending calls then never finish.
class Driver {
 public:
  using OnFinished = std::function<void(const Finished&)>;
  using OnProgress = std::function<void(const lock::Queued&)>;
  using OnNoticed = std::function<void(const lock::Reply&)>;  // Reset or Changes
  using OnLost = std::function<void(lock::Token, const std::string& why)>;
  struct Handlers {
    OnFinished finished;
    OnProgress progress;
    OnNoticed noticed;
  };

  virtual ~Driver() = default;

  // Calls `finished` exactly once, and never from within this call.
  CallId begin(Question question, std::optional<Duration> within, OnFinished finished,
               OnProgress progress = {}, lock::Consistency consistency = lock::Consistency::linearizable,
               OnNoticed noticed = {}) {
    return start(std::move(question), within, consistency,
                 {std::move(finished), std::move(progress), std::move(noticed)});
  }
  // Ends the call as if its time had run out. No callback runs from within this call.
  virtual void give_up(CallId call) = 0;
  // Sets the callback for a hold of the session that was broken or has reached its maximum time. It is called
  // with every renewal until the hold is released.
  virtual void on_lost(OnLost lost) = 0;

  // Client documents these.
  base::ClusterId cluster() const { return protocol().cluster(); }
  const std::string& endpoint() const { return protocol().endpoint(); }
  std::vector<lock::Location> locations() const { return protocol().locations(); }
  std::optional<lock::SessionId> session() const { return protocol().session(); }
  Ancestry runs_under() const { return protocol().runs_under(); }
  std::optional<Instant> session_deadline() const { return protocol().session_deadline(); }
  std::optional<Instant> hold_deadline(lock::Token token, std::optional<lock::LogTime> ends_by) const {
    return protocol().hold_deadline(token, ends_by);
  }
  virtual const Client& protocol() const = 0;

 private:
  virtual CallId start(Question question, std::optional<Duration> within, lock::Consistency consistency,
                       Handlers handlers) = 0;
};

// The callbacks of a driver's pending calls.
class Callbacks {
 public:
  void add(CallId call, Driver::Handlers handlers) { calls_.emplace(call, std::move(handlers)); }
  void set_on_lost(Driver::OnLost lost) { lost_ = std::move(lost); }
  // Moves the effects that have callbacks out of `effects`. Returns nullopt if there are none.
  static std::optional<Effects> extract(Effects& effects);
  // A callback may begin calls or call stop(). The caller keeps this object alive meanwhile.
  void dispatch(const Effects& effects);
  // No callback runs afterwards. Returns the handlers, because the running callback may be one of them.
  std::map<CallId, Driver::Handlers> stop();
  bool is_stopped() const { return is_stopped_; }

 private:
  std::map<CallId, Driver::Handlers> calls_;
  Driver::OnLost lost_;
  bool is_stopped_ = false;
};

// Removes the addresses of other servers from a reply, for a client whose identity is valid only at its own
// endpoints. Its server then forwards the requests.
void remove_redirects(Received& received);

}  // namespace client

// The borders of a server: what differs between the real world (net) and the simulated one (sim).
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "core/base/id.hpp"
#include "core/base/time.hpp"
#include "core/node/step/types.hpp"

namespace host {

using base::Instant;
using base::NodeId;

struct ConnectionKind;
// A client's connection at one server; chosen by the port, never reused.
using ConnectionId = base::Id<ConnectionKind>;

class Clock {
 public:
  virtual ~Clock() = default;
  // Monotonic, counting suspend.
  virtual Instant now() const = 0;
};

class Wakeups {
 public:
  virtual ~Wakeups() = default;
  // Call Host::run() once what is already due in the event loop has been handled. Asked again before that:
  // one call.
  virtual void soon() = 0;
  // Call Host::run() at that instant; replaces the former wish.
  virtual void at(Instant when) = 0;
};

class Peers {
 public:
  virtual ~Peers() = default;
  // Best effort, in order while the connection lasts; never blocks. May drop.
  virtual void send(NodeId to, std::string frame) = 0;
  // Who belongs to the cluster from now on, and where they are reached. Who isn't among them may still be
  // answered for a while: a member's removal is told to it.
  virtual void members(const raft::Configuration& configuration) = 0;
  // Calls `done` at once or later with lock::Health::lossy_links.
  using OnProbed = std::function<void(const std::vector<std::string>&)>;
  virtual void probe_links(const OnProbed& done) { done({}); }
};

// Memory that is charged to a client until this object is destroyed, which any thread may do.
class Charge {
 public:
  virtual ~Charge() = default;
};

class Clients {
 public:
  virtual ~Clients() = default;
  virtual void send(ConnectionId to, std::string frame) = 0;
  // Its bytes can't be ours; `why` is for the log.
  virtual void close(ConnectionId connection, const std::string& why) = 0;
  // Reports a refusal that is about to be sent, for the log.
  virtual void refused(ConnectionId, const lock::Refused&) {}
  // Returns whether the client's account may use this much more memory.
  virtual bool has_room(ConnectionId, std::size_t /*bytes*/) const { return true; }
  virtual std::unique_ptr<Charge> charge(ConnectionId, std::size_t /*bytes*/) { return nullptr; }
};

class Disk {
 public:
  virtual ~Disk() = default;
  // Takes over what one run has written, of several groups perhaps: it had better become durable at once.
  // Host::durable(id) follows, in the order of ids. A write that fails is never reported: the server ends.
  virtual void write(std::vector<raft::Write> writes) = 0;
};

// Further event loops, on which groups make their steps side by side.
class Loops {
 public:
  virtual ~Loops() = default;
  // Beside the host's own; at least one.
  virtual std::size_t count() const = 0;
  // A step of fewer commands is made on the host's loop: the way to another and back would cost more.
  virtual std::size_t work_min() const = 0;
  // `work` on that loop, from 0, and then `done` on the host's, never from within. Both are dropped where the
  // server ends.
  virtual void run(std::size_t loop, std::function<void()> work, std::function<void()> done) = 0;
};

struct Decision;

class Observer {
 public:
  virtual ~Observer() = default;
  virtual void noted(base::GroupId group, const node::Note& note) = 0;
  // If this returns false, noted() gets no lock::Event, which saves a copy of each.
  virtual bool wants_events() const { return true; }
  // Before the effects of that step are carried out.
  virtual void stepped(base::GroupId) {}
  // This server's replica of that group is no more.
  virtual void erased(base::GroupId, NodeId) {}
  // The placement driver has carried it out.
  virtual void decided(const Decision&) {}
  // What the ports have counted, told along with what the node has.
  virtual std::vector<lock::Metric> metrics() const { return {}; }
  // What the ports prove themselves by, told with the node's health.
  virtual std::vector<lock::CertificateExpiry> certificates() const { return {}; }
  // Returns the address at which Redis clients reach this server, or "" if it has no Redis port.
  virtual std::string redis_address() const { return {}; }
  // Returns the machine's wall time since 1970, or 0 if it is unknown. No lease depends on it.
  virtual std::int64_t wall_time_us() const { return 0; }
  // Calls `reply` at most once, at once or later.
  virtual void ask_redis_port(const lock::AskRedisPort&, const std::function<void(lock::Reply)>& reply) {
    reply(lock::RedisPortState{});
  }
};

struct Ports {
  Clock& clock;
  Wakeups& wakeups;
  Peers& peers;
  Clients& clients;
  Disk& disk;
  Observer& observer;
  Loops* loops = nullptr;  // none: all groups step on the host's
};

}  // namespace host

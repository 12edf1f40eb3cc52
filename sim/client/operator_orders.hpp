// The orders that the operator executes during a scenario, and its access to the machines.
#pragma once

#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <vector>

#include "core/api/request.hpp"
#include "core/base/level.hpp"
#include "core/raft/configuration.hpp"
#include "sim/engine/event_queue.hpp"
#include "sim/machine/installed_program.hpp"

namespace sim {

struct Order {
  enum class Kind {
    add,        // adds a server on a vacant machine
    remove,     // removes a server if `least` voters remain
    replace,    // adds a server, and removes another once the new one votes
    shuffle,    // adds and removes several servers in one change
    rejoin,     // removes a server that lost its disk, and adds it under a new id
    transfer,   // transfers leadership
    snapshot,   // takes a snapshot on one server
    backup,     // takes a backup of the cluster
    priority,   // gives one server a random priority
    rolling,    // restarts one server, or all of them in turn
    raise,      // raises the cluster's level, even if servers hold it
    configure,  // changes a random limit of the cluster
    end_grace,  // ends the grace period after a recovery or restore
    move,       // moves random names to another Raft group
    place,      // moves a random replica to another server
    arrange,    // sets the placement policy, and spreads the clients' names over `groups`
    list,       // lists all names
  };
  Kind kind = Kind::add;
  std::optional<Place> target;  // nullopt: any server
  std::uint32_t least = 3;
  std::uint32_t groups = 3;                       // move: the final number of groups
  Duration down{std::chrono::milliseconds(300)};  // rolling: the downtime of each
  std::optional<InstalledProgram> program = {};   // rolling: the program to install
  lock::SetPlacementPolicy steer = {};            // arrange
  bool splits_keys = false;                       // move: a range may end among the keys
  std::optional<std::uint64_t> step = {};         // of the timeline, if the order comes from one
};
using Orders = std::deque<Order>;

// A rejoin goes to the front. Other orders, except upgrades, are dropped if the operator has fallen behind.
void enqueue(Orders& orders, const Order& order);
// Orders, before anything else, the newest program for a server that is too old for its cluster.
void order_upgrade(Orders& orders, Place place);

// What the operator can do on the machines, in addition to sending requests.
class Site {
 public:
  virtual ~Site() = default;
  // Returns the machines that have no server and are not reserved for a member that lost its disk.
  virtual std::vector<Place> vacant() const = 0;
  virtual std::vector<Place> inhabited() const = 0;
  // Returns the server on that machine, or the member that lost its disk there, or 0.
  virtual base::NodeId resident(Place place) const = 0;
  virtual bool was_wiped(Place place) const = 0;
  virtual std::optional<Place> leader() const = 0;
  // Returns the newest committed configuration.
  virtual const raft::Configuration& membership() const = 0;
  // Starts a server with an empty disk, under the id that the cluster gave to this incarnation.
  virtual void move_in(Place place, base::NodeId id, std::uint64_t incarnation) = 0;
  // Begins a graceful shutdown, unless the server is down. Returns false if the site can only kill servers.
  virtual bool shut_down(Place) { return false; }
  virtual bool is_up(Place place) const = 0;
  virtual void stop(Place place) = 0;
  virtual void restart(Place place) = 0;
  // Requires a server that is down.
  // Returns false if the machine has this program already.
  virtual bool install(Place place, const InstalledProgram& program) = 0;
  // Returns the newest level that the lockd on that machine knows.
  virtual base::Level program_at(Place place) const = 0;
  // The operator calls these when it requests a backup, and when it has the whole file.
  virtual void begin_backup() = 0;
  virtual void end_backup(std::string file) = 0;
  // Returns the names that are held or waited for, and the beginning of the keys if there are any, sorted.
  virtual std::vector<std::string> names() const = 0;
  virtual bool is_current(base::ClusterId) const { return true; }
  // Returns the keys that exist, as lock::scoped() writes them.
  virtual std::vector<std::string> keys() const { return {}; }
  // Returns the names that the clients' programs acquire.
  virtual std::vector<std::string> names_of_programs() const = 0;
  // The operator calls these when it requests a listing of all names, and when it has the reply.
  virtual void begin_listing() {}
  virtual void end_listing(const lock::Listing&) {}
  virtual void log(const std::string& text) = 0;
};

}  // namespace sim

// What an operator is to do to a cluster while a story runs, and the machines it walks about.
#pragma once

#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <vector>

#include "core/api/reply.hpp"
#include "core/base/level.hpp"
#include "core/raft/configuration.hpp"
#include "sim/engine/event_queue.hpp"
#include "sim/machine/installed_program.hpp"

namespace sim {

struct Order {
  enum class Kind {
    add,        // a server on a machine where none lives
    remove,     // one server, while `least` voters are left
    replace,    // add one, and when it votes remove another
    shuffle,    // some out, others in, as one change
    rejoin,     // a server whose disk was lost leaves, and comes back under another id
    transfer,   // leadership
    snapshot,   // of one server's state
    backup,     // of the cluster's
    priority,   // of one server, by chance
    rolling,    // a server, or all one after the other, stop and start again
    raise,      // the cluster's level, also where servers hold it down
    configure,  // one bound of the cluster's, by chance
    move,       // some names to another Raft group, by chance
    place,      // one replica of a group on another server, by chance
    arrange,    // how groups are steered, and the clients' names spread over `groups`
    list,       // all names
  };
  Kind kind = Kind::add;
  std::optional<Place> target;  // nothing: any
  std::uint32_t least = 3;
  std::uint32_t groups = 3;                       // move: as many as there are to be at last
  Duration down{std::chrono::milliseconds(300)};  // rolling: for how long each
  std::optional<InstalledProgram> program = {};   // rolling: they start again with this one
  lock::SetPlacementPolicy steer = {};            // arrange
};
using Orders = std::deque<Order>;

// Beside what it can ask the cluster.
class Site {
 public:
  virtual ~Site() = default;
  // Machines on which no server lives, nor one that is still a member.
  virtual std::vector<Place> vacant() const = 0;
  virtual std::vector<Place> inhabited() const = 0;
  // Who lives there, or lived there when the disk was lost; 0: nobody.
  virtual base::NodeId resident(Place place) const = 0;
  virtual bool was_wiped(Place place) const = 0;
  virtual std::optional<Place> leader() const = 0;
  // The newest that is committed.
  virtual const raft::Configuration& membership() const = 0;
  // A server starts there with an empty disk, under the number that was given to this incarnation.
  virtual void move_in(Place place, base::NodeId id, std::uint64_t incarnation) = 0;
  virtual void stop(Place place) = 0;
  virtual void restart(Place place) = 0;
  // Of a server that is down.
  virtual void install(Place place, const InstalledProgram& program) = 0;
  // The newest level that the lockd on that machine knows.
  virtual base::Level program_at(Place place) const = 0;
  // A backup of what is committed by now at least, and the whole file.
  virtual void begin_backup() = 0;
  virtual void end_backup(std::string file) = 0;
  // Names that are held or waited for, in their order.
  virtual std::vector<std::string> names() const = 0;
  // That the clients' programs take.
  virtual std::vector<std::string> names_of_programs() const = 0;
  // A listing of all names is asked for now, and has been told.
  virtual void begin_listing() {}
  virtual void end_listing(const lock::Listing&) {}
  virtual void tell(const std::string& text) = 0;
};

}  // namespace sim

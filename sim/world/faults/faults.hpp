// The timeline at work: triggers, selectors, and what is done to whom for how long.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "sim/engine/effect_log.hpp"
#include "sim/engine/random_streams.hpp"
#include "sim/machine/connections.hpp"
#include "sim/machine/disk_faults.hpp"
#include "sim/scenario/scenario.hpp"

namespace sim {

// What faults act upon.
class Stage {
 public:
  virtual ~Stage() = default;
  // Machines for servers; clients stand behind them.
  virtual std::uint32_t machines() const = 0;
  virtual std::uint32_t clients() const = 0;
  // All, with the operator's and the crowd's machines behind the clients'.
  virtual std::uint32_t places() const = 0;
  // Where servers live, and which of them vote or learn as far as is committed.
  virtual std::vector<Place> inhabited() const = 0;
  virtual std::vector<Place> voters() const = 0;
  virtual std::vector<Place> learners() const = 0;
  virtual bool is_up(Place place) const = 0;
  virtual std::optional<Place> leader() const = 0;
  virtual std::optional<Place> old_leader() const = 0;
  virtual std::optional<Place> holder(const std::string& lock) const = 0;
  // Each where it makes a difference, else nothing.
  virtual void crash(Place place) = 0;
  // Its process alone; its machine keeps its power.
  virtual void kill(Place place) = 0;
  virtual void restart(Place place) = 0;
  // While it is down. Of a simulated world.
  virtual void give_another_address(Place) {}
  virtual void pause(Place place) = 0;
  virtual void resume(Place place) = 0;
  virtual void jump(Place place, Duration by) = 0;
  virtual void jump_wall(Place place, Duration by) = 0;
  // It never starts again.
  virtual void bury(Place place) = 0;
  // More clients ask, so far apart on average all together, until the last overload has ended.
  virtual void overload(Duration interval) = 0;
  virtual void overload_ends() = 0;
  // On a machine where no server lives. Answers which.
  virtual std::optional<Place> bootstrap_alone() = 0;
  virtual void end_alone(Place place) = 0;
  // Only where the cluster can bear the loss. Answers whether it did.
  virtual bool wipe(Place place) = 0;
  // The first returns false if the mistake cannot be made now, and the second is then not called.
  virtual bool begin_mistake(Mistake::How, Place) { return false; }
  // Returns false if an old copy could not be put back.
  virtual bool end_mistake(Mistake::How, Place) { return false; }
  // Of a server's machine.
  virtual DiskTroubles& disk_troubles(Place place) = 0;
  // Within the budget. Answers whether it will.
  virtual bool rot(Place place) = 0;
  virtual void order(Order order) = 0;
  // Where a majority is gone for good. Answers whether it was.
  virtual bool recover() = 0;
  // Where there is a backup. Answers whether there was.
  virtual bool restore() = 0;
  virtual std::size_t operations_in_flight() const = 0;
  virtual void tell(const std::string& text) = 0;
};

// Something that a `when` may wait for.
struct Happening {
  std::string event;
  std::optional<Place> node;
  std::optional<Place> client;
  std::string lock;
  std::string state;
  std::string reason;
  std::optional<Place> peer = {};  // whom a message is for
};

// What an entry of the timeline did: to whom, when, and until when.
struct Deed {
  std::uint64_t step;
  Time at;
  std::vector<Place> targets;
  Network::Cut cut;           // of a partition
  std::optional<Time> ended;  // nothing: with the timeline, or at once
};

// The time in which clients could meet one fault or action.
struct Exposure {
  std::uint64_t step;
  Time from;
  Time until = Time::max();
  std::vector<Place> clients = {};  // Only these could meet it; if there are none, all could.
};

class Faults {
 public:
  Faults(const std::vector<Step>& timeline, Queue& queue, Links& network, Coverage& coverage, Stage& stage,
         RandomStream& random, EffectLog& effects);

  void start();
  // Deeds are appended from now on.
  void record(std::vector<Deed>* deeds) { deeds_ = deeds; }
  // Beside the timeline: a crash of that server, which starts again later.
  void crash_for(Place server, Duration down);
  // Pauses all clients for `length`. To keep that cheap, the servers run only for the last `awake` of it.
  void idle_for(Duration length, Duration awake);
  void happened(const Happening& happening);
  // EventKind::timeline and fault_ends.
  void on_timeline(std::uint64_t step);
  void on_fault_end(std::uint64_t fault);
  // No step runs any more. With `heals`, all faults end but the permanent ones.
  void finish(bool heals);
  // After the timeline: whether some fault has not ended.
  bool go_on() const { return !active_.empty(); }
  // Returns true if a fault is in force that will end by itself.
  bool has_timed_fault() const;
  // Returns true if a crash, a pause or a suspension without `for` stops this machine.
  bool is_out(Place place) const;
  // Returns true if only a `heal` would end a fault that is in force and is not marked as permanent.
  bool awaits_heal() const;
  const std::vector<Exposure>& exposures() const { return exposures_; }

  // What is going on, by its number, in words; some of it without.
  std::map<std::uint64_t, std::string> in_force() const;
  bool any_in_force() const { return !active_.empty(); }
  // Another number: something has begun or ended since.
  std::uint64_t changes() const { return changes_; }
  bool slows_disks() const;

  static std::string name_of(Place place, std::uint32_t machines);

 private:
  struct Active {
    Action action;
    std::vector<Place> targets;
    Links::Cut cut = {};
    std::string told = {};
    bool forever = false;
    std::optional<Duration> lasts = {};  // it has yet to begin
    std::uint64_t step = 0;
    std::uint64_t disk_hits = 0;  // when a disk fault began
    std::optional<std::size_t> deed = {};
    std::optional<std::size_t> exposure = {};
    std::uint64_t number = 0;  // its key in `active_`
    bool is_endless = false;   // It has no `for`.
  };

  void schedule(std::uint64_t step);
  void note(Active& active);
  std::vector<Place> select(const Selection& selection);
  std::vector<Place> random_of(std::vector<Place> all, std::size_t count);
  // Leaves those whose trouble lasts.
  bool lay_on(const DiskAction& disk, std::vector<Place>& targets);
  void put_to_sleep(Active& active);
  void give(Order order, const std::vector<Place>& targets);
  std::uint64_t disk_hits(const Active& active);
  // Removes the targets that refuse the fault.
  Obstacle carry_out(Active& active);
  Obstacle strike(std::uint64_t number);
  void swizzle(std::uint64_t step, const Active& whole, Duration time);
  Ground ground() const;
  void cut(Active& active, const Partition& partition);
  Links::Cut affected_links(const Active& active);
  void restart(const std::vector<Place>& targets);
  void move_clocks(const ClockJump& jump, const std::vector<Place>& targets);
  bool matches(const When& when, const Happening& happening) const;
  void heal();
  void end(const Active& active);
  bool is_kept_down(Place place) const;

  const std::vector<Step>& timeline_;
  Queue& queue_;
  Links& network_;
  Coverage& coverage_;
  Stage& stage_;
  RandomStream& random_;
  EffectLog& effects_;
  std::vector<std::uint64_t> seen_;  // by step: how many matching events
  std::vector<std::uint64_t> nth_;   // and which of them counts
  std::uint64_t changes_ = 0;
  std::map<std::uint64_t, Active> active_;
  std::uint64_t last_fault_ = 0;
  std::vector<Deed>* deeds_ = nullptr;
  std::vector<Exposure> exposures_;
  std::optional<Place> event_node_;
  std::optional<Place> event_peer_;
  std::optional<Place> event_client_;
  bool finished_ = false;
};

}  // namespace sim

#include "sim/scenario/action_names.hpp"

#include <algorithm>
#include <utility>

#include "core/base/overload.hpp"

namespace sim {

using base::Overload;

namespace {

const char* verb_of(DiskAction::How how) {
  switch (how) {
    case DiskAction::How::slow:
      return "slow down the disk of";
    case DiskAction::How::full:
      return "fill the disk of";
    case DiskAction::How::fail_reads:
      return "fail the reads of";
    case DiskAction::How::fail_writes:
      return "fail the writes of";
    case DiskAction::How::fail_syncs:
      return "fail the syncs of";
    case DiskAction::How::rot:
      return "corrupt data on the disk of";
    case DiskAction::How::torn:
      return "tear unsynced writes at a crash on the disk of";
    case DiskAction::How::lost:
      return "lose unsynced writes at a crash on the disk of";
  }
  return "?";
}

const char* verb_of(Mistake::How how) {
  switch (how) {
    case Mistake::How::clone:
      return "clone";
    case Mistake::How::old_copy:
      return "copy, and later put back, the disk of";
    case Mistake::How::cut_log:
      return "cut the write-ahead log of";
    case Mistake::How::foreign:
      return "give another cluster the address of";
    case Mistake::How::test_copy:
      return "start a test machine on a copy of";
    case Mistake::How::restore_one:
      return "restore a backup on";
  }
  return "?";
}

const char* verb_of(const Partition& partition) {
  switch (partition.shape) {
    case Partition::Shape::split:
      return "split off";
    case Partition::Shape::isolate:
      return "isolate";
    case Partition::Shape::oneway:
      return "silence";
    case Partition::Shape::bridge:
      return "bridge two partitions through";
    case Partition::Shape::ring:
      return "form a ring of majorities from";
    case Partition::Shape::chain:
      return "form a chain from";
    case Partition::Shape::swizzle:
      return "swizzle";
    case Partition::Shape::links:
      return "cut links of";
  }
  return "?";
}

const char* verb_of(const Order& order) {
  using enum Order::Kind;
  static constexpr std::pair<Order::Kind, const char*> kVerbs[] = {{add, "reconfigure add"},
                                                                   {remove, "reconfigure remove"},
                                                                   {replace, "reconfigure replace"},
                                                                   {shuffle, "reconfigure shuffle"},
                                                                   {priority, "reconfigure priority"},
                                                                   {rejoin, "rejoin"},
                                                                   {transfer, "transfer"},
                                                                   {snapshot, "snapshot"},
                                                                   {backup, "backup"},
                                                                   {rolling, "restart rolling"},
                                                                   {raise, "raise_level"},
                                                                   {configure, "configure"},
                                                                   {end_grace, "end_grace"},
                                                                   {move, "move_names"},
                                                                   {place, "move_replica"},
                                                                   {arrange, "cluster.groups"},
                                                                   {list, "list_names"}};
  if (order.program) return "upgrade";
  return std::ranges::find(kVerbs, order.kind, &std::pair<Order::Kind, const char*>::first)->second;
}

}  // namespace

const char* verb_of(const Action& action) {
  return base::visit(
      Overload{[](const Partition& p) { return verb_of(p); }, [](const Crash&) { return "crash"; },
               [](const Restart&) { return "restart"; }, [](const Pause&) { return "pause"; },
               [](const Suspend&) { return "suspend"; }, [](const ClockJump&) { return "step the clock of"; },
               [](const ResetConnections&) { return "reset the connections of"; },
               [](const Flood&) { return "overload"; },
               [](const Bootstrap&) { return "bootstrap a separate cluster on"; },
               [](const Wipe&) { return "wipe the disk of"; },
               [](const DiskAction& d) { return verb_of(d.how); }, [](const Order& o) { return verb_of(o); },
               [](const Recovery&) { return "recover"; }, [](const Restoration&) { return "restore"; },
               [](const Heal&) { return "heal"; }, [](const Delay&) { return "delay the messages of"; },
               [](const Loss&) { return "lose messages of"; },
               [](const Mistake& m) { return verb_of(m.how); }},
      action);
}

}  // namespace sim

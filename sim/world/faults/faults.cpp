#include "sim/world/faults/faults.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include "core/base/check.hpp"
#include "core/base/duration.hpp"
#include "core/base/overload.hpp"
#include "sim/scenario/action_names.hpp"

namespace sim {

using base::Overload;

namespace {

// Of what lasts.
DiskTrouble& trouble_of(DiskAction::How how, DiskTroubles& troubles) {
  switch (how) {
    case DiskAction::How::slow:
      return troubles.slow;
    case DiskAction::How::full:
      return troubles.full;
    case DiskAction::How::fail_reads:
      return troubles.fail_reads;
    case DiskAction::How::fail_writes:
      return troubles.fail_writes;
    case DiskAction::How::fail_syncs:
      return troubles.fail_syncs;
    case DiskAction::How::torn:
      return troubles.torn;
    case DiskAction::How::lost:
      return troubles.lost;
    case DiskAction::How::rot:
      break;
  }
  CHECK(false);
  return troubles.slow;
}

Obstacle unless(bool had_effect, const char* obstacle) {
  return had_effect ? Obstacle() : obstacle;
}

constexpr const char* kCopyNotPutBack =
    "the copy was not put back: that needs another server as the leader, which has counted on newer entries";

const char* obstacle_of(Mistake::How how) {
  if (how == Mistake::How::clone || how == Mistake::How::test_copy)
    return "the server was not running, or no machine was vacant";
  return "the server was not running, or the cluster could not bear its loss";
}

void add_senders(const Links::Cut& links, std::vector<Place>& targets) {
  std::set<Place> known(targets.begin(), targets.end());
  for (const auto& [from, to] : links) {
    if (known.insert(from).second) targets.push_back(from);
  }
}

// Returns Exposure::clients. A link between two clients carries nothing.
std::vector<Place> exposed_clients(const Action& action, const std::vector<Place>& targets, Place servers) {
  const auto* links = listed_links(action);
  if (links == nullptr)
    return std::ranges::all_of(targets, [&](Place place) { return place >= servers; }) ? targets
                                                                                       : std::vector<Place>();
  std::set<Place> clients{kNobody};
  for (const auto& [from, to] : *links) {
    if (from < servers && to < servers) return {};
    if (from < servers || to < servers) clients.insert(std::max(from, to));
  }
  return {clients.begin(), clients.end()};
}

// These take effect when they end, or at a later crash.
bool has_lasting_effect(const Action& action) {
  const auto* disk = base::get_if<DiskAction>(&action);
  return base::holds_alternative<Mistake>(action) || base::holds_alternative<Wipe>(action) ||
         (disk != nullptr && disk->how == DiskAction::How::rot);
}

// What does nothing that has to be undone.
bool is_momentary(const Action& action) {
  if (const auto* mistake = base::get_if<Mistake>(&action))
    return mistake->how == Mistake::How::cut_log || mistake->how == Mistake::How::restore_one;
  return base::holds_alternative<Restart>(action) || base::holds_alternative<ClockJump>(action) ||
         base::holds_alternative<ResetConnections>(action);
}

}  // namespace

Faults::Faults(const std::vector<Step>& timeline, Queue& queue, Links& network, Coverage& coverage,
               Stage& stage, RandomStream& random, EffectLog& effects)
    : timeline_(timeline),
      queue_(queue),
      network_(network),
      coverage_(coverage),
      stage_(stage),
      random_(random),
      effects_(effects),
      seen_(timeline.size()),
      nth_(timeline.size()) {}

std::string Faults::name_of(Place place, std::uint32_t machines) {
  return place < machines ? "server " + std::to_string(place + 1)
                          : "client " + std::to_string(place - machines + 1);
}

void Faults::start() {
  for (std::uint64_t step = 0; step < timeline_.size(); ++step) schedule(step);
}

bool Faults::slows_disks() const {
  return std::ranges::any_of(
      active_, [](const auto& active) { return base::holds_alternative<DiskAction>(active.second.action); });
}

// The effect of an order or of a lasting disk fault is recorded later, when it is known.
Obstacle Faults::strike(std::uint64_t number) {
  constexpr const char* kNoTarget = "its selector matched no machine";
  ++changes_;
  const auto& step = timeline_[number];
  Active active{step.action, select(step.select)};
  active.step = number;
  if (base::holds_alternative<Heal>(step.action)) {
    stage_.tell("FAULT heal");
    note(active);
    return heal(), Obstacle();
  }
  if (base::holds_alternative<Recovery>(step.action)) {
    note(active);
    return unless(stage_.recover(), "a majority of the disks was still readable, or none was");
  }
  if (base::holds_alternative<Restoration>(step.action)) {
    note(active);
    return unless(stage_.restore(), "no backup had been completed");
  }
  if (const auto* links = listed_links(step.action)) add_senders(*links, active.targets);
  if (const auto* order = base::get_if<Order>(&step.action)) {
    auto its = *order;
    its.step = number;
    if (step.duration_ns) its.down = Duration(step.duration_ns->sample(random_));
    const bool anybody = step.select.selector == Selector::nobody;
    if (!anybody && active.targets.empty()) return kNoTarget;
    note(active);
    give(its, active.targets);
    return "the operator was busy with earlier steps, or the run ended first";
  }
  if (active.targets.empty() && !base::holds_alternative<Flood>(step.action) &&
      !base::holds_alternative<Bootstrap>(step.action))
    return kNoTarget;
  active.forever = step.forever;
  active.is_endless = !step.duration_ns;
  active.number = last_fault_ + 1;
  const auto in_flight = stage_.operations_in_flight();
  std::string names;
  for (const auto place : active.targets)
    names += (names.empty() ? " " : ", ") + name_of(place, stage_.machines());
  active.told = verb_of(step.action) + names;
  stage_.tell("FAULT " + active.told + (active.forever ? ", permanently" : ""));
  const auto* partition = base::get_if<Partition>(&step.action);
  const bool swizzles = partition && partition->shape == Partition::Shape::swizzle;
  auto obstacle = swizzles ? Obstacle() : carry_out(active);
  if (base::holds_alternative<Pause>(step.action) && step.duration_ns && step.duration_ns->greatest() == 0)
    obstacle = "it lasts 0s";
  if (!obstacle && in_flight > 0) count(coverage_, "ops_in_flight_at_fault", in_flight);
  if (swizzles) return swizzle(number, active, Duration(step.duration_ns->sample(random_))), Obstacle();
  note(active);
  if (is_momentary(step.action)) return obstacle;
  if (base::holds_alternative<DiskAction>(step.action) && !active.targets.empty()) {
    active.disk_hits = disk_hits(active);
    obstacle = "the disk performed no operation that the fault affects";
  }
  active_.emplace(++last_fault_, std::move(active));
  if (!step.duration_ns) return obstacle;
  queue_.push(queue_.now() + Duration(step.duration_ns->sample(random_)),
              {.kind = EventKind::fault_ends, .id = last_fault_});
  return obstacle;
}

// In the first half of its time all are cut off, in the second half they are healed, in an order of their
// own.
void Faults::swizzle(std::uint64_t step, const Active& whole, Duration time) {
  count(coverage_, "partitions");
  count(coverage_, "partitions_swizzle");
  const auto cut_off = shuffled(whole.targets, random_);
  const auto healed = shuffled(whole.targets, random_);
  const auto half = time / 2;
  const auto n = static_cast<std::int64_t>(cut_off.size());
  for (std::int64_t i = 0; i < n; ++i) {
    const auto place = cut_off[static_cast<std::size_t>(i)];
    const auto turn = std::find(healed.begin(), healed.end(), place) - healed.begin();
    const auto begins = half * i / n;
    Active one{whole.action, {place}};
    one.told = "swizzle " + name_of(place, stage_.machines());
    one.step = step;
    one.lasts = half + half * (turn + 1) / n - begins;
    active_.emplace(++last_fault_, std::move(one));
    queue_.push(queue_.now() + begins, {.kind = EventKind::fault_ends, .id = last_fault_});
  }
}

Ground Faults::ground() const {
  return {stage_.machines(), stage_.clients(), stage_.inhabited()};
}

void Faults::cut(Active& active, const Partition& partition) {
  active.cut = links_cut_by(partition, ground(), active.targets, random_);
  network_.cut(active.cut);
}

// Returns the links that a delay or a loss lists, or else all links of its targets.
Links::Cut Faults::affected_links(const Active& active) {
  if (const auto* links = listed_links(active.action)) return *links;
  const Partition around{.shape = Partition::Shape::isolate, .clients = ClientSide::far};
  return links_cut_by(around, ground(), active.targets, random_);
}

// A restart ends a crash that has no end of its own.
void Faults::restart(const std::vector<Place>& targets) {
  for (const auto place : targets) stage_.restart(place);
  for (auto at = active_.begin(); at != active_.end();) {
    auto& active = at->second;
    const bool is_open =
        base::holds_alternative<Crash>(active.action) && active.is_endless && !active.forever;
    if (is_open)
      std::erase_if(active.targets, [&](Place place) { return std::ranges::count(targets, place) > 0; });
    const auto current = at++;
    if (is_open && active.targets.empty()) end(active_.extract(current).mapped());
  }
}

void Faults::note(Active& active) {
  active.exposure = exposures_.size();
  auto& exposure = exposures_.emplace_back(Exposure{active.step, queue_.now()});
  exposure.clients = exposed_clients(active.action, active.targets, stage_.machines());
  if (!deeds_) return;
  active.deed = deeds_->size();
  deeds_->push_back({active.step, queue_.now(), active.targets, active.cut, std::nullopt});
}

void Faults::crash_for(Place server, Duration down) {
  stage_.tell("FAULT crash " + name_of(server, stage_.machines()));
  stage_.crash(server);
  active_.emplace(++last_fault_, Active{Crash{}, {server}});
  queue_.push(queue_.now() + down, {.kind = EventKind::fault_ends, .id = last_fault_});
}

void Faults::idle_for(Duration length, Duration awake) {
  ++changes_;
  count(coverage_, "idle_periods");
  stage_.tell("all clients are idle for " + base::format_duration(length));
  const auto pause = [&](Place first, Place end, Duration lasts) {
    Active active{Pause{}, {}};
    for (Place place = first; place < end; ++place) {
      active.targets.push_back(place);
      stage_.pause(place);
    }
    active_.emplace(++last_fault_, std::move(active));
    queue_.push(queue_.now() + lasts, {.kind = EventKind::fault_ends, .id = last_fault_});
  };
  pause(stage_.machines(), stage_.places(), length);
  if (length > awake) pause(0, stage_.machines(), length - awake);
}

std::uint64_t Faults::disk_hits(const Active& active) {
  const auto how = base::get<DiskAction>(active.action).how;
  std::uint64_t hits = 0;
  for (const auto place : active.targets) hits += trouble_of(how, stage_.disk_troubles(place)).hits;
  return hits;
}

Obstacle Faults::carry_out(Active& active) {
  const auto& targets = active.targets;
  const auto is_up = [&](Place place) { return stage_.is_up(place); };
  auto unless_down = unless(std::ranges::any_of(targets, is_up), "its targets were down");
  return base::visit(
     Overload{
         [&](const Partition& partition) {
           count(coverage_, "partitions");
           count(coverage_, std::string("partitions_") + sim::name_of(partition.shape));
           cut(active, partition);
           return unless(!active.cut.empty(), "it cut no link");
         },
         [&](const Crash& crash) {
           for (const auto place : targets) crash.process ? stage_.kill(place) : stage_.crash(place);
           for (const auto place : targets) {
             if (active.forever) stage_.bury(place);
           }
           return active.forever ? Obstacle() : unless_down;
         },
         [&](const Restart&) {
           const bool struck = !std::ranges::all_of(targets, is_up);
           restart(targets);
           return unless(struck, "its targets were running");
         },
         [&](const Pause&) {
           count(coverage_, "pauses", targets.size());
           for (const auto place : targets) stage_.pause(place);
           return unless_down;
         },
         [&](const Suspend&) {
           count(coverage_, "suspends", targets.size());
           put_to_sleep(active);
           return unless_down;
         },
         [&](const ClockJump& jump) {
           move_clocks(jump, targets);
           return unless(jump.by_ns.least() != 0 || jump.by_ns.greatest() != 0, "it jumps by 0s");
         },
         [&](const Delay& its) {
           count(coverage_, "delays");
           network_.begin_delay(active.number, affected_links(active), its.by_ns);
           return unless(its.by_ns.greatest() > 0, "it delays by 0s");
         },
         [&](const Loss& loss) {
           count(coverage_, "losses");
           const auto ppm = static_cast<std::uint32_t>(loss.ppm.sample(random_));
           network_.begin_loss(active.number, affected_links(active), ppm);
           return unless(ppm > 0, "its probability is 0");
         },
         [&](const ResetConnections&) {
           std::size_t broken = 0;
           for (const auto place : targets) broken += network_.break_all(place);
           if (broken > 0) count(coverage_, "connections_reset", broken);
           return unless(broken > 0, "its targets had no connection");
         },
         [&](const Flood& flood) {
           count(coverage_, "overloads");
           stage_.overload(flood.interval);
           return Obstacle();
         },
         [&](const DiskAction& disk) {
           return unless(lay_on(disk, active.targets), "disk.budget did not allow it");
         },
         [&](const Bootstrap&) {
           if (const auto place = stage_.bootstrap_alone()) active.targets = {*place};
           return unless(!targets.empty(), "no machine was vacant; set cluster.joiners");
         },
         [&](const Wipe&) {
           std::erase_if(active.targets, [&](Place place) { return !stage_.wipe(place); });
           return unless(!targets.empty(), "the cluster could not bear the loss of a disk");
         },
         [&](const Mistake& mistake) {
           std::erase_if(active.targets,
                         [&](Place place) { return !stage_.begin_mistake(mistake.how, place); });
           if (!targets.empty() && mistake.how == Mistake::How::old_copy) return Obstacle(kCopyNotPutBack);
           return unless(!targets.empty(), obstacle_of(mistake.how));
         },
         [](const Order&) { return Obstacle(); },
         [](const Recovery&) { return Obstacle(); },
         [](const Restoration&) { return Obstacle(); },
         [](const Heal&) { return Obstacle(); },
     },
     active.action);
}

// Nobody reaches the machine, neither do those whom no partition cuts off.
void Faults::put_to_sleep(Active& active) {
  active.cut = links_cut_by({.shape = Partition::Shape::isolate, .clients = ClientSide::far}, ground(),
                            active.targets, random_);
  for (const auto place : active.targets) {
    for (auto other = stage_.machines() + stage_.clients(); other < stage_.places(); ++other) {
      active.cut.emplace_back(place, other);
      active.cut.emplace_back(other, place);
    }
  }
  network_.cut(active.cut);
  for (const auto place : active.targets) stage_.pause(place);
}

bool Faults::lay_on(const DiskAction& disk, std::vector<Place>& targets) {
  std::erase_if(targets, [&](Place place) { return place >= stage_.machines(); });
  count(coverage_, "disk_faults", targets.size());
  if (disk.how != DiskAction::How::rot) {
    for (const auto place : targets) ++trouble_of(disk.how, stage_.disk_troubles(place)).active;
    return !targets.empty();
  }
  bool rots = false;
  for (const auto place : std::exchange(targets, {})) rots |= stage_.rot(place);
  return rots;
}

void Faults::move_clocks(const ClockJump& jump, const std::vector<Place>& targets) {
  const auto by = Duration(jump.by_ns.sample(random_));
  stage_.tell(std::string(jump.monotonic ? "a monotonic" : "a wall") + " clock jumps by " +
              (by < Duration(0) ? "-" : "") + base::format_duration(by < Duration(0) ? -by : by));
  count(coverage_, "clock_jumps", targets.size());
  count(coverage_, jump.monotonic ? "monotonic_clock_jumps" : "wall_clock_jumps", targets.size());
  for (const auto place : targets) jump.monotonic ? stage_.jump(place, by) : stage_.jump_wall(place, by);
}

void Faults::give(Order order, const std::vector<Place>& targets) {
  for (const auto place : targets) {
    order.target = place;
    stage_.order(order);
  }
  if (targets.empty()) stage_.order(order);
}

// Of a swizzle it comes twice: when a target is cut off, and when it is healed.
void Faults::on_fault_end(std::uint64_t fault) {
  const auto at = active_.find(fault);
  if (at == active_.end()) return;
  if (const auto lasts = std::exchange(at->second.lasts, std::nullopt)) {
    stage_.tell("FAULT " + at->second.told);
    cut(at->second, base::get<Partition>(at->second.action));
    note(at->second);
    return queue_.push(queue_.now() + *lasts, {.kind = EventKind::fault_ends, .id = fault});
  }
  const auto node = active_.extract(at);
  end(node.mapped());
}

// By another crash that lasts longer.
bool Faults::is_kept_down(Place place) const {
  return std::ranges::any_of(active_, [&](const auto& active) {
    return base::holds_alternative<Crash>(active.second.action) &&
           std::ranges::find(active.second.targets, place) != active.second.targets.end();
  });
}

void Faults::end(const Active& active) {
  ++changes_;
  if (active.deed) (*deeds_)[*active.deed].ended = queue_.now();
  if (active.exposure && !has_lasting_effect(active.action))
    exposures_[*active.exposure].until = queue_.now();
  base::visit(Overload{
                 [&](const Partition&) {
                   if (!active.cut.empty()) stage_.tell("end of: " + active.told);
                   network_.mend(active.cut);
                 },
                 [&](const Crash& crash) {
                   for (const auto place : active.targets) {
                     if (crash.elsewhere) stage_.give_another_address(place);
                     if (!is_kept_down(place)) stage_.restart(place);
                   }
                 },
                 [](const Restart&) {},
                 [&](const Pause&) {
                   for (const auto place : active.targets) stage_.resume(place);
                 },
                 [&](const Suspend&) {
                   network_.mend(active.cut);
                   for (const auto place : active.targets) stage_.resume(place);
                 },
                 [](const ClockJump&) {},
                 [&](const Delay&) {
                   stage_.tell("end of: " + active.told);
                   network_.end_delay(active.number);
                 },
                 [&](const Loss&) {
                   stage_.tell("end of: " + active.told);
                   network_.end_loss(active.number);
                 },
                 [&](const DiskAction& disk) {
                   stage_.tell("end of: " + active.told);
                   if (disk_hits(active) > active.disk_hits) effects_.record(active.step, std::nullopt);
                   for (const auto place : active.targets)
                     --trouble_of(disk.how, stage_.disk_troubles(place)).active;
                 },
                 [](const ResetConnections&) {},
                 [&](const Flood&) { stage_.overload_ends(); },
                 [&](const Bootstrap&) {
                   for (const auto place : active.targets) stage_.end_alone(place);
                 },
                 [&](const Wipe&) {
                   for (const auto place : active.targets)
                     stage_.order({.kind = Order::Kind::rejoin, .target = place});
                 },
                 [&](const Mistake& mistake) {
                   for (const auto place : active.targets) {
                     if (stage_.end_mistake(mistake.how, place)) effects_.record(active.step, std::nullopt);
                   }
                 },
                 [](const Order&) {},
                 [](const Recovery&) {},
                 [](const Restoration&) {},
                 [](const Heal&) {},
             },
             active.action);
}

void Faults::heal() {
  count(coverage_, "heals");
  for (auto& [number, active] : std::exchange(active_, {})) {
    if (active.forever) {
      active_.emplace(number, std::move(active));
    } else {
      end(active);
    }
  }
}

std::map<std::uint64_t, std::string> Faults::in_force() const {
  std::map<std::uint64_t, std::string> told;
  for (const auto& [number, active] : active_) told.emplace(number, active.told);
  return told;
}

bool Faults::is_out(Place place) const {
  return std::ranges::any_of(active_, [&](const auto& entry) {
    const auto& [number, active] = entry;
    const bool stops = base::holds_alternative<Crash>(active.action) ||
                       base::holds_alternative<Pause>(active.action) ||
                       base::holds_alternative<Suspend>(active.action);
    return stops && active.is_endless && std::ranges::count(active.targets, place) > 0;
  });
}

bool Faults::has_timed_fault() const {
  return std::ranges::any_of(active_, [](const auto& entry) { return !entry.second.is_endless; });
}

bool Faults::awaits_heal() const {
  return std::ranges::any_of(
      active_, [](const auto& entry) { return entry.second.is_endless && !entry.second.forever; });
}

void Faults::finish(bool heals) {
  finished_ = true;
  if (!heals) return;
  for (auto& [number, active] : active_) active.deed.reset();
  heal();
  for (Place place = 0; place < stage_.machines() + stage_.clients(); ++place) stage_.restart(place);
}

}  // namespace sim

#include "sim/explain/fault_bands.hpp"

#include "core/base/overload.hpp"

namespace sim {

namespace {

bool lasts(const Action& action) {
  return base::visit(
      base::Overload{[](const Partition&) { return true; }, [](const Crash&) { return true; },
                     [](const Restart&) { return false; }, [](const Pause&) { return true; },
                     [](const Suspend&) { return true; }, [](const ClockJump&) { return false; },
                     [](const ResetConnections&) { return false; }, [](const Flood&) { return true; },
                     [](const Bootstrap&) { return true; }, [](const Wipe&) { return true; },
                     [](const DiskAction& disk) { return disk.how != DiskAction::How::rot; },
                     [](const Order&) { return false; }, [](const Recovery&) { return false; },
                     [](const Restoration&) { return false; }, [](const Heal&) { return false; },
                     [](const Delay&) { return true; }, [](const Loss&) { return true; },
                     [](const Mistake& mistake) { return mistake.how != Mistake::How::cut_log; }},
      action);
}

}  // namespace

std::vector<FaultBand> fault_bands(const Scenario& scenario, const std::vector<Deed>& applied) {
  std::vector<FaultBand> bands;
  for (const auto& fault : applied) {
    if (fault.step >= scenario.timeline.size()) continue;
    const auto& action = scenario.timeline[fault.step].action;
    FaultBand band{fault.step, scenario.timeline[fault.step].words, fault.at, fault.ended, fault.targets};
    for (std::size_t i = 0; i < fault.targets.size(); ++i)
      band.what += (i == 0 ? " " : ", ") + Faults::name_of(fault.targets[i], scenario.machines());
    if (!band.to && lasts(action)) band.to = scenario.timeline_ends();
    bands.push_back(std::move(band));
  }
  return bands;
}

}  // namespace sim

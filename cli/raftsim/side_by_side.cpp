#include "cli/raftsim/side_by_side.hpp"

#include <chrono>
#include <csignal>
#include <exception>
#include <fstream>
#include <list>
#include <nlohmann/json.hpp>
#include <poll.h>
#include <utility>

#include "cli/raftsim/interruption.hpp"
#include "core/json/parse.hpp"
#include "sim/campaign/outcome_line.hpp"
#include "sim/campaign/workers.hpp"

namespace raftsim {
namespace {

constexpr int kPollMillis = 100;

class Headroom {
 public:
  bool allows_another(std::size_t running) {
    constexpr unsigned kRunsPerProcessorMax = 5;
    const auto now = std::chrono::steady_clock::now();
    if (running < sim::processors()) return true;
    if (now < measured_at_ + std::chrono::milliseconds(2 * kPollMillis)) return false;
    measured_at_ = now;
    const auto before = std::exchange(ticks_, read_ticks());
    return running < std::size_t{kRunsPerProcessorMax} * sim::processors() &&
           ticks_.spare - before.spare > ticks_.busy - before.busy;
  }

 private:
  struct Ticks {
    std::uint64_t busy = 0, spare = 0;
  };

  // Processes with a lower priority give way to the runs.
  static Ticks read_ticks() {
    std::string label;
    std::uint64_t user = 0, nice = 0, system = 0, idle = 0, waiting = 0;
    std::ifstream("/proc/stat") >> label >> user >> nice >> system >> idle >> waiting;
    return {user + system, nice + idle + waiting};
  }

  std::chrono::steady_clock::time_point measured_at_ = std::chrono::steady_clock::now();
  Ticks ticks_ = read_ticks();
};

real::RealResult error_result(std::string why) {
  real::RealResult result;
  result.outcome.is_error = true;
  result.outcome.inconclusive = std::move(why);
  return result;
}

void run_in_child(const SideBySide& runs, std::size_t number, int out) {
  // The parent ends a run with this signal.
  ::signal(SIGTERM, SIG_DFL);
  const Interruption interruption;
  real::RealResult result;
  try {
    result = runs.run(number);
  } catch (const std::exception& error) {
    result = error_result(error.what());
  }
  auto line = sim::to_json(result.outcome, {});
  line["failure"] = result.failure;
  sim::say(out, sim::line_of(line));
}

struct RunningChild {
  std::size_t number;
  sim::Child child;
  std::string said = {};

  real::RealResult finish() const {
    if (const auto died = sim::end_of(child)) return error_result("the run died with " + died->how);
    const auto line = bounded_json::parse(said, bounded_json::kOwnValuesMax).value();
    return {sim::outcome_of(line), line.at("failure")};
  }
};

}  // namespace

void run_side_by_side(const SideBySide& runs) {
  Headroom headroom;
  std::list<RunningChild> running;
  bool is_stopping = false;
  for (std::size_t next = 0; !running.empty() || (next < runs.count && !is_stopping);) {
    if (!is_stopping && runs.stop()) {
      is_stopping = true;
      for (const auto& one : running) ::kill(one.child.pid, SIGTERM);
    }
    std::vector<int> open;
    std::vector<pollfd> descriptors;
    for (const auto& one : running) {
      open.push_back(one.child.fd);
      descriptors.push_back({one.child.fd, POLLIN, 0});
    }
    if (next < runs.count && !is_stopping &&
        (runs.jobs != 0 ? running.size() < runs.jobs : headroom.allows_another(running.size()))) {
      std::fflush(stdout);
      running.push_back({next, sim::start_child([&](int out) { run_in_child(runs, next, out); }, open)});
      ++next;
    }
    if (::poll(descriptors.data(), descriptors.size(), kPollMillis) <= 0) continue;
    auto one = running.begin();
    for (const auto& descriptor : descriptors) {
      const auto its = one++;
      if (descriptor.revents == 0 || sim::hear(its->child, its->said)) continue;
      auto result = its->finish();
      if (!is_stopping) runs.on_result(its->number, std::move(result));
      running.erase(its);
    }
  }
}

}  // namespace raftsim

#include "sim/workloads/scripts/script_holds.hpp"

#include <algorithm>
#include <ranges>
#include <utility>

#include "core/base/check.hpp"
#include "core/holder/verbs/lock_request.hpp"
#include "sim/workloads/simulated_renewer.hpp"

namespace sim {

std::function<Time(Time)> pauses_with(Agent& machine) {
  return [&scripts = machine.world().scripts, place = machine.place()](Time at) {
    return scripts.runs_from(place, at);
  };
}

// The script and the renewer share this, and either may end first.
struct ScriptHolds::Hold {
  holder::LockOptions held;
  holder::Grant grant;
  std::vector<std::string> names;
  ScriptHolds* script;                               // until it exits
  Agent* renewer = nullptr;                          // while it runs
  std::shared_ptr<SimulatedCommand> processes = {};  // the script, as the renewer's watchdog sees it
  bool is_plain = false;
  bool is_dismissed = false;
  bool is_released = false;

  bool has(const std::string& name) const { return std::ranges::count(names, name) > 0; }
  bool has_stopped_script() const {
    return processes && !processes->is_running() && processes->was_stopped();
  }
};

class ScriptHolds::Renewer : public Program, private UserCommand {
 public:
  Renewer(std::shared_ptr<Hold> hold, const holder::DetachedAcquire& acquire, SimulatedProcess::Config config)
      : hold_(std::move(hold)), acquire_(acquire), config_(std::move(config)) {}

  // The end of a run waits for the script instead.
  bool is_service() const override { return hold_->script != nullptr; }

  Task run(Agent& agent) override {
    hold_->renewer = &agent;
    SimulatedProcess process(agent, config_, *this);
    co_await renew(process);
    hold_->renewer = nullptr;
    co_await process.exit(0);
  }

 private:
  using UserCommand::run;

  Task renew(SimulatedProcess& process) {
    holder::Connection connection(process);
    const auto& grant = hold_->grant;
    const holder::Process::Purpose purpose{std::max(holder::kSessionTtl, grant.ttl.value()),
                                           "keep " + grant.name};
    const auto opened = co_await connection.open(purpose);
    CHECK(opened.ok());
    RenewalOptions options;
    options.kills = acquire_.kills.value_or(true);
    options.is_dismissed = [this] { return hold_->is_dismissed; };
    options.on_command_end = [this] {
      if (hold_->script != nullptr && hold_->has_stopped_script()) hold_->script->on_stop_();
    };
    const auto processes = co_await renew_for_command(process, *this, hold_->held, grant, options);
    // With --on-lost warn, the script outlasts its lost lock.
    processes->exit(0);
  }

  CommandScript script(const holder::Work& /*work*/) override {
    return {.runs_from = pauses_with(*hold_->renewer)};
  }
  void on_start(const holder::Work& /*work*/, SimulatedCommand& processes) override {
    hold_->processes = processes.shared_from_this();
    hold_->script->script_.wake();
  }

  std::shared_ptr<Hold> hold_;
  const holder::DetachedAcquire& acquire_;
  SimulatedProcess::Config config_;
};

Task ScriptHolds::add(const ScriptCall& call, const holder::Grant& grant,
                      const SimulatedProcess::Config& config) {
  const auto held = holder::held_of(call.settings, call.lock().value(), grant.granted);
  const auto hold = holds_.emplace_back(std::make_shared<Hold>(
      Hold{held, grant, holder::full_names_of(call.settings, held, grant.granted), this}));
  hold->is_plain = base::get<holder::DetachedAcquire>(call.call).is_plain();
  const auto* acquire = call.renewed_acquire();
  if (acquire == nullptr) co_return;
  script_.spawn(std::make_unique<Renewer>(hold, *acquire, config));
  Agent::Until started;
  started.condition = [&hold] { return hold->processes != nullptr; };
  co_await script_.until(started);
}

std::vector<lock::Token> ScriptHolds::tokens_of(const std::string& name) const {
  std::vector<lock::Token> tokens;
  for (const auto& hold : holds_ | std::views::reverse) {
    if (hold->has(name) && !hold->is_released) tokens.push_back(hold->grant.granted.token);
  }
  return tokens;
}

std::vector<lock::Token> ScriptHolds::unowned_tokens_of(const std::string& name) const {
  auto tokens = tokens_of(name);
  for (const auto& hold : holds_) {
    if (hold->held.request.terms.owner.size() != 0) std::erase(tokens, hold->grant.granted.token);
  }
  return tokens;
}

std::vector<lock::Token> ScriptHolds::tokens_beside(const holder::Settings& settings,
                                                    const holder::LockOptions& requested) const {
  // lockctl has the same limit.
  constexpr std::size_t kTokensMax = 16;
  std::vector<lock::Token> tokens;
  for (const auto& hold : holds_) {
    const auto is_held = [&](const lock::Wanted& one) { return hold->has(settings.full_name(one.name)); };
    const bool is_shown =
        hold->is_plain ? !hold->is_released : hold->renewer != nullptr && !hold->is_dismissed;
    if (!is_shown || std::ranges::any_of(requested.locks, is_held)) continue;
    if (tokens.size() < kTokensMax) tokens.push_back(hold->grant.granted.token);
  }
  return tokens;
}

void ScriptHolds::dismiss(lock::Token token) {
  for (const auto& hold : holds_) {
    if (hold->grant.granted.token != token || hold->renewer == nullptr) continue;
    hold->is_dismissed = true;
    hold->renewer->wake();
  }
}

void ScriptHolds::on_released(lock::Token token) {
  for (const auto& hold : holds_) hold->is_released = hold->is_released || hold->grant.granted.token == token;
}

std::optional<ScriptShell::Stop> ScriptHolds::stop() const {
  const auto hold = std::ranges::find_if(holds_, &Hold::has_stopped_script);
  if (hold == holds_.end()) return std::nullopt;
  // The watchdog sends SIGTERM first even if SIGKILL is overdue, and a shell without a trap dies of that.
  return ScriptShell::Stop{CommandScript().term_code, (*hold)->processes->ended_at()};
}

std::function<std::optional<Time>()> ScriptHolds::stop_time_of_latest() const {
  return [hold = holds_.back()] {
    return hold->has_stopped_script() ? std::optional(hold->processes->ended_at()) : std::nullopt;
  };
}

void ScriptHolds::on_exit(int code) {
  for (const auto& hold : holds_) {
    hold->script = nullptr;
    if (hold->processes) hold->processes->exit(code);
  }
}

}  // namespace sim

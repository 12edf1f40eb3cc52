#include "sim/workloads/programs.hpp"

#include <algorithm>
#include <utility>

#include "core/base/check.hpp"

namespace sim {

namespace {

// This client sends no requests.
struct Idle : Program {
  Task run(Agent&) override { co_return; }
};

class Delayed : public Program {
 public:
  Delayed(std::unique_ptr<Program> program, Time begin) : program_(std::move(program)), begin_(begin) {}

  Task run(Agent& agent) override {
    if (agent.world_now() < begin_) co_await agent.rest(begin_ - agent.world_now());
    co_await program_->run(agent);
  }

 private:
  std::unique_ptr<Program> program_;
  Time begin_;
};

}  // namespace

const std::vector<std::string>& program_names() {
  static const std::vector<std::string> names = {
      "administrator", "detached", "elect",  "external",     "general",  "http",       "idle",
      "intruder",      "locks",    "meddle", "modes",        "multi",    "once",       "pairs",
      "pools",         "reader",   "redis",  "reenter",      "register", "restrict",   "run",
      "scheduled",     "status",   "tenant", "transactions", "upload",   "upload_once"};
  return names;
}

bool works_in_rounds(const std::string& program) {
  static const std::vector<std::string> others = {"elect",     "external", "general",    "http",
                                                  "idle",      "pairs",    "reader",     "redis",
                                                  "scheduled", "upload",   "upload_once"};
  return std::find(others.begin(), others.end(), program) == others.end();
}

lock::Consistency consistency_of(const ProgramTuning& tuning, RandomStream& random) {
  if (tuning.reads) return *tuning.reads;
  static constexpr lock::Consistency kAll[] = {lock::Consistency::linearizable, lock::Consistency::lease,
                                               lock::Consistency::stale};
  return kAll[random.below(3)];
}

namespace {

std::unique_ptr<Program> make_by_name(const ProgramTuning& tuning, std::uint32_t number) {
  if (tuning.program == "locks") return make_locks(tuning);
  if (tuning.program == "idle" || tuning.program == kExternalProgram) return std::make_unique<Idle>();
  if (tuning.program == "administrator") return make_administrator(tuning);
  if (tuning.program == "general") return make_general(tuning, number);
  if (tuning.program == "intruder") return make_intruder(tuning);
  if (tuning.program == "tenant") return make_tenant(tuning);
  if (tuning.program == "detached") return make_detached(tuning);
  if (tuning.program == "elect") return make_elect(tuning);
  if (tuning.program == "http") return make_http(tuning, number);
  if (tuning.program == "meddle") return make_meddle(tuning);
  if (tuning.program == "modes") return make_modes(tuning);
  if (tuning.program == "multi") return make_multi(tuning);
  if (tuning.program == "once") return make_once(tuning, number);
  if (tuning.program == "pairs") return make_pairs(tuning, number);
  if (tuning.program == "pools") return make_pools(tuning);
  if (tuning.program == "reenter") return make_reenter(tuning);
  if (tuning.program == "upload_once") return make_upload_once(tuning);
  if (tuning.program == "reader") return make_reader(tuning);
  if (tuning.program == "redis") return make_redis(tuning, number);
  if (tuning.program == "register") return make_register(tuning, number);
  if (tuning.program == "restrict") return make_restrict(tuning);
  if (tuning.program == "run") return make_run(tuning);
  if (tuning.program == "scheduled") return make_scheduled(tuning, number);
  if (tuning.program == "status") return make_status(tuning, number);
  if (tuning.program == "transactions") return make_transactions(tuning, number);
  CHECK(tuning.program == "upload");
  return make_upload(tuning);
}

}  // namespace

std::unique_ptr<Program> make_program(const ProgramTuning& tuning, std::uint32_t number) {
  if (tuning.script) return make_command_line(tuning);
  auto program = make_by_name(tuning, number);
  if (tuning.begin == Time(0)) return program;
  return std::make_unique<Delayed>(std::move(program), tuning.begin);
}

}  // namespace sim

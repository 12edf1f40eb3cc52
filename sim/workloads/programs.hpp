// What simulated clients do all day.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "sim/client/agent.hpp"
#include "sim/client/operation_mix.hpp"
#include "sim/engine/distribution.hpp"

namespace sim {

struct Script;
// The program of an entry that has a command line. No scenario names it.
inline constexpr const char* kCommandProgram = "command";
// This client does nothing in the simulator. With real processes, it is the program of the command line.
inline constexpr const char* kExternalProgram = "external";

struct ProgramTuning {
  std::string program;          // one of program_names()
  std::uint32_t keys = 4;       // locks, status, register: so many names
  std::uint32_t objects = 10;   // upload
  std::string of = "register";  // whose names
  // What reads of status records rest on; nothing: each on another.
  std::optional<lock::Consistency> reads = lock::Consistency::linearizable;
  Distribution hold_ns = Distribution::uniform(
      5'000'000, 400'000'000);  // locks: how long a lock is kept; upload: how long it takes
  Distribution lease_ns = Distribution::uniform(300'000'000, 1'500'000'000);  // detached: what it asks for
  bool detaches_some = false;                                                 // reenter: every fourth entry
  std::optional<Distribution> max_hold_ns;    // detached, reenter: of every second hold; nothing: of none
  std::optional<Distribution> lock_delay_ns;  // reenter: likewise
  bool is_confined = false;                   // intruder: it changes nothing that other clients can observe
  std::string schedule = "2s";                // scheduled: when
  Distribution clock_error_ns = Distribution::uniform(-50'000'000, 50'000'000);  // scheduled: wall clocks
  bool session_a_round = false;  // each round, or step of it, is a process of its own
  Pace pace{Distribution::uniform(1'000'000, 200'000'000)};
  Mix mix;                    // of those programs that have one
  bool has_own_mix = false;   // The scenario has set it.
  std::uint64_t variant = 0;  // general: drawn once per run; selects the features that the run uses
  Time begin{0};              // nothing is asked before
  // These belong to a command line.
  std::shared_ptr<const Script> script = {};
  Duration shared_offset{0};  // of the first start; drawn once per run
  Time timeline_end{0};

  std::string name_of(std::uint64_t key) const { return of + "/" + std::to_string(key); }
};

const std::vector<std::string>& program_names();
// Whether it works in rounds, so that each may have a session of its own.
bool works_in_rounds(const std::string& program);
// `tuning.program` is one of them. `number`: of the client, for values that nobody else writes.
std::unique_ptr<Program> make_program(const ProgramTuning& tuning, std::uint32_t number);

// What the next read rests on.
lock::Consistency consistency_of(const ProgramTuning& tuning, RandomStream& random);

std::unique_ptr<Program> make_administrator(const ProgramTuning& tuning);
std::unique_ptr<Program> make_command_line(const ProgramTuning& tuning);
std::unique_ptr<Program> make_general(const ProgramTuning& tuning, std::uint32_t number);
std::unique_ptr<Program> make_intruder(const ProgramTuning& tuning);
std::unique_ptr<Program> make_locks(const ProgramTuning& tuning);
std::unique_ptr<Program> make_reader(const ProgramTuning& tuning);
std::unique_ptr<Program> make_status(const ProgramTuning& tuning, std::uint32_t number);
std::unique_ptr<Program> make_register(const ProgramTuning& tuning, std::uint32_t number);
std::unique_ptr<Program> make_upload(const ProgramTuning& tuning);
std::unique_ptr<Program> make_detached(const ProgramTuning& tuning);
std::unique_ptr<Program> make_elect(const ProgramTuning& tuning);
std::unique_ptr<Program> make_http(const ProgramTuning& tuning, std::uint32_t number);
std::unique_ptr<Program> make_modes(const ProgramTuning& tuning);
std::unique_ptr<Program> make_multi(const ProgramTuning& tuning);
std::unique_ptr<Program> make_once(const ProgramTuning& tuning, std::uint32_t number);
std::unique_ptr<Program> make_meddle(const ProgramTuning& tuning);
std::unique_ptr<Program> make_pools(const ProgramTuning& tuning);
std::unique_ptr<Program> make_pairs(const ProgramTuning& tuning, std::uint32_t number);
std::unique_ptr<Program> make_redis(const ProgramTuning& tuning, std::uint32_t number);
std::unique_ptr<Program> make_reenter(const ProgramTuning& tuning);
std::unique_ptr<Program> make_restrict(const ProgramTuning& tuning);
std::unique_ptr<Program> make_run(const ProgramTuning& tuning);
std::unique_ptr<Program> make_scheduled(const ProgramTuning& tuning, std::uint32_t number);
std::unique_ptr<Program> make_tenant(const ProgramTuning& tuning);
std::unique_ptr<Program> make_transactions(const ProgramTuning& tuning, std::uint32_t number);
std::unique_ptr<Program> make_upload_once(const ProgramTuning& tuning);

}  // namespace sim

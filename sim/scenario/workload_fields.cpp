#include "sim/scenario/workload_fields.hpp"

#include <algorithm>
#include <map>

#include "core/schedule/schedule.hpp"
#include "sim/scenario/command_fields.hpp"

namespace sim {

namespace {

void read_clients(const Field& field, const Scenario& scenario, Workload& workload) {
  if (field.is_string() && field.text() != "all")
    return field.fail("expected a number, \"all\" or an array of clients such as [1, 2], not " +
                      field.shown());
  if (field.is_string()) return;
  for (const auto& number : field.elements()) {
    workload.clients.push_back(static_cast<std::uint32_t>(number.integer(1, scenario.clients)));
  }
}

std::optional<lock::Consistency> read_consistency(const Field& field) {
  const auto name = field.name("consistency", {"linearizable", "lease", "stale", "mixed"});
  if (name == "lease") return lock::Consistency::lease;
  if (name == "stale") return lock::Consistency::stale;
  return name == "mixed" ? std::nullopt : std::optional(lock::Consistency::linearizable);
}

// An operation that the mix does not name never happens.
Mix read_mix(const Field& field, const std::string& program) {
  const auto usual = usual_mix(program);
  if (usual.empty()) return usual;
  std::vector<std::string> known;
  for (const auto& part : usual) known.push_back(part.what);
  field.only(known);
  Mix mix;
  std::uint64_t sum = 0;
  for (const auto& [what, weight] : field.members()) {
    mix.push_back({what, static_cast<std::uint32_t>(weight.integer(0, 1'000'000))});
    sum += mix.back().weight;
  }
  if (sum == 0) return field.fail("expected at least one weight above 0"), usual;
  return mix;
}

void read_tempo(const Field& field, ProgramTuning& tuning) {
  const auto pause = field.find("pause");
  const auto rate = field.find("rate");
  if (pause && rate) return rate->fail("expected either 'pause' or 'rate'");
  if (pause) tuning.pace = Pace(pause->durations());
  if (rate) tuning.pace = Pace(rate->interval());
}

// Returns the keys that a program reads, except those that select its clients and sessions.
std::vector<std::string> keys_of(const std::string& program) {
  static const std::map<std::string, std::vector<std::string>> kKeys = {
      {"administrator", {"keys"}},
      {"detached", {"keys", "of", "hold", "lease", "max_hold", "mix"}},
      {"elect", {"keys", "hold"}},
      {"external", {}},
      {"general", {"keys", "reads", "hold", "lease", "max_hold", "lock_delay", "mix"}},
      {"http", {"keys", "of", "hold", "lease", "mix"}},
      {"idle", {}},
      {"intruder", {"keys"}},
      {"locks", {"keys", "of", "hold", "mix"}},
      {"meddle", {"keys"}},
      {"modes", {"keys", "of", "hold", "mix"}},
      {"multi", {"keys", "of", "hold"}},
      {"once", {"keys", "hold", "mix"}},
      {"pairs", {"keys"}},
      {"pools", {"keys", "of", "hold"}},
      {"reader", {"keys", "of", "reads", "mix"}},
      {"redis", {"keys"}},
      {"reenter", {"keys", "hold", "lease", "max_hold", "lock_delay"}},
      {"register", {"keys", "reads", "mix"}},
      {"restrict", {}},
      {"run", {"keys", "hold", "lease", "max_hold", "lock_delay", "mix"}},
      {"scheduled", {"schedule", "clock_error", "hold", "mix"}},
      {"status", {"keys", "reads", "mix"}},
      {"tenant", {"keys", "hold", "lease"}},
      {"transactions", {"keys"}},
      {"upload", {"objects", "hold"}},
      {"upload_once", {"objects", "hold"}}};
  auto keys = kKeys.at(program);
  const bool paces =
      program != "elect" && program != "idle" && program != "pairs" && program != kExternalProgram;
  if (paces) keys.insert(keys.end(), {"pause", "rate"});
  return keys;
}

// Returns the prefix of a program's names, which applies unless it uses those of another program.
std::string own_names(const std::string& program) {
  if (program == "locks" || program == "pairs") return "lock";
  if (program == "reader") return "register";
  if (program == "administrator" || program == "intruder") return "tenant";
  return program == "meddle" ? "reenter" : program;
}

// A key without an effect is refused, because it would mislead the scenario's reader.
void refuse_ignored(const Field& field, const std::string& program) {
  const auto known = keys_of(program);
  for (const char* key : {"objects", "keys", "of", "reads", "hold", "lease", "max_hold", "lock_delay",
                          "schedule", "clock_error", "pause", "rate", "mix"}) {
    const auto ignored = field.find(key);
    if (!ignored || std::ranges::find(known, key) != known.end()) continue;
    std::string list;
    for (const auto& one : known) list += (list.empty() ? "" : ", ") + one;
    return ignored->fail("the program '" + program + "' does not take this key; it takes " +
                         (list.empty() ? "no program-specific keys" : list) +
                         (key == std::string_view("lease") ? "; did you mean 'ttl'?" : ""));
  }
}

// The limits are those of what servers grant.
Distribution read_lease(const Field& field, lock::Millis greatest) {
  const auto lease = field.durations();
  const lock::Limits limits;
  if (lease.least() < Duration(limits.ttl_min).count() || lease.greatest() > Duration(greatest).count())
    field.fail("expected 100ms to " + std::to_string(Duration(greatest) / std::chrono::hours(1)) + "h");
  return lease;
}

void read_limits(const Field& field, ProgramTuning& tuning) {
  const lock::Limits limits;
  const auto lease = field.find("lease");
  const auto max_hold = field.find("max_hold");
  if (lease) tuning.lease_ns = read_lease(*lease, limits.ttl_max);
  tuning.detaches_some = lease.has_value();
  if (max_hold) tuning.max_hold_ns = read_lease(*max_hold, limits.record_ttl_max);
  const auto delay = field.find("lock_delay");
  if (delay) tuning.lock_delay_ns = delay->durations();
  if (delay && tuning.lock_delay_ns->greatest() > Duration(limits.lock_delay_max).count())
    delay->fail("expected at most 1h");
}

// A client that runs under another has a session for one round at a time.
void read_session(const Field& field, const Scenario& scenario, Workload& workload) {
  const auto session = field.find("session");
  const auto under = field.find("under");
  for (const auto& f : {session, under}) {
    if (f && !works_in_rounds(workload.tuning.program))
      f->fail("the program '" + workload.tuning.program + "' does not run in rounds");
  }
  const auto lasts = session ? session->name("session lifetime", {"client", "round"}) : "client";
  workload.tuning.session_a_round = under || lasts == "round";
  if (!under) return;
  if (session && lasts != "round")
    return session->fail(
        "must be \"round\" with 'under', because a nested client opens one session per round");
  // The servers count the entries of a hold, but the checker counts those of a name.
  if (workload.tuning.program == "multi" || workload.tuning.program == "pools")
    return under->fail(
        "not supported with 'multi' and 'pools': the checker cannot verify nested holds of several names");
  // A client that stops waiting may have re-acquired the hold of a related session without knowing it. The
  // history would then show a grant of its own.
  if (workload.tuning.program == "locks" || workload.tuning.program == "detached" ||
      workload.tuning.program == "run")
    return under->fail(
        "the program '" + workload.tuning.program +
        "' can stop waiting, so it cannot be nested; expected reenter, modes, once, register or status");
  workload.under = static_cast<std::uint32_t>(under->integer(1, scenario.clients));
  const auto& who = workload.clients;
  if (who.empty() || std::find(who.begin(), who.end(), *workload.under) != who.end())
    under->fail("a client cannot be nested in itself");
}

void read_account(const Field& field, Workload& workload) {
  const auto account = field.find("account");
  const auto key = field.find("access_key");
  if (account) {
    workload.account = account->text();
    if (const auto status = lock::check_account(workload.account); !status) account->fail(status.error());
  }
  if (key) key->only_true(), workload.shows_key = true;
  if (key && !account) key->fail("requires 'account'");
  const auto& program = workload.tuning.program;
  if (!account && (program == "administrator" || program == "restrict"))
    field.fail("the program '" + program +
               "' requires 'account', because its own rules would lock it out otherwise");
}

// Short times let a short run see many holds end in every way.
void set_general_defaults(ProgramTuning& tuning) {
  tuning.reads.reset();
  tuning.hold_ns = Distribution::uniform(1'000'000, 300'000'000);
  tuning.lease_ns = Distribution::uniform(100'000'000, 800'000'000);
  tuning.max_hold_ns = Distribution::uniform(100'000'000, 500'000'000);
  tuning.lock_delay_ns = Distribution::uniform(1'000'000, 400'000'000);
  tuning.pace = Pace(Distribution::uniform(1'000'000, 60'000'000));
}

void read_program_entry(const Field& field, const Scenario& scenario, Workload& workload) {
  auto& tuning = workload.tuning;
  field.only({"clients",     "program", "objects", "keys",     "of",         "reads",
              "ttl",         "hold",    "lease",   "max_hold", "lock_delay", "schedule",
              "clock_error", "session", "under",   "account",  "access_key", "pause",
              "rate",        "mix",     "begin",   "command"});
  if (!field.find("program")) field.fail("missing key 'command' or 'program'");
  if (const auto f = field.need("program")) tuning.program = f->name("program", program_names());
  const auto& names = program_names();
  if (std::ranges::find(names, tuning.program) != names.end()) refuse_ignored(field, tuning.program);
  // This is long enough that a paused client resumes while its successor is working.
  if (tuning.program == "upload") tuning.hold_ns = Distribution::uniform(500'000'000, 3'000'000'000);
  if (tuning.program == "general") set_general_defaults(tuning);
  if (const auto f = field.find("objects")) workload.objects = f->integers(1, 10'000);
  if (const auto f = field.find("keys")) workload.keys = f->integers(1, 10'000);
  tuning.of = own_names(tuning.program);
  if (const auto f = field.find("of")) {
    static const std::vector<std::string> kAll = {"detached", "lock",     "modes", "multi",
                                                  "object",   "register", "status"};
    tuning.of = f->name("names", kAll);
    const bool takes_locks = tuning.program != "reader";
    if (takes_locks && std::ranges::find(kAll, tuning.of) - kAll.begin() > 3)
      f->fail("expected the names of a program that acquires locks: detached, lock, modes or multi");
  }
  if (const auto f = field.find("reads")) tuning.reads = read_consistency(*f);
  if (const auto f = field.find("hold")) tuning.hold_ns = f->durations();
  if (const auto f = field.find("schedule")) {
    tuning.schedule = f->text();
    const auto schedule = client::Schedule::parse(tuning.schedule, {"UTC", [](auto) { return 0; }});
    if (!schedule.ok()) f->fail(schedule.error());
  }
  if (const auto f = field.find("clock_error")) tuning.clock_error_ns = f->durations(true);
  tuning.mix = usual_mix(tuning.program);
  if (const auto f = field.find("mix")) tuning.mix = read_mix(*f, tuning.program);
  tuning.has_own_mix = field.find("mix").has_value();
  if (const auto f = field.find("begin")) tuning.begin = f->duration();
  read_tempo(field, tuning);
  read_limits(field, tuning);
  read_session(field, scenario, workload);
  if (const auto f = field.find("ttl")) {
    workload.ttl_ns = f->durations();
    const lock::Limits limits;
    if (Duration(workload.ttl_ns.least()) < limits.ttl_min ||
        Duration(workload.ttl_ns.greatest()) > limits.ttl_max)
      f->fail("expected 100ms to 24h");
  }
}

}  // namespace

Workload read_workload(const Field& field, const Scenario& scenario,
                       const std::vector<std::uint32_t>& counted, const Calendar& calendar) {
  Workload workload;
  workload.clients = counted;
  if (const auto f = field.find("clients"); f && counted.empty()) read_clients(*f, scenario, workload);
  if (field.find("command")) {
    read_command_entry(field, calendar, workload);
  } else {
    read_program_entry(field, scenario, workload);
  }
  read_account(field, workload);
  return workload;
}

}  // namespace sim

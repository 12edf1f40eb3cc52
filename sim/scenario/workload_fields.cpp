#include "sim/scenario/workload_fields.hpp"

#include <algorithm>
#include <map>
#include <set>

#include "core/schedule/schedule.hpp"
#include "sim/scenario/command_fields.hpp"

namespace sim {

namespace {

constexpr std::int64_t kMixWeightMax = 1'000'000;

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
  const auto name = field.name("consistency");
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
    mix.push_back({what, static_cast<std::uint32_t>(weight.integer(0, kMixWeightMax))});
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
  const std::set<std::string> common{"clients", "program", "ttl",        "session",
                                     "under",   "account", "access_key", "begin"};
  for (const auto& [key, ignored] : field.members()) {
    if (common.contains(key) || std::ranges::count(known, key) > 0) continue;
    std::string list;
    for (const auto& one : known) list += (list.empty() ? "" : ", ") + one;
    return ignored.fail("the program '" + program + "' does not take this key; it takes " +
                        (list.empty() ? "no program-specific keys" : list) +
                        (key == "lease" ? "; did you mean 'ttl'?" : ""));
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
  const auto lasts = session ? session->name("session lifetime") : "client";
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
  field.only();
  if (!field.find("program")) field.fail("missing key 'command' or 'program'");
  if (const auto f = field.need("program")) tuning.program = f->name("program");
  const auto& names = program_names();
  if (std::ranges::find(names, tuning.program) != names.end()) refuse_ignored(field, tuning.program);
  // This is long enough that a paused client resumes while its successor is working.
  if (tuning.program == "upload") tuning.hold_ns = Distribution::uniform(500'000'000, 3'000'000'000);
  if (tuning.program == "general") set_general_defaults(tuning);
  if (const auto f = field.find("objects")) workload.objects = f->integers();
  if (const auto f = field.find("keys")) workload.keys = f->integers();
  tuning.of = own_names(tuning.program);
  if (const auto f = field.find("of")) {
    tuning.of = f->name("names");
    const bool takes_locks = tuning.program != "reader";
    if (takes_locks && (tuning.of == "object" || tuning.of == "register" || tuning.of == "status"))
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

namespace syntax {

namespace {

constexpr const char* kWorkloadExamples = R"(
    {"command": "lockctl run -t $ttl deploy -- sleep 50", "ttl": "60s", "clients": 2, "repeat": "10s"},
    {"command": "lockctl once --every 1m report -- sleep 5", "cron": "* * * * *", "offset": "2s"},
    {"program": "administrator", "account": "root"},
    {"program": "detached", "lease": "1s", "max_hold": "3s"},
    {"program": "elect"},
    {"program": "general"},
    {"program": "http"},
    {"program": "idle"},
    {"program": "intruder", "account": "eve"},
    {"program": "locks", "keys": 2, "ttl": "2s", "mix": {"wait": 1}},
    {"program": "meddle"},
    {"program": "modes", "rate": "5/s"},
    {"program": "multi", "of": "modes"},
    {"program": "once", "hold": "500ms"},
    {"program": "pools", "keys": 4},
    {"program": "reader", "of": "status", "reads": "lease"},
    {"program": "redis", "keys": 1},
    {"clients": [2, 3], "program": "reenter", "under": 1},
    {"program": "register"},
    {"program": "run"},
    {"program": "scheduled", "schedule": "15 2 * * *", "clock_error": {"uniform": ["-1m", "1m"]}},
    {"program": "status", "session": "round"},
    {"program": "tenant", "account": "ci", "access_key": true},
    {"program": "transactions", "keys": 5},
    {"program": "upload", "objects": 20},
    {"program": "upload_once"})";

// usual_mix() names the operations of each program.
Type mix_type() {
  const auto weight = integer(0, kMixWeightMax).defined_as("weight", "A relative weight; 0 means never");
  return object({
      {"try", weight, "`locks`: acquire the lock only if it is free."},
      {"wait", weight,
       "`locks`: wait for the lock. `status`, `reader`, `general`: wait for a change of the status record."},
      {"timeout", weight, "`locks`: wait for the lock for up to 3s."},
      {"read", weight, "`status`, `register`, `reader`: read a status record. `general`: also check a hold."},
      {"write", weight,
       "`status`, `general`, `http`: write a status record. `modes`: acquire the lock and write its status "
       "record."},
      {"cas", weight, "`status`, `register`: write a status record with compare-and-set."},
      {"clear", weight, "`status`, `general`: delete a status record. `http`: write, read and delete one."},
      {"several", weight, "`status`: send two to five writes without waiting for replies."},
      {"hang_up", weight, "`status`, `detached`: close the session before the replies arrive."},
      {"release", weight,
       "`detached`: renew the hold, then release it. `general`: release any hold or one acquisition of it."},
      {"lapse", weight, "`detached`: let the hold expire."},
      {"outlast", weight, "`detached`: renew the hold until its maximum hold time, or for four leases."},
      {"take", weight, "`modes`: acquire the lock in the usual mode for its name."},
      {"break", weight, "`modes`, `detached`, `run`, `general`, `http`: break another client's hold."},
      {"contradict", weight,
       "`modes`: acquire the lock in a conflicting mode. `once`: request the job with conflicting options."},
      {"ask", weight, "`once`: request the job with the same options as the other clients."},
      {"call", weight, "`scheduled`: request the current period."},
      {"catch_up", weight, "`scheduled`: request the missed periods and the current one."},
      {"again", weight, "`scheduled`: run the current or the previous period again."},
      {"released", weight,
       "`scheduled`: call without a claim, as for a job that cannot be listed, sometimes with `--catch-up`."},
      {"other_zone", weight,
       "`scheduled`: like `call`, but from a machine in another time zone, sometimes with `--zone`."},
      {"steady", weight,
       "`scheduled`: like `call`, but with the default time limits, and without signals or failing "
       "commands."},
      {"lock", weight, "`run`: run a command under a lock. `http`: acquire, renew and release a lock."},
      {"key", weight,
       "`run`: run a command under a key, as with `--redis-key`. `http`: write, read, list and delete a "
       "key."},
      {"add", weight, "`http`: add to a counter in a transaction."},
      {"terraform", weight, "`http`: lock and unlock a Terraform state."},
      {"while_pid", weight, "`run`: keep a detached hold while a script works, and warn or kill the script."},
      {"library", weight, "`run`: hold a lock through the C++ library."},
      {"standby", weight, "`run`: like `library`, but use other locks during the wait."},
      {"watch", weight,
       "`reader`: watch all names for up to 3s. `general`: watch a name or a prefix. `http`: follow one name "
       "over several connections."},
      {"watch_one", weight, "`reader`: watch one name for up to 3s."},
      {"acquire", weight,
       "`general`: acquire one name, several names or names of a pool. `run`: use a detached hold without "
       "renewals."},
      {"downgrade", weight, "`general`: downgrade a hold."},
      {"renew", weight, "`general`: renew a detached hold."},
      {"once", weight, "`general`, `http`: request a job, or finish a run."},
      {"list", weight, "`general`: read a page of a listing."},
      {"audit", weight, "`general`: read a page of the audit trail."},
      {"backup", weight, "`general`: read a backup."},
      {"keys", weight, "`general`: send a transaction, a range read or a watch of keys."},
      {"member", weight, "`general`: acquire members of a pool."},
      {"pool", weight, "`general`: add, remove, drain or enable members of a pool."},
      {"job", weight, "`general`: remove a scheduled job, or report a run of it."},
      {"malformed", weight, "`general`: send a request with an invalid field."},
      {"other", weight,
       "`general`: send one of the remaining queries, a harmless admin request or a session renewal."},
  });
}

}  // namespace

Type workload_type() {
  const auto names = drawn(integer(1, 10'000))
                         .examples(R"(2, {"uniform": [1, 2]})")
                         .defined_as("count", "A positive integer, or a range from which it is drawn");
  const auto clients = one_of({choice({"all"}), integer(1, kCountedClientsMax), array_of(integer(1))});
  const auto entry = object({
      {"clients", clients,
       "How many clients run this entry, or their numbers, from 1. Default: all for a program, and one for a "
       "command unless it is the only entry and `cluster.clients` is set."},
      {"command", text(),
       "The line that the clients run, such as `lockctl run deploy -- sleep 50`. `$name` is the value of the "
       "entry's key `name`."},
      {"cron", text(), "`command`: start it at the times of this crontab line. Default: start it once."},
      {"repeat", durations(), "`command`: start it again this long after each exit. Default: start it once."},
      {"offset", durations(),
       "`command`: delay of each client's first start, or of each start by `cron`. Default: up to one "
       "renewal interval, or up to 1s with `cron`."},
      {"program", choice(program_names()), "A client program that hunts for bugs, instead of `command`."},
      {"keys", names, "Number of names that the program uses, drawn once per run. Default: 4."},
      {"objects", names, "`upload`, `upload_once`: number of objects, drawn once per run. Default: 10."},
      {"of", choice({"detached", "lock", "modes", "multi", "object", "register", "status"}),
       "Use the names of another program: `lock` for those of `locks`, `object` for those of the uploads. "
       "Default: its own, or register for `reader`."},
      {"reads", choice({"linearizable", "lease", "stale", "mixed"}),
       "Read consistency. `mixed` draws one per read. Default: linearizable."},
      {"ttl", durations(), "Session TTL, 100ms to 24h, drawn per session. Default: 5s."},
      {"hold", durations(),
       "How long a lock is held, drawn each time. Default: 5ms to 400ms, or 0.5s to 3s for `upload`."},
      {"lease", durations(),
       "Lease of a detached hold, 100ms to 24h. Applies to every hold of `detached` and `http`, `acquire` "
       "and `while_pid` of `run`, every fourth acquisition of `reenter` and some holds of `tenant`. Default: "
       "300ms to 1.5s; `reenter` then uses no detached holds."},
      {"max_hold", durations(),
       "`detached`, `reenter`: maximum hold time of every second hold, 100ms to 8760h. `run`: of some holds. "
       "Default: none."},
      {"lock_delay", durations(),
       "`reenter`: lock delay of every second acquisition, at most 1h. `run`: of some holds. Default: none."},
      {"schedule", text().examples(R"("20s", "15 2 * * *")"),
       "`scheduled`: schedule of the job, as for `lockctl once --every`, in the time zone Europe/Berlin in "
       "2026. Default: 2s."},
      {"clock_error", signed_durations(),
       "`command`, `scheduled`: offset of each client's wall clock, drawn once per run. Default: 0s, or "
       "-50ms to 50ms for `scheduled`."},
      {"session", choice({"client", "round"}),
       "Whether a client keeps one session or opens one per round. Default: client, or round with `under`."},
      {"begin", duration(), "When the clients start sending requests. Default: immediately."},
      {"under", integer(1),
       "Number of the client whose session is the parent of these clients' sessions. Default: no parent."},
      {"account", text(),
       "Account in the clients' certificates. Required for `administrator` and `restrict`. Default: no "
       "certificate."},
      {"access_key", flag(),
       "Authenticate with the latest access key that `administrator` or `restrict` created for the account, "
       "instead of a certificate. Default: off."},
      {"pause", durations(), "Time between two rounds, drawn each time. Default: 1ms to 200ms."},
      {"rate", frequency(),
       "Rate at which each client starts rounds, such as 20/s. Cannot be combined with `pause`."},
      {"mix", mix_type(),
       "Relative weights of the program's operations. Operations that are not listed do not occur. Default: "
       "depends on the program."},
  });
  // The other keys of a command are its variables.
  return entry.examples(kWorkloadExamples).with(R"(
      "additionalProperties": null, "unevaluatedProperties": false,
      "anyOf": [{"required": ["command"]}, {"required": ["program"]}],
      "dependentSchemas": {"command": {"additionalProperties": true}})");
}

}  // namespace syntax

}  // namespace sim

#include "sim/scenario/check_fields.hpp"

#include <algorithm>
#include <map>
#include <utility>

namespace sim {
namespace {

constexpr const char* kLinearizable = "linearizable";

// These run unless they are skipped.
const std::map<std::string, bool Checks::*> kDefaultChecks = {
    {"each_once", &Checks::each_once},
    {"fence_monotonic_at_store", &Checks::fence_monotonic_at_store},
    {"harm_explained", &Checks::harm_explained},
    {kLinearizable, &Checks::linearizable},
    {"raft_invariants", &Checks::raft_invariants},
    {"stale_reads", &Checks::stale_reads}};
// These take a value, such as this one.
const std::map<std::string, std::string> kCheckValues = {
    {"availability_min", "0.5"}, {"converge_within", R"("15s")"}, {kLinearizable, R"("*")"}};

void read_check_name(const Field& field, Checks& checks) {
  auto known = syntax::names_in(kDefaultChecks);
  known.insert(known.end(), {"converge_within", "availability_min"});
  const auto name = field.name("check", known);
  if (kCheckValues.contains(name))
    field.fail("'" + name + "' takes a value: {\"" + name + "\": " + kCheckValues.at(name) + "}");
  checks.listed.insert(name);
}

void read_check_values(const Field& field, Checks& checks) {
  for (const auto& [key, value] : field.members()) {
    if (kDefaultChecks.contains(key) && !kCheckValues.contains(key))
      value.fail("this check takes no value: write \"" + key + "\" alone");
    checks.listed.insert(key);
  }
  field.only();
  if (const auto f = field.find(kLinearizable)) checks.patterns.push_back(f->text());
  if (const auto f = field.find("converge_within")) checks.converge_within = f->duration();
  if (const auto f = field.find("availability_min")) checks.availability_min_ppm = f->ppm();
}

void skip_check(const std::string& name, Checks& checks) {
  if (std::exchange(checks.*kDefaultChecks.at(name), false)) checks.skipped.push_back(name);
}

bool is_intruder(const Workload& entry) {
  return entry.tuning.program == "intruder";
}

// An intruder can use the session of a client that has no account, or the intruder's.
bool has_exposed_clients(const std::vector<Workload>& workload) {
  return std::ranges::any_of(workload, [&](const Workload& intruder) {
    return is_intruder(intruder) && std::ranges::any_of(workload, [&](const Workload& other) {
             return !is_intruder(other) && other.tuning.program != "idle" &&
                    (other.account.empty() || other.account == intruder.account);
           });
  });
}

// The model of the history has no eviction. The history also lacks the requests of an intruder, which must
// therefore keep away from the names of other clients.
void settle_history_checks(const Field& root, Scenario& scenario) {
  auto& checks = scenario.checks;
  const bool is_exposed = has_exposed_clients(scenario.workload);
  if (is_exposed || scenario.cluster_limits.evict_lru != 0) {
    for (const char* name : {kLinearizable, "stale_reads"}) {
      if (!checks.listed.contains(name)) skip_check(name, checks);
    }
  }
  if (!checks.linearizable && !checks.stale_reads) return;
  if (is_exposed)
    root.need("workload")
        ->fail(
            "'linearizable' and 'stale_reads' cannot check clients whose sessions the program 'intruder' may "
            "use; give each of them an account that differs from the intruder's");
  for (auto& entry : scenario.workload) entry.tuning.is_confined = is_intruder(entry);
}

}  // namespace

void read_checks(const Field& root, Scenario& scenario) {
  auto& checks = scenario.checks;
  if (const auto list = root.find("checks")) {
    for (const auto& check : list->elements())
      check.is_string() ? read_check_name(check, checks) : read_check_values(check, checks);
  }
  if (const auto list = root.find("skip")) {
    for (const auto& check : list->elements()) {
      if (check.text() == "overlap")
        check.fail(R"(to allow overlapping work, write "expect": {"overlaps": {"min": 0}})");
      const auto name = check.name("check");
      if (checks.listed.contains(name)) check.fail("'checks' lists " + name + " too; remove one of the two");
      skip_check(name, checks);
    }
  }
  settle_history_checks(root, scenario);
}

namespace syntax {

Type checks_type() {
  auto plain = names_in(kDefaultChecks);
  std::erase(plain, kLinearizable);
  const auto with_values = object({
      {kLinearizable, text(),
       "Names that some client must acquire or write. * matches any characters. All names are checked."},
      {"converge_within", duration(),
       "Time in which the clients must finish after the timeline. The servers then have the same time to "
       "converge."},
      {"availability_min", probability(),
       "Minimum share of 100ms slots in which some client gets a reply, including during faults. Slots in "
       "which no client waits for a server do not count."},
  });
  return array_of(one_of({choice(plain), with_values}));
}

Type skip_type() {
  return array_of(choice(names_in(kDefaultChecks)))
      .examples(R"(["each_once", "fence_monotonic_at_store", "harm_explained", "stale_reads"])");
}

}  // namespace syntax

}  // namespace sim

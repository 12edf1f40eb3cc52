#include "sim/campaign/results.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <ostream>
#include <set>

#include "core/base/check.hpp"
#include "core/base/hex.hpp"
#include "core/json/parse.hpp"
#include "sim/campaign/outcome_line.hpp"

namespace sim {

namespace {

using nlohmann::ordered_json;

constexpr int kVersion = 1;
// Of one file. A short line can stand for millions of seeds.
constexpr std::uint64_t kSeedsMax = 100'000'000;
constexpr std::size_t kScenariosMax = 10'000;

ordered_json ranges_of(const std::vector<std::uint64_t>& seeds) {
  auto ranges = ordered_json::array();
  for (std::size_t i = 0; i < seeds.size();) {
    auto end = i + 1;
    while (end < seeds.size() && seeds[end] == seeds[end - 1] + 1) ++end;
    ranges.push_back({seeds[i], seeds[end - 1]});
    i = end;
  }
  return ranges;
}

// Returns kSeedsMax + 1 if there are more.
std::uint64_t count_seeds(const nlohmann::json& ranges) {
  std::uint64_t count = 0;
  for (const auto& range : ranges) {
    const std::uint64_t first = range.at(0), last = range.at(1);
    if (first <= last) count = std::min(count + std::min(last - first, kSeedsMax) + 1, kSeedsMax + 1);
  }
  return count;
}

std::vector<std::uint64_t> seeds_of(const nlohmann::json& ranges) {
  std::vector<std::uint64_t> seeds;
  for (const auto& range : ranges) {
    const std::uint64_t first = range.at(0), last = range.at(1);
    for (std::uint64_t i = 0; first <= last && i <= last - first; ++i) seeds.push_back(first + i);
  }
  return seeds;
}

Coverage coverage_of(const nlohmann::json& object) {
  Coverage coverage;
  for (const auto& [counter, value] : object.items()) coverage[counter] = value.get<std::uint64_t>();
  return coverage;
}

// The digest of the text travels as the scenario's own; two of the same name must agree in it.
Scenario scenario_of(const nlohmann::json& line) {
  Scenario scenario;
  scenario.name = line.at("scenario");
  scenario.file = line.at("file");
  scenario.about = line.at("about");
  scenario.text_digest = std::stoull(line.at("text").get<std::string>(), nullptr, 16);
  scenario.seeds = seeds_of(line.at("seeds"));
  scenario.servers = line.at("machines");
  scenario.swarm = line.at("swarm");
  if (line.contains("real")) scenario.real_arguments = line.at("real").get<std::string>();
  scenario.ignores_bounds = line.value("no_expect", false);
  scenario.checks.skipped = line.value("skipped", std::vector<std::string>());
  scenario.with_option = line.value("with", Switches());
  scenario.varied = line.value("vary", std::string());
  scenario.own_seeds = line.value("own_seeds", std::uint64_t{0});
  scenario.require = coverage_of(line.at("require"));
  scenario.require_per_seed = coverage_of(line.at("require_per_seed"));
  for (const auto& name : line.value("limits", std::vector<std::string>()))
    scenario.bounds.push_back({name, {}, {}});
  if (line.contains("expect_fail")) scenario.expect_fail = line.at("expect_fail").get<std::string>();
  return scenario;
}

Results* find(std::vector<Results>& all, const std::string& name) {
  const auto at =
      std::find_if(all.begin(), all.end(), [&](const Results& r) { return r.scenario.name == name; });
  return at == all.end() ? nullptr : &*at;
}

// Nothing: it was taken; otherwise what is wrong with it. `seeds_read` counts the seeds of the file so far.
std::optional<std::string> take(const nlohmann::json& line, std::vector<Results>& all,
                                std::uint64_t& seeds_read) {
  if (line.contains("scenario")) {
    auto* known = find(all, line.at("scenario").get<std::string>());
    // A merge copies the known seeds.
    seeds_read +=
        std::max<std::uint64_t>(count_seeds(line.at("seeds")), known ? known->scenario.seeds.size() : 0);
    if (seeds_read > kSeedsMax) return "the file lists more than " + std::to_string(kSeedsMax) + " seeds";
    auto scenario = scenario_of(line);
    if (!known) {
      if (all.size() >= kScenariosMax)
        return "the results list more than " + std::to_string(kScenariosMax) + " scenarios";
      all.emplace_back().scenario = std::move(scenario);
      return std::nullopt;
    }
    if (known->scenario.text_digest != scenario.text_digest || known->scenario.swarm != scenario.swarm)
      return "cannot merge results of '" + scenario.name +
             "': the scenario file or the swarm mode differs between the runs";
    if (known->scenario.with_option != scenario.with_option)
      return "cannot merge results of '" + scenario.name + "': --with differs between the runs";
    known->scenario.ignores_bounds |= scenario.ignores_bounds;
    auto& seeds = known->scenario.seeds;
    std::vector<std::uint64_t> both;
    std::set_union(seeds.begin(), seeds.end(), scenario.seeds.begin(), scenario.seeds.end(),
                   std::back_inserter(both));
    seeds = std::move(both);
    return std::nullopt;
  }
  const std::string name = line.at(line.contains("of") ? "of" : "end");
  auto* results = find(all, name);
  if (!results) return "result for the undeclared scenario '" + name + "'";
  if (line.contains("of")) {
    (void)results->add(outcome_of(line));
    return std::nullopt;
  }
  results->load.cpu_ns += line.at("cpu_ns").get<std::uint64_t>();
  results->load.wall_ns = std::max(results->load.wall_ns, line.at("wall_ns").get<std::uint64_t>());
  if (line.contains("invalid")) results->summary.inconclusive = {line.at("invalid").get<std::string>()};
  if (line.contains("not_deterministic"))
    results->not_deterministic = line.at("not_deterministic").get<std::string>();
  return std::nullopt;
}

}  // namespace

std::vector<State> Results::add(const RunResult& outcome) {
  const auto [at, is_new] = digests.emplace(outcome.seed, outcome.digest);
  if (!is_new) {
    // A process that died or was stopped has none.
    if (at->second != 0 && outcome.digest != 0 && at->second != outcome.digest)
      not_deterministic = "seed " + std::to_string(outcome.seed) +
                          " produced different digests: " + base::hex(at->second) + " and " +
                          base::hex(outcome.digest);
    if (at->second != 0 && outcome.digest == 0 && outcome.violation)
      not_deterministic = "seed " + std::to_string(outcome.seed) +
                          " finished in one run but not in another: " + outcome.violation->what;
    return {};
  }
  summary.add(scenario, outcome);
  return growth.add(outcome.seed, outcome.states);
}

void Results::close(bool partly) {
  std::sort(summary.inconclusive.begin(), summary.inconclusive.end());
  // A scenario that runs for a budget of time lists no seeds, so none would be missed.
  if (scenario.seeds.empty() && summary.seeds == 0 && summary.inconclusive.empty())
    summary.inconclusive.emplace_back("no seed has run; increase --budget");
  if (partly) return;
  summary.close(scenario);
  std::size_t missing = 0;
  std::string which;
  for (const auto seed : scenario.seeds) {
    if (digests.contains(seed)) continue;
    if (++missing <= 5) which += (which.empty() ? " " : ", ") + std::to_string(seed);
  }
  if (missing == 0) return;
  summary.inconclusive.push_back(std::to_string(missing) + (missing == 1 ? " seed is" : " seeds are") +
                                 " missing:" + which + (missing > 5 ? ", …" : ""));
}

std::vector<std::string> Results::unchecked_limits() const {
  std::vector<std::string> names;
  for (const auto& bound : scenario.bounds) {
    if (scenario.ignores_bounds && std::ranges::count(names, bound.name) == 0) names.push_back(bound.name);
  }
  return names;
}

Verdict Results::verdict() const {
  return not_deterministic ? Verdict::not_deterministic : verdict_of(summary);
}

ResultsFile::ResultsFile(std::ostream& out) : out_(out) {
  out_ << line_of({{"raftsim_results", kVersion}, {"version", LOCKD_VERSION}}) << std::flush;
}

void ResultsFile::scenario(const Scenario& scenario) {
  auto seeds = scenario.seeds;
  std::sort(seeds.begin(), seeds.end());
  ordered_json line{{"scenario", scenario.name},
                    {"file", scenario.file},
                    {"about", scenario.about},
                    {"text", base::hex(scenario.text_digest)},
                    {"seeds", ranges_of(seeds)},
                    {"machines", scenario.machines()},
                    {"swarm", scenario.swarm},
                    {"require", scenario.require},
                    {"require_per_seed", scenario.require_per_seed}};
  if (!scenario.with_option.empty()) line["with"] = scenario.with_option;
  if (!scenario.varied.empty()) line["vary"] = scenario.varied;
  if (scenario.real_arguments) line["real"] = *scenario.real_arguments;
  if (scenario.ignores_bounds) line["no_expect"] = true;
  if (!scenario.checks.skipped.empty()) line["skipped"] = scenario.checks.skipped;
  if (scenario.own_seeds != 0) line["own_seeds"] = scenario.own_seeds;
  for (const auto& bound : scenario.bounds) line["limits"].push_back(bound.name);
  if (scenario.expect_fail) line["expect_fail"] = *scenario.expect_fail;
  out_ << line_of(line) << std::flush;
}

void ResultsFile::seed(const std::string& scenario, const RunResult& outcome,
                       const std::vector<State>& states) {
  ordered_json line{{"of", scenario}};
  line.update(to_json(outcome, states));
  out_ << line_of(line) << std::flush;
}

void ResultsFile::invalid(const Scenario& stand_in, const std::string& reason) {
  scenario(stand_in);
  out_ << line_of({{"end", stand_in.name}, {"cpu_ns", 0}, {"wall_ns", 0}, {"invalid", reason}}) << std::flush;
}

void ResultsFile::end(const Results& results) {
  ordered_json line{
      {"end", results.scenario.name}, {"cpu_ns", results.load.cpu_ns}, {"wall_ns", results.load.wall_ns}};
  if (results.not_deterministic) line["not_deterministic"] = *results.not_deterministic;
  out_ << line_of(line) << std::flush;
}

base::Status read_results(std::string_view text, const std::string& file, std::vector<Results>& all) {
  std::size_t number = 0;
  std::uint64_t seeds_read = 0;
  std::set<std::string> begun;
  while (!text.empty()) {
    const auto end = text.find('\n');
    if (end == text.npos && number > 0) break;  // whoever wrote it was stopped in the middle of a line
    const auto line = text.substr(0, end);
    text.remove_prefix(std::min(line.size() + 1, text.size()));
    const auto where = file + ":" + std::to_string(++number) + ": ";
    const auto json = bounded_json::parse(line, bounded_json::kFileValuesMax);
    if (!json) {
      const auto exceeded = bounded_json::check_limits(line, bounded_json::kFileValuesMax);
      return base::Error{where + "not a raftsim results file: " +
                         (exceeded ? exceeded->message : "expected the output of `raftsim run --report`")};
    }
    const auto& parsed = json.value();
    try {
      if (number == 1) {
        if (!parsed.is_object() || !parsed.contains("raftsim_results"))
          return base::Error{where +
                             "not a raftsim results file: expected the output of `raftsim run --report`"};
        if (parsed.at("raftsim_results") != kVersion)
          return base::Error{where + "unsupported results format; this raftsim reads format " +
                             std::to_string(kVersion)};
        continue;
      }
      if (const auto wrong = take(parsed, all, seeds_read)) return base::Error{where + *wrong};
      if (parsed.contains("scenario")) begun.insert(parsed.at("scenario").get<std::string>());
      if (parsed.contains("end")) begun.erase(parsed.at("end").get<std::string>());
    } catch (const std::exception& wrong) {
      return base::Error{where + "not a raftsim results file: " + wrong.what()};
    }
  }
  if (number == 0)
    return base::Error{file + ": the file is empty; expected the output of `raftsim run --report`"};
  for (const auto& name : begun) {
    auto& results = *find(all, name);
    results.cut_short = true;
    results.summary.inconclusive.push_back(
        file + " ends " + (results.digests.empty() ? "before its first seed" : "in the middle of the run"));
  }
  return base::Done{};
}

}  // namespace sim

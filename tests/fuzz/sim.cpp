// What raftsim reads: histories, its own and recorded ones, and scenarios.
#include <filesystem>
#include <set>

#include "core/base/bytes.hpp"
#include "sim/check/history/history_file.hpp"
#include "sim/check/read_history.hpp"
#include "sim/check/history/jepsen/edn.hpp"
#include "sim/scenario/scenario.hpp"
#include "tests/fuzz/targets.hpp"
#include "tests/sim/check/writer/history_write.hpp"

namespace fuzz {
namespace {

std::string lines_of(const check::History& history) {
  std::string lines;
  for (const auto& operation : history) lines += check::to_json(operation) + "\n";
  return lines;
}

// Returns false, which is the result of a target that refuses its input.
bool refused(const std::string& error) {
  CHECK(!error.empty() && error.find('\n') == std::string::npos);
  return false;
}

}  // namespace

bool history(std::string_view bytes) {
  const auto parsed = check::parse_json(bytes, "file");
  if (!parsed.ok()) return refused(parsed.error());
  const auto again = check::parse_json(lines_of(parsed.value()), "file");
  CHECK(again.ok() && again.value() == parsed.value());
  return true;
}

bool recorded_history(std::string_view bytes) {
  bool is_accepted = false;
  for (const auto format : {check::Format::jepsen_etcd, check::Format::edn, check::Format::jepsen_json}) {
    const auto parsed = check::parse_recording(format, bytes, "file");
    if (!parsed.ok()) {
      refused(parsed.error());
      continue;
    }
    // Values may be no UTF-8, which JSON can't tell.
    const auto again = check::parse_binary(check::to_binary(parsed->history), "file");
    CHECK(again.ok() && again.value() == parsed->history);
    CHECK(parsed->model || check::parse_json(lines_of(parsed->history), "file").ok());
    // Jepsen's format skips the lines that are no events.
    is_accepted |= !parsed->history.empty();
  }
  return is_accepted;
}

bool binary_history(std::string_view bytes) {
  std::string whole(bytes);
  base::Encoder(whole).u32_fixed(base::crc32c(bytes));
  const auto parsed = check::parse_binary(whole, "file");
  if (!parsed.ok()) return refused(parsed.error());
  const auto again =
      check::parse_binary(check::to_binary(parsed.value(), check::model_in_binary(whole)), "file");
  CHECK(again.ok() && again.value() == parsed.value());
  CHECK(check::parse_json(lines_of(parsed.value()), "file").ok());
  return true;
}

bool scenario(std::string_view bytes) {
  const auto parsed = sim::parse_scenario(bytes, "file");
  return parsed.ok() || refused(parsed.error());
}

Inputs history_samples() {
  return {
      R"({"client":3,"op":"txn","args":{"txn":[["r","a"],["w","b","2"],["add","n",1]]},"start":10,"end":20,)"
      R"("ret":{"txn":[["r","a","7"],["w","b","2"],["add","n",4]]}})"};
}

Inputs recorded_samples() {
  return {
      "{:process 0, :type :invoke, :f :txn, :value [[:r 1 nil] [:w 2 3]]}\n"
      "{:process 0, :type :ok, :f :txn, :value [[:r 1 5] [:w 2 3]]}\n"};
}

// The event is at depth 0, and its field at depth 1.
std::string nested_event(std::size_t depth) {
  return "{:process 0, :type :invoke, :f :read, :value nil, :x " + repeat("[", depth) + repeat("]", depth) +
         "}";
}

Inputs scenario_samples() {
  std::set<std::string> paths;
  for (const auto& file : std::filesystem::directory_iterator(LOCKD_SOURCE_DIR "/scenarios"))
    if (file.path().extension() == ".json") paths.insert(file.path());
  Inputs samples;
  for (const auto& path : paths) samples.push_back(read_file(path));
  return samples;
}

// No limit is stated for the bytes of a file.
constexpr std::size_t kFileBytes = 1u << 20;

const Registration kSimulatorTargets({
    {.name = "history", .run = history, .samples = history_samples, .bytes_max = kFileBytes, .cost = 2},
    {.name = "recorded_history",
     .run = recorded_history,
     .samples = recorded_samples,
     .bytes_max = kFileBytes,
     .limits = {{"depth", check::kEdnDepthMax, nested_event}},
     .cost = 2},
    {.name = "binary_history", .run = binary_history, .bytes_max = kFileBytes, .cost = 2},
    {.name = "scenario", .run = scenario, .samples = scenario_samples, .bytes_max = kFileBytes, .cost = 10},
});

}  // namespace fuzz

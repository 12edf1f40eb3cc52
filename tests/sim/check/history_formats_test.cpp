// Writes random histories of a register in every format, and compares the verdicts with a search through all
// orders that shares no code with the checker.
#include <algorithm>
#include <array>
#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include "core/base/random.hpp"
#include "sim/check/check_recording.hpp"

namespace check::formats {
namespace {

// The spellings of one value. No two rows are equal, and only EDN has the last ones.
struct Spellings {
  std::vector<std::string> edn;
  std::vector<std::string> json;
};
const Spellings kValues[] = {
    {{"nil"}, {"null"}},
    {{"0", "0N", "-0"}, {"0", "0.0", "-0"}},
    {{"4", "4N", "+4"}, {"4", "4.0", "40e-1"}},
    {{R"("4")", R"("\u0034")"}, {R"("4")", R"("\u0034")"}},
    {{R"("nil")"}, {R"("nil")"}},
    {{R"("a")"}, {R"("a")"}},
    {{R"("\"4\"")"}, {R"("\"4\"")"}},
    {{R"(":a")"}, {R"(":a")"}},
    {{"4.0", "4.00", "0.4e1"}, {}},
    {{":a"}, {}},
    {{"a"}, {}},
    {{"4M"}, {}},
};
constexpr std::size_t kJsonValues = 8;

enum class Kind : std::uint8_t { read, write, cas };
enum class Result : std::uint8_t { ok, refused, failed, unknown };

struct Request {
  Kind kind = Kind::read;
  Result result = Result::ok;
  std::size_t value = 0;  // that is read or written
  std::size_t from = 0;
  std::int64_t start = 0;
  std::int64_t end = 0;
};
using Requests = std::vector<Request>;  // Each has a process of its own.

bool has_returned(const Request& one) {
  return one.result == Result::ok || one.result == Result::refused;
}

bool is_orderable(const Requests& rest, std::size_t value) {
  if (std::ranges::none_of(rest, has_returned)) return true;
  for (auto next = rest.begin(); next != rest.end(); ++next) {
    const auto precedes = [&](const Request& one) { return has_returned(one) && one.end < next->start; };
    if (next->result == Result::failed || std::ranges::any_of(rest, precedes)) continue;
    const bool is_refused = next->result == Result::refused;
    if (next->kind == Kind::read && next->value != value) continue;
    if (next->kind == Kind::cas && (next->from == value) == is_refused) continue;
    Requests others(rest.begin(), next);
    others.insert(others.end(), next + 1, rest.end());
    if (is_orderable(others, is_refused ? value : next->value)) return true;
  }
  return false;
}

Requests random_requests(base::Random& random, std::size_t values) {
  const std::array<std::size_t, 3> used = {random.below(values), random.below(values), random.below(values)};
  Requests all;
  std::size_t current = 0;
  for (std::int64_t i = 0, size = random.between(2, 6); i < size; ++i) {
    Request one{static_cast<Kind>(random.below(3)), Result::ok, used[random.below(3)], used[random.below(3)]};
    if (one.kind == Kind::read && random.below(3) != 0) one.value = current;
    if (one.kind == Kind::cas && (one.from != current) == (random.below(6) != 0))
      one.result = Result::refused;
    if (i > 0 && random.below(5) == 0) one.result = random.below(2) == 0 ? Result::failed : Result::unknown;
    if (one.kind != Kind::read && one.result == Result::ok) current = one.value;
    one.start = (10 + 4 * i - random.between(1, 5)) * 16 + i;
    one.end = (10 + 4 * i + random.between(1, 5)) * 16 + 8 + i;
    all.push_back(one);
  }
  return all;
}

class Writer {
 public:
  Writer(base::Random& random, Format format) : random_(random), format_(format) {}

  std::vector<std::string> lines(const Requests& requests) {
    std::map<std::int64_t, std::string> by_time;
    for (std::size_t i = 0; i < requests.size(); ++i) {
      const Request& one = requests[i];
      if (format_ == Format::json) {
        if (one.result != Result::failed) by_time[one.start] = operation(i, one);
        continue;
      }
      const char* type = has_returned(one) ? "ok" : one.result == Result::failed ? "fail" : "info";
      by_time[one.start] =
          event(i, "invoke", one, one.kind == Kind::read ? spell(0) : argument(one), one.start);
      by_time[one.end] =
          event(i, type, one, one.result == Result::refused ? "false" : argument(one), one.end);
    }
    std::vector<std::string> all;
    all.reserve(by_time.size());
    for (auto& [time, line] : by_time) all.push_back(std::move(line));
    return all;
  }

 private:
  static std::string function(const Request& one) {
    return std::array{"read", "write", "cas"}[static_cast<std::size_t>(one.kind)];
  }
  std::string spell(std::size_t value) {
    const auto& all =
        format_ == Format::edn || format_ == Format::jepsen_etcd ? kValues[value].edn : kValues[value].json;
    // The JSON of lockd has no fractions.
    return all[format_ == Format::json ? 0 : random_.below(all.size())];
  }
  std::string argument(const Request& one) {
    if (one.kind != Kind::cas) return spell(one.value);
    const auto from = spell(one.from);
    return "[" + from + ", " + spell(one.value) + "]";
  }

  std::string event(std::size_t number, const std::string& type, const Request& one, const std::string& value,
                    std::int64_t at) const {
    const auto process = std::to_string(number), time = std::to_string(at), f = function(one);
    if (format_ == Format::jepsen_etcd) return process + "\t:" + type + "\t:" + f + "\t" + value;
    if (format_ == Format::edn)
      return "{:process " + process + " :type :" + type + " :f :" + f + " :time " + time + " :value " +
             value + "}";
    return R"({"process": )" + process + R"(, "type": ")" + type + R"(", "f": ")" + f + R"(", "time": )" +
           time + R"(, "value": )" + value + "}";
  }

  std::string operation(std::size_t client, const Request& one) {
    const auto value = R"("value": )" + spell(one.value);
    const auto swap = R"("from": )" + spell(one.from) + R"(, "to": )" + spell(one.value);
    const auto swapped = std::string(R"("swapped": )") + (one.result == Result::ok ? "true" : "false");
    const auto pick = [&](const std::array<std::string, 3>& by_kind) {
      return "{" + by_kind[static_cast<std::size_t>(one.kind)] + "}";
    };
    return R"({"client": )" + std::to_string(client) + R"(, "key": "", "op": ")" + function(one) +
           R"(", "args": )" + pick({"", value, swap}) + R"(, "start": )" + std::to_string(one.start) +
           R"(, "end": )" +
           (has_returned(one) ? std::to_string(one.end) + R"(, "ret": )" + pick({value, "", swapped})
                              : "null") +
           "}";
  }

  base::Random& random_;
  Format format_;
};

std::string joined(const std::vector<std::string>& lines) {
  std::string text;
  for (const auto& line : lines) text += line + "\n";
  return text;
}

// Returns nullopt if the text is refused.
std::optional<Answer> answer_of(Format format, const std::string& text, const ReadOptions& options = {}) {
  const auto recording = parse_recording(format, text, "file", options);
  const auto report = recording.ok() ? check_recording(recording.value()) : recording.failure();
  return report.ok() ? std::optional(report->answer) : std::nullopt;
}

std::vector<Format> formats_for(std::size_t values) {
  if (values > kJsonValues) return {Format::edn, Format::jepsen_etcd};
  return {Format::edn, Format::jepsen_etcd, Format::jepsen_json, Format::json};
}

constexpr int kHistoriesPerSeed = 30;

RC_GTEST_PROP(HistoryFormats, AllGiveTheVerdictOfBruteForce, (std::uint64_t seed)) {
  base::Random random(seed, "formats");
  const ReadOptions literal{.model = Model::register_nil,
                            .decisions = {.rejected = {Assumption::nil_is_any}}};
  for (int i = 0; i < kHistoriesPerSeed; ++i) {
    const auto values = i % 2 == 0 ? kJsonValues : std::size(kValues);
    const auto requests = random_requests(random, values);
    const auto expected = is_orderable(requests, 0) ? Answer::pass : Answer::violation;
    for (const auto format : formats_for(values)) {
      const auto text = joined(Writer(random, format).lines(requests));
      RC_LOG(text + "\n");
      RC_ASSERT(answer_of(format, text, literal) == expected);
      const auto binary = to_binary(parse_history(format, text, "file").value());
      RC_ASSERT(answer_of(Format::binary, binary, literal) == expected);
      // Without options, only a violation may become inconclusive.
      const auto answer = answer_of(format, text);
      RC_ASSERT(answer == expected || (expected == Answer::violation && answer == Answer::undecided));
    }
  }
}

// No kind of damage removes an event or changes a value.
std::string damaged(std::vector<std::string> lines, Format format, base::Random& random) {
  auto& line = lines[random.below(lines.size())];
  const auto kind = random.below(7);
  if (kind == 0) line.insert(0, 1 + random.below(3), '\0');
  if (kind == 1) line += '\0';
  if (kind == 2) line.insert(0, "\x1b[0m");
  if (kind == 3 && format != Format::jepsen_etcd) {
    // The times remain, as when the files of several clients are concatenated.
    const auto process = [](const std::string& one) { return one[one.find_first_of("0123456789")]; };
    const auto first = process(line);
    std::ranges::stable_partition(lines, [&](const std::string& one) { return process(one) == first; });
  }
  if (kind == 4 && line.ends_with('}'))
    line.insert(1, format == Format::edn ? ":value nil " : R"("value": null, )");
  auto text = joined(lines);
  const auto line_end = text.find('\n', random.below(text.size()));
  if (kind == 5) text[line_end] = std::array{' ', '\r', '\0'}[random.below(3)];
  if (kind == 6) text.insert(line_end + 1, format == Format::jepsen_etcd ? "a message\n" : "]\n");
  return text;
}

RC_GTEST_PROP(HistoryFormats, NeverPassADamagedViolation, (std::uint64_t seed)) {
  base::Random random(seed, "damage");
  for (int violations = 0; violations < kHistoriesPerSeed;) {
    const auto requests = random_requests(random, kJsonValues);
    if (is_orderable(requests, 0)) continue;
    ++violations;
    for (const auto format : formats_for(kJsonValues)) {
      const auto text = damaged(Writer(random, format).lines(requests), format, random);
      RC_LOG(text + "\n");
      RC_ASSERT(answer_of(format, text) != Answer::pass);
    }
  }
}

}  // namespace
}  // namespace check::formats

#include "sim/scenario/json_fields.hpp"

#include <algorithm>
#include <functional>
#include <map>

#include "core/base/check.hpp"
#include "core/base/duration.hpp"
#include "core/base/edit_distance.hpp"
#include "core/base/parse_integer.hpp"

namespace sim {

namespace {

// Of a key in a path, which every value below it copies, and of a word that is compared with each known name.
constexpr std::size_t kShownKeyBytesMax = 100;

// "0.002" is 2000, without a detour through fractions that have no exact form.
std::optional<std::uint32_t> millionths(std::string_view text) {
  if (text.starts_with('-')) return std::nullopt;  // "-0" has no sign that an integer keeps
  const auto point = text.find('.');
  const auto whole = text.substr(0, point);
  std::string digits(point == std::string_view::npos ? std::string_view() : text.substr(point + 1));
  if (digits.size() > 6 || (point != std::string_view::npos && digits.empty())) return std::nullopt;
  digits.append(6 - digits.size(), '0');
  const auto w = base::parse_integer<std::int64_t>(whole);
  const auto f = base::parse_integer<std::int64_t>(digits);
  if (!w || !f || *w < 0 || *f < 0 || *w * 1'000'000 + *f > 1'000'000) return std::nullopt;
  return static_cast<std::uint32_t>(*w * 1'000'000 + *f);
}

// How a key that is missing, or an object, is written.
std::string example_of(std::string_view key) {
  static const std::map<std::string, std::string, std::less<>> kExamples = {
      {"by", R"("1s")"},
      {"change", R"("replace")"},
      {"checks", R"([{"converge_within": "15s"}])"},
      {"count", "40"},
      {"dist", R"("lognormal")"},
      {"do", R"("crash")"},
      {"event", R"("leader_elected")"},
      {"fail", R"("linearizable")"},
      {"first", "1"},
      {"from", R"("server:1")"},
      {"how", R"("slow")"},
      {"links", R"([["server:1", "server:2"]])"},
      {"mix", R"({"try": 1})"},
      {"name", R"("nightly")"},
      {"p50", R"("1ms")"},
      {"p99", R"("20ms")"},
      {"probability", "0.2"},
      {"program", R"("locks")"},
      {"raftsim", "1"},
      {"random", R"({"rate": "6/m"})"},
      {"rate", R"("20/m")"},
      {"seeds", R"({"first": 1, "count": 40} or [3, 17])"},
      {"select", R"("leader")"},
      {"shape", R"("isolate")"},
      {"skip", R"(["harm_explained"])"},
      {"timeline", R"([{"at": "5s", "do": "crash", "select": "leader", "for": "10s"}])"},
      {"to", R"("any")"},
      {"uniform", "[1, 2]"},
      {"when", R"({"event": "leader_elected"})"},
      {"workload", R"([{"command": "lockctl run job -- sleep 30"}])"},
      {"zones", R"({"a": [1, "client:2"]})"}};
  const auto known = kExamples.find(key);
  return known == kExamples.end() ? "" : known->second;
}

// "server 2", "server2" and "s2" for server:2; nothing: it names no machine.
std::optional<std::string> machine_meant(std::string_view written) {
  const auto digits = written.find_first_of("0123456789");
  if (digits == written.npos || written.find_first_not_of("0123456789", digits) != written.npos)
    return std::nullopt;
  const auto word = written.substr(0, written.find_last_not_of(" _-.", digits - 1) + 1);
  const auto number = std::string(written.substr(digits));
  if (word == "s" || word == "server" || word == "node") return "server:" + number;
  if (word == "c" || word == "client") return "client:" + number;
  return std::nullopt;
}

// Returns advice for a key or an action that is the word of another tool for one of ours, or an empty text.
std::string synonym_advice(std::string_view written, const std::vector<std::string>& known, bool is_key) {
  struct Synonym {
    const char* written;
    const char* ours;
    const char* place;
  };
  static constexpr Synonym kSynonyms[] = {{"nodes", "select", ""},
                                          {"nodes", "servers", "cluster"},
                                          {"replicas", "servers", "cluster"},
                                          {"servers", "select", ""},
                                          {"servers", "servers", "cluster"},
                                          {"clients", "clients", "cluster"},
                                          {"lease", "ttl", "workload"},
                                          {"faults", "timeline", ""},
                                          {"nemesis", "timeline", ""},
                                          {"events", "timeline", ""},
                                          {"steps", "timeline", ""},
                                          {"duration", "for", ""},
                                          {"duration", "sim", "limits"},
                                          {"until", "for", ""},
                                          {"time", "at", ""},
                                          {"start", "at", ""},
                                          {"after", "at", ""},
                                          {"action", "do", ""},
                                          {"type", "do", ""},
                                          {"kind", "do", ""},
                                          {"fault", "do", ""},
                                          {"target", "select", ""},
                                          {"targets", "select", ""},
                                          {"node", "select", ""},
                                          {"server", "select", ""},
                                          {"client", "select", ""},
                                          {"who", "select", ""},
                                          {"groups", "sides", ""},
                                          {"between", "sides", ""},
                                          {"partitions", "sides", ""},
                                          {"skew", "by", ""},
                                          {"skew", "offset", "clock"},
                                          {"clock_skew", "offset", "clock"},
                                          {"clocks", "clock", ""},
                                          {"drift", "drift_ppm", ""},
                                          {"offset", "by", ""},
                                          {"amount", "by", ""},
                                          {"latency", "by", ""},
                                          {"latency", "latency", "network"},
                                          {"delay", "by", ""},
                                          {"loss", "probability", ""},
                                          {"percent", "probability", ""},
                                          {"run", "command", ""},
                                          {"cmd", "command", ""},
                                          {"script", "command", ""},
                                          {"command", "command", "workload"},
                                          {"count", "clients", ""},
                                          {"seed", "seeds", ""},
                                          {"assert", "expect", ""},
                                          {"version", "raftsim", ""},
                                          // Actions.
                                          {"kill", "crash", ""},
                                          {"stop", "crash", ""},
                                          {"start", "restart", ""},
                                          {"freeze", "pause", ""},
                                          {"resume", "heal", ""},
                                          {"isolate", "partition", ""},
                                          {"split", "partition", ""},
                                          {"disconnect", "partition", ""},
                                          {"skew", "clock_jump", ""},
                                          {"clock_skew", "clock_jump", ""},
                                          {"skew_clock", "clock_jump", ""},
                                          {"clock", "clock_jump", ""},
                                          {"latency", "delay", ""},
                                          {"slow", "delay", ""},
                                          {"drop", "loss", ""},
                                          {"packet_loss", "loss", ""}};
  std::string elsewhere;
  for (const auto& synonym : kSynonyms) {
    if (written != synonym.written) continue;
    const auto advice = ", did you mean '" + std::string(synonym.ours) + "'";
    if (std::ranges::count(known, synonym.ours) > 0) return advice + "?";
    if (is_key && *synonym.place != '\0') elsewhere = advice + " in '" + synonym.place + "'?";
  }
  return elsewhere;
}

}  // namespace

void Reading::fail(std::size_t offset, const std::string& path, const std::string& what) {
  auto line = (path.empty() ? "" : path + ": ") + what;
  std::ranges::replace_if(
      line, [](unsigned char c) { return c < 0x20; }, ' ');
  throw Failed{{file_ + ":" + line_and_column(text_, offset) + ": " + line}};
}

std::string suggestion(std::string_view written, const std::vector<std::string>& known) {
  written = written.substr(0, kShownKeyBytesMax);
  const auto machine = machine_meant(written);
  if (machine && std::ranges::find(known, machine->substr(0, 7) + "N") != known.end())
    return ", did you mean '" + *machine + "'?";
  for (const auto& name : known) {
    if (!written.empty() && name.starts_with(std::string(written) + ":"))
      return ", did you mean '" + name + "'?";
  }
  std::string lower(written);
  std::ranges::transform(lower, lower.begin(),
                         [](char c) { return c >= 'A' && c <= 'Z' ? c - 'A' + 'a' : c; });
  const std::string* best = nullptr;
  std::size_t least = (written.size() + 1) / 3;
  for (const auto& name : known) {
    const auto d = std::min(base::edit_distance(written, name), base::edit_distance(lower, name));
    if (d <= least && (!best || d < least)) {
      least = d;
      best = &name;
    }
  }
  if (best) return ", did you mean '" + *best + "'?";
  std::string all = "; expected one of: ";
  for (const auto& name : known) all += (&name == &known.front() ? "" : ", ") + name;
  return all;
}

std::string Field::shown() const {
  if (const auto* number = base::get_if<Json::Number>(&json_->value)) return number->text;
  if (const auto* text = base::get_if<std::string>(&json_->value)) return "\"" + *text + "\"";
  return json_->kind();
}

std::string Field::text() const {
  if (const auto* text = base::get_if<std::string>(&json_->value)) return *text;
  fail("expected a string in double quotes, not " + shown());
  return {};
}

std::int64_t Field::integer() const {
  const auto range = type_.range();
  CHECK(range.has_value());
  return integer(range->least, range->greatest);
}

std::int64_t Field::integer(std::int64_t least, std::int64_t greatest) const {
  const auto* number = base::get_if<Json::Number>(&json_->value);
  const auto value = number ? base::parse_integer<std::int64_t>(number->text) : std::nullopt;
  if (value && *value >= least && *value <= greatest) return *value;
  const auto range = std::to_string(least) + " to " + std::to_string(greatest);
  fail("expected an integer from " + range + ", not " + shown());
  return least;
}

std::uint32_t Field::ppm() const {
  const auto* number = base::get_if<Json::Number>(&json_->value);
  const auto value = number ? millionths(number->text) : std::nullopt;
  if (value) return *value;
  fail("expected a probability from 0 to 1 with at most six decimals, such as 0.002, not " + shown());
  return 0;
}

bool Field::truth() const {
  const auto* truth = base::get_if<bool>(&json_->value);
  if (!truth) fail("expected true or false");
  return truth && *truth;
}

void Field::only_true() const {
  const auto* truth = base::get_if<bool>(&json_->value);
  if (!truth || !*truth) fail("expected true; omit the key to turn it off");
}

Duration Field::interval() const {
  const auto written = is_string() ? text() : "";
  const auto slash = written.find('/');
  const auto times = base::parse_integer<std::int64_t>(std::string_view(written).substr(0, slash));
  auto unit = slash == std::string::npos ? std::string() : written.substr(slash + 1);
  // 20/m is 20 in 1m.
  if (!unit.empty() && (unit[0] < '0' || unit[0] > '9')) unit.insert(0, 1, '1');
  const auto per = base::parse_duration(unit, false);
  if (times && *times > 0 && *times <= 1'000'000 && per.ok()) return per.value() / *times;
  fail("expected a rate such as \"20/m\" or \"5000/s\", not " + shown());
  return std::chrono::seconds(1);
}

Duration Field::duration(bool may_be_negative) const {
  const auto written = is_string() ? text() : "";
  const bool negative = may_be_negative && written.size() > 1 && (written[0] == '-' || written[0] == '+');
  const auto value = base::parse_duration(negative ? written.substr(1) : written, false);
  if (value.ok()) return negative && written[0] == '-' ? -value.value() : value.value();
  fail(std::string("expected a duration such as 5s or 1m30s") + (is_string() ? "" : ", in double quotes") +
       ", not " + shown());
  return Duration(0);
}

template <class Read>
Distribution Field::distribution(Read read, bool logarithmic) const {
  if (!is_object()) return Distribution(read(*this));
  if (const auto uniform = find("uniform")) {
    only({"uniform"});
    const auto ends = uniform->elements();
    if (ends.size() != 2) return uniform->fail("expected [lowest, highest]"), Distribution();
    const auto low = read(ends[0]);
    const auto high = read(ends[1]);
    if (low > high) return uniform->fail("the lower limit must come first"), Distribution();
    return Distribution::uniform(low, high);
  }
  only();
  if (!logarithmic) return (void)need("uniform"), Distribution();
  const auto dist = need("dist");
  const auto p50 = need("p50");
  const auto p99 = need("p99");
  if (!dist || !p50 || !p99) return Distribution();
  (void)dist->name("distribution");
  const auto median = read(*p50);
  const auto high = read(*p99);
  if (median > 0 && median <= high && high / 1000 < median) return Distribution::lognormal(median, high);
  p99->fail("expected 0 < p50 <= p99 <= 1000 * p50");
  return Distribution();
}

Distribution Field::durations(bool may_be_negative) const {
  if (!is_object() && !is_string())
    return fail("expected a duration such as 5s, in double quotes, or {\"uniform\": [\"1s\", \"2s\"]}, not " +
                shown()),
           Distribution();
  return distribution(
      [&](const Field& f) { return static_cast<std::int64_t>(f.duration(may_be_negative).count()); }, true);
}

Distribution Field::rates() const {
  return distribution([](const Field& f) { return static_cast<std::int64_t>(f.ppm()); }, false);
}

Distribution Field::integers() const {
  return distribution([](const Field& f) { return f.integer(); }, false);
}

std::string Field::name(const char* what, const std::vector<std::string>& known) const {
  const auto written = text();
  if (!is_string() || std::find(known.begin(), known.end(), written) != known.end()) return written;
  const auto advice = synonym_advice(written, known, /*is_key=*/false);
  fail(std::string("unknown ") + what + " '" + written + "'" +
       (advice.empty() ? suggestion(written, known) : advice));
  return written;
}

std::vector<Field> Field::elements() const {
  std::vector<Field> fields;
  const auto* array = base::get_if<Json::Array>(&json_->value);
  if (!array) return fail("expected an array, not " + shown()), fields;
  const auto type = type_.element();
  for (std::size_t i = 0; i < array->size(); ++i) {
    fields.emplace_back(*reading_, (*array)[i], path_ + "[" + std::to_string(i) + "]", type);
  }
  return fields;
}

const Json::Object* Field::object() const {
  const auto* object = base::get_if<Json::Object>(&json_->value);
  if (object) return object;
  const auto example = example_of(std::string_view(path_).substr(path_.rfind('.') + 1));
  fail("expected " + (example.empty() ? "an object" : "an object such as " + example) + ", not " + shown());
  return nullptr;
}

void Field::only(const std::vector<std::string>& known, const std::vector<std::string>& later) const {
  const auto* members = object();
  if (!members) return;
  for (const auto& member : *members) {
    const auto twice =
        std::count_if(members->begin(), members->end(), [&](const auto& m) { return m.key == member.key; });
    if (twice > 1) reading_->fail(member.offset, path_of(member.key), "duplicate key");
    if (std::find(known.begin(), known.end(), member.key) != known.end()) continue;
    const bool comes = std::find(later.begin(), later.end(), member.key) != later.end();
    if (comes) reading_->fail(member.offset, path_of(member.key), "not supported by this version");
    const auto advice = synonym_advice(member.key, known, /*is_key=*/true);
    reading_->fail(member.offset, path_of(member.key),
                   "unknown key" + (advice.empty() ? suggestion(member.key, known) : advice));
  }
}

std::optional<Field> Field::find(std::string_view key) const {
  const auto* members = object();
  if (!members) return std::nullopt;
  for (const auto& member : *members) {
    if (member.key == key) return Field(*reading_, member.value, path_of(key), type_.member(key));
  }
  return std::nullopt;
}

std::optional<Field> Field::need(std::string_view key) const {
  auto field = find(key);
  if (field || !is_object()) return field;
  const auto example = example_of(key);
  const auto name = std::string(key);
  fail("'" + name + "' is missing" + (example.empty() ? "" : "; example: \"" + name + "\": " + example));
  return field;
}

std::vector<std::pair<std::string, Field>> Field::members() const {
  std::vector<std::pair<std::string, Field>> fields;
  const auto* all = object();
  if (!all) return fields;
  for (const auto& member : *all)
    fields.emplace_back(member.key,
                        Field(*reading_, member.value, path_of(member.key.substr(0, kShownKeyBytesMax)),
                              type_.member(member.key)));
  return fields;
}

}  // namespace sim

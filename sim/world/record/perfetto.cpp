#include "sim/world/record/perfetto.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <ostream>

namespace sim {

namespace {

nlohmann::json bar_fields(const std::string& kind, std::uint64_t id, const std::string& what) {
  return {{"tid", 0}, {"cat", kind}, {"id", id}, {"name", what}};
}

}  // namespace

Perfetto::Perfetto(std::ostream& out, std::uint64_t bytes_max) : out_(out), bytes_left_(bytes_max) {
  out_ << "{\"displayTimeUnit\": \"ms\", \"traceEvents\": [";
}

Perfetto::~Perfetto() {
  if (!closed_) out_ << "\n]}\n";
}

void Perfetto::event(char phase, Time now, std::uint32_t group, nlohmann::json fields, bool closes) {
  if (cut_short_ && !closes) return;
  fields["ph"] = std::string(1, phase);
  fields["pid"] = group;
  // The time is in microseconds, with three decimals.
  const auto time =
      std::to_string(now.count() / 1000) + "." + std::to_string(1000 + now.count() % 1000).substr(1);
  const auto rest = fields.dump(-1, ' ', true, nlohmann::json::error_handler_t::replace).substr(1);
  const auto text = (first_ ? "\n{\"ts\":" : ",\n{\"ts\":") + time + "," + rest;
  if (text.size() > bytes_left_ && !closes) {
    cut_short_ = true;
    return;
  }
  bytes_left_ -= std::min<std::uint64_t>(bytes_left_, text.size());
  first_ = false;
  out_ << text;
}

void Perfetto::name_group(std::uint32_t group, const std::string& name) {
  event('M', Time(0), group, {{"tid", 0}, {"name", "process_name"}, {"args", {{"name", name}}}});
  event('M', Time(0), group, {{"tid", 0}, {"name", "process_sort_index"}, {"args", {{"sort_index", group}}}});
}

void Perfetto::name_row(std::uint32_t group, std::uint32_t row, const std::string& name) {
  event('M', Time(0), group, {{"tid", row}, {"name", "thread_name"}, {"args", {{"name", name}}}});
}

void Perfetto::show(Time now, std::uint32_t group, std::uint32_t row, const std::string& what) {
  auto& shown = shown_[{group, row}];
  if (shown == what) return;
  if (!shown.empty()) event('E', now, group, {{"tid", row}}, true);
  shown.clear();
  if (what.empty() || cut_short_) return;
  event('B', now, group, {{"tid", row}, {"name", what}});
  if (!cut_short_) shown = what;
}

void Perfetto::begin(Time now, std::uint32_t group, const char* kind, std::uint64_t id,
                     const std::string& what) {
  event('b', now, group, bar_fields(kind, id, what));
  if (!cut_short_) open_[{kind, id}] = {group, what};
}

void Perfetto::end(Time now, std::uint32_t group, const char* kind, std::uint64_t id) {
  const auto node = open_.extract({kind, id});
  if (node) event('e', now, group, bar_fields(kind, id, node.mapped().second), true);
}

void Perfetto::mark(Time now, std::uint32_t group, std::uint32_t row, const std::string& what) {
  const char* scope = group == 0 ? "g" : "t";
  event('i', now, group, {{"tid", row}, {"s", scope}, {"name", what}}, true);
}

void Perfetto::level(Time now, std::uint32_t group, const char* name, std::uint64_t value) {
  event('C', now, group, {{"tid", 0}, {"name", name}, {"args", {{"value", value}}}});
}

void Perfetto::close(Time now) {
  for (auto& [row, shown] : shown_) {
    if (!shown.empty()) event('E', now, row.first, {{"tid", row.second}}, true);
  }
  for (const auto& [key, open] : open_)
    event('e', now, open.first, bar_fields(key.first, key.second, open.second), true);
  if (cut_short_)
    event('i', now, 0, {{"tid", 0}, {"s", "g"}, {"name", "trace truncated: size limit reached"}}, true);
  out_ << "\n]}\n";
  closed_ = true;
}

}  // namespace sim

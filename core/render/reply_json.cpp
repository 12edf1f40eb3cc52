#include "core/render/reply_json.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "core/api/job_health.hpp"
#include "core/base/hex.hpp"
#include "core/base/utf8.hpp"
#include "core/render/field_json.hpp"

namespace render {

using nlohmann::json;

// Values are arbitrary bytes, so invalid UTF-8 is replaced and never causes an exception.
//
// The library leaves DEL, the C1 controls and the bidirectional controls unescaped, and a terminal interprets
// some of them: U+009B begins a control sequence.
std::string json_line(const json& value) {
  const auto text = value.dump(-1, ' ', false, json::error_handler_t::replace);
  if (std::ranges::all_of(text, [](char c) { return c >= ' ' && c <= '~'; })) return text + "\n";
  std::string out;
  for (std::string_view rest = text; !rest.empty();) {
    const auto point = base::first_code_point(rest);
    const auto character = rest.substr(0, point.bytes == 0 ? 1 : point.bytes);
    if (base::is_control(point.value) || base::is_layout_control(point.value)) {
      out += "\\u" + base::hex(point.value).substr(12);
    } else {
      out += character;
    }
    rest.remove_prefix(character.size());
  }
  return out + "\n";
}

json json_of(const lock::Holder& holder) {
  json out = json_of_fields(holder, {{"slot", Show::unless_default},
                                     {"by", Show::unless_default, "account"},
                                     {"kept_for", Show::unless_default},
                                     {"owner", Show::unless_default},
                                     {"marked_entries", Show::unless_default}});
  if (lock::is_endless(holder.left)) out["left_ms"] = nullptr;
  return out;
}

json json_of(const lock::Waiter& waiter) {
  return json_of_fields(waiter, {{"with", Show::unless_default}});
}

static void add_period(json& out, const lock::Period& period) {
  out["schedule"] = period.schedule;
  out["period_begins_ms"] = period.begins;
  out["period_ends_ms"] = period.ends;
}

json json_of(const lock::OnceView& once) {
  json out = json_of_fields(once, {{"period", Show::never}, {"begun", Show::never}});
  out["on_fail"] = once.on_fail == lock::OnFail::next ? "next" : "replay";
  if (once.period) add_period(out, *once.period);
  return out;
}

json json_of(const lock::Record& record) {
  return json_of_fields(record, {{"revision", Show::always, "index"}, {"warning", Show::unless_default}});
}

json json_of(const lock::JobRun& run) {
  json out = json_of_fields(run, {{"period_begins", Show::always, "period_begins_ms"},
                                  {"period_ends", Show::always, "period_ends_ms"},
                                  {"started", Show::always, "started_ms"},
                                  {"is_rerun", Show::always, "rerun"},
                                  {"reason", Show::never},
                                  {"error_output", Show::unless_default, "stderr"},
                                  {"warning", Show::unless_default}});
  if (run.reason) out["reason"] = run.reason == lock::StopReason::overlong ? "overlong" : "not_started";
  return out;
}

static json json_of(const lock::PeriodEntry& entry) {
  static constexpr const char* kStates[] = {"open", "running", "done",   "failed",
                                            "lost", "skipped", "skipped"};
  json out{{"period_begins_ms", entry.begins},
           {"period_ends_ms", entry.ends},
           {"state", kStates[static_cast<std::size_t>(entry.state) - 1]},
           {"attempts", entry.attempts}};
  if (entry.is_skipped()) out["reason"] = entry.state == lock::PeriodState::paused ? "paused" : "overlap";
  return out;
}

json json_of(const lock::Job& job) {
  json out = json_of_fields(job, {{"period", Show::never},
                                  {"last_success", Show::always, "last_success_ms"},
                                  {"periods", Show::never},
                                  {"clock", Show::never},
                                  {"options", Show::never},
                                  {"pause", Show::never},
                                  {"resumes", Show::never},
                                  {"overdue", Show::never},
                                  {"former", Show::never},
                                  {"in_use_until", Show::never},
                                  {"refused_until", Show::never}});
  add_period(out, job.period);
  if (job.periods) {
    json& periods = out["periods"] = json::array();
    for (const auto& entry : job.periods->entries) periods.push_back(json_of(entry));
  }
  if (job.options && job.options->grace) out["grace_ms"] = job.options->grace->count();
  if (job.options && job.options->max_hold) out["max_hold_ms"] = job.options->max_hold->count();
  if (job.options && job.options->retry_delay > lock::Millis(0))
    out["retry_delay_ms"] = job.options->retry_delay.count();
  return out;
}

void add_job_health(json& row, const lock::Job& job, std::int64_t now) {
  const auto health = lock::health_of(job, now);
  row["health"] = health.name();
  row["due_ms"] = health.due;
  row["late_ms"] = health.late ? json(health.late->count()) : json();
  if (!health.failed_periods.empty()) row["failed_periods_ms"] = health.failed_periods;
  if (health.refuses_callers) row["refuses_former_schedule"] = true;
  row["pause"] = health.is_paused ? json_of_fields(*job.pause, {{"until", Show::always, "until_ms"},
                                                                {"by", Show::unless_default, "account"}})
                                  : json();
}

json json_of(const lock::NameView& view, const std::string& shown_name) {
  json out = json_of_fields(view, {{"ahead", Show::never},
                                   {"line", Show::unless_default},
                                   {"blocks", Show::unless_default},
                                   {"grace_period", Show::unless_default},
                                   {"job", Show::unless_default},
                                   {"member", Show::unless_default},
                                   {"pool_waiters", Show::unless_default},
                                   {"pool_line", Show::unless_default},
                                   {"pool", Show::unless_default}});
  out["name"] = shown_name;
  out["holder"] = view.holders.empty() ? json() : out["holders"].front();
  return out;
}

json json_of(const lock::Change& change, const std::string& shown_name) {
  json out = json_of_fields(
      change,
      {{"token", Show::null_if_default}, {"revision", Show::null_if_default}, {"events", Show::never}});
  out["name"] = shown_name;
  if (!change.note().empty()) out["note"] = change.note();
  return out;
}

json json_of(const lock::Health& health) {
  json out = json_of_fields(health, {{"other_groups", Show::never},
                                     {"unused", Show::never},
                                     {"empty", Show::never},
                                     {"voters", Show::never},
                                     {"changing", Show::never},
                                     {"process", Show::never},
                                     {"wall_time_us", Show::never},
                                     {"consoles", Show::never},
                                     {"lossy_links", Show::never},
                                     {"state", Show::never}});
  const auto& state = health.state;
  out["service"] = state ? json(lock::name_of(state->service())) : json();
  out["cause"] = state ? json(lock::name_of(state->cause)) : json();
  out["reason"] = state ? state->reason : std::string();
  if (health.empty) out.update({{"caught_up", false}, {"waiting_for", health.empty->waits_for}});
  // A cluster id uses all 64 bits, which is more than many JSON readers preserve.
  out["cluster"] = std::to_string(health.cluster);
  out["cluster_hex"] = base::hex(health.cluster);
  return out;
}

std::uint64_t lag_of(const lock::Members& members, const lock::MemberView& member) {
  return members.commit > member.match ? members.commit - member.match : 0;
}

json json_of(const lock::Members& members, const lock::MemberView& member) {
  json out = json_of_fields(member, {{"newest", Show::always, "newest_level"}, {"is_unheard", Show::never}});
  out.update(json_of_fields(members, {{"members", Show::never}, {"level_held_by", Show::never}}));
  out["lag"] = lag_of(members, member);
  out["heard"] = !member.is_unheard;
  return out;
}

}  // namespace render

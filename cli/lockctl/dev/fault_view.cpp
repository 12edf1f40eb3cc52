#include "cli/lockctl/dev/fault_view.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "cli/lockctl/output/diagnostics.hpp"
#include "net/os/clock.hpp"

namespace lockctl {
namespace {

base::Duration time_until(base::Instant instant) {
  return std::max(instant - net::now(), base::Duration(0));
}

std::int64_t whole_milliseconds(base::Duration duration) {
  return std::chrono::ceil<std::chrono::milliseconds>(duration).count();
}

}  // namespace

std::string fault_text(const DevFault& fault) {
  auto text = fault.describe();
  if (fault.resumes_at > net::now()) text += "; returns in " + format_rounded(time_until(fault.resumes_at));
  if (fault.ends_at != base::kNever) text += "; ends in " + format_rounded(time_until(fault.ends_at));
  return text;
}

nlohmann::json fault_json(const DevFault& fault) {
  nlohmann::json fields{{"kind", kDevFaultKinds[static_cast<std::size_t>(fault.kind)]},
                        {"targets", fault.targets},
                        {"direction", kDevFaultDirections[static_cast<std::size_t>(fault.direction)]}};
  if (!fault.others.empty()) fields["from"] = fault.others;
  if (!fault.is_cut()) {
    fields["delay_ms"] = whole_milliseconds(fault.delay);
    fields["jitter_ms"] = whole_milliseconds(fault.jitter);
  }
  if (fault.resumes_at > net::now())
    fields["returns_in_ms"] = whole_milliseconds(time_until(fault.resumes_at));
  if (fault.ends_at != base::kNever) fields["ends_in_ms"] = whole_milliseconds(time_until(fault.ends_at));
  return fields;
}

}  // namespace lockctl

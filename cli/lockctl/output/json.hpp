// Answers as one JSON object a line. Lengths of time are relative, in milliseconds, in fields that end in
// `_ms`.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "cli/lockctl/args/global.hpp"
#include "core/api/request.hpp"
#include "core/base/variant.hpp"

namespace lockctl {

// Returns the refusal that an audit entry records. The entry stores its released sentence in `why`.
std::optional<lock::Refused> refusal_in(const lock::AuditEntry& entry);

std::string json_of(const Global& global, const lock::NameView& view);
// Adds the job's health. Requires `view.job`.
std::string json_of_job(const Global& global, const lock::NameView& view, std::int64_t now);
std::string json_of_pause(const std::string& name, const std::optional<lock::JobPause>& pause);
// Of `once --dry-run`. `starts` are those of the next periods.
std::string json_of_preview(const std::string& name, const lock::Period& period,
                            const std::vector<std::int64_t>& starts, bool would_run,
                            const std::string& reason);
std::string json_of(const lock::AuditEntry& entry, const std::string& shown_name);
std::string json_of(const lock::PolicyView& policy);
std::string json_of(const lock::Change& change, const std::string& shown_name);
std::string json_of(const lock::KeyView& view, const std::string& shown_key);
// Of a change of a key.
std::string json_of_key(const lock::Change& change, const std::string& shown_key);
// A name as it was at `index`, behind a line that told of a gap.
std::string json_of_reset(const Global& global, std::uint64_t index, const lock::NameView& view);

struct ServerHealth {
  std::string endpoint;
  std::optional<lock::Health> health;  // nothing: it did not answer
  std::string problem;
};
std::string json_of(const ServerHealth& server);

// One line a member.
std::string json_of(const lock::Members& members);
std::string json_of(const lock::GroupView& group);
std::string json_of(const lock::MoveView& move);
// One line a metric.
std::string json_of(const lock::Metrics& metrics);

// A flat object, its fields in the order of their names.
using Field = base::Variant<bool, std::int64_t, std::uint64_t, double, std::string, std::nullptr_t>;
std::string json_object(const std::map<std::string, Field>& fields);
// With these besides, where there are any.
std::string json_object(const std::map<std::string, Field>& fields, const std::vector<std::string>& names,
                        const std::map<std::string, std::uint32_t>& slots);

}  // namespace lockctl

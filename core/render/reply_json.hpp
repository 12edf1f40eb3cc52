// Replies as JSON, shared by lockctl and the HTTP API. Durations are in milliseconds, under keys that end in
// `_ms`.
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string>

#include "core/api/request.hpp"

namespace render {

// Returns one line with its newline. Control characters are escaped, so it is safe to print on a terminal.
std::string json_line(const nlohmann::json& value);

nlohmann::json json_of(const lock::NameView& view, const std::string& shown_name);
nlohmann::json json_of(const lock::Holder& holder);
nlohmann::json json_of(const lock::Waiter& waiter);
nlohmann::json json_of(const lock::OnceView& once);
nlohmann::json json_of(const lock::Record& record);
nlohmann::json json_of(const lock::JobRun& run);
nlohmann::json json_of(const lock::Job& job);
// Adds the fields that depend on the time to the object of a name. `now` is in milliseconds since 1970.
void add_job_health(nlohmann::json& row, const lock::Job& job, std::int64_t now);
nlohmann::json json_of(const lock::Change& change, const std::string& shown_name);
nlohmann::json json_of(const lock::Health& health);

// Returns how many committed entries are not on the member's disk, as far as the leader knows.
std::uint64_t lag_of(const lock::Members& members, const lock::MemberView& member);
// Renders one member together with the fields that apply to the whole cluster.
nlohmann::json json_of(const lock::Members& members, const lock::MemberView& member);

}  // namespace render

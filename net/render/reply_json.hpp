// What the cluster tells, as JSON: the same to lockctl's readers and to those of HTTP. Lengths of time are in
// milliseconds, in fields that end in `_ms`.
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string>

#include "core/api/reply.hpp"

namespace net {

// On one line, with its newline; whatever others have written into it is text there, also to a terminal.
std::string json_line(const nlohmann::json& value);

nlohmann::json json_of(const lock::NameView& view, const std::string& shown_name);
nlohmann::json json_of(const lock::Record& record);
nlohmann::json json_of(const lock::Change& change, const std::string& shown_name);
nlohmann::json json_of(const lock::Health& health);

// How many committed entries are not on its disk, as far as the leader knows.
std::uint64_t lag_of(const lock::Members& members, const lock::MemberView& member);
// One member, with what counts for all of them.
nlohmann::json json_of(const lock::Members& members, const lock::MemberView& member);

}  // namespace net

// Keys and their values as JSON. Both are bytes: what is no UTF-8 stands in a field of its own, in base64.
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string>
#include <string_view>

#include "core/api/reply.hpp"

namespace net {

// `name`, or `name`_base64 in its place.
void add_bytes(nlohmann::json& out, const std::string& name, std::string_view bytes);

nlohmann::json json_of(const lock::KeyView& view, const std::string& shown_key);
nlohmann::json json_of(const lock::Committed& committed);
// Of a change of a key; its value is in `detail`.
nlohmann::json json_of_key(const lock::Change& change, const std::string& shown_key);

}  // namespace net

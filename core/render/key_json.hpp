// Keys and their values as JSON. Both are arbitrary bytes, and invalid UTF-8 is rendered in base64.
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string>
#include <string_view>

#include "core/api/request.hpp"

namespace render {

// Adds the bytes under `name`, or under `name`_base64 if they are not valid UTF-8.
void add_bytes(nlohmann::json& out, const std::string& name, std::string_view bytes);

nlohmann::json json_of(const lock::KeyView& view, const std::string& shown_key);
nlohmann::json json_of(const lock::Committed& committed);
// Renders a change of a key. The key's value is in `change.detail`.
nlohmann::json json_of_key(const lock::Change& change, const std::string& shown_key);

}  // namespace render

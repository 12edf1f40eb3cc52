// The two formats of lockd's own histories: JSON lines and binary.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/result.hpp"
#include "sim/check/history/history.hpp"
#include "sim/check/history/model.hpp"

namespace check {

base::Result<History> parse_json(std::string_view text, const std::string& file,
                                 std::vector<std::size_t>* lines = nullptr);
// `borrows`: long texts stay in `bytes`, which must outlive the history.
base::Result<History> parse_binary(std::string_view bytes, const std::string& file, bool borrows = false);

// Whether the file means to be one, whole or not.
bool is_binary(std::string_view bytes);
// The model is written where the operations alone don't tell it.
std::string to_binary(const History& history, std::optional<Model> model = {});
// Of what parse_binary() takes.
std::optional<Model> model_in_binary(std::string_view bytes);

}  // namespace check

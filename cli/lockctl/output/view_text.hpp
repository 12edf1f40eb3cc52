// A name as a person reads it.
#pragma once

#include <string>

#include "cli/lockctl/args/global.hpp"
#include "core/api/request.hpp"

namespace lockctl {

// `exclusive`, `shared`, `1 of 3`'s `of 3`: how a hold goes together with others.
std::string mode_text(const lock::Mode& mode);
// Lines with their newlines.
std::string view_text(const Global& global, const lock::NameView& view);
// The same in one line, without its newline.
std::string view_line(const lock::NameView& view, const std::string& shown_name);
// Returns `text` and a newline. A pipe gets the raw bytes; on a terminal the text stays on one line.
std::string line_for_stdout(const std::string& text);

}  // namespace lockctl

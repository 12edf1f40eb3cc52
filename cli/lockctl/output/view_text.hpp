// A name as a person reads it.
#pragma once

#include <optional>
#include <string>

#include "core/api/reply.hpp"

namespace lockctl {

// `exclusive`, `shared`, `1 of 3`'s `of 3`: how a hold goes together with others.
std::string mode_text(const lock::Mode& mode);
// How long ago a job of a schedule was due that nobody has run. Nothing: it is not late, or of no schedule.
std::optional<lock::Millis> late_by(const lock::Record& record);
// Lines with their newlines.
std::string view_text(const lock::NameView& view, const std::string& shown_name);
// The same in one line, without its newline.
std::string view_line(const lock::NameView& view, const std::string& shown_name);
// Returns `text` and a newline. A pipe gets the raw bytes; on a terminal the text stays on one line.
std::string line_for_stdout(const std::string& text);

}  // namespace lockctl

// An end that nobody chose: what the log still holds comes out before it, where somebody reads.
#pragma once

#include <string_view>

namespace net {

// For the whole process. A fatal signal does what it did, at most half a second later. Where memory runs out
// there is a line that says so, and exit code 71 (EX_OSERR).
void prepare_for_crashes();

// The last line before an end that is to follow.
void say_last(std::string_view text);

}  // namespace net

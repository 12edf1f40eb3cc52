// What a server answers, as bytes that fit a frame.
#pragma once

#include <string>

#include "core/wire/codec.hpp"

namespace host {

// A refusal stands in for an answer that is too large: the ranges of names that groups tell have no bound.
std::string encode_answer(const wire::ServerReply& answer, base::Level level);

}  // namespace host

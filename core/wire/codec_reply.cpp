#include "core/wire/archive.hpp"
#include "core/wire/codec.hpp"
#include "core/wire/level_finder.hpp"

namespace wire {

std::string encode(const ServerReply& m, base::Level level) {
  return write(m, level);
}

base::Level level_needed(const lock::Reply& reply) {
  return LevelFinder::of(reply);
}

base::Result<ServerReply> decode_reply(std::string_view bytes, base::Level level) {
  return read<ServerReply>(bytes, "a reply", level);
}

}  // namespace wire

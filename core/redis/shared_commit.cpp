#include "core/redis/shared_commit.hpp"

namespace redis {

Array run_together(Interpreter& interpreter, TransactionBuffer& buffer,
                   const std::vector<Arguments>& commands, const Timing& timing) {
  const auto before = buffer.saved();
  for (auto count = commands.size();;) {
    Timing repeatable = timing;
    Array replies;
    try {
      bool fits = true;
      for (std::size_t bytes = 0; fits && replies.items.size() < count && bytes <= kSharedBytesMax;) {
        buffer.begin_command();
        auto reply = interpreter.run(buffer, commands[replies.items.size()], repeatable);
        fits = buffer.fits_with_events();
        // The first command is then committed alone, which decides whether it is too large.
        if (!fits && !replies.items.empty()) throw LimitExceeded{};
        ++repeatable.offset_us;
        bytes += memory_of(reply);
        replies.items.push_back(std::move(reply));
      }
      return replies;
    } catch (const LimitExceeded&) {
      buffer.restore(before);
      count = replies.items.size();
    }
  }
}

}  // namespace redis

// lockctl kv watch: prints one line for each write of a key, as it happens.
#include "cli/lockctl/verbs/watch.hpp"

#include "cli/lockctl/args/lock_flags.hpp"
#include "cli/lockctl/args/values.hpp"
#include "cli/lockctl/kv/keys.hpp"
#include "cli/lockctl/kv/verbs.hpp"

namespace lockctl {
namespace {

constexpr const char* kKeyWatchHelp = R"(
Print the current value of a key, then one line for each change as it happens. The watch continues
across leader changes and runs until a signal ends it. Every line is flushed. If the servers no
longer have the earlier changes, a `reset` line marks the gap and the current values follow.

A line begins with the log index, for --since. It ends with the index of the key, for --if-index,
which is 0 once the key is deleted:

  4711  config/color written: blue, index 17

Examples:
  # Watch one key
  lockctl kv watch config/color

  # Watch every key that begins with config
  lockctl kv watch --prefix config

  # Resume after the line that began with 4711
  lockctl kv watch config/ --since 4711

JSON output:
  Each change: log_index (for --since), what (written, erased or expired), key, value, index (if
  written, for --if-index), who.
  At the start and at each gap: reset (true), gap (changes were missed), index (for --since), more
  (not all keys fit), then one line for each key with the fields of `lockctl kv get`.)";

struct KeyWatchFlags {
  std::string key, since;
  bool is_prefix = false;

  void declare(Flags& flags) {
    flags.optional_operand("KEY|PREFIX/", key, "Key, or a prefix that ends in / (default: all keys)");
    flags.toggle("--prefix", is_prefix, "Treat KEY as a prefix even if it does not end in /");
    flags.value("--since,--after", since, "N", "Resume after the line that began with this number");
  }
  Action read(const Global& global) const {
    if (!key.empty()) read_key(key, global);
    const auto index = read_maybe_number<std::uint64_t>("--since", since);
    return action_for(global, Watch{lock::scoped(key), index, false, is_prefix});
  }
};

}  // namespace

Verb kv_watch_verb() {
  return {.name = "watch",
          .about = "Print changes of keys as they happen",
          .help = kKeyWatchHelp,
          .declare = declare<KeyWatchFlags>};
}

}  // namespace lockctl

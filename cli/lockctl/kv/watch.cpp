// lockctl kv watch: prints one line for each write of a key, as it happens.
#include "cli/lockctl/verbs/watch.hpp"

#include "cli/lockctl/args/lock_flags.hpp"
#include "cli/lockctl/args/values.hpp"
#include "cli/lockctl/kv/keys.hpp"
#include "cli/lockctl/kv/verbs.hpp"

namespace lockctl {
namespace {

constexpr const char* kKeyWatchHelp = R"(
  lockctl kv watch config/color                    its value, and then every write
  lockctl kv watch config/                         all keys that begin so; without one: all keys
  lockctl kv watch config/ --since 4711            go on behind the line that began with 4711

It goes on over changes of the leader, and ends with a signal. Every line is flushed. Where the servers
don't remember what came before, the keys are told as they are now. As JSON, a line for each write:
log_index (for --since), what (written, erased, expired), key, value, index, who. At the beginning and at each
gap: reset (true), gap (something was not told), index (for --since), more, and then a line for each key as
`lockctl kv get` has it.)";

struct KeyWatchFlags {
  std::string key, since;

  void declare(Flags& flags) {
    flags.optional_operand("KEY|PREFIX/", key, "All keys unless given");
    flags.value("--since", since, "N",
                "Begin behind the line of an earlier watch that began with this number");
  }
  Action read(const Global& global) const {
    if (!key.empty()) read_key(key, global);
    const auto index = read_maybe_number<std::uint64_t>("--since", since);
    return action_for(global, Watch{lock::scoped(key), index, false});
  }
};

}  // namespace

Verb kv_watch_verb() {
  return {.name = "watch",
          .about = "Every write of a key or of all below a prefix",
          .help = kKeyWatchHelp,
          .declare = declare<KeyWatchFlags>};
}

}  // namespace lockctl

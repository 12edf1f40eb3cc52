// lockctl kv, the parent of the verbs for keys.
#include "cli/lockctl/kv/verbs.hpp"

namespace lockctl {
namespace {

constexpr const char* kKvHelp = R"(
  lockctl kv put config/color blue               until somebody erases it
  lockctl kv get config/color                    the bytes, as they are
  lockctl kv put leader me --new -t 30s          only if there is none; gone after 30 s
  lockctl kv next build-number                   a number that nobody else gets
  lockctl kv ls config/                          keys, in order
  lockctl kv rm config/color
  lockctl kv txn @change.json                    several keys, all or none
  lockctl kv watch config/                       every write, as it happens

Keys and values are any bytes, a key of 1 to 1024. Keys have nothing to do with the names of locks; in rules
and quotas (`lockctl access`) they stand behind kv:, as in kv:config/.)";

}  // namespace

Verb kv_verb() {
  return {.name = "kv",
          .about = "Keys and values: compare-and-set, transactions, counters, watching",
          .help = kKvHelp,
          .below = {kv_get_verb(), kv_put_verb(), kv_rm_verb(), kv_ls_verb(), kv_next_verb(), kv_txn_verb(),
                    kv_watch_verb()}};
}

}  // namespace lockctl

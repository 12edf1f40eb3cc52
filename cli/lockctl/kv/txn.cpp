// lockctl kv txn: an atomic transaction on several keys.
#include <nlohmann/json.hpp>

#include "cli/lockctl/args/content.hpp"
#include "cli/lockctl/args/values.hpp"
#include "cli/lockctl/cluster/one_shot.hpp"
#include "cli/lockctl/kv/keys.hpp"
#include "cli/lockctl/kv/verbs.hpp"
#include "cli/lockctl/output/diagnostics.hpp"
#include "core/render/key_json.hpp"
#include "core/render/reply_json.hpp"
#include "core/render/transaction_json.hpp"

namespace lockctl {
namespace {

constexpr const char* kTxnHelp = R"(
If every `if` condition holds, all `then` writes are applied atomically; otherwise none is.

  {"if":   [{"key": "owner", "is": "alice"},
            {"key": "b", "index": 17},
            {"key": "c", "exists": false}],
   "then": [{"put": "owner", "value": "bob", "ttl": "1h"},
            {"add": "moves", "by": 1},
            {"rm": "b"}]}

A key may appear only once in `then`. For bytes that are not UTF-8, use value_base64 and is_base64.

Examples:
  # Run the transaction in a file
  lockctl kv txn @change.json

  # Read the transaction from standard input
  echo '{"then": [{"put": "a", "value": "1"}, {"add": "n"}, {"rm": "b"}]}' | lockctl kv txn -

Exit codes:
  0  The writes were applied
  1  A condition does not hold, and nothing was written

JSON output:
  Always printed: index (of the last write, or null), erased (the number of deleted keys), sums
  (the result of each `add`))";

struct Txn {
  lock::Transaction transaction;
};

int execute(const Global& global, const Txn& txn) {
  return transact(
      global, "kv txn", txn.transaction,
      [](const lock::Committed& committed) -> int {
        print(render::json_line(render::json_of(committed)));
        return cli::kYes;
      },
      [&](const lock::Conflict& conflict) -> int {
        print_notice(global.quiet, global.short_name(conflict.key) +
                                       ": nothing was written: its 'if' condition does not hold");
        return cli::kNo;
      });
}

struct TxnFlags {
  std::string content;

  void declare(Flags& flags) { flags.operand("JSON|@FILE|-", content, "Transaction; - is standard input"); }
  Action read(const Global& global) const {
    auto transaction = render::read_transaction(
        read_content("JSON", content), [&](const std::string& key) { return read_key(key, global); });
    if (!transaction) {
      const bool is_name = content.find_first_of("{@\n") == std::string::npos && content != "-";
      throw UsageError("invalid transaction: " + transaction.error() +
                       (is_name ? "; to read a file, write @" + content : ""));
    }
    return action_for(global, Txn{std::move(transaction).value()});
  }
};

}  // namespace

Verb kv_txn_verb() {
  return {.name = "txn",
          .about = "Write several keys atomically",
          .help = kTxnHelp,
          .declare = declare<TxnFlags>};
}

}  // namespace lockctl

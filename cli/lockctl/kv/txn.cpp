// lockctl kv txn: an atomic transaction on several keys.
#include <nlohmann/json.hpp>

#include "cli/lockctl/args/content.hpp"
#include "cli/lockctl/args/values.hpp"
#include "cli/lockctl/cluster/one_shot.hpp"
#include "cli/lockctl/kv/keys.hpp"
#include "cli/lockctl/kv/verbs.hpp"
#include "cli/lockctl/output/diagnostics.hpp"
#include "net/render/key_json.hpp"
#include "net/render/reply_json.hpp"
#include "net/render/transaction_json.hpp"

namespace lockctl {
namespace {

constexpr const char* kTxnHelp = R"(
  lockctl kv txn @change.json
  echo '{"then": [{"put": "a", "value": "1"}, {"add": "n"}, {"rm": "b"}]}' | lockctl kv txn -

  {"if": [{"key": "owner", "is": "alice"}, {"key": "b", "index": 17}, {"key": "c", "exists": false}],
   "then": [{"put": "owner", "value": "bob", "ttl": "1h"}, {"add": "moves", "by": 1}, {"rm": "b"}]}

What stands behind `then` happens at one moment, at which all behind `if` is so, or nothing does. A key stands
in `then` once. Bytes that are no UTF-8 go into value_base64 and is_base64. Prints as JSON: index (of the last
write, null where there was none), erased (how many keys), sums (what each `add` made). Exit 1: something
behind `if` is not so.)";

struct Txn {
  lock::Transaction transaction;
};

int execute(const Global& global, const Txn& txn) {
  return transact(
      global, "kv txn", txn.transaction,
      [](const lock::Committed& committed) -> int {
        print(net::json_line(net::json_of(committed)));
        return cli::kYes;
      },
      [&](const lock::Conflict& conflict) -> int {
        print_notice(global.quiet,
                     global.short_name(conflict.key) + " is not as 'if' says: nothing was written");
        return cli::kNo;
      });
}

struct TxnFlags {
  std::string content;

  void declare(Flags& flags) {
    flags.operand("JSON|@FILE|-", content, "What is to happen, and where what is so");
  }
  Action read(const Global& global) const {
    auto transaction = net::read_transaction(read_content("JSON", content),
                                             [&](const std::string& key) { return read_key(key, global); });
    if (!transaction) {
      const bool is_name = content.find_first_of("{@\n") == std::string::npos && content != "-";
      throw UsageError("the transaction: " + transaction.error() +
                       (is_name ? "; a file is named as @" + content : ""));
    }
    return action_for(global, Txn{std::move(transaction).value()});
  }
};

}  // namespace

Verb kv_txn_verb() {
  return {.name = "txn",
          .about = "Write several keys, all or none",
          .help = kTxnHelp,
          .declare = declare<TxnFlags>};
}

}  // namespace lockctl

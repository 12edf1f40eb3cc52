// lockctl kv put, kv rm, kv next: writes one key.
#include <nlohmann/json.hpp>

#include "cli/common/environment.hpp"
#include "cli/lockctl/args/content.hpp"
#include "cli/lockctl/args/lock_flags.hpp"
#include "cli/lockctl/args/values.hpp"
#include "cli/lockctl/cluster/one_shot.hpp"
#include "cli/lockctl/kv/keys.hpp"
#include "cli/lockctl/kv/verbs.hpp"
#include "cli/lockctl/output/diagnostics.hpp"
#include "core/render/key_json.hpp"
#include "core/render/reply_json.hpp"

namespace lockctl {
namespace {

constexpr const char* kPutHelp = R"(
Write a key and print its new index. To store a text that begins with @, pass it on standard input.

Examples:
  # Store a text
  lockctl kv put config/color blue

  # Store the contents of a file
  lockctl kv put config/logo @logo.png

  # Compare-and-set: write only if the key still has index 17
  lockctl kv put config/color red --if-index 17

  # Create a key only if it does not exist, and let it expire after 30 seconds
  lockctl kv put leader "$HOSTNAME" --new -t 30s

  # Keep a key only while a command runs under a lock
  lockctl run deploy -- sh -c 'lockctl kv put deploying "$USER" --with-run; ./deploy.sh'

Exit codes:
  0  The key was written
  1  The condition of --new or --if-index does not hold, and nothing was written

JSON output:
  key, index)";

constexpr const char* kKvRemoveHelp = R"(
Delete the given keys atomically. With --prefix or --below, delete every key that begins with a
text, in batches of 256 that are each atomic. The prefix must not be empty.

Examples:
  # Delete two keys
  lockctl kv rm config/color config/logo

  # Delete every key that begins with config/ (without the slash, configs would match too)
  lockctl kv rm --prefix config/

  # Delete a key only if it still has index 17
  lockctl kv rm config/color --if-index 17

Exit codes:
  0  At least one key was deleted
  1  None of the keys existed, or --if-index does not match

JSON output:
  erased (the number of deleted keys))";

constexpr const char* kNextHelp = R"(
Increment a counter atomically and print its new value, so that each caller gets a different number.
The key must hold an integer; a missing key counts as 0.

Examples:
  # Print 1, then 2, then 3, ...
  lockctl kv next build-number

  # Reserve ten numbers and print the last one
  lockctl kv next tickets --by 10

JSON output:
  key, value)";

int report_conflict(const Global& global, const std::string& key, const lock::Conflict& conflict) {
  print_notice(global.quiet,
               global.short_name(key) + ": nothing was written: " +
                   (conflict.actual ? "the key exists with index " + std::to_string(conflict.actual.value)
                                    : std::string("the key does not exist")));
  return cli::kNo;
}

std::string key_line(const std::string& key, nlohmann::json rest) {
  render::add_bytes(rest, "key", key);
  return render::json_line(rest);
}

struct Put {
  lock::PutKey put;
  std::optional<lock::Revision> if_revision;
};
struct Remove {
  std::vector<std::string> keys;
  std::optional<lock::Revision> if_revision;
  std::optional<std::string> below;
};
struct Next {
  std::string key;
  std::int64_t by;
};

int execute(const Global& global, const Put& what) {
  lock::Transaction transaction;
  if (what.if_revision) transaction.keys.push_back({what.put.key, *what.if_revision});
  transaction.writes.emplace_back(what.put);
  return transact(
      global, "kv put", std::move(transaction),
      [&](const lock::Committed& committed) -> int {
        const auto index = committed.revision.value;
        print(global.output == Output::json ? key_line(global.short_name(what.put.key), {{"index", index}})
                                            : std::to_string(index) + "\n");
        return cli::kYes;
      },
      [&](const lock::Conflict& conflict) { return report_conflict(global, what.put.key, conflict); });
}

// Appends as many keys as one transaction may erase, and none if the range is empty.
int list_some(const Global& global, const lock::KeyRange& range, std::vector<std::string>& keys) {
  const lock::Query query = lock::GetKeys{range, lock::kTransactionPartsMax, true};
  return request_once(global, {"kv rm", query}, [&](const lock::Reply& reply) -> int {
    const auto* page = base::get_if<lock::Keys>(&reply);
    if (page == nullptr) return unexpected(reply);
    for (const auto& view : page->keys) keys.push_back(view.key);
    return cli::kYes;
  });
}

int remove_keys(const Global& global, const Remove& what, std::uint64_t& erased) {
  lock::Transaction transaction;
  if (what.if_revision) transaction.keys.push_back({what.keys.front(), *what.if_revision});
  for (const auto& key : what.keys) transaction.writes.emplace_back(lock::EraseKey{key});
  return transact(
      global, "kv rm", std::move(transaction),
      [&](const lock::Committed& committed) -> int {
        erased += committed.erased;
        return cli::kYes;
      },
      [&](const lock::Conflict& conflict) { return report_conflict(global, what.keys.front(), conflict); });
}

int execute(const Global& global, const Remove& what) {
  std::uint64_t erased = 0;
  int code = cli::kYes;
  if (what.below) {
    const auto range = lock::beginning_with(*what.below);
    while (code == cli::kYes) {
      std::vector<std::string> keys;
      code = list_some(global, range, keys);
      if (code != cli::kYes || keys.empty()) break;
      code = remove_keys(global, {std::move(keys), {}, {}}, erased);
    }
  } else {
    code = remove_keys(global, what, erased);
  }
  if (code != cli::kYes) return code;
  if (global.output == Output::json) print(render::json_line({{"erased", erased}}));
  if (erased == 0) print_notice(global.quiet, "nothing was deleted: no such key");
  return erased > 0 ? cli::kYes : cli::kNo;
}

int execute(const Global& global, const Next& next) {
  lock::Transaction transaction;
  transaction.writes.emplace_back(lock::AddToKey{next.key, next.by});
  return transact(
      global, "kv next", std::move(transaction),
      [&](const lock::Committed& committed) -> int {
        const auto sum = committed.sums.empty() ? 0 : committed.sums.front();
        print(global.output == Output::json ? key_line(global.short_name(next.key), {{"value", sum}})
                                            : std::to_string(sum) + "\n");
        return cli::kYes;
      },
      [&](const lock::Conflict& conflict) { return report_conflict(global, next.key, conflict); });
}

struct PutFlags {
  std::string key, value, ttl, if_index;
  bool is_new = false, with_run = false;

  void declare(Flags& flags) {
    flags.operand("KEY", key, "Key, such as config/color");
    flags.operand("VALUE|@FILE|-", value, "Value, a file that contains it, or - for standard input");
    flags.value("-t,--ttl", ttl, "DURATION", "Delete the key after this time (default: never)");
    flags.toggle("--new", is_new, "Write only if the key does not exist");
    flags.value("--if-index", if_index, "N", "Write only if the key has this index (0: does not exist)");
    flags.toggle("--with-run", with_run, "Delete the key when the enclosing `lockctl run` ends");
  }
  Action read(const Global& global) const {
    if (is_new && !if_index.empty()) throw UsageError("--new cannot be used with --if-index");
    Put what;
    what.put.key = read_key(key, global);
    what.put.value = base::Bytes(read_content("VALUE", value));
    if (!ttl.empty()) what.put.ttl = read_millis("-t/--ttl", ttl, lock::Millis(1), lock::kKeyTtlMax);
    if (const auto index = read_maybe_number<std::uint64_t>("--if-index", if_index))
      what.if_revision = lock::Revision(*index);
    if (is_new) what.if_revision = lock::Revision(0);
    if (with_run) what.put.session = read_session();
    return action_for(global, what);
  }

 private:
  static lock::SessionId read_session() {
    const auto session = cli::environment("LOCKD_SESSION");
    if (session.empty())
      throw UsageError("--with-run works only inside `lockctl run`: LOCKD_SESSION is not set");
    return lock::SessionId(read_number<std::uint64_t>("LOCKD_SESSION", session));
  }
};

struct KvRemoveFlags {
  std::vector<std::string> keys;
  std::string if_index, below;
  bool is_prefix = false;

  void declare(Flags& flags) {
    flags.optional_operand("KEY", keys, "Keys to delete");
    flags.toggle("--prefix", is_prefix, "Treat KEY as a prefix, and delete every key that begins with it");
    flags.value("--below", below, "PREFIX", "The same as --prefix PREFIX");
    flags.value("--if-index", if_index, "N", "Delete only if the key has this index");
  }
  Action read(const Global& global) const {
    if (keys.empty() && below.empty())
      throw UsageError("KEY is missing; give keys, or a prefix with --prefix");
    if (!keys.empty() && !below.empty()) throw UsageError("--below cannot be used with other keys");
    if ((keys.size() != 1 || is_prefix) && !if_index.empty())
      throw UsageError("--if-index requires exactly one key, not a prefix");
    Remove what;
    if (is_prefix || !below.empty()) {
      what.below = global.full_name(read_prefix());
    } else {
      for (const auto& key : keys) what.keys.push_back(read_key(key, global));
    }
    if (const auto index = read_maybe_number<std::uint64_t>("--if-index", if_index))
      what.if_revision = lock::Revision(*index);
    return action_for(global, what);
  }

 private:
  // An unset or unquoted shell variable must not widen the deletion.
  std::string read_prefix() const {
    if (keys.size() > 1) throw UsageError("--prefix takes one prefix, not " + std::to_string(keys.size()));
    const auto& prefix = keys.empty() ? below : keys.front();
    if (prefix.empty()) throw UsageError("--prefix: the prefix is empty, which would delete every key");
    return prefix;
  }
};

struct NextFlags {
  std::string key;
  std::string by;

  void declare(Flags& flags) {
    flags.operand("KEY", key, "Key of the counter");
    flags.value("--by", by, "N", "Amount to add (default: 1)");
  }
  Action read(const Global& global) const {
    return action_for(global, Next{read_key(key, global),
                                   by.empty() ? 1 : read_number<std::int64_t>("--by", by, 1, 1'000'000'000)});
  }
};

}  // namespace

Verb kv_put_verb() {
  return {.name = "put",
          .about = "Write a key",
          .help = kPutHelp,
          .declare = declare<PutFlags>,
          .aliases = {"set"}};
}

Verb kv_rm_verb() {
  return {.name = "rm",
          .about = "Delete keys",
          .help = kKvRemoveHelp,
          .declare = declare<KvRemoveFlags>,
          .aliases = {"del", "delete"}};
}

Verb kv_next_verb() {
  return {.name = "next",
          .about = "Increment a counter and print its new value",
          .help = kNextHelp,
          .declare = declare<NextFlags>};
}

}  // namespace lockctl

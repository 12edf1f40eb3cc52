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
#include "net/render/key_json.hpp"
#include "net/render/reply_json.hpp"

namespace lockctl {
namespace {

constexpr const char* kPutHelp = R"(
  lockctl kv put config/color blue             prints the new index
  lockctl kv put config/logo @logo.png         the bytes of a file; - is standard input,
                                               also for a text that begins with @
  lockctl kv put config/color red --if-index 17
  lockctl kv put leader "$HOSTNAME" --new -t 30s
  lockctl run deploy -- sh -c 'lockctl kv put deploying "$USER" --with-run; ./deploy.sh'

Exit 1: --new or --if-index doesn't fit any more, and nothing was written. As JSON: key, index.)";

constexpr const char* kRemoveHelp = R"(
  lockctl kv rm config/color config/logo       at one moment
  lockctl kv rm --below config/                every key that begins so, some hundred at a time
  lockctl kv rm config/color --if-index 17

Exit 1: none of them was there, or --if-index doesn't fit any more. As JSON: erased, how many were there.)";

constexpr const char* kNextHelp = R"(
  lockctl kv next build-number                 1, 2, 3, …: each caller gets a number of his own
  lockctl kv next tickets --by 10              takes ten; prints the last of them

What is there must be a whole number, or nothing. As JSON: key, value.)";

int report_conflict(const Global& global, const std::string& key, const lock::Conflict& conflict) {
  print_notice(global.quiet, global.short_name(key) + ": nothing was written: " +
                                 (conflict.actual ? "its index is " + std::to_string(conflict.actual.value)
                                                  : std::string("there is no such key")));
  return cli::kNo;
}

std::string key_line(const std::string& key, nlohmann::json rest) {
  net::add_bytes(rest, "key", key);
  return net::json_line(rest);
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
  if (global.output == Output::json) print(net::json_line({{"erased", erased}}));
  if (erased == 0) print_notice(global.quiet, "there was no such key");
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
    flags.operand("KEY", key, "Any bytes, such as config/color");
    flags.operand("VALUE|@FILE|-", value, "A text, the bytes of a file, or standard input");
    flags.value("-t,--ttl", ttl, "TTL", "Gone after so long; else it stays until somebody erases it");
    flags.toggle("--new", is_new, "Only if there is no such key");
    flags.value("--if-index", if_index, "N", "Only if its last write had this index");
    flags.toggle("--with-run", with_run, "Gone when the `lockctl run` ends that this runs under");
  }
  Action read(const Global& global) const {
    if (is_new && !if_index.empty()) throw UsageError("give --new or --if-index, not both");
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
    if (session.empty()) throw UsageError("--with-run: this runs under no `lockctl run`");
    return lock::SessionId(read_number<std::uint64_t>("LOCKD_SESSION", session));
  }
};

struct RemoveFlags {
  std::vector<std::string> keys;
  std::string if_index, below;

  void declare(Flags& flags) {
    flags.optional_operand("KEY", keys, "One or more");
    flags.value("--if-index", if_index, "N", "Only if the last write of the one key had this index");
    flags.value("--below", below, "PREFIX", "Every key that begins with it");
  }
  Action read(const Global& global) const {
    if (keys.empty() == below.empty())
      throw UsageError("give one or more keys, or --below and what they begin with");
    if (keys.size() != 1 && !if_index.empty()) throw UsageError("--if-index goes with one key only");
    Remove what;
    for (const auto& key : keys) what.keys.push_back(read_key(key, global));
    if (!below.empty()) what.below = global.full_name(below);
    if (const auto index = read_maybe_number<std::uint64_t>("--if-index", if_index))
      what.if_revision = lock::Revision(*index);
    return action_for(global, what);
  }
};

struct NextFlags {
  std::string key;
  std::string by;

  void declare(Flags& flags) {
    flags.operand("KEY", key, "Of the counter");
    flags.value("--by", by, "N", "So many numbers at once (1)");
  }
  Action read(const Global& global) const {
    return action_for(global, Next{read_key(key, global),
                                   by.empty() ? 1 : read_number<std::int64_t>("--by", by, 1, 1'000'000'000)});
  }
};

}  // namespace

Verb kv_put_verb() {
  return {.name = "put", .about = "Write a key", .help = kPutHelp, .declare = declare<PutFlags>};
}

Verb kv_rm_verb() {
  return {.name = "rm", .about = "Erase keys", .help = kRemoveHelp, .declare = declare<RemoveFlags>};
}

Verb kv_next_verb() {
  return {.name = "next",
          .about = "A number that nobody else gets",
          .help = kNextHelp,
          .declare = declare<NextFlags>};
}

}  // namespace lockctl

// lockctl kv get, kv ls: reads keys.
#include <unistd.h>

#include "cli/common/table.hpp"
#include "cli/lockctl/args/lock_flags.hpp"
#include "cli/lockctl/cluster/one_shot.hpp"
#include "cli/lockctl/kv/keys.hpp"
#include "cli/lockctl/kv/verbs.hpp"
#include "cli/lockctl/output/diagnostics.hpp"
#include "cli/lockctl/output/json.hpp"

namespace lockctl {
namespace {

constexpr const char* kGetHelp = R"(
  lockctl kv get config/color

Prints the value as it is; to a terminal with a newline behind it. Exit 1: there is no such key.
As JSON: key, value (each as key_base64 or value_base64 where it is no UTF-8), index (of its last write),
created (the index of its first), writes, left_ms (null: until it is erased), session (null, or the key goes
with it).)";

constexpr const char* kListHelp = R"(
  lockctl kv ls                  every key, in the order of its bytes
  lockctl kv ls config/          those that begin so
  lockctl kv ls -l config/       with index, writes, time left and length

As JSON, a line for each: as `lockctl kv get` has it.)";

struct GetKey {
  std::string key;
  lock::Consistency consistency;
};
struct ListKeys {
  std::string prefix;
  bool is_long = false;
  lock::Consistency consistency;
};

int execute(const Global& global, const GetKey& get) {
  const lock::Query query = lock::GetKeys{lock::only(get.key)};
  return request_once(global, {"kv get", query, {}, get.consistency}, [&](const lock::Reply& reply) -> int {
    const auto* found = base::get_if<lock::Keys>(&reply);
    if (found == nullptr) return unexpected(reply);
    if (found->keys.empty()) {
      print_notice(global.quiet, "there is no key '" + global.short_name(get.key) + "'");
      return cli::kNo;
    }
    const auto& view = found->keys.front();
    if (global.output == Output::json) {
      print(json_of(view, global.short_name(view.key)));
      return cli::kYes;
    }
    std::string value(view.value.view());
    if (::isatty(STDOUT_FILENO) == 1 && !value.ends_with('\n')) value += '\n';
    print(value);
    return cli::kYes;
  });
}

int execute(const Global& global, const ListKeys& list) {
  std::vector<std::vector<std::string>> rows;
  auto range = lock::beginning_with(global.full_name(list.prefix));
  for (bool more = true; more;) {
    const lock::Query query = lock::GetKeys{range, 0, !list.is_long && global.output != Output::json};
    const int code =
        request_once(global, {"kv ls", query, {}, list.consistency}, [&](const lock::Reply& reply) -> int {
          const auto* page = base::get_if<lock::Keys>(&reply);
          if (page == nullptr) return unexpected(reply);
          for (const auto& view : page->keys) {
            const auto key = global.short_name(view.key);
            if (global.output == Output::json) {
              print(json_of(view, key));
            } else {
              rows.push_back({key, std::to_string(view.revision.value), std::to_string(view.writes),
                              view.left ? format_rounded(*view.left) : "-",
                              std::to_string(view.value.size())});
            }
          }
          more = page->more && !page->keys.empty();
          if (more) range.first = page->keys.back().key + '\0';
          return cli::kYes;
        });
    if (code != cli::kYes) return code;
  }
  if (list.is_long && !rows.empty()) print(cli::table({"KEY", "INDEX", "WRITES", "LEFT", "BYTES"}, rows));
  if (!list.is_long) {
    std::string keys;
    for (const auto& row : rows) keys += row.front() + "\n";
    print(keys);
  }
  return cli::kYes;
}

struct GetFlags {
  std::string key;
  ConsistencyFlags consistency;

  void declare(Flags& flags) {
    flags.operand("KEY", key, "Any bytes, such as config/color");
    consistency.declare(flags);
  }
  Action read(const Global& global) const {
    return action_for(global, GetKey{read_key(key, global), consistency.read()});
  }
};

struct ListFlags {
  std::string prefix;
  bool is_long = false;
  ConsistencyFlags consistency;

  void declare(Flags& flags) {
    flags.optional_operand("PREFIX", prefix, "Only keys that begin with it");
    flags.toggle("-l,--long", is_long, "With index, writes, time left and length of the value");
    consistency.declare(flags);
  }
  Action read(const Global& global) const {
    return action_for(global, ListKeys{prefix, is_long, consistency.read()});
  }
};

}  // namespace

Verb kv_get_verb() {
  return {.name = "get",
          .about = "The value of a key",
          .help = std::string(kGetHelp) + "\n" + kConsistencyHelp,
          .declare = declare<GetFlags>};
}

Verb kv_ls_verb() {
  return {.name = "ls",
          .about = "Keys, in order",
          .help = std::string(kListHelp) + "\n" + kConsistencyHelp,
          .declare = declare<ListFlags>};
}

}  // namespace lockctl

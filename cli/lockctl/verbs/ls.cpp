// lockctl ls: lists every name with a hold, a waiter or a record.
#include "cli/common/exit_code.hpp"
#include "cli/common/table.hpp"
#include "cli/lockctl/args/lock_flags.hpp"
#include "cli/lockctl/cluster/partial_replies.hpp"
#include "cli/lockctl/output/diagnostics.hpp"
#include "cli/lockctl/output/json.hpp"
#include "cli/lockctl/output/view_text.hpp"
#include "cli/lockctl/verbs/verbs.hpp"

namespace lockctl {
namespace {

constexpr const char* kListHelp = R"(
List every name that has a holder, a waiter or a status record. For keys, use `lockctl kv ls`.

Examples:
  # List the names that begin with builds/
  lockctl ls builds/

  # List the jobs of `once --every` that did not run on time
  lockctl ls --late

Exit codes:
  0    Success, also if the list is empty
  1    --late: at least one job is late
  124  Timeout, or the list lacks the names of a Raft group that is unavailable

JSON output:
  One line for each name, with the fields of `lockctl status`)";

struct List {
  std::string prefix;
  lock::Consistency consistency;
  bool late = false;
};

std::string mode_of(const lock::NameView& view) {
  if (view.holders.empty()) return "-";
  const auto mode = mode_text(view.holders.front().mode);
  return view.holder_count > 1 || mode != "exclusive" ? std::to_string(view.holder_count) + " " + mode : mode;
}

std::vector<std::string> row_of(const Global& global, const lock::NameView& view) {
  const auto* first = view.holders.empty() ? nullptr : &view.holders.front();
  return {global.short_name(view.name),
          mode_of(view),
          first ? std::to_string(first->token.value) : "-",
          first ? format_rounded(first->held_for) : "-",
          std::to_string(view.waiters),
          view.record ? view.record->state : "-",
          view.record && view.record->code ? std::to_string(*view.record->code) : "-",
          first         ? first->who
          : view.record ? view.record->writer
                        : "-"};
}

int execute(const Global& global, const List& list) {
  std::vector<std::vector<std::string>> rows;
  std::string after;
  bool more = true, any = false;
  PartialReplies replies;
  while (more) {
    const lock::Query query = lock::List{global.full_name(list.prefix), after, true};
    const int code =
        replies.request(global, {"ls", query, {}, list.consistency}, [&](const lock::Reply& reply) -> int {
          const auto* page = base::get_if<lock::Listing>(&reply);
          if (!page) return unexpected(reply);
          if (after.empty() && page->names.empty()) print_wildcard_hint(global.quiet, list.prefix);
          for (const auto& view : page->names) {
            if (list.late && !(view.record && late_by(*view.record))) continue;
            any = true;
            rows.push_back(row_of(global, view));
            if (global.output == Output::json) print(json_of(view, global.short_name(view.name)));
          }
          more = page->more && !page->names.empty();
          if (more) after = page->names.back().name;
          return cli::kYes;
        });
    if (code != cli::kYes) return code;
  }
  if (global.output != Output::json && !rows.empty()) {
    print(cli::table({"NAME", "MODE", "TOKEN", "HELD FOR", "WAITING", "STATE", "CODE", "BY"}, rows));
  }
  return replies.finish(list.late && any ? cli::kNo : cli::kYes, "names");
}

struct ListFlags {
  std::string prefix;
  bool late = false, is_prefix = false;
  ConsistencyFlags consistency;

  void declare(Flags& flags) {
    flags.optional_operand("PREFIX", prefix, "List only the names that begin with this text");
    flags.toggle("--prefix", is_prefix, "No effect, because the argument is always a prefix");
    flags.toggle("--late", late, "List only scheduled jobs that are late");
    consistency.declare(flags);
  }
  Action read(const Global& global) const {
    const auto read_consistency = consistency.read();
    return action_for(global, List{prefix, read_consistency, late});
  }
};

}  // namespace

Verb ls_verb() {
  return {.name = "ls",
          .about = "List the lock names in use",
          .help = std::string(kListHelp) + "\n" + kConsistencyHelp,
          .declare = declare<ListFlags>,
          .names_lock = true,
          .aliases = {"list"}};
}

}  // namespace lockctl

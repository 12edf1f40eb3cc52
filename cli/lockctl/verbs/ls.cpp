// lockctl ls: lists every name with a hold, a waiter or a record.
#include <algorithm>
#include <map>

#include "cli/common/exit_code.hpp"
#include "cli/common/table.hpp"
#include "cli/lockctl/args/lock_flags.hpp"
#include "cli/lockctl/args/values.hpp"
#include "cli/lockctl/cluster/partial_replies.hpp"
#include "cli/lockctl/output/diagnostics.hpp"
#include "cli/lockctl/output/job_text.hpp"
#include "cli/lockctl/output/json.hpp"
#include "cli/lockctl/output/view_text.hpp"
#include "cli/lockctl/verbs/empty_check.hpp"
#include "cli/lockctl/verbs/verbs.hpp"
#include "core/schedule/periods.hpp"

namespace lockctl {
namespace {

constexpr const char* kListHelp = R"(
List every name that has a holder, a waiter or a status record. For keys, use `lockctl kv ls`.
`lockctl jobs` and `lockctl pool ls` also list the jobs and pool members that have none of these.

Examples:
  # List the names that begin with builds/
  lockctl ls builds/

  # List the locks that have been held for more than four hours
  lockctl ls --older-than 4h

  # List the jobs of `once --every` that did not run on time, and how late they are
  lockctl ls --late

Exit codes:
  0    Success, also if the list is empty
  1    --late: at least one job is late
  124  Timeout, or the list lacks the names of a Raft group that is unavailable
  125  Other failure, such as --late without any job to check

JSON output:
  One line for each name, with the fields of `lockctl status`)";

struct List {
  std::string prefix;
  lock::Consistency consistency;
  bool late = false;
  std::string owner;
  std::optional<base::Duration> older_than;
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
          first         ? lock::with_owner(first->who, first->owner)
          : view.record ? view.record->writer
                        : "-"};
}

std::vector<std::string> name_columns() {
  return {"NAME", "MODE", "TOKEN", "HELD FOR", "WAITING", "STATE", "CODE", "BY"};
}

// Returns false if the owner is not among the holders.
bool put_owner_first(const Global& global, lock::NameView& view, const std::string& owner) {
  const auto its = std::ranges::find(view.holders, owner, &lock::Holder::owner);
  if (its != view.holders.end()) return std::rotate(view.holders.begin(), its, its + 1), true;
  if (view.holders.size() < view.holder_count) {
    print_notice(global.quiet, global.short_name(view.name) +
                                   " has too many holders to list; use `lockctl check --owner` for it");
  }
  return false;
}

int list_names(const Global& global, const List& list) {
  std::vector<std::vector<std::string>> rows;
  PartialReplies replies;
  const lock::List query{
      .prefix = global.full_name(list.prefix), .after = "", .accepts_part = true, .owner = list.owner};
  const int code = replies.list(global, query, list.consistency, [&](lock::NameView view) {
    if (!list.owner.empty() && !put_owner_first(global, view, list.owner)) return;
    if (list.older_than && (view.holders.empty() || view.holders.front().held_for < *list.older_than)) return;
    rows.push_back(row_of(global, view));
    if (global.output == Output::json) print(json_of(global, view));
  });
  if (code != cli::kYes) return code;
  if (rows.empty()) print_wildcard_hint(global.quiet, list.prefix);
  if (global.output != Output::json && !rows.empty()) print(cli::table(name_columns(), rows));
  return replies.finish(cli::kYes, "names");
}

// A job outlives its record, and a record that was stored before level 3 has no job, so both are listed.
int for_each_record_and_job(const Global& global, const List& list, PartialReplies& replies,
                            const std::function<void(const lock::NameView&)>& on_name) {
  lock::List query{global.full_name(list.prefix), "", true};
  if (const int code = replies.list(global, query, list.consistency, on_name); code != cli::kYes) return code;
  query.only = lock::NameKind::jobs;
  return replies.list(global, query, list.consistency, on_name);
}

int list_late(const Global& global, const List& list) {
  const auto now = unix_now();
  std::map<std::string, lock::NameView> late;
  PartialReplies replies;
  bool is_empty = true, has_jobs = false;
  int code = for_each_record_and_job(global, list, replies, [&](const lock::NameView& view) {
    is_empty = false;
    has_jobs = has_jobs || view.job || client::recorded_period(&view);
    if (lateness_of(view, now)) late[view.name] = view;
  });
  if (code != cli::kYes) return code;
  if (is_empty) print_wildcard_hint(global.quiet, list.prefix);
  std::vector<std::vector<std::string>> rows;
  for (const auto& [name, view] : late) {
    if (global.output == Output::json) print(json_of(global, view));
    rows.push_back(row_of(global, view));
    rows.back().push_back(length_text(lateness_of(view, now).value_or(lock::Millis(0))));
  }
  auto columns = name_columns();
  columns.emplace_back("LATE");
  if (global.output != Output::json && !rows.empty()) print(cli::table(columns, rows));
  code = replies.finish(late.empty() ? cli::kYes : cli::kNo, "names");
  if (code != cli::kYes || has_jobs) return code;
  return report_empty_check(global, list.prefix, list.consistency);
}

int execute(const Global& global, const List& list) {
  return list.late ? list_late(global, list) : list_names(global, list);
}

struct ListFlags {
  std::string prefix, owner, older_than;
  bool late = false, is_prefix = false;
  ConsistencyFlags consistency;

  void declare(Flags& flags) {
    flags.optional_operand("PREFIX", prefix, "List only the names that begin with this text");
    flags.toggle("--prefix", is_prefix, "No effect, because the argument is always a prefix");
    flags.toggle("--late", late, "List only scheduled jobs that are late");
    flags.value("--owner", owner, "ID", "List only the locks that this owner holds");
    flags.value("--older-than", older_than, "DURATION",
                "List only the locks with a hold of at least this age");
    consistency.declare(flags);
  }
  Action read(const Global& global) const {
    const auto read_consistency = consistency.read();
    if (late && !owner.empty()) throw UsageError("--owner cannot be used with --late");
    if (late && !older_than.empty()) throw UsageError("--older-than cannot be used with --late");
    const auto age = read_maybe_duration("--older-than", older_than);
    return action_for(global, List{prefix, read_consistency, late, owner, age});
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

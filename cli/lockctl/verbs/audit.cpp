// lockctl audit: prints the grants, ends and breaks of one name or all names, with their reasons.
#include <thread>

#include "cli/common/exit_code.hpp"
#include "cli/common/join.hpp"
#include "cli/common/table.hpp"
#include "cli/lockctl/args/lock_flags.hpp"
#include "cli/lockctl/args/values.hpp"
#include "cli/lockctl/cluster/partial_replies.hpp"
#include "cli/lockctl/output/diagnostics.hpp"
#include "cli/lockctl/output/json.hpp"
#include "cli/lockctl/output/reader_watch.hpp"
#include "cli/lockctl/output/view_text.hpp"
#include "cli/lockctl/verbs/locked_file.hpp"
#include "cli/lockctl/verbs/verbs.hpp"

namespace lockctl {
namespace {

constexpr const char* kAuditHelp = R"(
Show the audit trail, newest first: grants, releases, expiries and breaks, with their reasons. The
ACCOUNT column is the authenticated account that made the request. The servers keep the most recent
entries of all names together (audit_entries in `lockctl limits`).

--all and --prefix need the permission to see every name. While a Raft group is unavailable,
--follow fails instead of skipping that group's entries.

Examples:
  # Show the history of a lock
  lockctl audit deploy

  # Show when a key was created, deleted or expired
  lockctl audit kv:builds/next

  # Show every name that begins with builds/
  lockctl audit --prefix builds/

  # Show all names, and changes of the cluster's rules, limits and groups
  lockctl audit --all

  # Stream the entries after number 4711, oldest first
  lockctl audit --follow --after 4711 -o json

Exit codes:
  0    There is at least one entry
  1    There are no entries
  124  Timeout, or the output lacks the entries of a Raft group that is unavailable

JSON output:
  One line for each entry: number, name, what, token, who, why, refusal, account, age_ms)";

// The polling interval while there are no new entries.
constexpr base::Duration kFollowEvery = std::chrono::seconds(1);

struct Audit {
  std::string name;  // empty for all names
  bool follows = false;
  std::uint64_t after = 0;
  std::string prefix = {};  // with its namespace; if set, `name` is empty
};

bool is_selected(const lock::AuditEntry& entry, const Audit& audit) {
  if (audit.prefix.empty()) return true;
  // The prefix `k` selects lock names only, although every key begins with `kv:` here.
  return entry.name.starts_with(audit.prefix) && lock::is_scoped(entry.name) == lock::is_scoped(audit.prefix);
}

std::string shown_name(const Global& global, const lock::AuditEntry& entry, const Audit& audit) {
  return entry.name.empty() ? audit.name : global.short_name(entry.name);
}

std::vector<std::string> row_of(const Global& global, const lock::AuditEntry& entry, const Audit& audit) {
  const auto cell = [](const std::string& text) { return text.empty() ? "-" : text; };
  const auto refused = refusal_in(entry);
  std::vector<std::string> row{format_rounded(entry.age) + " ago",
                               entry.what,
                               entry.token ? std::to_string(entry.token.value) : "-",
                               cell(entry.who),
                               cell(entry.by),
                               cell(refused ? refused->text() : entry.why)};
  if (audit.name.empty()) row.insert(row.begin() + 1, cell(shown_name(global, entry, audit)));
  return row;
}

std::vector<std::string> columns_of(const Audit& audit) {
  if (audit.name.empty()) return {"WHEN", "NAME", "WHAT", "TOKEN", "WHO", "ACCOUNT", "WHY"};
  return {"WHEN", "WHAT", "TOKEN", "WHO", "ACCOUNT", "WHY"};
}

lock::GetAudit query_of(const Global& global, const Audit& audit) {
  lock::GetAudit query;
  if (!audit.name.empty()) query.name = global.full_name(audit.name);
  return query;
}

using OnEntry = std::function<void(const lock::AuditEntry&)>;

// Fetches one page. If another follows, it sets `more` and advances `query` to it.
int fetch_page(const Global& global, PartialReplies& replies, lock::GetAudit& query, const OnEntry& on_entry,
               bool& more) {
  return replies.request(global, {"audit " + query.name, lock::Query(query)},
                         [&](const lock::Reply& reply) -> int {
                           const auto* trail = base::get_if<lock::AuditTrail>(&reply);
                           if (!trail) return unexpected(reply);
                           for (const auto& entry : trail->entries) on_entry(entry);
                           more = trail->more && !trail->entries.empty();
                           if (trail->entries.empty()) return cli::kYes;
                           (query.after ? *query.after : query.before) = trail->entries.back().number;
                           return cli::kYes;
                         });
}

int list_audit(const Global& global, const Audit& audit) {
  std::vector<std::vector<std::string>> rows;
  auto query = query_of(global, audit);
  query.accepts_part = true;
  PartialReplies replies;
  std::uint64_t count = 0;
  for (bool more = true; more;) {
    const auto on_entry = [&](const lock::AuditEntry& entry) {
      if (!is_selected(entry, audit)) return;
      ++count;
      if (global.output == Output::json) {
        print(json_of(entry, shown_name(global, entry, audit)));
      } else {
        rows.push_back(row_of(global, entry, audit));
      }
    };
    const int code = fetch_page(global, replies, query, on_entry, more);
    if (code != cli::kYes) return code;
  }
  if (!rows.empty()) print(cli::table(columns_of(audit), rows));
  if (count == 0)
    print_notice(global.quiet, "no audit entries" + (audit.name.empty() ? "" : " for " + audit.name));
  return replies.finish(count > 0 ? cli::kYes : cli::kNo, "entries");
}

// Runs until the process is ended or the reader of the output is gone.
int follow_audit(const Global& global, const Audit& audit) {
  auto query = query_of(global, audit);
  query.after = audit.after;
  PartialReplies replies;
  const ReaderWatch reader;
  for (bool read = true; read;) {
    bool more = false;
    const auto on_entry = [&](const lock::AuditEntry& entry) {
      if (!read || !is_selected(entry, audit)) return;
      read = print(global.output == Output::json
                       ? json_of(entry, shown_name(global, entry, audit))
                       : line_for_stdout(cli::join(row_of(global, entry, audit), "  ")));
    };
    const int code = fetch_page(global, replies, query, on_entry, more);
    if (code != cli::kYes) return code;
    if (!more) std::this_thread::sleep_for(kFollowEvery);
  }
  return cli::kYes;
}

int execute(const Global& global, const Audit& audit) {
  return audit.follows ? follow_audit(global, audit) : list_audit(global, audit);
}

struct AuditFlags {
  std::string name, after;
  bool all = false, follows = false, is_prefix = false;

  void declare(Flags& flags) {
    flags.toggle("--all", all, "Show all names, and changes of the cluster");
    flags.toggle("--prefix", is_prefix, "Treat NAME as a prefix");
    flags.toggle("--follow,--watch", follows, "Print the oldest entry first, then wait for new entries");
    flags.value("--after,--since", after, "N", "Start --follow after the entry with this number");
    flags.optional_operand("NAME", name, "Lock name, or kv:KEY for a key");
  }
  Action read(const Global& global) const {
    if (name.empty() && !all && !follows) throw UsageError("NAME is missing; give a name or --all");
    if (!name.empty() && all) throw UsageError("--all cannot be used with a name");
    if (!after.empty() && !follows) throw UsageError("--after and --since require --follow");
    const auto from = read_maybe_number<std::uint64_t>("--after", after).value_or(0);
    if (is_prefix) return action_for(global, Audit{"", follows, from, global.full_name(name)});
    const auto checked_name =
        name.empty() || lock::is_scoped(name) ? name : read_name(name_or_file_lock(global, name), global);
    return action_for(global, Audit{checked_name, follows, from});
  }
};

}  // namespace

Verb audit_verb() {
  return {.name = "audit",
          .about = "Show the history of a lock or key",
          .help = kAuditHelp,
          .declare = declare<AuditFlags>,
          .names_lock = true};
}

}  // namespace lockctl

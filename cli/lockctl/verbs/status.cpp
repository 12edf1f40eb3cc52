// lockctl status: shows the holders, waiters and recorded outcome of a name.
#include <algorithm>
#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>

#include "cli/common/environment.hpp"
#include "cli/common/exit_code.hpp"
#include "cli/common/held.hpp"
#include "cli/common/printable.hpp"
#include "cli/lockctl/args/call_action.hpp"
#include "cli/lockctl/args/content.hpp"
#include "cli/lockctl/args/global.hpp"
#include "cli/lockctl/args/lock_flags.hpp"
#include "cli/lockctl/args/values.hpp"
#include "cli/lockctl/cluster/one_shot.hpp"
#include "cli/lockctl/output/diagnostics.hpp"
#include "cli/lockctl/output/job_text.hpp"
#include "cli/lockctl/output/json.hpp"
#include "cli/lockctl/script/hold_notes.hpp"
#include "cli/lockctl/verbs/hold.hpp"
#include "cli/lockctl/verbs/locked_file.hpp"
#include "cli/lockctl/verbs/status_field.hpp"
#include "cli/lockctl/verbs/status_hints.hpp"
#include "cli/lockctl/verbs/status_wait.hpp"
#include "cli/lockctl/verbs/verbs.hpp"
#include "cli/lockctl/verbs/watch.hpp"
#include "core/api/types.hpp"
#include "core/base/cluster_family.hpp"
#include "core/holder/calls.hpp"
#include "core/holder/verbs/single_request.hpp"

namespace lockctl {
namespace {

// lockctl status --set, --clear: writes a record.

struct SetStatus {
  std::string name;
  std::string state;
  std::optional<std::uint64_t> if_index;
  std::optional<std::int64_t> code;
  std::string value;
  std::optional<lock::Token> token;
  lock::Millis ttl{0};
  std::string owner;  // If it is set, the owner's hold gives the token.
};
struct ClearStatus {
  std::string name;
  std::optional<std::uint64_t> if_index;
};

int mismatch(const Global& global, const std::string& name, const lock::RevisionMismatch& reply) {
  print_notice(global.quiet, name + ": not written: --if-index does not match: " +
                                 (reply.actual ? "the index is " + std::to_string(reply.actual.value)
                                               : std::string("there is no record")));
  return holder::answer_code_of(reply);
}

std::optional<lock::Revision> revision_of(std::optional<std::uint64_t> index) {
  return index ? std::optional(lock::Revision(*index)) : std::nullopt;
}

holder::SingleRequest request_of(const Global& global, const SetStatus& set) {
  return {lock::Operation(lock::SetStatus{global.full_name(set.name), set.state, set.code, set.value,
                                          set.token, revision_of(set.if_index), set.ttl})};
}

holder::SingleRequest request_of(const Global& global, const ClearStatus& clear) {
  return {lock::Operation(lock::ClearStatus{global.full_name(clear.name), revision_of(clear.if_index)})};
}

// Returns the token of the latest hold of the name that the calling script has acquired and not released,
// which it may have lost since. Returns the outcome of the request instead if no server replies.
base::Variant<std::optional<lock::Token>, client::Outcome> find_noted_token(const Global& global,
                                                                            ClusterClient& cluster,
                                                                            const std::string& name) {
  const auto notes = notes_above(name);
  if (notes.empty()) return std::optional<lock::Token>();
  // Any reply identifies the cluster, and this query travels with the hello.
  auto outcome = cluster.ask(lock::Query(lock::CheckHold{name, notes.front().token}), global.timeout).outcome;
  if (!holder::has_reply(outcome)) return outcome;
  const auto its = std::ranges::find(notes, base::family_of(cluster.driver().cluster()),
                                     [](const HoldNote& note) { return base::family_of(note.cluster); });
  return its == notes.end() ? std::nullopt : std::optional(its->token);
}

int write_record(const Global& global, SetStatus set, const OneShot& request, ClusterClient& cluster) {
  const bool is_token_given = set.token.has_value();
  if (!is_token_given) {
    const auto found = find_noted_token(global, cluster, global.full_name(set.name));
    if (const auto* failure = base::get_if<client::Outcome>(&found))
      return conclude(global, request, cluster, *failure, unexpected);
    set.token = base::get<std::optional<lock::Token>>(found);
  }
  const auto outcome = cluster.ask(request_of(global, set).question, global.timeout).outcome;
  return conclude(global, request, cluster, outcome, [&](const lock::Reply& reply) -> int {
    if (const auto* other = base::get_if<lock::RevisionMismatch>(&reply))
      return mismatch(global, set.name, *other);
    if (base::holds_alternative<lock::StaleToken>(reply)) {
      print_notice(global.quiet, set.name + ": not written: token " +
                                     std::to_string(set.token.value_or(lock::Token()).value) +
                                     (is_token_given ? "" : ", which this shell has acquired,") +
                                     " no longer holds the lock");
      return holder::answer_code_of(reply);
    }
    const auto* written = base::get_if<lock::StatusSet>(&reply);
    if (!written) return unexpected(reply);
    const auto index = written->revision.value;
    print(global.output == Output::json ? json_object({{"name", set.name}, {"index", index}})
                                        : std::to_string(index) + "\n");
    return holder::answer_code_of(reply);
  });
}

// Both return the exit code.
int execute(const Global& global, SetStatus set) {
  const OneShot request{"status --set " + set.name, {}};
  const auto write = [&](const Hold& hold, const lock::EntryList&, ClusterClient& cluster) {
    if (!set.owner.empty()) set.token = hold.token;
    return write_record(global, set, request, cluster);
  };
  return with_token(global, {set.name, {}, true, set.owner}, request.doing, write);
}

int execute(const Global& global, const ClearStatus& clear) {
  const auto operation = request_of(global, clear).question;
  return request_once(global, {"status --clear " + clear.name, operation},
                      [&](const lock::Reply& reply) -> int {
                        if (const auto* other = base::get_if<lock::RevisionMismatch>(&reply))
                          return mismatch(global, clear.name, *other);
                        const auto* cleared = base::get_if<lock::StatusCleared>(&reply);
                        if (!cleared) return unexpected(reply);
                        if (global.output == Output::json)
                          print(json_object({{"name", clear.name}, {"existed", cleared->existed}}));
                        if (!cleared->existed) print_notice(global.quiet, clear.name + " has no record");
                        return holder::answer_code_of(reply);
                      });
}

constexpr const char* kStatusHelp = R"(
Show the holders of a lock, its wait queue and its status record, or write that record. If something
blocks the name, the output ends with `hint` lines that explain it and `command` lines that free it;
-q omits both. Inside `lockctl run NAME`, and in a script that has acquired NAME and not released
it, --set uses the token of that hold, so the write is refused once the lock is lost. If that hold
expires or is broken, or its command fails, the state `running` becomes `lost`, unless a waiter
takes over.

--field prints one value and nothing else. Of the record: state, value, code, writer or index. Of
the first holder: holder, token, owner or note. Of the wait queue: waiters.

The output also shows the pool, labels and drain reason of a pool member, and the schedule and last
result of a job.

Redis clients lock keys, which are separate from lock names and are not shown here. Read such a key
with `lockctl kv get KEY`, and lock it with `lockctl run --redis-key KEY`.

Examples:
  # Show what holds or blocks a lock, and how to free it
  lockctl status deploy

  # Wait for a job, and read only its result
  url=$(lockctl status upload --wait --field value)

  # Deploy only if there is no freeze; an outage gives another exit code than 1
  lockctl status --held freeze; [ $? = 1 ] && ./deploy.sh

  # Show the script that has locked a file with `lockctl flock`; the path must be absolute
  lockctl status /var/lock/backup

  # Record the outcome of a job
  lockctl status deploy --set done --code 0 --value @out.txt

  # Create the record only if there is none, and print its index
  lockctl status deploy --set running --new

  # Wait up to ten minutes for the state done, failed or lost
  lockctl status deploy --wait -w 10m

  # Wait for the deployment that is running now, not for the last one
  lockctl status deploy --wait --current

  # Wait for the run of a job's current period, also if it has not begun
  lockctl status nightly --wait -w 2h

  # Show the status, then one line for each change
  lockctl status deploy --watch

  # Delete the record
  lockctl status deploy --clear

Exit codes:
  0    There is a holder or a record; --held: there is a holder, also of a broken hold;
       --wait: the state is done;
       --set, --clear: success
  1    There is neither; --held: there is no holder; --field: the field has no value;
       --wait: the state is failed or lost; --clear: there is no record;
       --set, --clear: the index does not match, or the token no longer holds the lock;
       --current: the lock became free without a new outcome
  124  No server replied; --wait: there was no outcome in time

JSON output:
  name, holder_count, waiters (a count), and:
  holders          token, who, note, mode (exclusive, shared or counted), limit and slot (if
                   counted), detached, entries, with (its other names), held_for_ms, left_ms
                   (null without expiry), kept_for (what its script has left), owner (if it has
                   one), marked_entries (if nested entries wait for a further release)
  holder           The first holder, or null
  line             The first waiters, if there are any: who, note, mode, with (if any)
  blocked_for_ms   Time until the lock can be granted again, or null
  blocks           Ended holds that still block the lock, if there are any: token, broken, left_ms
  grace_period_ms  Time left of the grace period after a recovery, if there is one
  record           null, or state, code, value, cut, writer, token, attempt, index, age_ms, left_ms,
                   once (null, or attempts, on_fail, input), warning (if any), and late
                   (results that arrived too late: token, code, who, age_ms)
  job              Of a scheduled job: schedule, period_begins_ms, period_ends_ms, last_success_ms,
                   result (the last run that has ended) and runs
  member           Of a pool member: pool, labels, drained (the reason, or null), grants, last_grant
  pool             Of a pool: the numbers of its members, held and drained
  pool_waiters     Of a pool or a member: the number of requests that wait for the pool, if any
  pool_line        The first of those requests, like line
  --set prints name and index; --clear prints name and existed; --held prints name and held.)";

struct ReadStatus {
  std::string name;
  lock::Consistency consistency;
  std::string argument;  // the name as given, which may be the path of a file
  std::string field = {};
};

holder::SingleRequest request_of(const Global& global, const ReadStatus& read) {
  return {lock::Query(lock::GetStatus{global.full_name(read.name)}), read.consistency};
}

// The kernel may have a lock that the cluster knows under another name, or not at all. Returns true then.
bool report_file(const Global& global, const std::string& argument, const lock::NameView& view) {
  const bool is_text = global.output != Output::json;
  if (!argument.starts_with('/')) {
    std::error_code error;
    const auto path = std::filesystem::canonical(argument, error);
    if (is_text && view.holders.empty() && !view.record && std::filesystem::is_regular_file(path, error))
      print_hint(global.quiet,
                 "this is a lock name; for the lock of the file, use its absolute path " + path.string());
    return false;
  }
  const auto lockers = describe_local_lockers(argument);
  if (lockers.empty()) return false;
  if (is_text) print("file      locked on this machine by " + cli::printable(lockers) + "\n");
  if (view.holders.empty()) {
    print_notice(global.quiet, argument +
                                   " is locked on this machine, but not under this name: by plain flock, "
                                   "outside flock-paths, or with --name");
  }
  return true;
}

int execute(const Global& global, const ReadStatus& read) {
  const auto query = request_of(global, read).question;
  const OneShot request{"status " + read.name, query, {}, read.consistency};
  return request_once(global, request, [&](const lock::Reply& reply) -> int {
    const auto* view = base::get_if<lock::NameView>(&reply);
    if (!view) return unexpected(reply);
    if (!read.field.empty()) return print_field(*view, read.field);
    print_status(global, *view);
    const bool is_file_locked = report_file(global, read.argument, *view);
    if (global.output != Output::json && !global.quiet) print(status_hints(global, *view));
    return is_file_locked ? cli::kYes : holder::answer_code_of(reply);
  });
}

// lockctl status --held
struct TestHeld : ReadStatus {};

int execute(const Global& global, const TestHeld& test) {
  const OneShot request{"status " + test.name, request_of(global, test).question, {}, test.consistency};
  return request_once(global, request, [&](const lock::Reply& reply) -> int {
    const auto* view = base::get_if<lock::NameView>(&reply);
    if (!view) return unexpected(reply);
    // The holder of a broken hold may still be at work.
    const bool is_held =
        view->holder_count > 0 || std::ranges::any_of(view->blocks, &lock::BlockView::broken);
    // A recovery may have lost the hold, and its client may still rely on it.
    if (!is_held && view->grace_period)
      return fail("cannot tell whether " + test.name + " is held during the grace period after a recovery",
                  cli::kFailed);
    if (global.output == Output::json) print(json_object({{"name", test.name}, {"held", is_held}}));
    return is_held ? cli::kYes : cli::kNo;
  });
}

struct StatusFlags {
  std::string name, set, if_index, code, value, token, owner, ttl, field;
  bool held = false, wait = false, current = false, watch = false, clear = false, is_new = false;
  std::string at_most;  // the timeout of --wait
  ConsistencyFlags consistency;

  void declare(Flags& flags) {
    declare_name(flags, name);
    flags.section("Reading options");
    flags.value("--field", field, "FIELD", "Print only this field, such as value, state, holder or token");
    flags.toggle("--held", held, "Print nothing; exit with 0 if the lock is held, and with 1 if not");
    flags.toggle("--wait", wait, "Wait until the state is done, failed or lost; of a job, in this period");
    flags.toggle("--current", current, "With --wait, ignore an outcome from before the current hold");
    flags.value("-w", at_most, "DURATION", "Time limit of --wait (default: none)");
    flags.toggle("--watch,--follow", watch, "Show the status, then one line for each change");
    consistency.declare(flags);
    flags.section("Writing options");
    flags.value("--set", set, "STATE", "Write the record: pending, running, done, failed, lost or any word");
    flags.value("--code", code, "N", "Exit code to store with --set");
    flags.value("--value", value, "TEXT|@FILE|-", "Value to store with --set; - is standard input");
    declare_token(flags, token);
    flags.value("--owner", owner, "ID", "Instead of a token, the owner that was given to `lockctl acquire`");
    flags.value("-t,--ttl,--keep", ttl, "DURATION", "Time to keep the record of --set (default: 24h)");
    flags.toggle("--clear", clear, "Delete the record");
    flags.value("--if-index", if_index, "N", "Write or delete only if the record has this index (0: none)");
    flags.toggle("--new", is_new, "Write only if there is no record; the same as --if-index 0");
  }

  Action read(const Global& global) const {
    check_forms();
    if (!field.empty()) check_field(field);
    const auto read_consistency = consistency.read();
    const auto longest_wait = read_maybe_duration("-w", at_most);
    const auto checked = read_name(name_or_file_lock(global, name), global);
    const auto index = read_maybe_number<std::uint64_t>("--if-index", is_new ? "0" : if_index);
    if (held) return action_for(global, TestHeld{{checked, read_consistency, name}});
    if (watch) return action_for(global, Watch{checked, std::nullopt, true});
    if (wait)
      return action_for(global,
                        WaitStatus{checked, longest_wait, read_consistency, current, unix_now(), field});
    const auto single = [&](const auto& form) {
      return action_with_call(request_of(global, form), action_for(global, form));
    };
    if (clear) return single(ClearStatus{checked, index});
    if (!field.empty()) return action_for(global, ReadStatus{checked, read_consistency, name, field});
    if (set.empty()) return single(ReadStatus{checked, read_consistency, name});
    const auto write = read_write(checked, index);
    return owner.empty() ? single(write) : action_for(global, write);
  }

 private:
  SetStatus read_write(const std::string& checked, std::optional<std::uint64_t> index) const {
    const auto exit_code =
        code.empty() ? std::nullopt : std::optional(read_number<std::int64_t>("--code", code, 0, 255));
    if (!owner.empty() && !token.empty()) throw UsageError("--owner cannot be used with --token");
    check_owner(owner);
    const auto shown = read_writing_token();
    const auto kept = read_ttl(ttl, "24h", lock::widest_limits(lock::Limits()).record_ttl_max);
    const auto text = read_content("--value", value);
    return {checked, set, index, exit_code, text, shown, kept, owner};
  }

  // Under `lockctl run` of the same name, the write is fenced with that hold's token.
  std::optional<lock::Token> read_writing_token() const {
    const auto locks = "," + cli::environment("LOCKD_LOCK") + ",";
    const bool is_innermost =
        locks.find("," + name + ",") != std::string::npos && !cli::environment("LOCKD_TOKEN").empty();
    const bool within_run = is_innermost || cli::token_held(cli::environment("LOCKD_HELD"), name);
    return token.empty() && !within_run ? std::nullopt : std::optional(read_token(token, name));
  }

  // Rejects flags that do not apply to the chosen form of the subcommand.
  void check_forms() const {
    const int forms =
        (set.empty() ? 0 : 1) + (wait ? 1 : 0) + (watch ? 1 : 0) + (clear ? 1 : 0) + (held ? 1 : 0);
    if (forms > 1) throw UsageError("use only one of --set, --wait, --watch, --held and --clear");
    if (!field.empty() && forms > 0 && !wait)
      throw UsageError("--field cannot be used with --set, --watch, --held or --clear");
    const auto only_with = [](bool given, const char* flag, const char* with) {
      if (given) throw UsageError(std::string(flag) + " requires " + with);
    };
    only_with(!at_most.empty() && !wait, "-w", "--wait");
    only_with(current && !wait, "--current", "--wait");
    only_with(!if_index.empty() && set.empty() && !clear, "--if-index", "--set or --clear");
    if (is_new && !if_index.empty()) throw UsageError("--new cannot be used with --if-index");
    if (set.empty()) {
      only_with(is_new, "--new", "--set");
      only_with(!code.empty(), "--code", "--set");
      only_with(!value.empty(), "--value", "--set");
      only_with(!token.empty(), "--token", "--set");
      only_with(!owner.empty(), "--owner", "--set");
      only_with(!ttl.empty(), "--ttl", "--set");
    }
    if (consistency.stale || !consistency.consistency.empty()) {
      const char* flag = consistency.stale ? "--stale" : "--consistency";
      if (!set.empty() || clear || watch)
        throw UsageError(std::string(flag) + " cannot be used with --set, --clear or --watch");
    }
  }
};

}  // namespace

Verb status_verb() {
  return {.name = "status",
          .about = "Show the holders, waiters and status record of a lock",
          .help = std::string(kStatusHelp) + "\n" + kConsistencyHelp,
          .declare = declare<StatusFlags>,
          .names_lock = true};
}

}  // namespace lockctl

// lockctl status: shows the holders, waiters and recorded outcome of a name.
#include "cli/common/environment.hpp"
#include "cli/common/exit_code.hpp"
#include "cli/common/held.hpp"
#include "cli/lockctl/args/content.hpp"
#include "cli/lockctl/args/lock_flags.hpp"
#include "cli/lockctl/args/values.hpp"
#include "cli/lockctl/cluster/one_shot.hpp"
#include "cli/lockctl/verbs/status_wait.hpp"
#include "cli/lockctl/verbs/status_write.hpp"
#include "cli/lockctl/verbs/verbs.hpp"
#include "cli/lockctl/verbs/watch.hpp"

namespace lockctl {
namespace {

constexpr const char* kStatusHelp = R"(
  lockctl status deploy                                  who holds it, who waits, and the recorded outcome
  lockctl status deploy --set done --code 0 --value @out.txt
  lockctl status deploy --set running --if-index 0       only if there is no record yet; prints the new index
  lockctl status deploy --wait -w 10m                    until somebody wrote done, failed or lost
  lockctl status deploy --watch                          and then every change, a line each
  lockctl status deploy --clear

Exit 0 when there is a holder or a record, else 1; with --wait 0 when the outcome is done, else 1; with
--set 1 when --if-index or the token does not fit any more. Within `lockctl run deploy`, a write names
the token of that hold by itself, so that it is refused once the lock is lost.

As JSON: name, holders (of each token, who, note, mode (exclusive, shared, counted), limit and slot of a
counted one, detached, entries, with (the other names), held_for_ms, left_ms), holder (the first of them,
or null), holder_count, waiters, line (the first of these, if any: who, note, mode), blocked_for_ms (null,
or nobody gets it before), record (null, or state, code, value, cut, writer, token, attempt, index, age_ms,
left_ms, once (null, or attempts, on_fail, input), late (results that came too late: token, code, who,
age_ms)); of --set name and index, of --clear name and existed.)";

struct ReadStatus {
  std::string name;
  lock::Consistency consistency;
};

int execute(const Global& global, const ReadStatus& read) {
  const lock::Query query = lock::GetStatus{global.full_name(read.name)};
  return request_once(global, {"status " + read.name, query, {}, read.consistency},
                      [&](const lock::Reply& reply) -> int {
                        const auto* view = base::get_if<lock::NameView>(&reply);
                        if (!view) return unexpected(reply);
                        print_status(global, *view);
                        return !view->holders.empty() || view->record ? cli::kYes : cli::kNo;
                      });
}

struct StatusFlags {
  std::string name, set, if_index, code, value, token, ttl;
  bool wait = false, watch = false, clear = false;
  std::string at_most;  // the timeout of --wait
  ConsistencyFlags consistency;

  void declare(Flags& flags) {
    declare_name(flags, name);
    flags.value("--set", set, "STATE", "Write: pending, running, done, failed, lost or a word of yours");
    flags.value("--if-index", if_index, "N", "Only if the record has this index; 0: only if there is none");
    flags.value("--code", code, "N", "With --set: an exit code");
    flags.value("--value", value, "V|@FILE|-", "With --set: a text, a file, or standard input");
    declare_token(flags, token);
    flags.value("-t,--ttl", ttl, "TTL", "With --set: how long the record is kept (24h)");
    flags.toggle("--wait", wait, "Until it is done, failed or lost");
    flags.toggle("--watch", watch, "The status, and then every change, a line each");
    flags.value("-w", at_most, "DUR", "With --wait: at most so long");
    flags.toggle("--clear", clear, "Remove the record");
    consistency.declare(flags);
  }

  Action read(const Global& global) const {
    check_forms();
    const auto read_consistency = consistency.read();
    const auto longest_wait = read_maybe_duration("-w", at_most);
    const auto checked = read_name(name, global);
    const auto index = read_maybe_number<std::uint64_t>("--if-index", if_index);
    if (watch) return action_for(global, Watch{checked, std::nullopt, true});
    if (wait) return action_for(global, WaitStatus{checked, longest_wait, read_consistency});
    if (clear) return action_for(global, ClearStatus{checked, index});
    if (set.empty()) return action_for(global, ReadStatus{checked, read_consistency});
    return action_for(global, read_write(checked, index));
  }

 private:
  SetStatus read_write(const std::string& checked, std::optional<std::uint64_t> index) const {
    const auto exit_code =
        code.empty() ? std::nullopt : std::optional(read_number<std::int64_t>("--code", code, 0, 255));
    const auto shown = read_writing_token();
    const auto kept = read_ttl(ttl, "24h", lock::widest_limits(lock::Limits()).record_ttl_max);
    const auto text = read_content("--value", value);
    return {checked, set, index, exit_code, text, shown, kept};
  }

  // Under `lockctl run` of the same name, the write is fenced with that hold's token.
  std::optional<lock::Token> read_writing_token() const {
    const auto locks = "," + cli::environment("LOCKD_LOCK") + ",";
    const bool is_innermost =
        locks.find("," + name + ",") != std::string::npos && !cli::environment("LOCKD_TOKEN").empty();
    const bool within_run = is_innermost || cli::token_held(cli::environment("LOCKD_HELD"), name);
    return token.empty() && !within_run ? std::nullopt : std::optional(read_token(token, name));
  }

  // Rejects flags that do not apply to the chosen form of the verb.
  void check_forms() const {
    const int forms = (set.empty() ? 0 : 1) + (wait ? 1 : 0) + (watch ? 1 : 0) + (clear ? 1 : 0);
    if (forms > 1) throw UsageError("give one of --set, --wait, --watch and --clear");
    const auto only_with = [](bool given, const char* flag, const char* with) {
      if (given) throw UsageError(std::string(flag) + " goes with " + with + " only");
    };
    only_with(!at_most.empty() && !wait, "-w", "--wait");
    only_with(!if_index.empty() && set.empty() && !clear, "--if-index", "--set and --clear");
    if (set.empty()) {
      only_with(!code.empty(), "--code", "--set");
      only_with(!value.empty(), "--value", "--set");
      only_with(!token.empty(), "--token", "--set");
      only_with(!ttl.empty(), "--ttl", "--set");
    }
    if (consistency.stale || !consistency.consistency.empty()) {
      const char* flag = consistency.stale ? "--stale" : "--consistency";
      if (!set.empty() || clear || watch) throw UsageError(std::string(flag) + " goes with reading only");
    }
  }
};

}  // namespace

Verb status_verb() {
  return {.name = "status",
          .about = "Who holds a name, who waits, and the recorded outcome",
          .help = std::string(kStatusHelp) + "\n" + kConsistencyHelp,
          .declare = declare<StatusFlags>,
          .names_lock = true};
}

}  // namespace lockctl

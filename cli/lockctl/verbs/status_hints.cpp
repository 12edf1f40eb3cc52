#include "cli/lockctl/verbs/status_hints.hpp"

#include <algorithm>
#include <vector>

#include "cli/common/printable.hpp"
#include "cli/lockctl/cluster/endless_hold.hpp"
#include "cli/lockctl/cluster/one_shot.hpp"
#include "cli/lockctl/output/diagnostics.hpp"
#include "cli/lockctl/output/suggested_command.hpp"

namespace lockctl {
namespace {

std::string token_flag(lock::Token token) {
  return "--token=" + std::to_string(token.value);
}

class Hints {
 public:
  Hints(const Global& global, const lock::NameView& view) : global_(global), view_(view) {
    explain_holders();
    explain_blocks();
    explain_queue();
    explain_result();
    explain_draining();
    explain_job();
  }
  const std::string& text() const { return text_; }

 private:
  void hint(const std::string& line) { text_ += "hint      " + line + "\n"; }
  void command(const std::string& line) { text_ += "command   " + line + "\n"; }
  void command(const char* subcommand, const std::vector<std::string>& flags) {
    command(suggested_command(global_, subcommand, view_.name, flags));
  }
  void break_hold(lock::Token token) { command("break", {token_flag(token), "--reason=manual"}); }
  void break_now(lock::Token token) { command("break", {token_flag(token), "--reason=manual", "--now"}); }

  void explain_holders() {
    if (view_.holders.empty()) return;
    if (base::holds_alternative<lock::Counted>(view_.holders.front().mode)) {
      hint("ending one hold frees one slot");
    } else if (view_.holder_count > 1) {
      hint("an exclusive request needs all of these holds to end");
    }
    if (std::ranges::any_of(view_.holders, [](const auto& holder) { return !holder.with.empty(); }))
      hint("ending a hold of several locks frees all of them");
    std::vector<lock::Token> stoppable, releasable, unreleasable;
    for (const auto& holder : view_.holders) {
      const bool is_endless = lock::is_endless(holder.left);
      if (is_endless) explain_endless(holder);
      // A hold with a lease and without an owner may be that of --while-pid.
      if (!holder.detached || (holder.owner.empty() && !is_endless)) stoppable.push_back(holder.token);
      // `release` ends one entry of a hold, and only for the holder's account.
      if (holder.detached && holder.entries == 1) releasable.push_back(holder.token);
      if (holder.detached && (holder.entries > 1 || !holder.by.empty())) unreleasable.push_back(holder.token);
    }
    if (!stoppable.empty()) hint("to stop a holder (its hold ends when it exits or its lease expires):");
    for (const auto token : stoppable) break_hold(token);
    if (is_once_running()) {
      hint("if the runner is dead, to let the next caller start without that delay:");
      break_now(view_.holders.front().token);
    }
    if (!releasable.empty()) hint("if the job that acquired the lock has ended, to release it:");
    for (const auto token : releasable) command("release", {token_flag(token)});
    if (!unreleasable.empty()) hint("if the job has ended and its hold is re-entered or another account's:");
    for (const auto token : unreleasable) break_now(token);
    const auto may_be_forgotten = [](const lock::Holder& holder) {
      return lock::is_endless(holder.left) && holder.owner.empty();
    };
    if (std::ranges::any_of(view_.holders, may_be_forgotten)) hint(kHowToPrevent);
    if (view_.holder_count > view_.holders.size())
      hint("more holders exist; `lockctl status` shows them once these have ended");
  }

  void explain_endless(const lock::Holder& holder) {
    const auto query = query_for_acquirer(view_.name, holder);
    const auto entries = query ? read_before_change(global_, *query) : std::nullopt;
    const auto acquirer = entries ? describe_acquirer(*entries) : "";
    hint("the hold with token " + std::to_string(holder.token.value) + " has no expiry and is " +
         format_rounded(holder.held_for) + " old" +
         (acquirer.empty() ? "" : "; " + cli::printable(acquirer)));
  }

  bool is_once_running() const {
    return view_.record && view_.record->once && view_.record->state == "running";
  }

  void explain_blocks() {
    for (const auto& block : view_.blocks) {
      const auto left = format_rounded(block.left);
      if (block.broken) {
        const auto how_long = lock::is_endless(block.left) ? "until its owner releases it"
                                                           : "for up to " + left + " unless it reports work";
        hint("a broken hold keeps the lock " + how_long + "; if its holder is dead, to free it now:");
        break_now(block.token);
      } else {
        hint(std::string(view_.job || (view_.record && view_.record->once)
                             ? "the delay before the job's next attempt"
                             : "the lock delay of a hold that ended uncleanly") +
             " expires in " + left + "; it cannot be shortened");
      }
    }
    if (view_.grace_period) {
      hint("the grace period after a recovery or restore expires in " + format_rounded(*view_.grace_period) +
           "; if all clients of the old cluster have stopped, to end it now:");
      command(suggested_command(global_, "grace end"));
    }
  }

  void explain_queue() {
    if (view_.line.empty() || view_.line.front().with.empty()) return;
    hint("the first waiter needs other locks too, and only --barge overtakes it; to see their holders:");
    for (const auto& name : view_.line.front().with) command(suggested_command(global_, "status", name, {}));
  }

  void explain_result() {
    const auto& record = view_.record;
    if (!record || !record->once || record->state == "running" || record->state == "pending") return;
    hint(std::string("callers get this stored result") +
         (record->once->period ? " until the next period" : "") + "; to allow a new attempt:");
    command("status", {"--clear", "--if-index=" + std::to_string(record->revision.value)});
  }

  void explain_draining() {
    if (!view_.member || !view_.member->drained || view_.member->pool.empty()) return;
    hint("requests for the pool do not get this member; to return it to service:");
    // The pool and the member need not share a namespace.
    Global unscoped = global_;
    unscoped.ns.clear();
    command(suggested_command(unscoped, "pool enable", view_.member->pool, {view_.name}));
  }

  void explain_job() {
    if (!view_.job) return;
    hint("to see the runs of this job, and how to run a period again:");
    command("jobs", {});
  }

  const Global& global_;
  const lock::NameView& view_;
  std::string text_;
};

}  // namespace

std::string status_hints(const Global& global, const lock::NameView& view) {
  return Hints(global, view).text();
}

}  // namespace lockctl

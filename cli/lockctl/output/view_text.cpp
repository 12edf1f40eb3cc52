#include "cli/lockctl/output/view_text.hpp"

#include <algorithm>
#include <unistd.h>

#include "cli/common/printable.hpp"
#include "cli/lockctl/args/pool_flags.hpp"
#include "cli/lockctl/output/diagnostics.hpp"
#include "cli/lockctl/output/job_text.hpp"
#include "core/base/overload.hpp"

namespace lockctl {
namespace {

using cli::printable;

std::string value_text(const lock::Record& record) {
  constexpr std::size_t kShown = 200;
  const std::string value(record.value.view());
  const std::string cut = record.cut ? " (cut: the rest was not stored)" : "";
  const auto newline = value.find('\n');
  const bool whole = value.size() <= kShown && (newline == std::string::npos || newline + 1 == value.size());
  if (whole) return printable(value.substr(0, newline)) + cut;
  return printable(value.substr(0, std::min(newline, kShown))) + "... (" + std::to_string(value.size()) +
         " bytes; --output json prints all of it)" + cut;
}

std::string mode_phrase(const lock::Mode& mode) {
  return (base::holds_alternative<lock::Counted>(mode) ? "in a semaphore " : "") + mode_text(mode);
}

// Of an exclusive hold nothing: it is what one expects.
std::string held_how(const lock::Holder& holder) {
  if (base::holds_alternative<lock::Exclusive>(holder.mode)) return "by ";
  return mode_phrase(holder.mode) + " by ";
}

std::string holder_text(const lock::Holder& holder) {
  std::string out = "held      " + held_how(holder) + printable(holder.who) +
                    (holder.by.empty() ? "" : ", as " + printable(holder.by)) + "\n";
  out += "          for " + format_rounded(holder.held_for) + ", token " +
         std::to_string(holder.token.value) + 
         (lock::is_endless(holder.left) ? ", no expiry" : ", lease ends in " + format_rounded(holder.left)) +
         (holder.detached ? " (detached)" : "");
  if (holder.entries > 1) out += ", entered " + std::to_string(holder.entries) + " times";
  out += "\n";
  if (!holder.with.empty()) {
    std::string with;
    for (const auto& name : holder.with) with += (with.empty() ? "" : ", ") + cli::printable_name(name);
    out += "          together with " + with + "\n";
  }
  if (!holder.kept_for.empty())
    out += "          kept for processes that its script has left: " + printable(holder.kept_for) + "\n";
  if (holder.marked_entries > 0) {
    out += "          released out of order: " + std::to_string(holder.marked_entries) +
           (holder.marked_entries == 1 ? " entry waits" : " entries wait") +
           " for a further release, the exit of the --while-pid process, or the end of the lease\n";
  }
  if (!holder.owner.empty()) out += "owner     " + printable(holder.owner) + "\n";
  if (!holder.note.empty()) out += "note      " + printable(holder.note) + "\n";
  return out;
}

std::string waiters_text(const std::vector<lock::Waiter>& line, std::uint64_t count) {
  std::string out;
  for (const auto& waiter : line) {
    const bool is_exclusive = base::holds_alternative<lock::Exclusive>(waiter.mode);
    const auto mode = is_exclusive ? "" : ", " + mode_phrase(waiter.mode);
    const auto note = waiter.note.empty() ? "" : ": " + printable(waiter.note);
    out += "          " + printable(waiter.who) + mode + note + "\n";
  }
  if (!line.empty() && count > line.size())
    out += "          and " + std::to_string(count - line.size()) + " more\n";
  return out;
}

std::string holders_text(const lock::NameView& view) {
  std::string out;
  for (const auto& holder : view.holders) out += holder_text(holder);
  if (view.holder_count > view.holders.size())
    out += "held      by " + std::to_string(view.holder_count - view.holders.size()) + " more\n";
  if (view.holders.empty() && view.holder_count == 0) out += "held      by nobody\n";
  if (view.blocked_for && lock::is_endless(*view.blocked_for)) {
    out += "blocked   until the owner of the broken hold releases it\n";
  } else if (view.blocked_for) {
    out += "blocked   for another " + format_rounded(*view.blocked_for) + "\n";
  }
  if (view.waiters > 0) out += "waiting   " + std::to_string(view.waiters) + "\n";
  return out + waiters_text(view.line, view.waiters);
}

std::string once_text(const lock::OnceView& once) {
  const auto left = once.on_fail == lock::OnFail::next ? "a failure is tried again by the next caller"
                                                       : "a failure is the outcome";
  return "once      at most " + std::to_string(once.attempts) + " attempts; " + left +
         (once.input.empty() ? "" : "; input " + printable(once.input)) + "\n";
}

std::string membership_text(const Global& global, const lock::NameView& view) {
  // A member's own wait queue often has the same requests.
  const bool is_listed =
      std::ranges::equal(view.line, view.pool_line, {}, &lock::Waiter::who, &lock::Waiter::who);
  const auto waiting = "waiting for the pool: " + std::to_string(view.pool_waiters) + "\n" +
                       (is_listed ? "" : waiters_text(view.pool_line, view.pool_waiters));
  if (const auto& pool = view.pool; pool && !view.member) {
    return "pool      members: " + std::to_string(pool->members) + ", held: " + std::to_string(pool->held) +
           ", drained: " + std::to_string(pool->drained) + ", " + waiting;
  }
  if (!view.member) return "";
  const auto& member = *view.member;
  std::string out = "pool      " + (member.pool.empty() ? "(hidden)" : global.short_name(member.pool)) +
                    "; grants: " + std::to_string(member.grants) + ", " + waiting;
  if (!member.labels.empty()) out += "labels    " + labels_text(member.labels) + "\n";
  if (member.drained) out += "drained   " + printable(*member.drained) + "\n";
  return out;
}

// The list of holders may be truncated.
bool has_writer_left(const lock::NameView& view) {
  const auto& record = *view.record;
  return record.state == "running" && record.token && view.holders.size() == view.holder_count &&
         std::ranges::count(view.holders, *record.token, &lock::Holder::token) == 0;
}

std::string record_text(const lock::NameView& view) {
  const auto& record = *view.record;
  std::string out = "state     " + printable(record.state);
  if (record.code) out += ", code " + std::to_string(*record.code);
  out += "\n";
  if (!record.warning.empty()) out += "warning   " + printable(record.warning) + "\n";
  if (record.value.size() > 0) out += "value     " + value_text(record) + "\n";
  out += "written   " + format_rounded(record.age) + " ago by " + printable(record.writer);
  if (record.token) out += ", token " + std::to_string(record.token->value);
  if (record.token || record.attempt > 0) out += ", attempt " + std::to_string(record.attempt);
  if (has_writer_left(view)) out += "\n          the writer no longer holds the lock";
  out += "\nindex     " + std::to_string(record.revision.value);
  out += record.left ? ", kept for another " + format_rounded(*record.left) : ", kept while it runs";
  out += "\n";
  if (record.once) out += once_text(*record.once);
  for (const auto& late : record.late) {
    out += "late      code " + std::to_string(late.code) + " by " + printable(late.who) + ", token " +
           std::to_string(late.token.value) + ", " + format_rounded(late.age) + " ago: refused\n";
  }
  return out;
}

}  // namespace

std::string mode_text(const lock::Mode& mode) {
  return base::visit(
      base::Overload{[](const lock::Exclusive&) { return std::string("exclusive"); },
                     [](const lock::Shared&) { return std::string("shared"); },
                     [](const lock::Counted& counted) { return "of " + std::to_string(counted.limit); }},
      mode);
}

std::string view_text(const Global& global, const lock::NameView& view) {
  return "name      " + global.short_name(view.name) + "\n" + membership_text(global, view) +
         holders_text(view) + (view.record ? record_text(view) : "state     no record\n") +
         job_lines(view, unix_now());
}

std::string view_line(const lock::NameView& view, const std::string& shown_name) {
  std::string out;
  if (!view.holders.empty()) {
    const auto& first = view.holders.front();
    out += " held " + held_how(first) + lock::with_owner(first.who, first.owner) + ", token " +
           std::to_string(first.token.value);
  } else {
    out += " held by nobody";
  }
  if (view.holder_count > 1) out += " and " + std::to_string(view.holder_count - 1) + " more";
  if (view.waiters > 0) out += "; " + std::to_string(view.waiters) + " waiting";
  if (view.record) out += "; state " + view.record->state;
  if (view.record && view.record->code) out += ", code " + std::to_string(*view.record->code);
  return cli::printable_name(shown_name) + printable(out);
}

std::string line_for_stdout(const std::string& text) {
  static const bool is_terminal = ::isatty(STDOUT_FILENO) == 1;
  return (is_terminal ? printable(text) : text) + "\n";
}

}  // namespace lockctl

#include "cli/lockctl/output/wait_progress.hpp"

#include <algorithm>
#include <utility>

#include "core/base/duration.hpp"
#include "net/os/clock.hpp"

namespace lockctl {
namespace {

using namespace std::chrono_literals;

constexpr base::Duration kFirstAfter = 3s;
// These intervals double each time, up to about five minutes and one hour.
constexpr base::Duration kChangeAfter = 5s;
constexpr base::Duration kReminderAfter = 1min;
constexpr unsigned kDoubledMax = 6;

base::Duration doubled(base::Duration length, unsigned times) {
  return length * (1 << std::min(times, kDoubledMax));
}

}  // namespace

void hint_if_timeout_mistaken(const Global& global) {
  static bool is_printed = false;
  if (!global.timeout_is_from_flag || std::exchange(is_printed, true)) return;
  print_hint(global.quiet,
             "--timeout only limits the wait for a server's reply; to limit this wait, use -w " +
                 base::format_duration(global.timeout));
}

WaitProgress::WaitProgress(const Global& global)
    : quiet_(global.quiet), verbose_(global.verbose), terminal_(stderr_is_terminal()), begun_(net::now()) {}

void WaitProgress::report(const std::string& text, const std::string& identity) {
  if (quiet_) return;
  if (terminal_) return line_.show(text);
  const auto now = net::now();
  const bool changed = identity != identity_;
  if (!is_due(changed, now)) return;
  ++(changed ? changes_ : reminders_);
  printed_at_ = now;
  identity_ = identity;
  print_notice(quiet_, text);
}

bool WaitProgress::is_due(bool changed, base::Instant now) const {
  if (verbose_ && changed) return true;
  if (changes_ == 0) return now - begun_ >= kFirstAfter;
  return now - printed_at_ >=
         (changed ? doubled(kChangeAfter, changes_ - 1) : doubled(kReminderAfter, reminders_));
}

}  // namespace lockctl

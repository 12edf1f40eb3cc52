// Prints progress on standard error while a request waits.
#pragma once

#include <string>

#include "cli/lockctl/args/global.hpp"
#include "cli/lockctl/output/diagnostics.hpp"
#include "core/base/time.hpp"

namespace lockctl {

// Call this when a wait without -w begins. In flock(1), --timeout limits that wait, so the first call prints
// a hint if the flag is on the command line.
void hint_if_timeout_mistaken(const Global& global);

// On a terminal, progress appears at once in one line that is overwritten. Otherwise the first line comes
// after a few seconds and later ones at growing intervals, a change sooner than a reminder. -v prints each
// change at once, and -q prints nothing.
class WaitProgress {
 public:
  explicit WaitProgress(const Global& global);

  // Reports the current state. A new `identity` counts as a change; the rest of `text`, such as times, does
  // not.
  void report(const std::string& text, const std::string& identity);
  void clear() { line_.clear(); }
  // Returns whether a state would be printed at once if it were known.
  bool is_urgent() const { return !quiet_ && (terminal_ || verbose_); }

 private:
  bool is_due(bool changed, base::Instant now) const;

  bool quiet_;
  bool verbose_;
  bool terminal_;
  ProgressLine line_;
  base::Instant begun_;
  base::Instant printed_at_;
  std::string identity_;  // as last printed
  unsigned changes_ = 0;
  unsigned reminders_ = 0;
};

}  // namespace lockctl

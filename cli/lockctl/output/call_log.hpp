// Tells `raftsim run --real` what each call of lockctl does, in the file that RAFTSIM_CALLS names. Without
// that variable, these functions do nothing. sim/real/call_log.hpp reads the file.
#pragma once

#include <string>
#include <vector>

#include "cli/common/process.hpp"
#include "core/holder/verbs/options.hpp"

namespace lockctl {

struct LoggedWork {
  const holder::Settings& settings;
  const holder::LockOptions& lock;
  std::vector<cli::Process> processes;  // The work lasts at most as long as the last of them.
  bool is_guarded;                      // lockctl stops it before its hold ends.
  bool is_detached = false;             // It ends with a `release`.
};

void log_call(int argc, char** argv);
void log_exit(int code);
// `acquire` is about to send its request.
void log_request(const LoggedWork& work);
void log_work(const LoggedWork& work, const lock::Granted& granted);
void log_work_end(lock::Token token);
// The hold is about to become shared.
void log_downgrade(lock::Token token);
// `release` is about to send its requests for this full name.
void log_release(const std::string& name, const std::vector<cli::Process>& shells);
bool is_logging_calls();

}  // namespace lockctl

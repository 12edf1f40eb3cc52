#include <exception>
#include <new>

#include "cli/common/environment.hpp"
#include "cli/common/exit_code.hpp"
#include "cli/common/inherited.hpp"
#include "cli/lockctl/args/command_line.hpp"
#include "cli/lockctl/cluster/client.hpp"
#include "cli/lockctl/cluster/history_lines.hpp"
#include "cli/lockctl/output/call_log.hpp"
#include "cli/lockctl/output/diagnostics.hpp"
#include "cli/lockctl/process/restart.hpp"
#include "cli/lockctl/process/signals.hpp"
#include "cli/lockctl/verbs.hpp"
#include "core/base/overload.hpp"
#include "net/os/memory.hpp"

namespace {

using OnFailure = std::function<int(const std::string&)>;

int fail(const OnFailure& on_failure, const base::Error& error, int code = cli::kFailed) {
  return on_failure ? on_failure(error.message) : lockctl::fail(error, code);
}

int carry_out(const lockctl::Invocation& invocation) {
  if (invocation.global.output == lockctl::Output::json) lockctl::print_errors_as_json();
  if (const auto& file = invocation.global.history; !file.empty()) {
    const auto origin = invocation.global.origin_of("history");
    if (const auto begun = lockctl::begin_history(file, origin.name); !begun) {
      // An enclosing lockctl passes its history on, also to the commands of other users.
      const bool is_inherited =
          origin.kind == lockctl::Origin::Kind::variable && !cli::environment("LOCKD_SESSION").empty();
      if (!is_inherited) return fail(invocation.on_failure, begun.failure());
      lockctl::print_notice(false, begun.error() + "; the history is incomplete, so do not check it");
    }
  }
  return lockctl::check_printed(invocation.action());
}

int carry_out(int argc, char** argv) {
  OnFailure on_failure;
  try {
    return base::visit(base::Overload{[&](const lockctl::Invocation& invocation) {
                                        on_failure = invocation.on_failure;
                                        return carry_out(invocation);
                                      },
                                      [](const lockctl::HelpText& help) {
                                        lockctl::print(help.text);
                                        return lockctl::check_printed(cli::kYes);
                                      },
                                      [](const lockctl::InvalidUsage& usage) {
                                        if (usage.as_json) lockctl::print_errors_as_json();
                                        lockctl::print_error(usage.message, cli::kUsage);
                                        if (usage.clean_up) usage.clean_up();
                                        return usage.code;
                                      }},
                       lockctl::read_command_line(lockctl::all_verbs(), argc, argv));
  } catch (const lockctl::ClusterMismatch& mixture) {
    return fail(on_failure, {mixture.why}, cli::kMixture);
  } catch (const lockctl::CertificateRefused& refused) {
    return fail(on_failure, {refused.why});
  } catch (const std::bad_alloc&) {
    return fail(on_failure, {net::out_of_memory_message()});
  } catch (const std::exception& bug) {
    return fail(on_failure, {std::string("internal error (please report this bug): ") + bug.what()});
  }
}

}  // namespace

int main(int argc, char** argv) {
  cli::take_over_process();
  if (lockctl::is_called_as_flock(argv[0])) lockctl::set_message_prefix("flock: ");
  lockctl::resume_after_restart();
  lockctl::log_call(argc, argv);
  const int code = carry_out(argc, argv);
  if (code == lockctl::kRestart) lockctl::restart(argv);
  lockctl::log_exit(code);
  lockctl::finish_messages();
  return lockctl::end_process(code);
}

#include "cli/lockctl/cluster/server_timeout.hpp"

#include <utility>

#include "cli/lockctl/output/diagnostics.hpp"

namespace lockctl {

holder::SilenceTimer::OnSilence silence_printer(const Global& global) {
  return [quiet = global.quiet](base::Duration silence) {
    print_notice(quiet, "no server has replied for " +
                            format_rounded(std::chrono::floor<std::chrono::seconds>(silence)) +
                            "; still trying");
  };
}

ServerTimeout::ServerTimeout(ClusterClient& cluster, const Global& global, const std::string& name,
                             holder::Done on_timeout)
    : SilenceTimer(cluster.driver(), cluster.loop(),
                   {name, global.timeout, std::move(on_timeout), silence_printer(global)}) {}

}  // namespace lockctl

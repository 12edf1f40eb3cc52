#include "cli/lockctl/cluster/server_timeout.hpp"

#include <utility>

#include "cli/lockctl/output/diagnostics.hpp"

namespace lockctl {

holder::SilenceTimer::OnSilence silence_printer(ClusterClient& cluster, const Global& global) {
  return [&driver = cluster.driver(), quiet = global.quiet](base::Duration silence) {
    if (const auto& refusal = driver.certificate_refusal(); !refusal.empty())
      return print_notice(quiet, "cannot use " + refusal + "; still trying");
    print_notice(quiet, "waiting for the cluster: no server has replied for " +
                            format_rounded(std::chrono::floor<std::chrono::seconds>(silence)) +
                            "; still trying");
  };
}

ServerTimeout::ServerTimeout(ClusterClient& cluster, const Global& global, const std::string& name,
                             holder::Done on_timeout)
    : SilenceTimer(cluster.driver(), cluster.loop(),
                   {name, global.timeout, std::move(on_timeout), silence_printer(cluster, global)}) {}

}  // namespace lockctl

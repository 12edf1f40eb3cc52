// Gives up on a request when no server has replied for --timeout, and prints notices until then.
#pragma once

#include <string>

#include "cli/lockctl/cluster/client.hpp"
#include "core/holder/silence_timer.hpp"

namespace lockctl {

holder::SilenceTimer::OnSilence silence_printer(ClusterClient& cluster, const Global& global);

class ServerTimeout : public holder::SilenceTimer {
 public:
  // `name`, with its prefix, is the name used in the probe that checks for a majority.
  ServerTimeout(ClusterClient& cluster, const Global& global, const std::string& name,
                holder::Done on_timeout);
};

}  // namespace lockctl

#include "cli/lockd/setting_hint.hpp"

#include <algorithm>
#include <string_view>

#include "cli/common/nearest.hpp"

namespace lockd {
namespace {

struct ForeignSetting {
  std::string_view names;        // of etcd and Consul, separated by spaces
  std::string_view flag;         // the hint applies only to a subcommand that has this flag
  std::string_view advice = {};  // if the flag is not a direct replacement
};

constexpr ForeignSetting kForeignSettings[] = {
    {"data-dir", "--data"},
    {"config-file config-dir", "--config"},
    {"name node node-name", "--members",
     "servers have no names; --listen or --advertise identifies this one among those in --members"},
    {"node-id", "--id"},
    {"listen-client-urls listen-peer-urls bind bind-addr client client-addr", "--listen",
     "use --listen with one HOST:PORT for both clients and servers"},
    {"advertise-client-urls initial-advertise-peer-urls advertise-addr", "--advertise",
     "use --advertise with one HOST:PORT"},
    {"initial-cluster bootstrap-expect", "--members", "use --members with the HOST:PORT of every member"},
    {"initial-cluster-state", "--members", "use --members for both a new cluster and an existing one"},
    {"initial-cluster-token datacenter", "--cluster"},
    {"retry-join start-join", "--join"},
    {"listen-metrics-urls http-port", "--http", "use --http with HOST:PORT"},
    {"heartbeat-interval", "--heartbeat", "use --heartbeat with a unit, such as 100ms"},
    {"election-timeout", "--election-min",
     "use --election-min and --election-max with a unit, such as 500ms"},
    {"snapshot-count raft-snapshot-threshold", "--snapshot-entries"},
    {"log-level debug", "--verbose", "use --verbose to log more, or --quiet to log less"},
    {"log-json", "--log-format", "set --log-format to json"},
    {"cert-file peer-cert-file", "--cert"},
    {"key-file peer-key-file", "--key"},
    {"ca-file trusted-ca-file peer-trusted-ca-file", "--ca"},
};

// Consul spells its keys with underscores, and its flags with one dash.
const ForeignSetting* find_foreign_setting(std::string name) {
  name.erase(0, name.find_first_not_of('-'));
  std::ranges::replace(name, '_', '-');
  for (const auto& setting : kForeignSettings) {
    if ((" " + std::string(setting.names) + " ").find(" " + name + " ") != std::string::npos) return &setting;
  }
  return nullptr;
}

std::string flags_as_keys(std::string text) {
  for (auto at = text.find("--"); at != std::string::npos; at = text.find("--", at)) text.erase(at, 2);
  return text;
}

}  // namespace

std::string setting_hint(const std::string& name, const std::vector<std::string>& known) {
  const auto spelled = [&](std::string_view text) {
    return name.starts_with('-') ? std::string(text) : flags_as_keys(std::string(text));
  };
  const auto* foreign = find_foreign_setting(name);
  if (foreign && std::ranges::find(known, spelled(foreign->flag)) != known.end()) {
    if (!foreign->advice.empty()) return "; " + spelled(foreign->advice);
    return "; did you mean " + spelled(foreign->flag) + "?";
  }
  const auto suggestion = cli::nearest(name, known);
  return suggestion ? "; did you mean " + *suggestion + "?" : "";
}

}  // namespace lockd

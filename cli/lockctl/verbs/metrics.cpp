// lockctl metrics: prints the metrics of one server.
#include "cli/common/exit_code.hpp"
#include "cli/lockctl/cluster/one_shot.hpp"
#include "cli/lockctl/output/diagnostics.hpp"
#include "cli/lockctl/output/json.hpp"
#include "cli/lockctl/verbs/one_server.hpp"
#include "cli/lockctl/verbs/verbs.hpp"
#include "net/render/prometheus.hpp"

namespace lockctl {
namespace {

constexpr const char* kMetricsHelp = R"(
Print the metrics of one server in the Prometheus text format. A name ends in its unit. The bucket
bounds of a histogram are powers of two minus one.

Examples:
  # Write a file for the textfile collector of the Prometheus node exporter
  lockctl metrics --server 127.0.0.1:7101 > /var/lib/node_exporter/lockd.prom

JSON output:
  One line for each metric: name, kind (counter, gauge or histogram), help, value (for a histogram,
  the sum), buckets (bucket b counts the values from 2^(b-1) to 2^b - 1))";

int print_metrics(const Global& global, const std::string& wanted) {
  const auto server = pick_server(global, wanted);
  if (!server) return fail(server.failure(), cli::kNotInTime);
  Global there = global;
  there.endpoints = server.value();
  const lock::Admin admin = lock::GetMetrics{};
  return request_once(there, {"metrics", admin}, [&](const lock::Reply& reply) -> int {
    const auto* metrics = base::get_if<lock::Metrics>(&reply);
    if (!metrics) return unexpected(reply);
    const auto in_both = [&] { return net::prometheus(*metrics, net::TimeUnits::both); };
    print(global.output == Output::json ? json_of(*metrics) : in_both());
    return cli::kYes;
  });
}

struct MetricsFlags {
  ServerFlags server;

  void declare(Flags& flags) { server.declare(flags); }
  Action read(const Global& global) const {
    return [global, wanted = server.read()] { return print_metrics(global, wanted); };
  }
};

}  // namespace

Verb metrics_verb() {
  return {.name = "metrics",
          .about = "Print a server's metrics in Prometheus format",
          .help = kMetricsHelp,
          .declare = declare<MetricsFlags>};
}

}  // namespace lockctl

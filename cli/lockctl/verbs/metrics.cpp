// lockctl metrics: prints the metrics of one server.
#include "cli/common/exit_code.hpp"
#include "cli/lockctl/cluster/endpoints.hpp"
#include "cli/lockctl/cluster/one_shot.hpp"
#include "cli/lockctl/output/diagnostics.hpp"
#include "cli/lockctl/output/json.hpp"
#include "cli/lockctl/verbs/one_server.hpp"
#include "cli/lockctl/verbs/verbs.hpp"
#include "core/holder/calls.hpp"
#include "net/render/job_metrics.hpp"
#include "net/render/prometheus.hpp"

namespace lockctl {
namespace {

constexpr const char* kMetricsHelp = R"(
Print the metrics of one server in the Prometheus text format. A name ends in its unit. The bucket
bounds of a histogram are powers of two minus one. The leader also reports each scheduled job.

Examples:
  # Write a file for the textfile collector of the Prometheus node exporter
  lockctl metrics --server 127.0.0.1:7101 > /var/lib/node_exporter/lockd.prom

JSON output:
  One line for each metric: name, kind (counter, gauge or histogram), help, value (for a histogram,
  the sum), buckets (bucket b counts the values from 2^(b-1) to 2^b - 1))";

constexpr std::chrono::seconds kJobsTimeout{2};

int print_metrics(const Global& global, const std::string& wanted) {
  const auto server = pick_server(global, wanted);
  if (!server) return fail(server.failure(), cli::kNotInTime);
  Global there = global;
  there.endpoints = server.value();
  const auto endpoints = find_endpoints(there);
  if (!endpoints) return fail(endpoints.failure(), cli::kUsage);
  const OneShot request{"metrics", lock::Admin(lock::GetMetrics{})};
  ClusterClient cluster(endpoints.value(), kSessionTtl, request.doing);
  const auto finished = cluster.ask(request.question, global.timeout);
  const auto* metrics = holder::reply_as<lock::Metrics>(finished.outcome);
  if (metrics == nullptr) return conclude(there, request, cluster, finished.outcome, unexpected);
  net::JobMetrics jobs(*metrics);
  while (jobs.next()) {
    const auto page = cluster.ask(lock::Query(*jobs.next()), kJobsTimeout);
    jobs.add(holder::reply_as<lock::Listing>(page.outcome),
             std::chrono::floor<lock::Millis>(std::chrono::system_clock::now().time_since_epoch()));
  }
  print(global.output == Output::json ? json_of(jobs.all())
                                      : net::prometheus(jobs.all(), net::TimeUnits::both));
  return cli::kYes;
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

// lockctl bench: many clients in one process, each with its own session and connection, as fast as they are
// answered.
#include <boost/asio/io_context.hpp>
#include <charconv>
#include <cstdio>
#include <ctime>
#include <memory>
#include <sys/utsname.h>
#include <unistd.h>

#include "cli/common/exit_code.hpp"
#include "cli/common/join.hpp"
#include "cli/common/percentile.hpp"
#include "cli/common/table.hpp"
#include "cli/common/version.hpp"
#include "cli/lockctl/args/values.hpp"
#include "cli/lockctl/bench/leader_watch.hpp"
#include "cli/lockctl/bench/load_client.hpp"
#include "cli/lockctl/bench/page.hpp"
#include "cli/lockctl/bench/report_file.hpp"
#include "cli/lockctl/bench/resource_usage.hpp"
#include "cli/lockctl/bench/verbs.hpp"
#include "cli/lockctl/cluster/dev_cluster.hpp"
#include "cli/lockctl/cluster/endpoints.hpp"
#include "cli/lockctl/cluster/user_cache.hpp"
#include "cli/lockctl/output/diagnostics.hpp"
#include "cli/lockctl/output/json.hpp"
#include "net/os/clock.hpp"

namespace lockctl {
namespace {

constexpr const char* kBenchHelp = R"(
Each client has its own session and connection, and sends one request at a time. The output shows
the throughput (operations per second) and the median (p50), p90, p99 and maximum latency. In the
lock workloads, one operation is an acquire and its release.

Workloads:
  uncontended  Each client acquires and releases its own lock
  contended    All clients acquire and release the same lock
  status       Each client writes a status record
  read         Each client does linearizable reads
  mixed        Clients share locks, write and read status records under them, and compare-and-set

Examples:
  # Measure lock throughput and latency with 64 clients for 10 seconds
  lockctl bench --clients 64 --secs 10

  # Measure one contended lock, and chart the run
  lockctl bench --workload contended --clients 16 --report bench.html

  # Record a history and check it for linearizability
  lockctl bench --workload mixed --history history.jsonl
  raftsim check history.jsonl

JSON output:
  One object with the counts, latencies and CPU usage. Server CPU usage is measured for --pids, or
  for the cluster of `lockctl dev up`. --output result prints the object as one line: RESULT {json}

Exit codes:
  0    No request failed
  1    Some requests failed or got no reply
  2    Usage error
  125  No server was reached, or a file could not be written)";

struct Bench {
  std::uint32_t clients = 16;
  base::Duration measured = std::chrono::seconds(5);
  base::Duration warmup = std::chrono::seconds(1);
  std::string workload = "uncontended";
  std::string pids;  // of servers, to account their CPU
  std::string label = "lockd";
  std::uint32_t names = 8;  // mixed: how many the clients share
  std::string history;      // the file to write it to; empty: none
  std::string report;       // likewise
};

using namespace std::chrono_literals;

struct Measured {
  Samples samples;
  ResourceUsage before, after;
  std::time_t began = 0;
  double seconds = 0;
  std::vector<LeaderWatch::Leader> leaders;  // only for a report
};

void run_for(boost::asio::io_context& io, base::Duration duration) {
  if (io.stopped()) io.restart();
  io.run_for(duration);
}

// Ends when no client is busy, or when none has finished for `silence`.
void drain(boost::asio::io_context& io, const Samples& samples, base::Duration silence) {
  for (auto end = net::now() + silence; samples.busy > 0 && net::now() < end;) {
    const auto busy = samples.busy;
    if (io.stopped()) io.restart();
    io.run_one_for(50ms);
    if (samples.busy < busy) end = net::now() + silence;
  }
}

std::unique_ptr<LoadClient> make_client(boost::asio::io_context& io, const Bench& bench,
                                        const std::vector<std::string>& endpoints, const std::string& prefix,
                                        std::uint64_t seed, std::uint32_t number, HistoryFile* history,
                                        Samples& samples) {
  client::Config config;
  config.endpoints = endpoints;
  config.leader = last_leader(endpoints);
  config.who = prefix;
  config.seed = seed + number;
  if (bench.workload == "mixed")
    return mixed_client(io, std::move(config), prefix, bench.names, history, samples);
  const auto name = bench.workload == "contended" ? prefix : prefix + "/" + std::to_string(number);
  return repeating_client(io, std::move(config), bench.workload, name, samples);
}

Measured measure(const Bench& bench, const std::vector<std::string>& endpoints,
                 const std::vector<pid_t>& servers, HistoryFile* history) {
  Measured measured;
  auto& samples = measured.samples;
  boost::asio::io_context io(1);
  std::vector<std::unique_ptr<LoadClient>> clients;
  const auto seed = static_cast<std::uint64_t>(net::now().since_origin.count());
  // New to the cluster: a history must begin with nothing held and nothing written.
  const auto prefix = "bench/" + std::to_string(::getpid()) + "." + std::to_string(seed / 1'000'000);
  for (std::uint32_t i = 0; i < bench.clients; ++i) {
    clients.push_back(make_client(io, bench, endpoints, prefix, seed, i, history, samples));
    clients.back()->begin();
  }
  std::optional<LeaderWatch> watch;
  if (!bench.report.empty()) watch.emplace(io, endpoints);
  run_for(io, bench.warmup);
  measured.before = measure_resources(servers);
  measured.began = std::time(nullptr);
  const auto begin = net::now();
  if (watch) samples.course.begin(begin, bench.measured);
  samples.measuring = true;
  run_for(io, bench.measured);
  measured.seconds = static_cast<double>((net::now() - begin).count()) / 1e9;
  measured.after = measure_resources(servers);
  if (watch) measured.leaders = watch->leaders();
  watch.reset();
  samples.stopping = true;
  drain(io, samples, 3s);
  const auto unanswered = samples.unanswered + samples.busy;
  const auto failed = samples.failed;
  for (auto& client : clients) client->close();
  drain(io, samples, 1s);
  // The end of a session also ends its pending request, which has been counted.
  samples.failed = failed + unanswered;
  if (failed == 0) samples.failure = "no reply";
  return measured;
}

std::vector<pid_t> pids_of(const Bench& bench) {
  std::vector<pid_t> pids;
  const char* at = bench.pids.data();
  const char* end = at + bench.pids.size();
  for (pid_t pid = 0; at < end; ++at) {
    const auto parsed = std::from_chars(at, end, pid);
    if (parsed.ec == std::errc()) pids.push_back(pid);
    at = parsed.ptr;
  }
  if (!pids.empty()) return pids;
  if (const auto local = find_dev_cluster(); local && local.value()) {
    for (const auto& server : local.value()->servers) {
      if (server.running()) pids.push_back(server.pid);
    }
  }
  return pids;
}

std::map<std::string, Field> fields_of(const Bench& bench, const Measured& m) {
  const auto& s = m.samples;
  const double n = static_cast<double>(std::max<std::uint64_t>(s.finished_in_time, 1));
  const double servers = m.after.servers_cpu_s - m.before.servers_cpu_s,
               self = m.after.self_cpu_s - m.before.self_cpu_s;
  const double others = m.after.machine_cpu_s - m.before.machine_cpu_s - servers - self;
  std::map<std::string, Field> fields = {
      {"label", bench.label},
      {"mode", bench.workload},
      {"clients", std::uint64_t{bench.clients}},
      {"n", s.finished_in_time},
      {"failed", s.failed},
      {"unknown", s.unknown},
      {"timed_out", s.timed_out},
      {"per_s", static_cast<double>(s.finished_in_time) / m.seconds},
      {"acq_p50_us", cli::percentile(s.acquire.kept(), 50)},
      {"acq_p99_us", cli::percentile(s.acquire.kept(), 99)},
      {"pair_p50_us", cli::percentile(s.pair.kept(), 50)},
      {"pair_p90_us", cli::percentile(s.pair.kept(), 90)},
      {"pair_p99_us", cli::percentile(s.pair.kept(), 99)},
      {"pair_max_us", cli::percentile(s.pair.kept(), 100)},
      {"srv_cpu_us_per_op", servers / n * 1e6},
      {"cli_cpu_us_per_op", self / n * 1e6},
      {"srv_cpu_cores", servers / m.seconds},
      {"cli_cpu_cores", self / m.seconds},
      {"other_cpu_cores", others / m.seconds},
      {"rss_mib", m.after.peak_mib},
      {"write_bytes_per_op", (m.after.written_bytes - m.before.written_bytes) / n},
      {"load", load_average()},
  };
  if (s.handoff.count() > 0) {
    fields["handoff_p50_us"] = cli::percentile(s.handoff.kept(), 50);
    fields["handoff_p99_us"] = cli::percentile(s.handoff.kept(), 99);
  }
  return fields;
}

std::string ms(double us) {
  char text[32];
  std::snprintf(text, sizeof text, "%.2f", us / 1000);
  return text;
}

std::string table_of(const Bench& bench, const Measured& m) {
  const auto& s = m.samples;
  const auto per_s = static_cast<std::uint64_t>(static_cast<double>(s.finished_in_time) / m.seconds);
  return cli::table({"WORKLOAD", "CLIENTS", "PER S", "P50 MS", "P90 MS", "P99 MS", "MAX MS", "FAILED"},
                    {{bench.workload, std::to_string(bench.clients), std::to_string(per_s),
                      ms(cli::percentile(s.pair.kept(), 50)), ms(cli::percentile(s.pair.kept(), 90)),
                      ms(cli::percentile(s.pair.kept(), 99)), ms(cli::percentile(s.pair.kept(), 100)),
                      std::to_string(s.failed)}});
}

std::vector<Measurement> setup_of(const Bench& bench, const std::vector<std::string>& endpoints,
                                  const Measured& m) {
  std::tm utc{};
  char date[32];
  std::strftime(date, sizeof date, "%F %T UTC", ::gmtime_r(&m.began, &utc));
  utsname machine{};
  ::uname(&machine);
  return {{date, "Date"},
          {bench.workload + ", " + format_rounded(bench.measured) + " after a warm-up of " +
               format_rounded(bench.warmup),
           "Workload"},
          {cli::join(endpoints, ", "), "Servers"},
          {std::string(machine.nodename) + ", " + machine.sysname + " " + machine.machine + ", " +
               std::to_string(::sysconf(_SC_NPROCESSORS_ONLN)) + " CPUs, load average " + load_average(),
           "Client machine"}};
}

std::string report_of(const Bench& bench, const std::vector<std::string>& endpoints, Measured& m) {
  const auto& s = m.samples;
  const std::vector<Measurement> figures = {
      {std::to_string(bench.clients), "clients"},
      {std::to_string(static_cast<std::uint64_t>(static_cast<double>(s.finished_in_time) / m.seconds)),
       "operations per second"},
      {ms(cli::percentile(s.pair.kept(), 50)), "median latency (ms)"},
      {ms(cli::percentile(s.pair.kept(), 99)), "p99 latency (ms)"},
      {std::to_string(s.failed), "failed requests"},
  };
  return bench_page("lockctl bench: " + bench.workload, figures, setup_of(bench, endpoints, m),
                    m.samples.course, m.leaders);
}

int execute(const Global& global, const Bench& bench) {
  ReportFile report(bench.report);
  if (const auto begun = report.begin(); !begun) return fail(begun.failure(), cli::kUsage);
  const auto give_up = [&](const base::Error& error, int code) {
    (void)report.finish(page_without_result(error.message));
    return fail(error, code);
  };
  std::unique_ptr<HistoryFile> history;
  if (!bench.history.empty()) {
    auto created = HistoryFile::create(bench.history);
    if (!created) return give_up(created.failure(), cli::kUsage);
    history = std::move(created).value();
  }
  const auto endpoints = find_endpoints(global);
  if (!endpoints) return give_up(endpoints.failure(), cli::kUsage);
  if (cli::kIsUnoptimized) {
    print_notice(false,
                 "this is an unoptimized build, which is several times slower; measure the programs of "
                 "`./dev install` or of a package");
  }
  auto measured = measure(bench, endpoints.value(), pids_of(bench), history.get());
  if (history) {
    if (const auto closed = history->close(); !closed) return give_up(closed.failure(), cli::kFailed);
  }
  auto& samples = measured.samples;
  if (!samples.reached) {
    return give_up(base::Error{why_not_reached(endpoints.value(), bench.warmup + bench.measured)},
                   cli::kFailed);
  }
  for (auto* latencies : {&samples.acquire, &samples.pair, &samples.handoff}) latencies->sort();
  if (!bench.report.empty()) {
    const auto written = report.finish(report_of(bench, endpoints.value(), measured));
    if (!written) return fail(written.failure(), cli::kFailed);
  }
  switch (global.output) {
    case Output::text:
      print(table_of(bench, measured));
      break;
    case Output::json:
      print(json_object(fields_of(bench, measured)));
      break;
    case Output::result:
      print("RESULT " + json_object(fields_of(bench, measured)));
      break;
  }
  if (samples.failed == 0) return cli::kYes;
  print_error(std::to_string(samples.failed) + " requests failed; last error: " + samples.failure);
  return cli::kNo;
}

struct BenchFlags {
  std::uint32_t clients = 16, names = 8;
  std::string seconds = "5s", warmup = "1s", workload = "uncontended", history, report, pids, label = "lockd";

  void declare(Flags& flags) {
    flags.section("Load options");
    flags.value("--workload", workload, "NAME", "One of the workloads below (default: uncontended)");
    flags.value("--clients", clients, "N", "Number of concurrent clients, 1 to 4096 (default: 16)");
    flags.value("--secs,--duration", seconds, "DURATION", "How long to measure, at most 1h (default: 5s)");
    flags.value("--warmup", warmup, "DURATION", "Warm-up time before the measurement (default: 1s)");
    flags.value("--names", names, "N", "Number of locks in the mixed workload, 1 to 1000 (default: 8)");
    flags.section("Output options");
    flags.value("--report", report, "FILE", "Write an HTML report of throughput, latency and leader changes");
    flags.value("--history", history, "FILE", "Record the mixed workload's operations for `raftsim check`");
    flags.value("--pids", pids, "PID,...", "Server processes whose CPU usage is measured");
    flags.value("--label", label, "TEXT", "Value of `label` in JSON and RESULT output (default: lockd)");
  }

  Action read(const Global& global) const {
    read_one_of("--workload", workload, {"uncontended", "contended", "status", "read", "mixed"});
    if (clients < 1 || clients > 4096) throw UsageError("--clients: must be from 1 to 4096");
    const auto measured = read_duration("--secs", seconds), before = read_duration("--warmup", warmup);
    if (measured <= base::Duration(0) || measured > std::chrono::hours(1))
      throw UsageError("--secs: must be more than 0 and at most 1h");
    if (before > std::chrono::hours(1)) throw UsageError("--warmup: must be at most 1h");
    if (names < 1 || names > 1000) throw UsageError("--names: must be from 1 to 1000");
    if (!history.empty() && workload != "mixed") throw UsageError("--history requires --workload mixed");
    return action_for(global,
                      Bench{clients, measured, before, workload, pids, label, names, history, report});
  }
};

}  // namespace

Verb bench_verb() {
  return {.name = "bench",
          .about = "Benchmark throughput and latency",
          .help = kBenchHelp,
          .declare = declare<BenchFlags>,
          .has_result_line = true,
          .on_invalid_usage = report_usage_error};
}

}  // namespace lockctl

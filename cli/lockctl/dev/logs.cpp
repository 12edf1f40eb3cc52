// lockctl dev logs: prints the logs of the local cluster, merged by time.
#include <algorithm>
#include <fstream>
#include <map>
#include <poll.h>
#include <unistd.h>
#include <utility>

#include "cli/common/exit_code.hpp"
#include "cli/lockctl/dev/dev.hpp"
#include "cli/lockctl/dev/leader.hpp"
#include "cli/lockctl/output/diagnostics.hpp"
#include "cli/lockctl/output/json.hpp"

namespace lockctl {
namespace {

constexpr const char* kDevLogsHelp = R"(
Without a SERVER, each line begins with the name of its log. The relay of --faults logs when a fault
begins and ends. To log every grant and release, start the cluster with `lockctl dev up -- -v`.

Examples:
  # Show what all servers have logged
  lockctl dev logs

  # Follow the log of the leader
  lockctl dev logs -f leader

JSON output:
  One object per line of a log: source, line.)";

// Reads a log that may still be growing, one line ahead.
class LogReader {
 public:
  explicit LogReader(std::string path) : path_(std::move(path)) {}

  // Returns false if no complete line follows yet.
  bool has_line() {
    if (is_complete_) return true;
    if (!file_.is_open()) file_.open(path_);
    file_.clear();
    std::string part;
    is_complete_ = std::getline(file_, part) && !file_.eof();
    line_ += part;
    if (is_complete_) read_time();
    return is_complete_;
  }
  // A line without a time has that of the line before it.
  const std::string& time() const { return time_; }
  std::string take_line() {
    is_complete_ = false;
    return std::exchange(line_, {});
  }

 private:
  // lockd writes times in UTC with a fixed width, so they can be compared as text.
  void read_time() {
    constexpr std::string_view kJsonKey = R"("time":")", kShape = "0000-00-00T00:00:00.000";
    const auto key = line_.starts_with('{') ? line_.find(kJsonKey) : std::string::npos;
    const auto time = line_.substr(key == std::string::npos ? 0 : key + kJsonKey.size(), kShape.size());
    const auto fits = [](char c, char shape) { return shape == '0' ? c >= '0' && c <= '9' : c == shape; };
    if (std::ranges::equal(time, kShape, fits)) time_ = time;
  }

  std::string path_;
  std::ifstream file_;
  std::string line_, time_;
  bool is_complete_ = false;
};

class MergedLogs {
 public:
  // `only` is the name of one server, or empty for all logs.
  MergedLogs(const Global& global, std::string only) : global_(global), only_(std::move(only)) {}

  void add_logs_of(const DevCluster& cluster) {
    for (const auto& server : cluster.servers) {
      if (only_.empty() || only_ == server.name) logs_.try_emplace(server.name, cluster.log_of(server));
    }
    if (only_.empty() && cluster.settings.has_relay) logs_.try_emplace("relay", cluster.relay_log());
  }

  // Returns false if the output is closed.
  bool print_new_lines() {
    std::vector<Log*> unread;
    for (auto& log : logs_) {
      if (log.second.has_line()) unread.push_back(&log);
    }
    while (!unread.empty()) {
      const auto next =
          std::ranges::min_element(unread, {}, [](const Log* log) { return log->second.time(); });
      auto& [source, reader] = **next;
      if (!print_line(source, reader.take_line())) return false;
      if (!reader.has_line()) unread.erase(next);
    }
    return true;
  }

 private:
  using Log = std::pair<const std::string, LogReader>;

  bool print_line(const std::string& source, const std::string& line) const {
    if (global_.output == Output::json) return print(json_object({{"source", source}, {"line", line}}));
    return print((only_.empty() ? source + " | " : "") + line + "\n");
  }

  const Global& global_;
  std::string only_;
  std::map<std::string, LogReader> logs_;
};

// Returns early, with false, if the reader of a pipe has exited.
bool pause_while_output_is_open() {
  constexpr int kPauseMs = 100;
  pollfd output{STDOUT_FILENO, 0, 0};
  return ::poll(&output, 1, kPauseMs) <= 0;
}

struct DevLogs {
  std::string folder, target;
  bool follows = false;
};

int execute(const Global& global, const DevLogs& wanted) {
  const auto cluster = open_dev_cluster(global, wanted.folder);
  if (!cluster) return fail(cluster.failure(), cli::kNo);
  std::string only;
  if (!wanted.target.empty()) {
    const auto server = select_server(cluster.value(), wanted.target, global.timeout);
    if (!server) return fail(server.failure(), is_role(wanted.target) ? cli::kNo : cli::kUsage);
    only = server.value()->name;
  }
  MergedLogs logs(global, only);
  logs.add_logs_of(cluster.value());
  for (bool continues = wanted.follows;
       logs.print_new_lines() && continues && pause_while_output_is_open();) {
    const auto loaded = load_dev_cluster(cluster->folder);
    const auto current = loaded ? loaded.value() : std::nullopt;
    continues = current && current->name == cluster->name;
    if (continues) logs.add_logs_of(*current);
  }
  return cli::kYes;
}

struct DevLogsFlags : DirFlags {
  std::string target;
  bool follows = false;

  void declare(Flags& flags) {
    flags.optional_operand("SERVER", target, "Server id, leader or follower (default: all)");
    flags.toggle("-f,--follow", follows, "Keep printing new lines until the cluster is deleted");
    DirFlags::declare(flags);
  }
  Action read(const Global& global) const {
    return action_for(global, DevLogs{folder, target == "all" ? "" : target, follows});
  }
};

}  // namespace

Verb dev_logs_verb() {
  return {.name = "logs",
          .about = "Print the servers' logs, merged by time",
          .help = kDevLogsHelp,
          .declare = declare<DevLogsFlags>,
          .aliases = {"log"}};
}

}  // namespace lockctl

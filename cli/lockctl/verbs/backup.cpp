// lockctl backup: writes the whole state of a running cluster to a file.
#include "core/state/snapshot/backup.hpp"

#include <algorithm>
#include <chrono>
#include <csignal>

#include "cli/common/exit_code.hpp"
#include "cli/common/file_spool.hpp"
#include "cli/lockctl/cluster/endpoints.hpp"
#include "cli/lockctl/cluster/one_shot.hpp"
#include "cli/lockctl/output/diagnostics.hpp"
#include "cli/lockctl/output/json.hpp"
#include "cli/lockctl/process/signals.hpp"
#include "cli/lockctl/verbs/backup_file.hpp"
#include "cli/lockctl/verbs/verbs.hpp"
#include "core/base/hex.hpp"
#include "core/recovery/backup_parts.hpp"

namespace lockctl {
namespace {

constexpr const char* kBackupHelp = R"(
Save everything that the cluster has acknowledged so far. The cluster keeps serving meanwhile. This
needs the administer permission. Keep the backup secret: it contains stored results and the digests
of access keys.

A file appears under its name only when it is complete, and only its owner can read it. A named
pipe, a device or an open descriptor such as /dev/fd/3 is written to and never replaced. A block
device needs --replace. With several Raft groups, the backup passes through a file in $TMPDIR or
/var/tmp.

Examples:
  # Write a backup file and verify it
  lockctl backup cluster.backup
  lockd check cluster.backup

  # Send a backup to another machine
  lockctl backup - | ssh store 'cat > cluster.backup'

  # Create a new cluster from a backup
  lockd restore cluster.backup --data /var/lib/lockd --listen 10.0.0.1:7101

Exit codes:
  0    The backup is complete
  1    The request was refused; the message gives the reason
  2    The file exists, or the usage is invalid
  124  Timeout
  125  The backup cannot be written

JSON output:
  file, cluster (the id in decimal), cluster_hex (the id as in logs), index (the last log entry in
  the backup), bytes. Nothing is printed if the backup goes to standard output.)";

struct Backup {
  std::string file;
  bool replace = false;
};

std::int64_t now_ms() {
  const auto now = std::chrono::system_clock::now().time_since_epoch();
  return std::chrono::duration_cast<std::chrono::milliseconds>(now).count();
}

// Fetches the chunks in order. All but the first come from the snapshot that the server froze for the backup.
class BackupTransfer {
 public:
  BackupTransfer(const Global& global, ClusterClient& cluster)
      : global_(global), cluster_(cluster), signals_(cluster.io()) {
    signals_.handle([this](const Signal& signal) {
      if (signal.ends_wait()) signal_ = signal.number;
    });
  }

  // Returns the exit code.
  int copy_to(BackupFile& file) {
    if (const int code = fetch(node::freeze(base::GroupId(0))); code != cli::kYes) return code;
    source_ = chunk_.source;
    if (chunk_.others.empty()) return copy_one_group(file);
    cli::FileSpool spool;
    node::BackupParts parts(chunk_, spool);
    const int code = collect(parts);
    return code == cli::kYes ? write_all(parts, file) : code;
  }
  const lock::BackupSource& source() const { return source_; }

 private:
  // With their pauses, these rounds take about four minutes.
  static constexpr std::size_t kFruitlessRoundsMax = 1'000;
  static constexpr std::chrono::milliseconds kPauseStep{10}, kPauseMax{250};

  int collect(node::BackupParts& parts) {
    while (const auto query = parts.next()) {
      const auto rounds = parts.fruitless_rounds();
      if (rounds >= kFruitlessRoundsMax)
        return fail(
            "cannot finish the backup: some names stay in transit between groups; see `lockctl health`",
            cli::kNo);
      if (rounds > 0)
        cluster_.io().run_for(std::min(kPauseStep * static_cast<std::int64_t>(rounds), kPauseMax));
      const auto outcome = request(*query);
      if (!outcome) return ended_by(signal_);
      const auto* refused = base::get_if<lock::Refused>(base::get_if<lock::Reply>(&*outcome));
      if (refused != nullptr && parts.take(*refused)) continue;
      if (const int code = keep_chunk(*query, *outcome); code != cli::kYes) return code;
      parts.take(chunk_);
    }
    return cli::kYes;
  }

  // Returns the exit code.
  int write(BackupFile& file, std::string_view chunk, bool is_last) {
    std::string text =
        std::exchange(begun_, true) ? "" : writer_.begin({.taken_ms = now_ms(), .source = source_});
    text += writer_.piece(chunk);
    const auto written = file.write(is_last ? text + writer_.end() : text);
    return written ? cli::kYes : fail(written.failure());
  }

  int copy_one_group(BackupFile& file) {
    while (!chunk_.next.empty()) {
      if (const int code = write(file, chunk_.bytes.view(), false); code != cli::kYes) return code;
      if (const int code = fetch({source_.index, chunk_.next}); code != cli::kYes) return code;
    }
    return write(file, chunk_.bytes.view(), true);
  }

  int write_all(node::BackupParts& parts, BackupFile& file) {
    int code = cli::kYes;
    const auto merged = parts.finish([&](std::string_view chunk) {
      if (code == cli::kYes) code = write(file, chunk, false);
    });
    if (code != cli::kYes) return code;
    const auto ended = merged ? file.write(writer_.end()) : merged;
    return ended ? cli::kYes : fail(ended.failure());
  }

  int fetch(const lock::GetBackup& wanted) {
    const auto outcome = request(wanted);
    return outcome ? keep_chunk(wanted, *outcome) : ended_by(signal_);
  }

  // Returns nullopt after a signal.
  std::optional<client::Outcome> request(const lock::GetBackup& wanted) {
    std::optional<client::Outcome> outcome;
    if (signal_ != 0) return outcome;
    cluster_.begin(
        lock::Query(wanted), global_.timeout,
        [&](const client::Finished& finished) { outcome = finished.outcome; }, {},
        wanted.index != 0 ? lock::Consistency::stale : lock::Consistency::linearizable);
    while (!outcome && signal_ == 0) cluster_.io().run_one();
    return signal_ == 0 ? outcome : std::nullopt;
  }

  int keep_chunk(const lock::GetBackup& wanted, const client::Outcome& outcome) {
    const OneShot asked{.doing = "backup", .question = lock::Query(wanted), .refused_code = cli::kNo};
    return conclude(global_, asked, cluster_, outcome, [this](const lock::Reply& reply) -> int {
      const auto* chunk = base::get_if<lock::BackupPiece>(&reply);
      if (!chunk) return unexpected(reply);
      chunk_ = *chunk;
      return cli::kYes;
    });
  }

  const Global& global_;
  ClusterClient& cluster_;
  Signals signals_;
  int signal_ = 0;
  bool begun_ = false;
  wire::BackupWriter writer_;
  lock::BackupSource source_;  // of the first group
  lock::BackupPiece chunk_;    // the last chunk received
};

int execute(const Global& global, const Backup& backup) {
  const auto endpoints = find_endpoints(global);
  if (!endpoints) return fail(endpoints.failure(), cli::kUsage);
  ::signal(SIGPIPE, SIG_IGN);  // a reader that closes the pipe early causes a write error
  // Opening a named pipe waits for a reader. That comes first, while a signal still ends the process.
  BackupFile file(backup.file, backup.replace);
  if (const auto opened = file.open(); !opened) {
    return fail(opened.error(),
                opened.failure().code == base::ErrorCode::invalid ? cli::kUsage : cli::kFailed);
  }
  ClusterClient cluster(endpoints.value(), kSessionTtl, "backup");
  BackupTransfer transfer(global, cluster);
  if (const int code = transfer.copy_to(file); code != cli::kYes) return code;
  if (const auto finished = file.finish(); !finished) return fail(finished.failure());
  if (file.is_stdout()) return cli::kYes;
  const auto& source = transfer.source();
  if (global.output == Output::json) {
    print(json_object({{"file", backup.file},
                       {"cluster", std::to_string(source.cluster)},
                       {"cluster_hex", base::hex(source.cluster)},
                       {"index", source.index},
                       {"bytes", file.bytes()}}));
  } else {
    print_notice(global.quiet, "wrote " + backup.file + ": " + std::to_string(file.bytes()) +
                                   " bytes, up to log entry " + std::to_string(source.index));
  }
  return cli::kYes;
}

struct BackupFlags {
  Backup backup;

  void declare(Flags& flags) {
    flags.operand("FILE", backup.file, "File, pipe or device to write to; - is standard output");
    flags.toggle("--replace,--force", backup.replace, "Overwrite an existing file");
  }
  Action read(const Global& global) const { return action_for(global, backup); }
};

}  // namespace

Verb backup_verb() {
  return {.name = "backup",
          .about = "Save the cluster's state to a file",
          .help = kBackupHelp,
          .declare = declare<BackupFlags>};
}

}  // namespace lockctl

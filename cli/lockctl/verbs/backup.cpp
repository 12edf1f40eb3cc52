// lockctl backup: writes the whole state of a running cluster to a file.
#include "core/state/snapshot/backup.hpp"

#include <chrono>
#include <filesystem>
#include <memory>
#include <unistd.h>

#include "cli/common/exit_code.hpp"
#include "cli/common/staged_file.hpp"
#include "cli/lockctl/cluster/endpoints.hpp"
#include "cli/lockctl/cluster/one_shot.hpp"
#include "cli/lockctl/output/diagnostics.hpp"
#include "cli/lockctl/output/json.hpp"
#include "cli/lockctl/process/signals.hpp"
#include "cli/lockctl/verbs/verbs.hpp"
#include "core/recovery/backup_parts.hpp"

namespace lockctl {
namespace {

constexpr const char* kBackupHelp = R"(
  lockctl backup cluster.backup          everything that was acknowledged before
  lockctl backup - | ssh store 'cat > cluster.backup'
  lockd check cluster.backup             whether it is whole, and what it holds
  lockd restore cluster.backup --data DIR --listen HOST:PORT

It takes whoever may administer. The file is there once it is whole, readable for its owner alone: outcomes
and the digests of access keys are in it. The cluster goes on meanwhile.

Exit codes: 0 done; 1 refused by the servers, who say why; 2 the file exists, or wrong usage; 124 not in time;
125 it can't be written. As JSON: file, cluster, index (of the last entry in it), bytes.)";

struct Backup {
  std::string file;
  bool replace = false;
};

// A staged file or standard output.
class Destination {
 public:
  explicit Destination(const Backup& backup) : backup_(backup) {
    if (!is_stdout()) file_ = std::make_unique<cli::StagedFile>(backup.file, 0600);
  }
  bool is_stdout() const { return backup_.file == "-"; }

  // Returns false if the reader is gone or the disk is full.
  bool write(const std::string& text) {
    bytes_ += text.size();
    if (is_stdout()) return print(text);
    file_->write(text);
    return true;
  }
  base::Status finish() {
    if (is_stdout()) return base::Done{};
    if (auto whole = file_->finish(); !whole) return whole;
    if (auto placed = file_->put_in_place(backup_.replace); !placed) return placed;
    file_->sync_folder();
    return base::Done{};
  }
  std::uint64_t bytes() const { return bytes_; }

 private:
  const Backup& backup_;
  std::unique_ptr<cli::StagedFile> file_;
  std::uint64_t bytes_ = 0;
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
    signals_.handle([this](const Signal& signal) { signal_ = signal.number; });
  }

  // Returns the exit code.
  int copy_to(Destination& destination) {
    for (int attempt = 0; attempt < kAttemptsMax; ++attempt) {
      if (const int code = fetch({}); code != cli::kYes) return code;
      source_ = chunk_.source;
      if (chunk_.others.empty()) return copy_one_group(destination);
      node::BackupParts parts(chunk_);
      const int code = collect(parts);
      if (code == cli::kYes && !parts.have_names_moved()) return write_all(parts, destination);
      if (code != cli::kYes && code != kRestart) return code;
    }
    return fail("names or leaders kept moving; try again when they rest: lockctl groups set --manual",
                cli::kNo);
  }
  const lock::BackupSource& source() const { return source_; }

 private:
  static constexpr int kAttemptsMax = 20;
  static constexpr int kRestart = -1;  // distinct from all exit codes

  // Only the server that froze a group has its chunks, but each request goes to the group's current leader.
  int collect(node::BackupParts& parts) {
    while (const auto query = parts.next()) {
      if (const int code = fetch(*query, query->index != 0); code != cli::kYes) return code;
      parts.take(chunk_);
    }
    return cli::kYes;
  }

  // Returns false if Destination::write() does. For standard output, check_printed() then reports the error
  // and the exit code is kFailed.
  bool write(Destination& destination, std::string_view chunk, bool is_last) {
    std::string text =
        std::exchange(begun_, true) ? "" : writer_.begin({.taken_ms = now_ms(), .source = source_});
    text += writer_.piece(chunk);
    return destination.write(is_last ? text + writer_.end() : text);
  }

  int copy_one_group(Destination& destination) {
    while (write(destination, chunk_.bytes.view(), chunk_.next.empty())) {
      if (chunk_.next.empty()) return cli::kYes;
      if (const int code = fetch({source_.index, chunk_.next}); code != cli::kYes) return code;
    }
    return cli::kNo;
  }

  int write_all(node::BackupParts& parts, Destination& destination) {
    const auto chunks = parts.finish();
    if (!chunks.ok()) return fail(chunks.failure());
    for (const auto& chunk : chunks.value()) {
      if (!write(destination, chunk.view(), &chunk == &chunks->back())) return cli::kNo;
    }
    return cli::kYes;
  }

  int fetch(const lock::GetBackup& wanted, bool may_restart = false) {
    const lock::Query query = wanted;
    const OneShot request{.doing = "backup", .question = query, .refused_code = cli::kNo};
    std::optional<client::Finished> answer;
    cluster_.begin(
        query, global_.timeout, [&](const client::Finished& finished) { answer = finished; }, {},
        wanted.index != 0 ? lock::Consistency::stale : lock::Consistency::linearizable);
    while (!answer && signal_ == 0) cluster_.io().run_one();
    if (signal_ != 0) return ended_by(signal_);
    if (may_restart && base::get_if<lock::Refused>(base::get_if<lock::Reply>(&answer->outcome)) != nullptr)
      return kRestart;
    return conclude(global_, request, cluster_, answer->outcome, [this](const lock::Reply& reply) -> int {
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
  if (backup.file == "-" && ::isatty(STDOUT_FILENO) == 1)
    return fail("standard output is a terminal: give a file, or lead it into one", cli::kUsage);
  if (!backup.replace && backup.file != "-" && std::filesystem::exists(backup.file))
    return fail(backup.file + " exists: give another name, or --replace", cli::kUsage);
  ClusterClient cluster(endpoints.value(), kSessionTtl, "backup");
  BackupTransfer transfer(global, cluster);
  Destination destination(backup);
  if (const int code = transfer.copy_to(destination); code != cli::kYes) return code;
  if (const auto finished = destination.finish(); !finished) return fail(finished.failure());
  if (destination.is_stdout()) return cli::kYes;
  const auto& source = transfer.source();
  if (global.output == Output::json) {
    print(json_object({{"file", backup.file},
                       {"cluster", std::to_string(source.cluster)},
                       {"index", source.index},
                       {"bytes", destination.bytes()}}));
  } else {
    print_notice(global.quiet, backup.file + " holds everything up to entry " + std::to_string(source.index) +
                                   ", in " + std::to_string(destination.bytes()) + " bytes");
  }
  return cli::kYes;
}

struct BackupFlags {
  Backup backup;

  void declare(Flags& flags) {
    flags.operand("FILE", backup.file, "Where to; -: standard output");
    flags.toggle("--replace", backup.replace, "Also where the file exists");
  }
  Action read(const Global& global) const { return action_for(global, backup); }
};

}  // namespace

Verb backup_verb() {
  return {.name = "backup",
          .about = "The whole state of the cluster as a file",
          .help = kBackupHelp,
          .declare = declare<BackupFlags>};
}

}  // namespace lockctl

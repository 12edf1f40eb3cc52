#include "cli/lockd/restore.hpp"

#include <CLI/CLI.hpp>
#include <cstdio>
#include <filesystem>
#include <optional>
#include <string>
#include <utility>

#include "cli/lockd/backup_file.hpp"
#include "cli/lockd/recovery_command.hpp"
#include "core/base/hex.hpp"
#include "core/store/folder.hpp"
#include "core/store/store.hpp"
#include "net/dns/endpoint.hpp"

namespace lockd {
namespace {

constexpr const char* kRestoreAbout =
    "lockd restore: makes the first server of a new cluster, which begins with what a backup holds.";
constexpr const char* kRestoreFooter = R"(
Stop every server of the old cluster: it would go on granting the same locks. Then

  lockd restore cluster.backup --data one --listen 10.0.0.1:7101
  lockd --data one

The others join it with empty folders: lockd --join. The new cluster has an id of its own, which servers of
the old one are not let into, and tokens above all that the old one has given out.

Exit codes: 0 done; 64 wrong usage; 65 the backup is damaged, or of a later version; 74 it can't be read, or
the disk refuses; 78 the folder holds a store, or what is left of one.
)";

// The store is built in this subfolder until it is complete.
constexpr const char* kDraftName = "/restoring";

struct RestoreArguments {
  std::string file;
  std::string data;
  std::string listen;
  std::string grant_after;
};

std::string note_of(const wire::BackupHead& head) {
  return "restored at " + date_of(now_ms()) + " from a backup of cluster " + base::hex(head.source.cluster) +
         " that was taken at " + date_of(head.taken_ms) + "; what it acknowledged after entry " +
         std::to_string(head.source.index) + " is lost";
}

// The store is closed afterwards, so that all its data is in the main database file.
std::optional<store::Failure> make_draft(const std::string& draft, const store::Identity& identity,
                                         const raft::Configuration& alone,
                                         const std::vector<raft::Write>& writes) {
  {
    auto made = store::Store::create(draft, identity, alone);
    if (auto* failure = base::get_if<store::Failure>(&made)) return std::move(*failure);
    auto& store = *base::get<std::unique_ptr<store::Store>>(made);
    for (const auto& write : writes) {
      if (auto failure = store.write({&write, 1})) return failure;
      if (auto failure = store.checkpoint()) return failure;
    }
  }
  std::error_code absent;
  const auto left = std::filesystem::file_size(store::wal_path(draft), absent);
  if (absent || left == 0) return std::nullopt;
  return store::Failure{store::Fault::disk, "the disk under " + draft + " fails: the store can't be closed"};
}

// Afterwards the folder holds either a complete store or none.
std::optional<store::Failure> make_store(const std::string& folder, const store::Identity& identity,
                                         const raft::Configuration& alone,
                                         const std::vector<raft::Write>& writes) {
  store::OsFiles files;
  if (auto failure = store::make_folder(files, folder)) return failure;
  auto lock = store::lock_folder(files, folder);
  if (auto* failure = base::get_if<store::Failure>(&lock)) return std::move(*failure);
  if (auto failure = store::Store::check_unused(folder)) return failure;
  const auto draft = folder + kDraftName;
  std::error_code ignored;
  std::filesystem::remove_all(draft, ignored);
  auto failure = make_draft(draft, identity, alone, writes);
  const auto from = store::database_path(draft), to = store::database_path(folder);
  const int error = failure ? 0 : files.rename(from, to);
  if (error != 0) failure = store::disk_failure("rename", from, error);
  std::filesystem::remove_all(draft, ignored);
  return failure ? failure : store::sync_folder(files, folder);
}

int carry_out(const RestoreArguments& arguments, const std::string& address,
              std::optional<lock::Millis> requested_grace) {
  if (auto used = store::Store::check_unused(arguments.data)) return fail("restore", failed(*used));
  const auto read = read_backup(arguments.file);
  if (const auto* failure = base::get_if<Failed>(&read)) return fail("restore", *failure);
  const auto& backup = base::get<node::Backup>(read);
  const auto remains = node::remains_of(backup, address);
  const auto drawn = draw_cluster(remains.highest);
  if (const auto* failure = base::get_if<Failed>(&drawn)) return fail("restore", *failure);
  const auto& cluster = base::get<NewCluster>(drawn);
  const auto grant_after = requested_grace.value_or(remains.longest_lease);
  const auto writes = node::writes_of(
      backup, remains, node::refounding(remains, cluster.epoch, grant_after, note_of(backup.head)));
  const auto failure =
      make_store(arguments.data, {cluster.id, node::kFirstServer, address}, remains.members, writes);
  if (failure) return fail("restore", failed(*failure));
  std::printf(
      "%sstate      %s\n\n%s holds the first server of a new cluster, %s. Start it: lockd --data %s\n"
      "* What was acknowledged after entry %llu is lost: grants, releases, outcomes, statuses.\n"
      "* Servers of the old cluster must not run any more: they would grant the same locks. They come back "
      "with\n"
      "  empty folders, by lockd --join.\n"
      "* Tokens go on above %llu, so that fencing refuses whoever still works under an old one.\n%s",
      describe_backup(backup.head).c_str(), describe_state(remains).c_str(), arguments.data.c_str(),
      base::hex(cluster.id.value).c_str(), arguments.data.c_str(),
      static_cast<unsigned long long>(backup.head.source.index),
      static_cast<unsigned long long>(cluster.epoch.value),
      describe_grants(remains, grant_after, "after the backup").c_str());
  return EX_OK;
}

}  // namespace

int restore(int argc, char** argv) {
  CLI::App app(kRestoreAbout, "lockd restore");
  RestoreArguments arguments;
  app.footer(kRestoreFooter);
  app.add_option("FILE", arguments.file, "What lockctl backup has written; -: standard input")->required();
  app.add_option("--data", arguments.data, "The new server's folder, which holds no store yet")
      ->type_name("DIR")
      ->required();
  app.add_option("--listen", arguments.listen, "Its address, at which the other servers will reach it")
      ->type_name("HOST:PORT")
      ->required();
  describe_grant_after(app, arguments.grant_after);
  if (const auto code = parse(app, argc, argv)) return *code;
  const auto address = net::parse_endpoint(arguments.listen);
  if (!address) return fail("restore", "--listen: " + address.error(), EX_USAGE);
  const auto grant_after = read_grant_after(arguments.grant_after);
  if (!grant_after) return fail("restore", grant_after.error(), EX_USAGE);
  return carry_out(arguments, net::to_string(address.value()), grant_after.value());
}

}  // namespace lockd

#include "cli/lockd/first_store.hpp"

#include <algorithm>
#include <filesystem>

#include "cli/lockd/founded_file.hpp"
#include "core/state/snapshot/message_codec.hpp"
#include "core/store/folder.hpp"
#include "core/store/stored.hpp"
#include "core/wire/codec.hpp"

namespace lockd {
namespace {

// Every leader sets the wall clock, also if no client has ever called.
bool is_routine(const raft::Payload& payload) {
  if (const auto* members = base::get_if<raft::Configuration>(&payload))
    return members->last_id == base::NodeId(1);
  const auto* entry = base::get_if<raft::Command>(&payload);
  if (entry == nullptr) return true;
  const auto commands = wire::decode_commands(lock::kMessageCodec, entry->bytes.view());
  return commands.ok() && std::ranges::all_of(commands.value(), [](const lock::Command& command) {
           return base::holds_alternative<lock::SetWallClock>(command);
         });
}

// The only snapshot of an unused log is the one that --clock-tokens begins it with.
bool is_unused(const store::Logs& logs) {
  if (logs.size() != 1) return false;
  const auto& log = logs.begin()->second;
  return log.snapshot.at.index <= raft::Index(1) && log.snapshot.configuration.last_id == base::NodeId(1) &&
         std::ranges::all_of(log.entries, is_routine, &raft::Entry::payload);
}

}  // namespace

std::optional<Failed> forget_unused_store(const std::string& data, const std::string& founded_file) {
  // A larger store is in use, and reading it would delay the exit.
  constexpr std::uintmax_t kUnusedBytesMax = 1U << 20;
  std::error_code ignored;
  if (founded_file.empty() || std::filesystem::file_size(founded_file, ignored) != 0 ||
      std::filesystem::file_size(store::database_path(data), ignored) > kUnusedBytesMax)
    return std::nullopt;
  const auto read = store::read_store(data);
  const auto* stored = base::get_if<store::Stored>(&read);
  return stored && !stored->loss && is_unused(stored->logs) ? remove_founded_file(founded_file)
                                                            : std::nullopt;
}

base::Variant<std::string, Failed> replace_unused_store(const SetupPlan& plan) {
  const auto &data = plan.data, &address = plan.address;
  if (!store::Store::exists(data)) return std::string();
  const auto read = store::read_store(data);
  if (const auto* failure = base::get_if<store::Failure>(&read)) return failed(*failure);
  const auto& stored = base::get<store::Stored>(read);
  if (stored.address == address && !plan.is_first) return std::string();
  if (stored.loss || !is_unused(stored.logs)) {
    const auto kept =
        "kept the data in " + data +
        " with its access rules; if `lockctl access` shows none, every client is an administrator";
    if (stored.address == address) return kept;
    return kept +
           ". If this server has moved, its cluster adopts the new address. If it was the only server, "
           "servers without data join this one, and none may have data of another cluster; once they have "
           "joined, run `lockctl members address " +
           std::to_string(stored.meta.identity.node.value) + " " + address + "`";
  }
  if (auto failure = remove_founded_file(plan.founded_file)) return *failure;
  store::OsFiles files;
  for (const char* name : {store::kIdentityName, store::kCommitMarkName, "lockd.db-wal", "lockd.db"}) {
    if (const auto failure = store::remove_file(files, data, name)) return failed(*failure);
  }
  return "replaced the single server in " + data + ", which had never stored anything";
}

}  // namespace lockd

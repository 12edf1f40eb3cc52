#include "cli/lockd/safe_start.hpp"

#include <algorithm>
#include <utility>

#include "cli/lockd/founded_file.hpp"
#include "cli/lockd/open_store.hpp"
#include "cli/lockd/recovery_command.hpp"
#include "cli/lockd/startup_file.hpp"
#include "core/base/hex.hpp"
#include "core/node/beginning.hpp"
#include "core/node/writes/epoch.hpp"
#include "core/store/folder.hpp"
#include "core/store/outdated.hpp"
#include "net/os/random.hpp"
#include "net/process/empty_server.hpp"

namespace lockd {

namespace {

// A member that is down must not delay the start for long.
constexpr base::Duration kLeaderPollTimeout = std::chrono::seconds(1);

constexpr std::uint64_t kEpochOf2024 = std::uint64_t{1} << 48;

std::optional<store::Failure> save_record(const net::Log& log, const Options& options,
                                          const startup::Record& record) {
  return write_once_there_is_space(log, [&] { return write_startup_file(options.data, record); });
}

// The record names the cluster before any file moves, so that no interruption lets the server found one.
base::Variant<startup::Record, Failed> prepare_directory(const net::Log& log, const Options& options,
                                                         const std::optional<store::Identity>& outdated) {
  if (auto used = outdated ? std::nullopt : store::Store::check_unused(options.data)) return failed(*used);
  const auto stored =
      outdated ? startup::Record{.cluster = outdated->cluster} : read_startup_file(options.data);
  if (const auto* failure = base::get_if<Failed>(&stored)) return *failure;
  const auto record = startup::resume(base::get<startup::Record>(stored), to_string(options.members->self),
                                      net::random_number() | 1U, net::random_number() | 1U);
  if (auto failure = save_record(log, options, record)) return failed(*failure);
  if (outdated) {
    log.error("the files of server " + std::to_string(outdated->node.value) +
              " are outdated, so it waits to rejoin cluster " + base::hex(outdated->cluster.value) +
              " as a new member; if no other server has the data, stop it and run `lockd recover` or `lockd "
              "restore`");
  }
  return record;
}

// Called only after the cluster has accepted the server, because until then the files may be the only data.
std::optional<store::Failure> move_outdated_files(const net::Log& log, const Options& options,
                                                  const store::Identity& outdated) {
  return write_once_there_is_space(log, [&]() -> std::optional<store::Failure> {
    store::OsFiles files;
    const auto moved = store::set_aside(files, options.data, outdated);
    if (const auto* failure = base::get_if<store::Failure>(&moved)) return *failure;
    log.error("moved the outdated files of server " + std::to_string(outdated.node.value) + " to " +
              base::get<std::string>(moved) + "; you can delete them once this server has caught up");
    return std::nullopt;
  });
}

base::Variant<std::unique_ptr<store::Store>, Failed> create_store(const net::Log& log, const Options& options,
                                                                  const startup::Placement& placement) {
  const auto& [cluster, id, founders, epoch] = placement;
  std::vector<raft::Write> first_writes;
  if (epoch != 0)
    first_writes.push_back(node::founding_write(founders, {}, lock::Token(epoch), options.administrator));
  const store::Identity identity{cluster, id, to_string(options.members->self)};
  auto made = create_once_there_is_space(log, options.data, identity, founders, first_writes);
  if (const auto* failure = base::get_if<store::Failure>(&made)) return failed(*failure);
  if (auto failure = remove_startup_file(options.data)) return *failure;
  log.event((founders.members.empty() ? "joined cluster " : "founded cluster ") + base::hex(cluster.value) +
            " as server " + std::to_string(id.value));
  return base::get<std::unique_ptr<store::Store>>(std::move(made));
}

}  // namespace

startup::Settings startup_settings(const Options& options) {
  const auto& members = *options.members;
  return {.cluster_name = members.cluster,
          .members = members.addresses(),
          .self = to_string(members.self),
          .explicit_name = options.cluster_name,
          .flag = "--" + members.setting,
          .administrator = options.administrator};
}

bool needs_new_store(const std::string& data) {
  store::OsFiles files;
  return !store::Store::exists(data) || store::check_not_outdated(files, data);
}

base::Variant<std::unique_ptr<store::Store>, Failed> found_or_join(const net::Log& log,
                                                                   const Options& options,
                                                                   const net::ServeOptions& serving) {
  store::OsFiles files;
  auto settings = startup_settings(options);
  settings.reset_command = read_reset_command(options.founded_file);
  if (options.clock_tokens) {
    const auto epoch = current_epoch({});
    if (!epoch) return Failed{epoch.error(), EX_CONFIG};
    settings.epoch = epoch.value().value;
    if (settings.epoch < kEpochOf2024)
      return Failed{"this machine's clock is years behind, so tokens would not rise; set the clock",
                    EX_UNAVAILABLE, "clock-tokens"};
  }
  store::FolderLock lock;
  const auto unusable = write_once_there_is_space(log, [&]() -> std::optional<store::Failure> {
    if (auto failure = store::make_folder(files, options.data)) return failure;
    auto locked = store::lock_folder(files, options.data);
    if (const auto* failure = base::get_if<store::Failure>(&locked)) return *failure;
    lock = base::get<store::FolderLock>(std::move(locked));
    return std::nullopt;
  });
  if (unusable) return failed(*unusable);
  const auto mark = store::read_outdated_mark(files, options.data);
  if (const auto* failure = base::get_if<store::Failure>(&mark)) return failed(*failure);
  const auto& outdated = base::get<std::optional<store::Identity>>(mark);
  if (auto why = outdated ? startup::why_copy_cannot_join(settings) : std::nullopt)
    return Failed{*why, EX_CONFIG, options.members->setting};
  const auto record = prepare_directory(log, options, outdated);
  if (const auto* failure = base::get_if<Failed>(&record)) return *failure;
  if (std::ranges::count(settings.members, settings.self) == 0) {
    log.error(
        "warning: " +
        options.origins.message(
            options.members->setting,
            "does not list this server's address " + settings.self +
                "; it joins as a voter all the same, so run `lockctl members remove` before you delete it"));
  }
  const auto waited =
      net::wait_for_cluster(log, serving, settings, base::get<startup::Record>(record),
                            [&](const startup::Record& next) { return save_record(log, options, next); });
  if (const auto* failure = base::get_if<net::CannotListen>(&waited))
    return failed(*failure, options.listen_setting());
  if (const auto* failure = base::get_if<store::Failure>(&waited)) return failed(*failure);
  const auto* placement = base::get_if<startup::Placement>(&waited);
  if (!placement) return std::unique_ptr<store::Store>();
  if (auto failure = outdated ? move_outdated_files(log, options, *outdated) : std::nullopt)
    return failed(*failure);
  // The store takes the lock itself.
  lock.reset();
  return create_store(log, options, *placement);
}

std::string describe_listed_leader(const net::Log& log, const Options& options,
                                   const net::Security& security) {
  if (!options.members || options.no_port) return {};
  auto others = options.members->addresses();
  std::erase(others, to_string(options.members->self));
  store::OsFiles files;
  for (const auto& [address, health] : net::poll_health(log, security, others, kLeaderPollTimeout)) {
    if (!health || health->role != "leader") continue;
    if (!store::is_of_other_cluster(files, options.data, {base::ClusterId(health->cluster), {}, {}}))
      return ". Now " + address + " is the leader";
  }
  return ". Now no other server of --" + options.members->setting + " is the leader, so keep the directory";
}

}  // namespace lockd

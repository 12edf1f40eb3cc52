#include "cli/lockd/safe_start.hpp"

#include <utility>

#include "cli/lockd/open_store.hpp"
#include "cli/lockd/startup_file.hpp"
#include "core/base/hex.hpp"
#include "core/node/writes/epoch.hpp"
#include "core/store/folder.hpp"
#include "net/process/empty_server.hpp"

namespace lockd {

namespace {

// A member that is down must not delay the start for long.
constexpr base::Duration kBootstrapPollTimeout = std::chrono::seconds(1);

startup::Settings startup_settings(const Members& members) {
  startup::Settings settings{members.cluster, {}, to_string(members.self)};
  for (const auto& member : members.listed) settings.members.push_back(to_string(member));
  return settings;
}

base::Variant<std::unique_ptr<store::Store>, Failed> create_store(const net::Log& log, const Options& options,
                                                                  const startup::Placement& placement) {
  const auto& [cluster, id, founders] = placement;
  auto made = store::Store::create(options.data, {cluster, id, to_string(options.members->self)}, founders);
  if (const auto* failure = base::get_if<store::Failure>(&made)) return failed(*failure);
  if (auto failure = remove_startup_file(options.data)) return *failure;
  log.event((founders.members.empty() ? "joined cluster " : "founded cluster ") + base::hex(cluster.value) +
            " as server " + std::to_string(id.value));
  return base::get<std::unique_ptr<store::Store>>(std::move(made));
}

}  // namespace

base::Variant<std::unique_ptr<store::Store>, Failed> found_or_join(const net::Log& log,
                                                                   const Options& options,
                                                                   const net::ServeOptions& serving) {
  store::OsFiles files;
  if (auto used = store::Store::check_unused(options.data)) return failed(*used);
  if (auto failure = store::make_folder(files, options.data)) return failed(*failure);
  auto lock = store::lock_folder(files, options.data);
  if (const auto* failure = base::get_if<store::Failure>(&lock)) return failed(*failure);
  const auto record = open_startup_file(options.data);
  if (const auto* failure = base::get_if<Failed>(&record)) return *failure;
  const auto waited = net::wait_for_cluster(
      log, serving, startup_settings(*options.members), base::get<startup::Record>(record),
      [&](const startup::Record& next) { return write_startup_file(options.data, next); });
  if (const auto* failure = base::get_if<net::CannotListen>(&waited))
    return failed(*failure, options.listen_setting());
  if (const auto* failure = base::get_if<store::Failure>(&waited)) return failed(*failure);
  const auto* placement = base::get_if<startup::Placement>(&waited);
  if (!placement) return std::unique_ptr<store::Store>();
  // The store takes the lock itself.
  base::get<store::FolderLock>(lock).reset();
  return create_store(log, options, *placement);
}

std::optional<Failed> check_never_started(const net::Log& log, const Options& options,
                                          const net::Security& security) {
  const auto [identity, configuration] = founding_of(*options.bootstrap);
  std::vector<std::string> others;
  for (const auto& member : configuration.members) {
    if (member.id != identity.node) others.push_back(member.address);
  }
  const auto answers = net::poll_health(log, security, others, kBootstrapPollTimeout);
  for (const auto& [address, health] : answers) {
    // Only a restore or a recovery begins a log this high.
    if (!health || health->commit < node::first_index_of(0, 1)) continue;
    return Failed{address +
                      " belongs to a restored or recovered cluster, and a second cluster would grant the "
                      "same locks; use --members instead to join it",
                  EX_CONFIG, "bootstrap"};
  }
  const auto witness = startup::find_witness(identity.cluster, identity.address, answers);
  if (!witness) return std::nullopt;
  return Failed{options.data + " is empty, but " + *witness + " reports that the member " + identity.address +
                    " has had a log, so it must not vote under its old id; restore the volume, or use "
                    "--members instead to join as a new member",
                EX_CONFIG, "bootstrap"};
}

}  // namespace lockd

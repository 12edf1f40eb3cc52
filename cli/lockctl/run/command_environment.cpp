#include "cli/lockctl/run/command_environment.hpp"

#include <filesystem>

#include "cli/common/environment.hpp"
#include "cli/common/held.hpp"
#include "cli/common/join.hpp"
#include "cli/common/procfs.hpp"
#include "cli/lockctl/args/inherited_settings.hpp"
#include "cli/lockctl/cluster/security.hpp"
#include "cli/lockctl/held_work/process_probe.hpp"
#include "cli/lockctl/script/script.hpp"

namespace lockctl {

std::vector<std::string> cluster_environment(const Global& global,
                                             const std::vector<std::string>& endpoints) {
  auto entries = security_environment();
  entries.push_back("LOCKD_ENDPOINTS=" + cli::join(endpoints, ","));
  if (!global.ns.empty()) entries.push_back("LOCKD_NS=" + global.ns);
  // A history without the nested calls would show violations. A pipe or a terminal is not passed on.
  std::error_code error;
  if (!global.history.empty() && std::filesystem::is_regular_file(global.history, error))
    entries.push_back("LOCKD_HISTORY=" + std::filesystem::canonical(global.history, error).string());
  return entries;
}

std::vector<std::string> command_environment(const Global& global, ClusterClient& cluster,
                                             const LockOptions& options, lock::Token token,
                                             const std::map<std::string, std::uint32_t>& slots) {
  auto held = cli::environment("LOCKD_HELD");
  for (const auto& wanted : options.locks) held = cli::add_held(held, wanted.name, token.value);
  const auto session = cluster.driver().session().value_or(lock::SessionId());
  auto ancestries = cluster.ancestry();
  if (const auto id = cluster.driver().cluster()) ancestries[id].sessions.push_back(session);
  std::vector<std::string> entries = {
      "LOCKD_LOCK=" + options.title(),
      "LOCKD_TOKEN=" + std::to_string(token.value),
      "LOCKD_SESSION=" + std::to_string(session.value),
      "LOCKD_SESSIONS=" + client::to_text(ancestries),
      "LOCKD_HELD=" + held,
  };
  for (auto& entry : cluster_environment(global, cluster.endpoints())) entries.push_back(std::move(entry));
  std::vector<std::string> numbers;
  for (const auto& wanted : options.locks) {
    const auto slot = slots.find(global.full_name(wanted.name));
    if (slot != slots.end()) numbers.push_back(std::to_string(slot->second));
  }
  // The slot of an outer lock must not be inherited.
  if (!numbers.empty() || !cli::environment("LOCKD_SLOT").empty())
    entries.push_back("LOCKD_SLOT=" + cli::join(numbers, ","));
  mark_as_inherited(global, entries);
  return entries;
}

base::Status check_leftovers_found(const LockOptions& options) {
  if (options.allow_leftovers || cli::procfs() >= 0) return check_kernel();
  return base::Error{
      "cannot track the processes of the command: /proc does not show this process; "
      "mount it with `mount -t proc proc /proc`, or use --allow-leftovers"};
}

}  // namespace lockctl

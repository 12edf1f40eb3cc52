#include "cli/lockd/removed.hpp"

#include "core/store/folder.hpp"

namespace lockd {

namespace {

constexpr const char* kMarkName = "removed";

}  // namespace

std::optional<Failed> leave_removed_mark(const net::Log& log, const std::string& folder,
                                         const store::Identity& identity) {
  const auto who = "server " + std::to_string(identity.node.value);
  store::OsFiles files;
  if (auto failure = store::write_file(files, folder, kMarkName, who + "\n")) return failed(*failure);
  log.event(who + " was removed from the cluster and is stopping; you can delete " + folder +
            ", and add a new server with an empty data directory");
  return std::nullopt;
}

std::optional<Failed> check_not_removed(const std::string& folder) {
  store::OsFiles files;
  const auto path = folder + "/" + kMarkName;
  if (!files.exists(path)) return std::nullopt;
  const auto mark = store::read_file(files, path);
  if (const auto* failure = base::get_if<store::Failure>(&mark)) return failed(*failure);
  const auto& text = base::get<std::string>(mark);
  return Failed{folder + " belongs to " + text.substr(0, text.find('\n')) +
                    ", which was removed from the cluster; start a new server with an empty data directory "
                    "and --members or --join",
                EX_CONFIG};
}

}  // namespace lockd

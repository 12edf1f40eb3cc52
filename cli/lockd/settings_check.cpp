#include "cli/lockd/settings_check.hpp"

#include <cerrno>
#include <filesystem>
#include <map>

#include "cli/lockd/certificate.hpp"
#include "core/store/folder.hpp"

namespace lockd {
namespace {

// Returns nullopt if the store supplies the address.
std::optional<net::Endpoint> listen_address(const Options& options, bool has_store) {
  if (options.listen || options.no_port || has_store) return options.listen;
  if (options.members) return options.members->self;
  if (options.join) return options.join->address;
  return std::nullopt;
}

std::optional<Failed> check_start_mode(const Options& options) {
  if (options.members || options.join) return std::nullopt;
  if (options.advertise) {
    return Failed{"requires --members or --join, because " + options.data + " contains no lockd database",
                  EX_USAGE, "advertise"};
  }
  const auto used = store::Store::check_unused(options.data);
  auto failure = used ? failed(*used)
                      : Failed{options.data +
                                   " contains no lockd database; create or join a cluster with --members "
                                   "or --join, or use the data directory of an existing server",
                               EX_CONFIG};
  failure.setting = "data";
  return failure;
}

bool lacks_parent(const std::string& path) {
  std::error_code error;
  auto whole = std::filesystem::absolute(path, error);
  if (!whole.has_filename()) whole = whole.parent_path();
  return std::filesystem::status(whole.parent_path(), error).type() == std::filesystem::file_type::not_found;
}

std::optional<Failed> check_paths(const Options& options) {
  std::error_code error;
  if (const auto data = std::filesystem::status(options.data, error); exists(data) && !is_directory(data))
    return Failed{options.data + " is not a directory", EX_IOERR, "data"};
  if (lacks_parent(options.data))
    return Failed{store::disk_failure("create", options.data, ENOENT).message, EX_IOERR, "data"};
  if (const auto& file = options.founded_file; !file.empty() && lacks_parent(file))
    return Failed{store::disk_failure("create", file, ENOENT).message, EX_IOERR, "founded-file"};
  // The server creates its data directory before its socket.
  const auto in_data =
      (std::filesystem::absolute(options.data, error) / std::filesystem::path(options.socket).filename())
          .lexically_normal();
  if (!options.socket.empty() && lacks_parent(options.socket) &&
      in_data != std::filesystem::path(options.socket).lexically_normal())
    return Failed{"cannot listen on " + options.socket + ": No such file or directory", EX_UNAVAILABLE,
                  "socket"};
  return std::nullopt;
}

}  // namespace

base::Result<std::shared_ptr<const net::Credentials>> read_credentials(const net::CredentialFiles& files) {
  auto loaded = net::Credentials::load(files, net::Credentials::Role::server);
  if (!loaded) return loaded.failure();
  return std::shared_ptr<const net::Credentials>(std::move(loaded).value());
}

std::optional<Failed> check_port(const Options& options, const std::string& setting,
                                 const net::Endpoint& port) {
  const auto allowed = net::check_allowed(port, options.serves_everywhere());
  if (!allowed) return Failed{allowed.error(), EX_USAGE, setting};
  const auto own = net::check_own_address(port);
  return own ? std::nullopt : std::optional(Failed{own.error(), EX_UNAVAILABLE, setting});
}

std::optional<Failed> check_network(const Options& options, const LoadCredentials& load) {
  if (options.credentials) {
    const auto credentials = load(*options.credentials);
    if (!credentials) return Failed{credentials.error(), EX_CONFIG};
    if (const auto host = stated_host(options)) {
      if (const auto named = check_host(*credentials.value(), *host); !named)
        return Failed{named.error(), EX_CONFIG, "cert"};
    }
  }
  const bool has_store = store::Store::exists(options.data);
  if (auto failure = has_store ? std::nullopt : check_start_mode(options)) return failure;
  const std::pair<std::string, std::optional<net::Endpoint>> ports[] = {
      {options.listen_setting(), listen_address(options, has_store)},
      {"http", options.http},
      {"redis", options.redis}};
  std::map<std::string, std::string> users;  // The setting of each address.
  for (const auto& [setting, port] : ports) {
    if (!port) continue;
    if (auto failure = check_port(options, setting, *port)) return failure;
    if (const auto [first, is_new] = users.emplace(to_string(*port), setting); !is_new) {
      return Failed{"cannot listen on " + first->first + ": " + options.origins.name(first->second) +
                        " has it; choose another port",
                    EX_UNAVAILABLE, setting};
    }
  }
  return std::nullopt;
}

std::optional<Failed> check_settings(const Options& options, const LoadCredentials& load) {
  const auto failure = check_network(options, load);
  return failure ? failure : check_paths(options);
}

}  // namespace lockd

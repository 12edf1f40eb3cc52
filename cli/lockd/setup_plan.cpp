#include "cli/lockd/setup_plan.hpp"

#include <algorithm>
#include <filesystem>
#include <map>
#include <sys/mman.h>
#include <unistd.h>

#include "cli/common/config_text.hpp"
#include "cli/common/join.hpp"
#include "cli/common/toml_edit.hpp"
#include "cli/common/write_all.hpp"
#include "cli/lockd/reload.hpp"
#include "cli/lockd/settings_check.hpp"
#include "net/pki/certificate.hpp"
#include "net/pki/revocation.hpp"
#include "net/transport/listen.hpp"

namespace lockd {
namespace {

using SettingValues = std::map<std::string, std::string>;

SettingValues values_in(const std::vector<cli::Setting>& settings) {
  SettingValues values;
  for (const auto& setting : settings) values[setting.name] = cli::join(setting.values, ",");
  return values;
}

bool is_loopback(const net::Endpoint& endpoint) {
  return endpoint.host.starts_with("127.") || endpoint.host == "::1" || endpoint.host == "localhost";
}

// Returns the server's own address.
base::Result<net::Endpoint> check_bundle(const cli::Bundle& bundle) {
  auto own = net::parse_endpoint(bundle.advertise);
  if (!own) return base::Error{"advertise: " + own.error()};
  for (const auto& server : bundle.servers) {
    if (const auto member = net::parse_endpoint(server); !member)
      return base::Error{"members: " + member.error()};
  }
  if (std::ranges::count(bundle.servers, bundle.advertise) == 0)
    return base::Error{"members does not list advertise"};
  for (const auto& setting : bundle.settings) {
    if (const auto parsed = cli::parse_server_setting(setting); !parsed) return parsed.failure();
  }
  return own;
}

// While a rotation begins, clients may trust only the CA of the certificate that the server has.
base::Status keep_present_certificate(cli::Bundle& bundle, SettingValues present) {
  const auto cert = pki::read_pem_file(present["cert"]), key = pki::read_pem_file(present["key"]);
  if (!cert || !key)
    return base::Error{"it has no certificate before `lockctl cluster rotate switch`, nor has this server"};
  bundle.cert = cert->text;
  bundle.key = key->text;
  return base::Done{};
}

// Returns how the bundle of another machine or cluster differs from this server, or an empty text.
std::string describe_mix_up(const cli::Bundle& bundle, const net::Endpoint& address, SettingValues present) {
  if (const auto& own = present["advertise"]; !own.empty() && own != bundle.advertise)
    return "this server has the address " + own + ", but the bundle is for " + bundle.advertise;
  if (present["advertise"].empty() && !net::check_own_address(address))
    return "the bundle is for " + address.host + ", which is not an address of this machine";
  if (const auto& name = present["cluster"]; !name.empty() && name != bundle.cluster)
    return "this server belongs to the cluster '" + name + "', but the bundle to '" + bundle.cluster + "'";
  const auto trusted = pki::read_pem_file(present["ca"]);
  if (trusted && !pki::share_an_authority(trusted.value(), {"the bundle", bundle.ca}))
    return "this server trusts " + present["ca"] + ", but the bundle is from another CA";
  if (trusted && pki::lacks_revocations({"the bundle", bundle.ca}, trusted.value()))
    return present["ca"] +
           " has revocations that the bundle lacks until `lockctl cluster init` has run again";
  return {};
}

// Returns the names in the server's present certificate that the bundle's lacks. Clients may use any of them.
std::vector<std::string> find_dropped_names(const cli::Bundle& bundle, const std::string& present) {
  const auto file = pki::read_pem_file(present);
  const auto before = file ? pki::describe(file.value()) : file.failure();
  const auto after = pki::describe({"the bundle", bundle.cert});
  if (!before || !after) return {};
  auto names = before->front().hosts;
  std::erase_if(names, [&](const auto& name) { return std::ranges::count(after->front().hosts, name) > 0; });
  return names;
}

// The advertised address need not be one of this machine, as behind NAT.
std::string listen_for(const net::Endpoint& own, const std::string& configured) {
  if (is_loopback(own)) return to_string(own);
  const auto resolved = net::address_to_listen_on(own);
  const bool is_v6 = resolved && resolved->address().is_v6();
  const auto present = net::parse_endpoint(configured);
  if (!present || is_loopback(present.value()))
    return to_string(net::Endpoint{is_v6 ? "::" : "0.0.0.0", own.port});
  return is_v6 && present->host == "0.0.0.0" ? to_string(net::Endpoint{"::", present->port}) : configured;
}

// Returns why the server would not start with these settings, or an empty text.
std::string describe_refusal(const std::string& file,
                             const std::shared_ptr<const net::Credentials>& credentials) {
  const auto read = parse_config_file(file);
  if (const auto* error = base::get_if<UsageError>(&read)) return error->message;
  const auto* options = base::get_if<Options>(&read);
  if (options == nullptr) return file + " does not start a server";
  const auto failure = check_network(*options, [&](const net::CredentialFiles&) { return credentials; });
  return failure ? line_of(options->origins, *failure) : "";
}

// Reads the text as the server will read the file.
std::optional<Failed> check_config_text(const std::string& text, const std::string& path,
                                        const std::shared_ptr<const net::Credentials>& credentials) {
  const int fd = ::memfd_create("lockd.toml", MFD_CLOEXEC);
  if (fd < 0 || !cli::write_all(fd, text)) return Failed{"out of memory or file descriptors", EX_OSERR};
  const auto draft = "/proc/self/fd/" + std::to_string(fd);
  auto message = describe_refusal(draft, credentials);
  ::close(fd);
  if (message.empty()) return std::nullopt;
  for (std::size_t at = 0; (at = message.find(draft, at)) != std::string::npos; at += path.size())
    message.replace(at, draft.size(), path);
  return Failed{message + "; nothing was changed", EX_CONFIG};
}

// An empty value turns its setting into a comment.
SettingValues wanted_settings(const cli::Bundle& bundle, const net::Endpoint& own,
                              const SetupRequest& request, SettingValues present) {
  const auto directory = std::filesystem::path(request.config).parent_path();
  const auto present_or = [&](const char* name, const std::string& otherwise) {
    return present[name].empty() ? otherwise : present[name];
  };
  SettingValues wanted{{"data", request.data.empty() ? present_or("data", "/var/lib/lockd") : request.data},
                       {"founded-file", present_or("founded-file", directory / "state/founded")},
                       {"listen", listen_for(own, present["listen"])},
                       {"advertise", bundle.advertise},
                       {"cluster", bundle.cluster},
                       {"administrator", bundle.administrator},
                       {"cert", directory / "server.crt"},
                       {"key", directory / "server.key"},
                       {"ca", directory / "ca.crt"}};
  // Root needs the socket after a lockout.
  if (present["socket"].empty() && !request.socket.empty())
    wanted.insert({{"socket", request.socket}, {"socket-mode", "660"}});
  for (const char* replaced : {"bootstrap", "id", "join", "learner", "priority"}) wanted[replaced] = "";
  for (const auto& text : bundle.settings) {
    const auto [name, value] = cli::parse_server_setting(text).value();
    wanted[name] = value;
  }
  return wanted;
}

bool differ_beyond_reload(SettingValues before, SettingValues after) {
  for (const auto& [name, value] : before) after.try_emplace(name);
  return std::ranges::any_of(after, [&](const auto& setting) {
    const auto& former = before[setting.first];
    const auto effect = on_reload(setting.first);
    // TLS, `members` and `clock-tokens` may be new to a server that waits for its cluster.
    return former != setting.second && (effect != OnReload::applied || former.empty());
  });
}

}  // namespace

base::Variant<SetupPlan, Failed> plan_setup(cli::Bundle bundle, const SetupRequest& request) {
  const auto unusable = [](const std::string& why) {
    return Failed{"the bundle is not usable: " + why, EX_DATAERR};
  };
  const auto own = check_bundle(bundle);
  if (!own) return unusable(own.error());
  std::error_code ignored;
  const auto file = std::filesystem::exists(request.config, ignored) ? cli::read_toml_file(request.config)
                                                                     : cli::TomlFile{};
  if (!file) return Failed{file.error(), EX_CONFIG};
  auto present = values_in(file->settings);
  if (bundle.cert.empty()) {
    if (const auto kept = keep_present_certificate(bundle, present); !kept) return unusable(kept.error());
  }
  const auto credentials = read_credentials({bundle.cert, bundle.key, bundle.ca});
  if (!credentials) return unusable(credentials.error());
  if (const auto mix_up = describe_mix_up(bundle, own.value(), present); !mix_up.empty() && !request.force)
    return Failed{mix_up + "; use the right bundle, or --force if that is intended", EX_CONFIG};
  if (const auto names = find_dropped_names(bundle, present["cert"]); !names.empty() && !request.force) {
    return Failed{"the bundle's certificate lacks " + cli::join(names, ", ") +
                      ", which this server's has; repeat `lockctl cluster init` with --san " +
                      cli::join(names, " --san ") + ", or use --force if that is intended",
                  EX_CONFIG};
  }

  auto wanted = wanted_settings(bundle, own.value(), request, present);
  std::vector<cli::TomlAssignment> assignments{{"members", cli::toml_array(bundle.servers)},
                                               {"clock-tokens", "true"}};
  for (const auto& [name, value] : wanted)
    assignments.push_back({name, value.empty() ? "" : cli::toml_string(value)});
  const auto edited = cli::edit_toml(file->text, assignments);
  const auto* text = base::get_if<std::string>(&edited);
  const auto settings = text ? cli::parse_toml(*text) : base::get<cli::TomlError>(edited);
  if (const auto* error = base::get_if<cli::TomlError>(&settings))
    return Failed{request.config + ": cannot be updated: " + error->message, EX_CONFIG};
  if (auto failure = check_config_text(*text, request.config, credentials.value())) return *failure;

  auto after = values_in(base::get<std::vector<cli::Setting>>(settings));
  SetupPlan plan{{{wanted["key"], bundle.key, 0600, request.owner},
                  {wanted["cert"], bundle.cert},
                  {wanted["ca"], bundle.ca},
                  {request.config, *text, cli::mode_of(request.config, 0644)}},
                 wanted["data"],
                 wanted["founded-file"],
                 to_string(own.value()),
                 present["cluster"].empty(),
                 differ_beyond_reload(present, after)};
  if (after["insecure"] == "true")
    plan.warnings.push_back("`insecure` in " + request.config +
                            " lets anyone connect without TLS; remove it and restart lockd");
  return plan;
}

}  // namespace lockd

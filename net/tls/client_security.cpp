#include "net/tls/client_security.hpp"

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <fstream>

#include "net/tls/credential_source.hpp"
#include "net/tls/expiring_clients.hpp"
#include "net/tls/secret_file.hpp"

namespace net {

namespace {

namespace fs = std::filesystem;

// No hello carries a longer key.
constexpr std::size_t kAccessKeyBytesMax = 256;

// Returns "" if the variable is unset or empty.
std::string variable(const char* name) {
  const char* value = std::getenv(name);
  return value ? value : "";
}

// Returns "" if the file does not exist.
std::string config_file(const std::string& name) {
  const auto directory = home_folder();
  std::error_code error;
  return directory && fs::exists(directory.value() + "/" + name, error) ? directory.value() + "/" + name : "";
}

// Returns where `value` came from: `origin` if the caller knows it, else the variable that has this value,
// else "" for a flag.
std::string origin_of(const std::string& value, const std::string& origin, const char* name) {
  return origin.empty() && !value.empty() && value == variable(name) ? name : origin;
}

base::Result<CredentialFiles> find_files(const ClientFiles& given) {
  CredentialFiles files{given.certificate,
                        given.key,
                        given.authorities,
                        {origin_of(given.certificate, given.origins.certificate, "LOCKD_CERT"),
                         origin_of(given.key, given.origins.key, "LOCKD_KEY"),
                         origin_of(given.authorities, given.origins.authorities, "LOCKD_CA")}};
  const auto certificate = with_origin("a client certificate", files.origins.certificate);
  if (!files.certificate.empty() && files.key.empty())
    return base::Error{certificate + " needs its private key; set --key or LOCKD_KEY"};
  if (files.certificate.empty() && !files.key.empty())
    return base::Error{with_origin("a private key", files.origins.key) +
                       " needs its certificate; set --cert or LOCKD_CERT"};
  if (files.authorities.empty()) files.authorities = config_file("ca.crt");
  if (!files.certificate.empty() && files.authorities.empty())
    return base::Error{certificate +
                       " needs the servers' CA; set --ca or LOCKD_CA, or use `--ca none` for plaintext"};
  if (files.certificate.empty()) {
    files.certificate = config_file("client.crt");
    files.key = config_file("client.key");
    if (files.certificate.empty() || files.key.empty()) files.certificate = files.key = "";
  }
  return files;
}

base::Error not_an_access_key(const std::string& source) {
  return {source + ": not an access key: longer than " + std::to_string(kAccessKeyBytesMax) + " bytes"};
}

base::Result<std::string> read_access_key(const std::string& path, const std::string& name) {
  constexpr std::size_t kFileBytesMax = 4096;  // The key may be surrounded by whitespace.
  std::ifstream file(path, std::ios::binary);
  std::string key(kFileBytesMax, '\0');
  if (file.read(key.data(), kFileBytesMax)) return not_an_access_key(name);
  if (!file.eof())
    return base::Error{"cannot read an access key from " + name +
                       "; to pass the key itself, use LOCKD_ACCESS_KEY"};
  return key.substr(0, static_cast<std::size_t>(file.gcount()));
}

// Removes the whitespace that editors, `echo` and Windows add.
std::string trimmed_key(std::string key) {
  constexpr const char* kBlanks = " \t\r\n";
  key.erase(key.find_last_not_of(kBlanks) + 1);
  key.erase(0, std::min(key.find_first_not_of(kBlanks), key.size()));
  return key;
}

void warn_if_readable(ClientSecurity& result, const std::string& secret) {
  if (const auto warning = warning_of_readers(secret); !warning.empty()) result.warnings.push_back(warning);
}

base::Status find_access_key(const ClientFiles& given, ClientSecurity& result) {
  const auto set = variable("LOCKD_ACCESS_KEY");
  const auto path = !given.access_key.empty() ? given.access_key
                    : set.empty()             ? config_file("access-key")
                                              : "";
  warn_if_readable(result, path);
  const auto source =
      path.empty()
          ? "LOCKD_ACCESS_KEY"
          : with_origin(name_of_secret_file(path, "--access-key-file or LOCKD_ACCESS_KEY_FILE"),
                        origin_of(given.access_key, given.origins.access_key, "LOCKD_ACCESS_KEY_FILE"));
  auto key = path.empty() ? base::Result<std::string>(set) : read_access_key(path, source);
  if (!key) return key.failure();
  const auto text = trimmed_key(key.value());
  if (text.empty() && !(path.empty() && set.empty()))
    return base::Error{source + ": the access key is empty"};
  if (text.size() > kAccessKeyBytesMax) return not_an_access_key(source);
  result.security.access_key = text;
  return base::Done{};
}

}  // namespace

base::Result<std::string> home_folder() {
  const auto configuration = variable("XDG_CONFIG_HOME");
  if (!configuration.empty()) return configuration + "/lockd";
  const auto home = variable("HOME");
  if (home.empty())
    return base::Error{"cannot find the configuration directory; set HOME or XDG_CONFIG_HOME"};
  return home + "/.config/lockd";
}

base::Result<ClientSecurity> open_client_security(const ClientFiles& given,
                                                  const std::vector<std::string>& endpoints) {
  ClientSecurity result;
  if (const auto found = find_access_key(given, result); !found) return found.failure();
  if (given.authorities == kNoAuthorities) return result;
  const auto files = find_files(given);
  if (!files) return files.failure();
  const bool is_local =
      std::ranges::all_of(endpoints, [](const auto& endpoint) { return endpoint.starts_with("unix:"); });
  const bool names_key = !given.access_key.empty() || !variable("LOCKD_ACCESS_KEY").empty();
  if (files->authorities.empty() && names_key && !is_local) {
    return base::Error{"an access key requires TLS; set --ca or LOCKD_CA to the servers' CA certificate"};
  }
  if (files->authorities.empty()) return result;
  auto source = CredentialSource::open(files.value(), Credentials::Role::client);
  if (!source) return source.failure();
  warn_if_readable(result, files->key);
  const auto credentials = source.value()->current();
  for (const auto& [is_authority, name, ends] : credentials->expiries()) {
    if (!is_authority && ends <= pki::wall_now() + kExpiryNotice)
      result.warnings.push_back("the certificate of " + name + " expires at " + pki::timestamp_of(ends) +
                                "; install a renewed one");
  }
  result.security.credentials = std::move(source).value();
  return result;
}

}  // namespace net

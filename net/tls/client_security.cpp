#include "net/tls/client_security.hpp"

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <iterator>

#include "net/tls/credential_source.hpp"
#include "net/tls/redact.hpp"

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
  const auto folder = home_folder();
  std::error_code error;
  return folder && fs::exists(folder.value() + "/" + name, error) ? folder.value() + "/" + name : "";
}

base::Result<CredentialFiles> find_files(const ClientFiles& given) {
  CredentialFiles files{given.certificate, given.key, given.authorities};
  if (files.certificate.empty() != files.key.empty())
    return base::Error{"--cert and --key belong together: give both"};
  if (files.authorities.empty()) files.authorities = config_file("ca.crt");
  if (!files.certificate.empty() && files.authorities.empty())
    return base::Error{
        "--ca: missing: who vouches for the servers? Give that file, or `none` to speak plainly"};
  if (files.certificate.empty()) {
    files.certificate = config_file("client.crt");
    files.key = config_file("client.key");
    if (files.certificate.empty() || files.key.empty()) files.certificate = files.key = "";
  }
  return files;
}

base::Result<std::string> read_access_key(const std::string& path) {
  std::ifstream file(path, std::ios::binary);
  std::string key(std::istreambuf_iterator<char>(file), {});
  if (!file)
    return base::Error{name_of_secret_file(path, "--access-key-file or LOCKD_ACCESS_KEY_FILE") +
                       ": this access key can't be read; the key itself belongs in LOCKD_ACCESS_KEY"};
  return key;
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
  auto key = path.empty() ? base::Result<std::string>(set) : read_access_key(path);
  if (!key) return key.failure();
  const auto text = trimmed_key(key.value());
  const auto source = path.empty() ? std::string("LOCKD_ACCESS_KEY") : path;
  if (text.empty() && !(path.empty() && set.empty()))
    return base::Error{source + ": this access key is empty"};
  if (text.size() > kAccessKeyBytesMax)
    return base::Error{source + ": this is no access key: it is too long"};
  result.security.access_key = text;
  return base::Done{};
}

}  // namespace

base::Result<std::string> home_folder() {
  const auto configuration = variable("XDG_CONFIG_HOME");
  if (!configuration.empty()) return configuration + "/lockd";
  const auto home = variable("HOME");
  if (home.empty()) return base::Error{"neither XDG_CONFIG_HOME nor HOME says where your configuration is"};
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
    return base::Error{
        "an access key is shown over TLS only: give the authority of the servers' certificates with --ca "
        "FILE"};
  }
  if (files->authorities.empty()) return result;
  auto source = CredentialSource::open(files.value(), Credentials::Role::client);
  if (!source) return source.failure();
  warn_if_readable(result, files->key);
  result.security.credentials = std::move(source).value();
  return result;
}

}  // namespace net

#include "cli/common/bundle.hpp"

#include <algorithm>
#include <map>
#include <unistd.h>

#include "cli/common/config_text.hpp"
#include "cli/common/read_input.hpp"
#include "cli/common/toml_edit.hpp"

namespace cli {
namespace {

constexpr const char* kServerCommand = "`lockd setup`";
constexpr const char* kClientCommand = "`lockctl cluster install`";
constexpr const char* kReservedSettings[] = {
    "data",    "members", "bootstrap", "id", "join",   "learner",       "priority",     "advertise",
    "cluster", "cert",    "key",       "ca", "config", "administrator", "clock-tokens", "founded-file"};

base::Result<Bundle> bundle_of(const std::vector<Setting>& settings, Bundle::Role role) {
  const bool is_server = role == Bundle::Role::server;
  const std::string list = is_server ? "members" : "endpoints";
  if (std::ranges::count(settings, is_server ? "endpoints" : "members", &Setting::name) > 0) {
    return base::Error{
        is_server ? std::string("this is the bundle of a client; install it with ") + kClientCommand
                  : std::string("this is the bundle of a server; install it with ") + kServerCommand};
  }
  Bundle bundle;
  std::map<std::string, std::string*> fields{
      {"ca", &bundle.ca}, {"cert", &bundle.cert}, {"key", &bundle.key}};
  if (is_server) fields.insert({{"cluster", &bundle.cluster}, {"advertise", &bundle.advertise}});
  for (const auto& [name, values, line] : settings) {
    if (name == list) {
      bundle.servers = values;
    } else if (is_server && name == "settings") {
      bundle.settings = values;
    } else if (is_server && name == "administrator" && values.size() == 1) {
      bundle.administrator = values.front();
    } else if (fields.contains(name) && values.size() == 1) {
      *fields.at(name) = values.front();
    } else {
      return base::Error{"line " + std::to_string(line) +
                         " is not a setting of a bundle; create it again with `lockctl cluster`"};
    }
  }
  const auto lacks = [](const std::string& name) {
    return base::Error{"`" + name +
                       "` is missing or invalid; copy the whole bundle that `lockctl cluster` has written"};
  };
  if (bundle.servers.empty()) return lacks(list);
  const auto is_given_empty = [&](const char* name) {
    return fields.at(name)->empty() && std::ranges::count(settings, name, &Setting::name) > 0;
  };
  if (is_server && is_given_empty("cert") && is_given_empty("key")) {
    fields.erase("cert");
    fields.erase("key");
  }
  for (const auto& [name, value] : fields) {
    // Any other value of these would be taken for the name of a file.
    const bool is_pem = name != "cluster" && name != "advertise";
    if (value->empty() || (is_pem && value->find("-----BEGIN ") == std::string::npos)) return lacks(name);
  }
  return bundle;
}

}  // namespace

base::Result<ServerSetting> parse_server_setting(const std::string& text) {
  const auto equals = text.find_first_not_of("abcdefghijklmnopqrstuvwxyz-");
  const auto is_printable = [](char c) { return c >= ' ' && c <= '~'; };
  if (equals == 0 || equals == std::string::npos || text[equals] != '=' ||
      !std::ranges::all_of(text, is_printable))
    return base::Error{"a setting is NAME=VALUE in printable ASCII, such as http=0.0.0.0:7180"};
  const auto name = text.substr(0, equals);
  if (std::ranges::count(kReservedSettings, name) > 0)
    return base::Error{"`lockd setup` decides the setting `" + name + "`; leave it out"};
  return ServerSetting{name, text.substr(equals + 1)};
}

std::string text_of(const Bundle& bundle) {
  const bool is_server = !bundle.advertise.empty();
  auto text = std::string("# Keep this file secret. Install it with ") +
              (is_server ? kServerCommand : kClientCommand) + ".\n";
  if (is_server)
    text +=
        "cluster = " + toml_string(bundle.cluster) + "\nadvertise = " + toml_string(bundle.advertise) + "\n";
  if (!bundle.administrator.empty()) text += "administrator = " + toml_string(bundle.administrator) + "\n";
  if (!bundle.settings.empty()) text += "settings = " + toml_array(bundle.settings) + "\n";
  return text + (is_server ? "members = " : "endpoints = ") + toml_array(bundle.servers) +
         "\nca = " + toml_string(bundle.ca) + "\ncert = " + toml_string(bundle.cert) +
         "\nkey = " + toml_string(bundle.key) + "\n";
}

base::Result<Bundle> read_bundle(const std::string& path, Bundle::Role role) {
  if (path == "-" && ::isatty(STDIN_FILENO) == 1)
    return base::Error{"standard input is a terminal; redirect it from the bundle, or name the file"};
  const auto file = read_toml_file(path);
  if (!file) return file.failure();
  auto bundle = bundle_of(file->settings, role);
  return bundle ? bundle : base::Error{input_name(path) + ": " + bundle.error()};
}

}  // namespace cli

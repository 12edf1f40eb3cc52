#include "cli/lockctl/args/global_flags.hpp"

#include <CLI/CLI.hpp>
#include <algorithm>
#include <filesystem>

#include "cli/common/environment.hpp"
#include "cli/lockctl/args/flags.hpp"
#include "cli/lockctl/args/inherited_settings.hpp"
#include "cli/lockctl/args/values.hpp"
#include "core/api/keys.hpp"
#include "core/api/namespace_prefix.hpp"
#include "net/dns/endpoint.hpp"

namespace lockctl {
namespace {

constexpr const char* kGlobalGroup = "Global options";

std::string given_text(const GivenValues& given, const std::string& key, const char* otherwise = "") {
  const auto found = given.find(key);
  return found == given.end() ? otherwise : found->second.text;
}

// Returns whether the file's credentials are meant for these endpoints. Those of a file that names no cluster
// are meant for any.
bool is_cluster_of(const ConfigValues& file, const std::string& endpoints) {
  const auto its = file.find("endpoints");
  if (its == file.end() || its->second.text == endpoints) return true;
  const auto listed = [](std::string text) {
    std::ranges::replace(text, ';', ',');  // between the clusters of --red
    return net::parse_client_endpoints(text);
  };
  const auto known = listed(its->second.text), used = listed(endpoints);
  return known && used && std::ranges::all_of(used.value(), [&](const net::Endpoint& endpoint) {
           return std::ranges::count(known.value(), endpoint) > 0;
         });
}

// Adds the settings that no source with higher precedence has given.
void add_from_file(const ConfigValues& file, GivenValues& given) {
  const auto add = [&](std::initializer_list<const char*> keys) {
    for (const char* key : keys) {
      const auto found = file.find(key);
      if (found == file.end()) continue;
      given.emplace(key, GivenValue{found->second.text, {Origin::Kind::file, found->second.place}});
    }
  };
  add({"endpoints", "ns", "output", "timeout", "history"});
  for (const auto& setting : verb_settings()) add({setting.key.c_str()});
  if (given_text(given, "verbose") != "true") add({"quiet"});
  if (given_text(given, "quiet") != "true") add({"verbose"});
  if (!is_cluster_of(file, given_text(given, "endpoints"))) return;
  add({"ca"});
  // An identity is taken from one source. Otherwise a file's certificate would override a given access key.
  const bool has_identity = given.contains("cert") || given.contains("key") ||
                            given.contains("access-key-file") ||
                            !cli::environment("LOCKD_ACCESS_KEY").empty();
  if (!has_identity) add({"cert", "key", "access-key-file"});
}

// Returns the value of LOCKCTL_CONFIG with which a nested lockctl gets the settings of this one.
std::string nested_config_for(const GivenValues& given, const ConfigFiles& config) {
  // No variable can express an empty namespace, so the file that sets one must stay unread.
  const auto has_ns = [](const ConfigValues& file) { return file.contains("ns"); };
  if (given_text(given, "ns").empty() && std::ranges::any_of(config.files, has_ns) &&
      given.at("ns").origin.kind == Origin::Kind::flag) {
    return kNoConfig;
  }
  auto named = given_text(given, "config");
  if (named.empty() || named == kNoConfig) return named;
  std::error_code error;
  // A pipe can be read only once.
  return std::filesystem::is_regular_file(named, error) ? std::filesystem::absolute(named, error).string()
                                                        : kNoConfig;
}

Global validated_global(const GivenValues& given, const std::vector<std::string>& formats) {
  Global global;
  for (const auto& [key, value] : given) global.origins.emplace(key, value.origin);
  const auto name_of = [&](const char* key) { return global.origin_of(key).name; };
  global.endpoints = given_text(given, "endpoints");
  global.ns = given_text(given, "ns");
  global.quiet = given_text(given, "quiet") == "true";
  global.verbose = given_text(given, "verbose") == "true";
  global.history = given_text(given, "history");
  global.security = {given_text(given, "cert"), given_text(given, "key"), given_text(given, "ca"),
                     given_text(given, "access-key-file")};
  const auto line_of = [&](const char* key) {
    const auto origin = global.origin_of(key);
    return origin.kind == Origin::Kind::file ? origin.name.substr(0, origin.name.rfind(": ")) : "";
  };
  global.security.origins = {line_of("cert"), line_of("key"), line_of("ca"), line_of("access-key-file")};
  global.is_timeout_given = given.contains("timeout");
  if (global.is_timeout_given)
    global.timeout = read_duration(name_of("timeout"), given_text(given, "timeout"));
  global.timeout_is_from_flag =
      given.contains("timeout") && global.origin_of("timeout").kind == Origin::Kind::flag;
  const auto format = read_one_of(name_of("output"), given_text(given, "output", "text"), formats);
  if (format == "json") global.output = Output::json;
  if (format == "result") global.output = Output::result;
  if (global.timeout <= base::Duration(0)) throw UsageError(name_of("timeout") + ": must be greater than 0");
  if (const auto checked = lock::checked_namespace_prefix(global.ns); !checked)
    throw UsageError(name_of("ns") + ": " + checked.error());
  return global;
}

}  // namespace

const std::vector<GlobalSetting>& global_settings() {
  static const std::vector<GlobalSetting> kSettings = {
      {"endpoints", "", "HOST[:PORT],...", "LOCKD_ENDPOINTS",
       "Servers of the cluster, or unix:PATH for a local socket; the default port is 7101"},
      {"ns", "", "PREFIX", "LOCKD_NS", "Namespace: put PREFIX/ in front of every lock name and key"},
      {"output", "-o", "text|json", "LOCKD_OUTPUT",
       "Output format; json prints one object per line (default: text)"},
      {"timeout", "", "DURATION", "LOCKD_TIMEOUT",
       "Wait at most this long for the cluster; to limit the wait for a holder, use -w (default: 10s)"},
      {"quiet", "-q", "", "LOCKD_QUIET", "Print no notices, only results and errors"},
      {"verbose", "-v", "", "LOCKD_VERBOSE", "While waiting, report the holder at once, and every change"},
      {"ca", "", "FILE", "LOCKD_CA", "CA certificate that turns TLS on; `none` turns TLS off"},
      {"cert", "", "FILE", "LOCKD_CERT", "Client certificate for TLS"},
      {"key", "", "FILE", "LOCKD_KEY", "Private key of --cert; --ca, --cert and --key also accept PEM text"},
      {"access-key-file", "", "FILE", "LOCKD_ACCESS_KEY_FILE",
       "File with an access key, for a client without a certificate; or put the key in LOCKD_ACCESS_KEY"},
      {"history", "", "FILE", "LOCKD_HISTORY",
       "Append this client's operations to FILE, for `raftsim check`"},
  };
  return kSettings;
}

const std::vector<GlobalSetting>& verb_settings() {
  static const std::vector<GlobalSetting> kSettings = {
      {"flock-paths", "", "PATH,...", "LOCKD_FLOCK_PATHS",
       "Files, directories or patterns that `flock` locks on all machines, or `none` (default: all)"},
      {"flock-ttl", "", "DURATION", "LOCKD_FLOCK_TTL", "The default of `flock --ttl`"},
      {"flock-on-lost", "", "kill|warn", "LOCKD_FLOCK_ON_LOST", "The default of `flock --on-lost`"},
  };
  return kSettings;
}

Global merge_settings(GivenValues given, const ConfigFiles& config, const std::vector<std::string>& formats) {
  for (const auto& file : config.files) add_from_file(file, given);
  auto global = validated_global(given, formats);
  global.nested_config = nested_config_for(given, config);
  global.unsearched = config.unsearched;
  for (const auto& setting : verb_settings()) {
    if (given.contains(setting.key)) global.of_verbs.insert(given.extract(setting.key));
  }
  return global;
}

GlobalFlags::GlobalFlags(CLI::App& app) : app_(app) {
  for (const auto& [key, short_name, type, variable, about] : global_settings()) {
    const auto names = (short_name.empty() ? "--" : short_name + ",--") + key;
    auto* option = type.empty() ? app.add_flag(names, switches_[key], about)
                                : app.add_option(names, values_[key], about)->type_name(type);
    option->envname(variable)->group(kGlobalGroup);
  }
  app.add_option("--config", values_["config"],
                 "Read this configuration file instead of the default ones; `none` reads no file")
      ->type_name("FILE")
      ->envname("LOCKCTL_CONFIG")
      ->group(kGlobalGroup);
  app.set_version_flag("-V,--version", "", "Print the version and exit");
}

Global GlobalFlags::read(const std::vector<std::string>& formats) const {
  GivenValues given;
  const auto add = [&](const std::string& key, const std::string& text) {
    const auto& option = *app_.get_option("--" + key);
    if (option.count() == 0) return;
    given[key] = {text, is_on_command_line(app_, option)
                            ? Origin{Origin::Kind::flag, "--" + key}
                            : Origin{Origin::Kind::variable, option.get_envname()}};
  };
  for (const auto& [key, text] : values_) add(key, text);
  for (const auto& [key, is_on] : switches_) add(key, is_on ? "true" : "false");
  for (const auto& setting : verb_settings()) {
    auto text = cli::environment(setting.variable.c_str());
    while (text.ends_with('\r')) text.pop_back();
    if (!text.empty()) given[setting.key] = {text, {Origin::Kind::variable, setting.variable}};
  }
  // An empty --endpoints, as from an unset shell variable, counts as not given.
  if (given_text(given, "endpoints").empty()) {
    given.erase("endpoints");
    if (const auto text = cli::environment("LOCKD_ENDPOINTS"); !text.empty())
      given["endpoints"] = {text, {Origin::Kind::variable, "LOCKD_ENDPOINTS"}};
  }
  const auto config = read_config_over_variables(given);
  return merge_settings(given, config, formats);
}

}  // namespace lockctl

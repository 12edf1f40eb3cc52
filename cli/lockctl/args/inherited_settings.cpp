#include "cli/lockctl/args/inherited_settings.hpp"

#include <algorithm>
#include <array>
#include <cstdlib>
#include <filesystem>
#include <span>
#include <sstream>

#include "cli/common/environment.hpp"
#include "cli/common/held.hpp"
#include "cli/lockctl/args/values.hpp"
#include "core/base/fnv1a.hpp"
#include "net/dns/endpoint.hpp"

namespace lockctl {
namespace {

// Its words are the endpoints of the enclosing lockctl, and then the fingerprint of each inherited variable.
constexpr const char* kMark = "LOCKD_INHERITED";

using Variables = std::span<const char* const>;
constexpr std::array kEndpoints{"LOCKD_ENDPOINTS"};
constexpr std::array kNamespace{"LOCKD_NS"};
constexpr std::array kConfig{"LOCKCTL_CONFIG"};
constexpr std::array kCa{"LOCKD_CA"};
constexpr std::array kIdentity{"LOCKD_CERT", "LOCKD_KEY", "LOCKD_ACCESS_KEY", "LOCKD_ACCESS_KEY_FILE"};
constexpr std::array kAccessKey{"LOCKD_ACCESS_KEY", "LOCKD_ACCESS_KEY_FILE"};
// LOCKD_SESSIONS names the cluster of each session, so it is valid everywhere.
constexpr std::array kHolds{"LOCKD_LOCK",    "LOCKD_TOKEN", "LOCKD_HELD",
                            "LOCKD_SESSION", "LOCKD_SLOT",  "LOCKD_HISTORY"};

std::string fingerprint(const std::string& variable, const std::string& value) {
  return " " + std::to_string(base::fnv1a<std::uint32_t>(variable + "=" + value)) + " ";
}

std::string value_after(const std::vector<std::string>& entries, const std::string& variable) {
  auto value = cli::environment(variable.c_str());
  for (const auto& entry : entries) {
    if (entry == variable || entry.starts_with(variable + "="))
      value = entry.substr(std::min(entry.size(), variable.size() + 1));
  }
  return value;
}

bool share_a_server(std::string one, std::string other) {
  // A semicolon separates the clusters of --red.
  for (auto* text : {&one, &other}) std::ranges::replace(*text, ';', ',');
  const auto a = net::normalize_client_endpoints(one), b = net::normalize_client_endpoints(other);
  return a && b && std::ranges::find_first_of(a.value(), b.value()) != a->end();
}

std::string text_of(const GivenValues& given, const std::string& key) {
  return given.contains(key) ? given.at(key).text : "";
}

bool is_named_by_user(const GivenValues& given, const std::string& key) {
  if (text_of(given, key).empty()) return false;
  const auto& origin = given.at(key).origin;
  return origin.kind == Origin::Kind::flag || !is_inherited(origin.name);
}

enum class Which : std::uint8_t { inherited, all };

void drop(GivenValues& given, Variables variables, Which which = Which::inherited) {
  for (const char* variable : variables) {
    if (which == Which::inherited && !is_inherited(variable)) continue;
    std::erase_if(given, [&](const auto& value) { return value.second.origin.name == variable; });
    ::unsetenv(variable);
  }
}

void drop_settings_of(const ConfigValues& file, GivenValues& given, Which which) {
  if (file.contains("endpoints")) drop(given, kEndpoints, which);
  if (file.contains("ns")) drop(given, kNamespace, which);
  if (file.contains("ca")) drop(given, kCa, which);
  if (file.contains("cert") || file.contains("access-key-file")) drop(given, kIdentity, which);
}

// Puts the holds of the enclosing cluster aside, and brings back those of the cluster that is entered.
void exchange_holds(GivenValues& given, const std::string& left, const std::string& entered) {
  std::istringstream lines(cli::environment(kHeldElsewhere));
  std::string elsewhere = left + " " + cli::environment("LOCKD_HELD") + " \n", held;
  for (std::string cluster, holds; lines >> cluster && std::getline(lines, holds);)
    share_a_server(cluster, entered) ? held += holds : elsewhere += cluster + holds + "\n";
  drop(given, kHolds);
  ::setenv(kHeldElsewhere, elsewhere.c_str(), 1);
  if (!held.empty()) ::setenv("LOCKD_HELD", held.c_str(), 1);
}

// Returns false and does nothing, unless the endpoints are those of another cluster than the enclosing one.
bool leave_cluster(GivenValues& given, const std::string& endpoints) {
  const auto mark = cli::environment(kMark), enclosing = mark.substr(0, mark.find(' '));
  if (mark.empty() || endpoints.empty() || share_a_server(endpoints, enclosing)) return false;
  exchange_holds(given, enclosing, endpoints);
  // A script that sets LOCKD_ENDPOINTS may have set the same certificate again, which reveals no secret.
  const bool keeps_certificate = endpoints == cli::environment(kEndpoints.front());
  for (const auto variables : std::initializer_list<Variables>{kEndpoints, kNamespace, kAccessKey})
    drop(given, variables);
  if (keeps_certificate) return true;
  drop(given, kCa);
  drop(given, kIdentity);
  return true;
}

// Other endpoints can be another name of the same cluster, and a script can have set the same namespace
// again.
void refuse_inherited_namespace(const GivenValues& given, const std::string& endpoints) {
  const auto mark = cli::environment(kMark), ns = text_of(given, "ns");
  if (endpoints.empty() || ns.empty() || is_named_by_user(given, "ns") ||
      share_a_server(endpoints, mark.substr(0, mark.find(' '))))
    return;
  throw UsageError("the namespace " + ns +
                   " is that of the enclosing lockctl, which uses other endpoints than " + endpoints +
                   "; add --ns " + ns + " to use it there too, or --ns '' for none");
}

ConfigFiles read_files(const GivenValues& given) {
  return read_config_files(text_of(given, "config"),
                           given.contains("config") ? given.at("config").origin.name : "");
}

}  // namespace

void mark_as_inherited(const Global& global, std::vector<std::string>& entries) {
  // The new LOCKD_TOKEN would hide that of a lock which a script has acquired, or that of a key.
  const auto outer = cli::parse_token(cli::environment("LOCKD_TOKEN"));
  if (outer &&
      cli::name_held(cli::environment("LOCKD_HELD") + " " + value_after(entries, "LOCKD_HELD"), outer.value())
          .empty() &&
      value_after(entries, "LOCKD_TOKEN") != cli::environment("LOCKD_TOKEN")) {
    entries.push_back(std::string(kHeldElsewhere) + "=" + cli::environment(kHeldElsewhere) +
                      "- LOCKD_TOKEN=" + std::to_string(outer.value()) + " \n");
  }
  auto mark = std::string(kMark) + "=" + value_after(entries, kEndpoints.front());
  const auto add = [&](Variables variables) {
    for (const char* variable : variables) {
      if (const auto value = value_after(entries, variable); !value.empty())
        mark += fingerprint(variable, value);
    }
  };
  // The user's own LOCKD_NS and LOCKD_CA apply to every cluster, as they do in a call that is not nested.
  for (const auto& [key, variables] : {std::pair("ns", kNamespace), std::pair("ca", kCa)}) {
    if (global.origin_of(key).kind != Origin::Kind::variable || is_inherited(variables.front()))
      add(variables);
  }
  for (const auto variables : std::initializer_list<Variables>{kEndpoints, kConfig, kIdentity, kHolds})
    add(variables);
  entries.push_back(std::move(mark));
}

bool is_inherited(const std::string& variable) {
  return cli::environment(kMark).find(fingerprint(variable, cli::environment(variable.c_str()))) !=
         std::string::npos;
}

ConfigFiles read_config_over_variables(GivenValues& given) {
  auto config = read_files(given);
  const auto file =
      text_of(given, "config").empty() || config.files.empty() ? ConfigValues() : config.files.front();
  const auto of_file = file.contains("endpoints") ? file.at("endpoints").text : "";
  const auto named = is_named_by_user(given, "endpoints") ? text_of(given, "endpoints") : "";
  if (!is_named_by_user(given, "config") || of_file.empty()) refuse_inherited_namespace(given, named);
  if (!is_named_by_user(given, "config")) {
    if (!leave_cluster(given, named) || of_file.empty() || share_a_server(of_file, named)) return config;
    drop(given, kConfig);
    return read_files(given);
  }
  const auto is_flag = [&](const char* key) {
    return given.contains(key) && given.at(key).origin.kind == Origin::Kind::flag;
  };
  const bool replaces_cluster = is_flag("config") && !is_flag("endpoints") && given.contains("endpoints") &&
                                !of_file.empty() && !share_a_server(of_file, text_of(given, "endpoints"));
  leave_cluster(given, named.empty() || replaces_cluster ? of_file : named);
  // A file with endpoints describes a whole client, so the namespace of another file does not fill its gap.
  std::error_code error;
  if (!of_file.empty() && is_inherited(kConfig.front()) &&
      !std::filesystem::equivalent(text_of(given, "config"), cli::environment(kConfig.front()), error))
    drop(given, kNamespace);
  drop_settings_of(file, given, replaces_cluster ? Which::all : Which::inherited);
  return config;
}

}  // namespace lockctl

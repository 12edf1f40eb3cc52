#include "cli/lockd/options.hpp"

#include <CLI/CLI.hpp>
#include <algorithm>
#include <cctype>
#include <charconv>
#include <cstdlib>
#include <limits>
#include <sched.h>
#include <set>
#include <sstream>
#include <type_traits>
#include <utility>

#include "cli/common/help_formatter.hpp"
#include "cli/common/version.hpp"
#include "cli/lockd/config_file.hpp"
#include "cli/lockd/help.hpp"
#include "cli/lockd/settings.hpp"
#include "cli/lockd/subcommands.hpp"
#include "cli/lockd/unit_hint.hpp"
#include "cli/lockd/usage_error.hpp"
#include "core/api/policy.hpp"
#include "core/base/duration.hpp"
#include "core/base/fnv1a.hpp"
#include "core/base/hex.hpp"
#include "core/base/size.hpp"

namespace lockd {

namespace {

constexpr std::size_t kMembersMax = 9;
constexpr std::uint64_t kLoopsMax = 64;
constexpr std::uint64_t kConnectionsMax = 10'000'000;

// That this process may run on.
std::uint64_t usable_cores() {
  cpu_set_t cores;
  return ::sched_getaffinity(0, sizeof cores, &cores) == 0 ? static_cast<std::uint64_t>(CPU_COUNT(&cores))
                                                           : 1;
}
// For --listen.
constexpr const char* kNoPort = "none";

// As given, before anything is known to make sense.
struct Words {
  std::string data;
  std::string listen;
  std::string socket;
  std::string socket_mode = "666";
  std::string http;
  std::string http_public_url;
  std::string display_name;
  std::string consoles;
  std::string redis;
  std::string redis_advertise;
  net::CredentialFiles credentials;
  std::string advertise;
  std::vector<std::string> members;
  std::vector<std::string> bootstrap;
  std::uint64_t id = 0;
  std::string cluster = "lockd";
  std::vector<std::string> join;
  bool learner = false;
  std::optional<std::uint64_t> priority;
  std::string join_within = "30s";
  bool insecure = false;
  bool hold_level = false;
  bool clock_tokens = true;
  std::string administrator;
  std::string founded_file;
  std::optional<std::uint64_t> loops;
  std::optional<std::uint64_t> max_connections;
  std::string heartbeat = "50ms";
  std::string election_min = "300ms";
  std::string election_max = "600ms";
  std::uint64_t snapshot_entries = node::SnapshotPolicy{}.entries;
  std::string snapshot_bytes = "32MiB";
  std::uint64_t keep_entries = node::SnapshotPolicy{}.keep_entries;
  std::string keep_bytes = "8MiB";
  bool verbose = false;
  bool quiet = false;
  std::string log_format;
  Origins origins;
};

// Declares options in one section of the help. Each has the variable LOCKD_ and its name in upper case.
struct Section {
  CLI::App& app;
  const char* heading;

  static std::string variable_of(const std::string& flag) {
    std::string variable = "LOCKD_";
    for (const char c : flag.substr(2)) variable += c == '-' ? '_' : static_cast<char>(std::toupper(c));
    return variable;
  }
  // `computed_default` describes a default that is not the initial value of `word`.
  void value(const char* flag, auto& word, const char* type, std::string about,
             const char* computed_default = nullptr) const {
    if (computed_default) about += std::string(" (default: ") + computed_default + ")";
    auto* option = app.add_option(flag, word, about);
    option->type_name(type)->envname(variable_of(flag))->group(heading);
    if (word != std::remove_cvref_t<decltype(word)>{}) option->capture_default_str();
  }
  void flag(const char* flag, bool& word, const char* about) const {
    auto* option = app.add_flag(flag, word, about)->envname(variable_of(flag))->group(heading);
    if (word) option->default_str("true");
  }
};

void describe_common(CLI::App& app, Words& words) {
  const Section section{app, "Common options"};
  section.value("--data", words.data, "DIR", "Data directory for the server's log and identity; required");
  section.value("--listen", words.listen, "HOST:PORT",
                "Address for clients and other servers; `none` serves only --socket",
                "the server's member address");
  section.value("--members", words.members, "HOST:PORT,...",
                "The cluster's 1 to 9 servers. With an empty data directory, found the cluster if all of "
                "them are empty, and otherwise join it; safe for every start");
  app.set_config("--config", "", "Read settings from this TOML file")
      ->type_name("FILE")
      ->envname("LOCKD_CONFIG")
      ->group(section.heading);
  section.value("--http", words.http, "HOST:PORT",
                "Also serve the HTTP API, /metrics and /health; secured like --listen");
  section.value("--http-public-url", words.http_public_url, "URL",
                "URL of --http at a reverse proxy or in a browser; may have a path prefix");
  section.value("--display-name", words.display_name, "TEXT",
                "Name of the cluster in the web console of --http (default: the cluster id)");
  section.value("--consoles", words.consoles, "URL,...",
                "Web consoles that a page offers when its server is down (default: the members')");
  section.value("--redis", words.redis, "HOST:PORT",
                "Also serve the Redis protocol, with the keys of `lockctl kv`; secured like --listen");
  section.value("--redis-advertise", words.redis_advertise, "HOST:PORT",
                "Address of --redis that Sentinel clients are given, if a proxy or NAT changes it");
  section.value("--socket", words.socket, "PATH",
                "Also serve local clients on this Unix socket, and identify them by their Unix user");
  section.value("--socket-mode", words.socket_mode, "MODE",
                "Permissions of --socket in octal; 660 admits only root and the server's user and group");
}

void describe_cluster(CLI::App& app, Words& words) {
  const Section section{app, "Cluster options"};
  section.value("--advertise", words.advertise, "HOST:PORT",
                "Address at which other servers reach this one, if it differs from --listen");
  section.value("--bootstrap", words.bootstrap, "HOST:PORT,...", "Another name for --members");
  section.value(
      "--join", words.join, "HOST:PORT,...",
      "Instead of --members: join the existing cluster of these servers; safe to repeat on restart");
  section.value("--id", words.id, "N", "Position of this server's address in --members, counted from 1",
                "the address of --advertise or --listen");
  section.value("--cluster", words.cluster, "NAME",
                "Name of the cluster, which stores it once all members set it. An empty server that sets it "
                "joins no cluster with another name");
  section.flag("--clock-tokens", words.clock_tokens,
               "Start a new cluster's fencing tokens from the clock, so that they still rise after the loss "
               "of every disk. With --clock-tokens=false they start from 1");
  section.value("--administrator", words.administrator, "ACCOUNT",
                "Found a new cluster with access rules: this account administers it, and all accounts may "
                "lock and write");
  section.value("--founded-file", words.founded_file, "FILE",
                "Create this file once the server has data, and found no cluster while it exists; keep it on "
                "another volume than --data");
  section.flag("--learner", words.learner, "With --join: do not vote until `lockctl members promote`");
  section.value("--priority", words.priority, "N",
                "With --join: election priority from 0 to 255; a higher one campaigns sooner", "1");
  section.value("--join-within", words.join_within, "DURATION",
                "With --join: give up if no leader replies within this time");
  section.flag("--hold-level", words.hold_level,
               "Keep the feature level after an upgrade, so that a downgrade is possible until "
               "`lockctl members raise-level`");
}

void describe_security(CLI::App& app, Words& words) {
  const Section section{app, "Security options"};
  auto& files = words.credentials;
  section.value("--cert", files.certificate, "FILE",
                "Require TLS, with this server certificate, which needs the extended key usage serverAuth. "
                "--cert, --key and --ca take a PEM file, which is reloaded when it changes, or PEM text");
  section.value("--key", files.key, "FILE", "Private key of --cert");
  section.value("--ca", files.authorities, "FILE",
                "CA certificates that verify servers and clients; list both CAs during a rotation");
  section.flag(
      "--insecure", words.insecure,
      "Allow plaintext on addresses other than loopback; with --cert, accept plaintext as well as TLS");
}

void describe_output(CLI::App& app, Words& words) {
  const Section section{app, "Output options"};
  app.add_flag("-v,--verbose", words.verbose, "Also log every grant, release, status change and connection")
      ->group(section.heading);
  app.add_flag("-q,--quiet", words.quiet, "Log only errors and warnings")->group(section.heading);
  section.value("--log-format", words.log_format, "FORMAT",
                "Log format: plain, text (adds time and level) or json",
                "text for a terminal or file, otherwise plain");
}

void describe_tuning(CLI::App& app, Words& words) {
  const Section section{app, "Tuning options"};
  section.value("--heartbeat", words.heartbeat, "DURATION", "Interval between the leader's heartbeats");
  section.value("--election-min", words.election_min, "DURATION",
                "Minimum election timeout; at least twice --heartbeat");
  section.value("--election-max", words.election_max, "DURATION",
                "Maximum election timeout; longer than --election-min");
  section.value("--snapshot-entries", words.snapshot_entries, "N",
                "Take a snapshot after this many log entries. While this and --snapshot-bytes have their "
                "defaults, both grow with snapshots over 64MiB");
  section.value("--snapshot-bytes", words.snapshot_bytes, "SIZE",
                "Take a snapshot after this many bytes of log entries");
  section.value("--keep-entries", words.keep_entries, "N",
                "Keep at most this many log entries before a snapshot, for slow followers");
  section.value("--keep-bytes", words.keep_bytes, "SIZE",
                "Keep at most this many bytes of log entries before a snapshot");
  section.value("--loops", words.loops, "N", "Number of threads that run Raft groups, from 1 to 64",
                "one per core");
  section.value("--max-connections", words.max_connections, "N",
                "Client connections on each of --listen, --http and --redis",
                "up to 20000, as open files and memory allow");
}

void describe(CLI::App& app, Words& words) {
  app.set_version_flag("-V,--version", cli::version_line("lockd"));
  app.footer(kHelpFooter);
  describe_common(app, words);
  describe_cluster(app, words);
  describe_security(app, words);
  describe_tuning(app, words);
  describe_output(app, words);
  app.allow_config_extras(CLI::config_extras_mode::error);
}

bool is_given(const CLI::Option& option, const std::vector<std::string>& arguments) {
  return std::ranges::any_of(option.get_lnames(), [&](const std::string& name) {
    const auto flag = "--" + name;
    return std::ranges::any_of(arguments, [&](const std::string& argument) {
      return argument == flag || argument.starts_with(flag + "=");
    });
  });
}

// CLI11 lets a file win over the environment. A variable that is put before the arguments, where no flag
// overrides it, wins.
std::vector<std::string> with_environment(CLI::App& app, std::vector<std::string> arguments,
                                          Origins& origins) {
  std::vector<std::string> all;
  for (const auto* option : app.get_options()) {
    if (option->get_envname().empty() || is_given(*option, arguments)) continue;
    const char* found = std::getenv(option->get_envname().c_str());
    std::string value = found ? found : "";
    while (value.ends_with('\r')) value.pop_back();  // of an environment file with Windows' line ends
    if (value.empty()) continue;
    all.push_back("--" + option->get_lnames().front() + "=" + value);
    origins.set_variable(option->get_lnames().front(), option->get_envname());
  }
  all.insert(all.end(), arguments.begin(), arguments.end());
  return all;
}

UsageError usage(const Words& words, const std::string& setting, const std::string& what) {
  return {words.origins.message(setting, what)};
}

// A file may give an array.
base::Variant<std::vector<net::Endpoint>, UsageError> read_endpoints(const Words& words, const char* setting,
                                                                     const std::vector<std::string>& lists) {
  std::vector<net::Endpoint> endpoints;
  for (const auto& word : lists) {
    const auto some = net::parse_endpoints(word);
    if (!some) return usage(words, setting, some.error());
    endpoints.insert(endpoints.end(), some.value().begin(), some.value().end());
  }
  return endpoints;
}

base::Variant<std::vector<net::Endpoint>, UsageError> read_member_list(
    const Words& words, const char* setting, const std::vector<std::string>& lists) {
  // A variable that was not set, more likely than a habit; and a cluster's first members are for good.
  const auto& last = lists.back();
  if (const auto end = last.find_last_not_of(" \t\r\n\"'"); end != std::string::npos && last[end] == ',')
    return usage(words, setting,
                 "'" + last + "' ends in a comma; add the missing member or remove the comma");
  auto named = read_endpoints(words, setting, lists);
  const auto* members = base::get_if<std::vector<net::Endpoint>>(&named);
  if (!members) return named;
  if (members->size() > kMembersMax)
    return usage(words, setting, std::to_string(members->size()) + " members are too many; list 1 to 9");
  std::set<net::Endpoint> seen;
  for (const auto& member : *members) {
    if (!seen.insert(member).second) return usage(words, setting, to_string(member) + " is listed twice");
  }
  return named;
}

bool is_everywhere(const net::Endpoint& endpoint) {
  return endpoint.host == "0.0.0.0" || endpoint.host == "::";
}

base::Variant<net::Endpoint, UsageError> read_own_address(const Words& words, const char* setting,
                                                          const std::optional<net::Endpoint>& known_as) {
  if (!known_as)
    return usage(words, setting, "this server's address is unknown; set --listen or --advertise");
  if (!is_everywhere(*known_as)) return *known_as;
  return usage(words, "listen",
               "other servers cannot connect to the wildcard address " + to_string(*known_as) +
                   "; set --advertise for " + words.origins.name(setting));
}

// Returns "members", "bootstrap" or "join", or "" if none is set. The packaged file sets `members`, and a
// flag or a variable overrides the file.
base::Variant<std::string, UsageError> read_start_mode(const Words& words) {
  std::vector<std::string> modes;
  if (!words.members.empty()) modes.emplace_back("members");
  if (!words.bootstrap.empty()) modes.emplace_back("bootstrap");
  if (!words.join.empty()) modes.emplace_back("join");
  const auto is_in_file = [&](const std::string& mode) { return words.origins.is_in_file(mode); };
  if (!std::ranges::all_of(modes, is_in_file))
    std::erase_if(modes, [&](const std::string& mode) { return mode != "join" && is_in_file(mode); });
  if (modes.size() <= 1) return modes.empty() ? std::string() : modes.front();
  return usage(words, modes.front(),
               "cannot be combined with " + words.origins.name(modes.back()) + "; use only one of them");
}

base::Variant<net::Endpoint, UsageError> find_self(const Words& words, const char* setting,
                                                   const std::vector<net::Endpoint>& listed,
                                                   const std::optional<net::Endpoint>& known_as) {
  if (words.id > listed.size())
    return usage(words, "id",
                 std::to_string(words.id) + " is out of range; use a position in " +
                     words.origins.name(setting) + ", from 1 to " + std::to_string(listed.size()));
  if (words.listen == kNoPort && listed.size() > 1)
    return usage(
        words, "listen",
        "'none' makes this server unreachable for the other members in " + words.origins.name(setting));
  if (words.id != 0) return listed[words.id - 1];
  if (words.listen == kNoPort) return listed.front();
  if (known_as && std::ranges::count(listed, *known_as) != 0) return *known_as;
  return read_own_address(words, setting, known_as);
}

base::Variant<std::optional<Members>, UsageError> read_members(const Words& words,
                                                               const std::optional<net::Endpoint>& known_as) {
  const auto mode = read_start_mode(words);
  if (const auto* wrong = base::get_if<UsageError>(&mode)) return *wrong;
  const auto& setting = base::get<std::string>(mode);
  const bool is_bootstrap = setting == "bootstrap";
  if (!is_bootstrap && setting != "members") {
    if (words.id == 0) return std::optional<Members>();
    return usage(words, "id",
                 "requires --bootstrap or --members; an existing server has its id in its data directory");
  }
  const auto named = read_member_list(words, setting.c_str(), is_bootstrap ? words.bootstrap : words.members);
  if (const auto* wrong = base::get_if<UsageError>(&named)) return *wrong;
  const auto& listed = base::get<std::vector<net::Endpoint>>(named);
  // A store that was created with --bootstrap can have a wildcard as its member address.
  const auto wildcard = is_bootstrap ? listed.end() : std::ranges::find_if(listed, is_everywhere);
  if (wildcard != listed.end())
    return usage(words, setting, "servers cannot connect to the wildcard address " + to_string(*wildcard));
  const auto self = find_self(words, setting.c_str(), listed, known_as);
  if (const auto* wrong = base::get_if<UsageError>(&self)) return *wrong;
  return std::optional<Members>({listed, base::get<net::Endpoint>(self), words.cluster, setting});
}

base::Variant<std::optional<Join>, UsageError> read_join(const Words& words,
                                                         const std::optional<net::Endpoint>& known_as) {
  if (words.join.empty()) {
    if (words.learner) return usage(words, "learner", "requires --join");
    if (words.priority)
      return usage(words, "priority",
                   "requires --join; for an existing member, use `lockctl members priority`");
    return std::optional<Join>();
  }
  const auto cluster = read_endpoints(words, "join", words.join);
  if (const auto* wrong = base::get_if<UsageError>(&cluster)) return *wrong;
  const auto address = read_own_address(words, "join", known_as);
  if (const auto* wrong = base::get_if<UsageError>(&address)) return *wrong;
  const auto priority = words.priority.value_or(1);
  if (priority > 255)
    return usage(words, "priority", std::to_string(priority) + " is out of range; use 0 to 255");
  const auto within = base::parse_duration(words.join_within);
  if (!within) return usage(words, "join-within", within.error());
  return std::optional<Join>({base::get<std::vector<net::Endpoint>>(cluster),
                              base::get<net::Endpoint>(address), words.learner,
                              static_cast<std::uint8_t>(priority), within.value()});
}

base::Variant<node::SnapshotPolicy, UsageError> read_snapshots(const Words& words) {
  node::SnapshotPolicy policy;
  const std::pair<const std::string*, std::pair<const char*, std::uint64_t*>> given[] = {
      {&words.snapshot_bytes, {"snapshot-bytes", &policy.bytes}},
      {&words.keep_bytes, {"keep-bytes", &policy.keep_bytes}},
  };
  for (const auto& [word, place] : given) {
    const auto bytes = base::parse_size(*word);
    if (!bytes)
      return usage(
          words, place.first,
          "'" + *word + "' is not a size: use a number and a unit, such as 512KiB or 32MiB, up to 1024GiB");
    *place.second = *bytes;
  }
  // A sign would be taken for a number beyond all bounds.
  constexpr std::uint64_t kEntriesMax = 1'000'000'000;
  if (words.snapshot_entries == 0 || words.snapshot_entries > kEntriesMax)
    return usage(words, "snapshot-entries", "must be a whole number from 1 to 1000000000");
  if (words.keep_entries > kEntriesMax)
    return usage(words, "keep-entries", "must be a whole number from 0 to 1000000000");
  if (policy.bytes == 0) return usage(words, "snapshot-bytes", "must be at least 1");
  // Bounds that somebody chose hold for a snapshot of any size.
  if (words.snapshot_entries != policy.entries || words.snapshot_bytes != Words().snapshot_bytes)
    policy.light_bytes = std::numeric_limits<std::uint64_t>::max();
  policy.entries = words.snapshot_entries;
  policy.keep_entries = words.keep_entries;
  return policy;
}

struct Timing {
  std::string setting;
  const std::string& word;
  bool is_default = false;
};

// `longer` must be `relation` `shorter`. The error is about one that the operator has set, and a missing unit
// is the likeliest cause.
UsageError out_of_order(const Words& words, const Timing& longer, const char* relation,
                        const Timing& shorter) {
  const auto with_value = [&](const Timing& timing) {
    return words.origins.name(timing.setting) + " = " + timing.word +
           (timing.is_default ? " (the default)" : "");
  };
  auto what = longer.is_default
                  ? shorter.word + " is too long: " + with_value(longer) + " must be " + relation + " this"
                  : longer.word + " is too short: it must be " + relation + " " + with_value(shorter);
  if (const auto hint = unit_hint(shorter.setting, shorter.word)) what += "; " + *hint;
  return usage(words, longer.is_default ? shorter.setting : longer.setting, what);
}

base::Variant<raft::Tuning, UsageError> read_tuning(const Words& words) {
  raft::Tuning tuning;
  const Words defaults;
  const Timing heartbeat{"heartbeat", words.heartbeat, words.heartbeat == defaults.heartbeat},
      election_min{"election-min", words.election_min, words.election_min == defaults.election_min},
      election_max{"election-max", words.election_max, words.election_max == defaults.election_max};
  const std::pair<const Timing*, base::Duration*> given[] = {
      {&heartbeat, &tuning.heartbeat},
      {&election_min, &tuning.election_min},
      {&election_max, &tuning.election_max},
  };
  for (const auto& [timing, place] : given) {
    auto duration = base::parse_duration(timing->word);
    if (!duration) return usage(words, timing->setting, duration.error());
    *place = duration.value();
  }
  if (tuning.heartbeat < std::chrono::milliseconds(1))
    return usage(words, "heartbeat", "must be at least 1ms");
  if (tuning.election_min < 2 * tuning.heartbeat)
    return out_of_order(words, election_min, "at least twice", heartbeat);
  if (tuning.election_max <= tuning.election_min)
    return out_of_order(words, election_max, "longer than", election_min);
  return tuning;
}

std::optional<UsageError> read_security(const Words& words, Options& options) {
  const auto& files = words.credentials;
  const std::pair<const char*, const std::string*> all[] = {
      {"cert", &files.certificate}, {"key", &files.key}, {"ca", &files.authorities}};
  std::string given, missing;
  for (const auto& [setting, file] : all) {
    if (file->empty()) missing += (missing.empty() ? "--" : " and --") + std::string(setting);
    if (!file->empty() && given.empty()) given = setting;
  }
  if (!given.empty() && !missing.empty()) return usage(words, given, "TLS also requires " + missing);
  if (!given.empty()) {
    options.credentials = files;
    options.credentials->origins = {words.origins.place("cert"), words.origins.place("key"),
                                    words.origins.place("ca")};
  }
  options.insecure = words.insecure;
  const auto& mode = words.socket_mode;
  const auto* const end = mode.data() + mode.size();
  if (mode.empty() || mode.size() > 4 ||
      std::from_chars(mode.data(), end, options.socket_mode, 8).ptr != end || options.socket_mode > 0777)
    return usage(words, "socket-mode", "'" + mode + "' is not a mode; use octal digits, such as 660");
  if (words.socket.empty()) return std::nullopt;
  if (auto usable = net::check_socket_path(words.socket); !usable)
    return usage(words, "socket", usable.error());
  options.socket = words.socket;
  return std::nullopt;
}

std::optional<UsageError> read_founding(const Words& words, Options& options) {
  options.clock_tokens = words.clock_tokens;
  options.founded_file = words.founded_file;
  options.administrator = words.administrator;
  if (words.administrator.empty()) return std::nullopt;
  if (const auto valid = lock::check_account(words.administrator); !valid)
    return usage(words, "administrator", valid.error());
  if (!words.clock_tokens)
    return usage(words, "administrator", "cannot be combined with --clock-tokens=false");
  return std::nullopt;
}

base::Variant<std::optional<net::LogFormat>, UsageError> read_log_format(const Words& words) {
  const auto& word = words.log_format;
  if (word.empty()) return std::nullopt;
  if (word == "plain") return net::LogFormat::plain;
  if (word == "text") return net::LogFormat::text;
  if (word == "json") return net::LogFormat::json;
  return usage(words, "log-format", "unknown format '" + word + "'; use plain, text or json");
}

base::Variant<Options, Answer, UsageError> read(const Words& words) {
  Options options;
  if (words.data.empty()) return usage(words, "data", "missing; specify the server's data directory");
  options.data = words.data;
  options.no_port = words.listen == kNoPort;
  if (options.no_port && words.socket.empty())
    return usage(words, "listen", "'none' requires --socket, or no client could connect");
  if (!words.listen.empty() && !options.no_port) {
    auto listen = net::parse_endpoint(words.listen);
    if (!listen) return usage(words, "listen", listen.error());
    options.listen = listen.value();
  }
  if (!words.http.empty()) {
    auto http = net::parse_endpoint(words.http);
    if (!http) return usage(words, "http", http.error());
    options.http = http.value();
  }
  if (!words.http_public_url.empty()) {
    if (!options.http) return usage(words, "http-public-url", "requires --http");
    auto url = net::http::parse_public_url(words.http_public_url);
    if (!url) return usage(words, "http-public-url", url.error());
    options.http_public_url = url.value();
  }
  options.console.cluster_name = words.display_name;
  std::istringstream consoles(words.consoles);
  for (std::string url; std::getline(consoles, url, ',');) {
    if (const auto parsed = net::http::parse_public_url(url); !parsed)
      return usage(words, "consoles", parsed.error());
    options.console.urls.push_back(url);
  }
  if (!words.redis.empty()) {
    auto redis = net::parse_endpoint(words.redis);
    if (!redis) return usage(words, "redis", redis.error());
    options.redis = redis.value();
  }
  if (!words.redis_advertise.empty()) {
    if (!options.redis) return usage(words, "redis-advertise", "requires --redis");
    auto advertise = net::parse_endpoint(words.redis_advertise);
    if (!advertise) return usage(words, "redis-advertise", advertise.error());
    if (is_everywhere(advertise.value()))
      return usage(words, "redis-advertise",
                   "clients cannot connect to the wildcard address " + words.redis_advertise);
    options.redis_advertise = advertise.value();
  }
  if (!words.advertise.empty()) {
    auto advertise = net::parse_endpoint(words.advertise);
    if (!advertise) return usage(words, "advertise", advertise.error());
    if (is_everywhere(advertise.value()))
      return usage(words, "advertise",
                   "other servers cannot connect to the wildcard address " + words.advertise +
                       "; use an address of this machine");
    options.advertise = advertise.value();
  }
  const auto& known_as = options.advertise ? options.advertise : options.listen;
  auto members = read_members(words, known_as);
  if (const auto* wrong = base::get_if<UsageError>(&members)) return *wrong;
  options.members = base::get<std::optional<Members>>(std::move(members));
  auto join = read_join(words, known_as);
  if (const auto* wrong = base::get_if<UsageError>(&join)) return *wrong;
  options.join = base::get<std::optional<Join>>(std::move(join));
  const auto snapshots = read_snapshots(words);
  if (const auto* wrong = base::get_if<UsageError>(&snapshots)) return *wrong;
  options.snapshots = base::get<node::SnapshotPolicy>(snapshots);
  const auto tuning = read_tuning(words);
  if (const auto* wrong = base::get_if<UsageError>(&tuning)) return *wrong;
  options.tuning = base::get<raft::Tuning>(tuning);
  if (words.verbose && words.quiet)
    return usage(words, "quiet", "cannot be combined with " + words.origins.name("verbose"));
  const auto log_format = read_log_format(words);
  if (const auto* wrong = base::get_if<UsageError>(&log_format)) return *wrong;
  options.log_format = base::get<std::optional<net::LogFormat>>(log_format);
  if (auto wrong = read_security(words, options)) return *wrong;
  if (auto wrong = read_founding(words, options)) return *wrong;
  options.holds_level = words.hold_level;
  options.loops = words.loops.value_or(std::min(usable_cores(), kLoopsMax));
  if (options.loops == 0 || options.loops > kLoopsMax)
    return usage(words, "loops", "must be a whole number from 1 to " + std::to_string(kLoopsMax));
  options.connections_max = words.max_connections;
  if (const auto count = words.max_connections; count && (*count == 0 || *count > kConnectionsMax))
    return usage(words, "max-connections",
                 "must be a whole number from 1 to " + std::to_string(kConnectionsMax));
  if (words.quiet) options.verbosity = net::Verbosity::errors;
  if (words.verbose) options.verbosity = net::Verbosity::details;
  return options;
}

// The name is part of every hello and configuration entry, so a long one is replaced by its hash.
std::string stored_name(const std::string& name) {
  constexpr std::size_t kNameBytesMax = 256;
  return name.size() <= kNameBytesMax ? name : base::hex(base::fnv1a<std::uint64_t>(name));
}

}  // namespace

std::vector<std::string> Members::addresses() const {
  std::vector<std::string> all;
  for (const auto& member : listed) all.push_back(to_string(member));
  return all;
}

std::string help_text() {
  CLI::App app(kHelpAbout, "lockd");
  Words words;
  describe(app, words);
  auto page = cli::help_page(app, "lockd");
  page.usage = "lockd [OPTIONS | SUBCOMMAND [ARG...]]";
  cli::HelpSection commands{"Commands", {}};
  for (const auto& subcommand : subcommands())
    commands.entries.push_back({subcommand.name, subcommand.summary});
  page.sections.insert(page.sections.begin(), commands);
  return page.text();
}

base::Variant<Options, Answer, UsageError> parse_options(int argc, char** argv) {
  Words words;
  CLI::App app(kHelpAbout, "lockd");
  describe(app, words);
  use_config_reader(app, words.origins);
  auto arguments = with_environment(app, std::vector<std::string>(argv + 1, argv + argc), words.origins);
  std::ranges::reverse(arguments);  // as CLI11 wants a vector
  try {
    app.parse(std::move(arguments));
  } catch (const CLI::CallForHelp&) {
    return Answer{help_text()};
  } catch (const CLI::CallForVersion& version) {
    return Answer{std::string(version.what()) + "\n"};
  } catch (const CLI::Error& error) {
    return UsageError{explain(app, error, words.origins)};
  }
  auto result = read(words);
  if (auto* options = base::get_if<Options>(&result)) {
    options->settings = settings_of(app);
    options->origins = words.origins;
    if (app.count("--cluster") != 0) options->cluster_name = stored_name(words.cluster);
    for (const auto& [setting, value] : options->settings) {
      if (const auto hint = unit_hint(setting, value))
        options->warnings.push_back("warning: " + words.origins.message(setting, *hint));
    }
    if (words.origins.is_in_file("key") && net::is_pem_text(words.credentials.key)) {
      const auto readable = net::warning_of_readers(app.get_config_ptr()->as<std::string>());
      if (!readable.empty())
        options->warnings.push_back("warning: " +
                                    words.origins.message("key", "this is a private key, and " + readable));
    }
  }
  return result;
}

base::Variant<Options, Answer, UsageError> parse_config_file(const std::string& file) {
  std::string program = "lockd", flag = "--config=" + file;
  char* arguments[] = {program.data(), flag.data()};
  return parse_options(2, arguments);
}

}  // namespace lockd

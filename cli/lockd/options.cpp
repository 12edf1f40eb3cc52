#include "cli/lockd/options.hpp"

#include <CLI/CLI.hpp>
#include <algorithm>
#include <charconv>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <limits>
#include <sched.h>
#include <set>
#include <unistd.h>
#include <utility>

#include "cli/common/nearest.hpp"
#include "cli/lockd/config_file.hpp"
#include "cli/lockd/help.hpp"
#include "cli/lockd/settings.hpp"
#include "core/base/duration.hpp"

namespace lockd {

namespace {

constexpr std::size_t kMembersMax = 9;
constexpr std::uint64_t kLoopsMax = 64;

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
  std::string http;
  std::string redis;
  net::CredentialFiles credentials;
  std::string advertise;
  std::vector<std::string> bootstrap;
  std::uint64_t id = 0;
  std::string cluster = "lockd";
  std::vector<std::string> join;
  bool learner = false;
  std::optional<std::uint64_t> priority;
  std::string join_within = "30s";
  bool insecure = false;
  bool hold_level = false;
  std::optional<std::uint64_t> loops;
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
};

void describe_cluster(CLI::App& app, Words& words) {
  app.add_option("--bootstrap", words.bootstrap,
                 "Make a new cluster of these members, 1 to 9; the same words again just start")
      ->type_name("HOST:PORT,…")
      ->envname("LOCKD_BOOTSTRAP");
  app.add_option("--id", words.id, "With --bootstrap: which member this server is, by its place from 1")
      ->type_name("N")
      ->envname("LOCKD_ID");
  app.add_option("--cluster", words.cluster, "With --bootstrap: tells clusters of the same members apart")
      ->type_name("NAME")
      ->capture_default_str()
      ->envname("LOCKD_CLUSTER");
  app.add_option("--join", words.join,
                 "Become one more member of the cluster of these servers; the same words again just start")
      ->type_name("HOST:PORT,…")
      ->envname("LOCKD_JOIN");
  app.add_flag("--learner", words.learner,
               "With --join: never vote, unless lockctl members promote says so later")
      ->envname("LOCKD_LEARNER");
  app.add_option("--priority", words.priority,
                 "With --join: 0 to 255; the higher one stands for election sooner; default: 1")
      ->type_name("N")
      ->envname("LOCKD_PRIORITY");
  app.add_option("--join-within", words.join_within, "With --join: give up where the cluster doesn't answer")
      ->type_name("DUR")
      ->capture_default_str()
      ->envname("LOCKD_JOIN_WITHIN");
  app.add_option("--advertise", words.advertise,
                 "The address at which the other servers reach this one, where --listen differs")
      ->type_name("HOST:PORT")
      ->envname("LOCKD_ADVERTISE");
}

void describe_security(CLI::App& app, Words& words) {
  auto& files = words.credentials;
  app.add_option("--cert", files.certificate,
                 "Speak TLS alone, and be known by this certificate (PEM); changed files are taken over")
      ->type_name("FILE")
      ->envname("LOCKD_CERT");
  app.add_option("--key", files.key,
                 "With --cert: its private key. --cert, --key and --ca also take PEM text")
      ->type_name("FILE")
      ->envname("LOCKD_KEY");
  app.add_option("--ca", files.authorities,
                 "With --cert: who vouches for servers and clients; a new authority goes beside the old one")
      ->type_name("FILE")
      ->envname("LOCKD_CA");
  app.add_flag("--insecure", words.insecure,
               "Serve plainly at an address that is not loopback; with --cert also whoever speaks no TLS")
      ->envname("LOCKD_INSECURE");
  app.add_option("--socket", words.socket,
                 "Serve this machine's clients at a Unix socket, too: each is known by its user")
      ->type_name("PATH")
      ->envname("LOCKD_SOCKET");
  app.add_option("--http", words.http,
                 "Serve HTTP here, too: /metrics, /health, and locks as JSON; secured like --listen")
      ->type_name("HOST:PORT")
      ->envname("LOCKD_HTTP");
  app.add_option("--redis", words.redis,
                 "Serve clients of Redis here, too, with the keys of `lockctl kv`; secured like --listen")
      ->type_name("HOST:PORT")
      ->envname("LOCKD_REDIS");
}

void describe_tuning(CLI::App& app, Words& words) {
  const auto option = [&](const char* flag, auto& word, const char* type, const char* variable,
                          const char* about) {
    app.add_option(flag, word, about)->type_name(type)->capture_default_str()->envname(variable);
  };
  option("--heartbeat", words.heartbeat, "DUR", "LOCKD_HEARTBEAT", "Between two heartbeats of the leader");
  option("--election-min", words.election_min, "DUR", "LOCKD_ELECTION_MIN",
         "The shortest silence after which a server stands for election");
  option("--election-max", words.election_max, "DUR", "LOCKD_ELECTION_MAX", "The longest");
  option("--snapshot-entries", words.snapshot_entries, "N", "LOCKD_SNAPSHOT_ENTRIES",
         "Take a snapshot after so many entries of the log; by default after more where the last one was large …");
  option("--snapshot-bytes", words.snapshot_bytes, "BYTES", "LOCKD_SNAPSHOT_BYTES",
         "… or so many bytes of them, such as 512KiB, 32MiB, 1GiB");
  option("--keep-entries", words.keep_entries, "N", "LOCKD_KEEP_ENTRIES",
         "Of the log behind a snapshot, for servers that lag: at most so many entries …");
  option("--keep-bytes", words.keep_bytes, "BYTES", "LOCKD_KEEP_BYTES", "… and so many bytes");
}

void describe(CLI::App& app, Words& words) {
  app.set_version_flag("--version", "lockd " LOCKD_VERSION);
  app.footer(kHelpFooter);
  app.add_option("--data", words.data, "The server's folder: its log, and who it is")
      ->type_name("DIR")
      ->envname("LOCKD_DATA");
  app.add_option("--listen", words.listen,
                 "Serve peers and clients here; default: the server's own address; none: only --socket")
      ->type_name("HOST:PORT")
      ->envname("LOCKD_LISTEN");
  describe_cluster(app, words);
  describe_security(app, words);
  app.add_flag("--hold-level", words.hold_level,
               "After an upgrade keep what the former lockd can read, until lockctl members raise-level")
      ->envname("LOCKD_HOLD_LEVEL");
  app.add_option("--loops", words.loops, "Threads on which several groups work; default: one for each core")
      ->type_name("N")
      ->envname("LOCKD_LOOPS");
  describe_tuning(app, words);
  app.add_flag("-v,--verbose", words.verbose, "Say more: every grant, end of a hold, status and connection");
  app.add_flag("-q,--quiet", words.quiet, "Say nothing but errors");
  app.add_option("--log-format", words.log_format,
                 "Of what it says: plain; text, with time and level; json; default: text to a terminal or a "
                 "file, else plain")
      ->type_name("FORMAT")
      ->envname("LOCKD_LOG_FORMAT");
  app.set_config("--config", "", "Read flags from this TOML file: lines such as listen = \"127.0.0.1:7101\"")
      ->type_name("FILE")
      ->envname("LOCKD_CONFIG");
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
std::vector<std::string> with_environment(CLI::App& app, std::vector<std::string> arguments) {
  std::vector<std::string> all;
  for (const auto* option : app.get_options()) {
    if (option->get_envname().empty() || is_given(*option, arguments)) continue;
    const char* found = std::getenv(option->get_envname().c_str());
    std::string value = found ? found : "";
    while (value.ends_with('\r')) value.pop_back();  // of an environment file with Windows' line ends
    if (!value.empty()) all.push_back("--" + option->get_lnames().front() + "=" + value);
  }
  all.insert(all.end(), arguments.begin(), arguments.end());
  return all;
}

UsageError usage(const std::string& flag, const std::string& what) {
  return {flag + ": " + what};
}

// What CLI11 complains about: on one line, and a value that is of another kind in our words.
std::string reworded(std::string line) {
  std::ranges::replace(line, '\n', ' ');
  const std::string convert = "Could not convert: ";
  const auto equals = line.find(" = ");
  if (!line.starts_with(convert) || equals == std::string::npos) return line;
  const auto flag = line.substr(convert.size(), equals - convert.size());
  const bool is_number =
      flag == "--id" || flag == "--priority" || flag == "--loops" || flag.ends_with("-entries");
  return flag + ": '" + line.substr(equals + 3) + "' is not " + (is_number ? "a number" : "true or false");
}

// The first word that is no flag, and the one that was meant.
std::string unknown_word(const CLI::App& app) {
  const auto word = app.remaining().front();
  if (!word.starts_with('-')) return "'" + word + "' is one word too many: lockd takes flags alone";
  std::vector<std::string> known;
  for (const auto* option : app.get_options()) {
    for (const auto& name : option->get_lnames()) known.push_back("--" + name);
  }
  const auto flag = word.substr(0, word.find('='));
  const auto meant = cli::nearest(flag, known);
  return "there is no flag " + flag + (meant ? ", perhaps " + *meant + " is meant" : "");
}

std::string why_unreadable(const std::string& file) {
  std::error_code unknown;
  if (std::filesystem::is_directory(file, unknown)) return "--config: " + file + " is a folder";
  return "--config: " + file + ": " +
         (::access(file.c_str(), R_OK) == 0 ? "can't be read" : std::strerror(errno));
}

std::optional<UsageError> check_members(const std::vector<net::Endpoint>& members) {
  if (members.size() > kMembersMax) {
    return usage("--bootstrap", std::to_string(members.size()) + " members are too many: give 1 to 9");
  }
  std::set<net::Endpoint> seen;
  for (const auto& member : members) {
    if (!seen.insert(member).second) return usage("--bootstrap", to_string(member) + " is named twice");
  }
  return std::nullopt;
}

// By its place, by the address that others know, or by the one it listens on.
base::Variant<base::NodeId, UsageError> find_self(const Words& words,
                                                  const std::vector<net::Endpoint>& members,
                                                  const std::optional<net::Endpoint>& known_as) {
  if (words.id != 0) {
    if (words.id <= members.size()) return base::NodeId(words.id);
    return usage("--id", std::to_string(words.id) + " is not the place of one of the " +
                             std::to_string(members.size()) + " members: give 1 to " +
                             std::to_string(members.size()));
  }
  if (words.listen == kNoPort && members.size() > 1)
    return usage("--listen", "none: the other members couldn't reach this one");
  if (words.listen == kNoPort) return base::NodeId(1);
  if (!known_as)
    return usage("--bootstrap", "which member is this server? Give --listen, --advertise or --id");
  const auto place = std::ranges::find(members, *known_as);
  if (place != members.end()) return base::NodeId(static_cast<std::uint64_t>(place - members.begin()) + 1);
  return usage("--bootstrap", to_string(*known_as) +
                                  " is none of the members: name it there, or say which one it is with "
                                  "--advertise or --id; a server that has its folder needs no --bootstrap");
}

// A file may give an array.
base::Variant<std::vector<net::Endpoint>, UsageError> read_endpoints(const char* flag,
                                                                     const std::vector<std::string>& words) {
  std::vector<net::Endpoint> endpoints;
  for (const auto& word : words) {
    const auto some = net::parse_endpoints(word);
    if (!some) return usage(flag, some.error());
    endpoints.insert(endpoints.end(), some.value().begin(), some.value().end());
  }
  return endpoints;
}

base::Variant<std::optional<Bootstrap>, UsageError> read_bootstrap(
    const Words& words, const std::optional<net::Endpoint>& known_as) {
  if (words.bootstrap.empty()) {
    if (words.id != 0) return usage("--id", "goes with --bootstrap only; an existing store knows who it is");
    return std::optional<Bootstrap>();
  }
  // A variable that was not set, more likely than a habit; and a cluster's first members are for good.
  const auto& last = words.bootstrap.back();
  if (const auto end = last.find_last_not_of(" \t\r\n\"'"); end != std::string::npos && last[end] == ',')
    return usage("--bootstrap",
                 "'" + last + "' ends in a comma: add the member that is missing, or take the comma away");
  const auto named = read_endpoints("--bootstrap", words.bootstrap);
  if (const auto* wrong = base::get_if<UsageError>(&named)) return *wrong;
  auto members = base::get<std::vector<net::Endpoint>>(named);
  if (auto wrong = check_members(members)) return *wrong;
  auto self = find_self(words, members, known_as);
  if (const auto* wrong = base::get_if<UsageError>(&self)) return *wrong;
  return std::optional<Bootstrap>({std::move(members), base::get<base::NodeId>(self), words.cluster});
}

bool is_everywhere(const net::Endpoint& endpoint) {
  return endpoint.host == "0.0.0.0" || endpoint.host == "::";
}

base::Variant<net::Endpoint, UsageError> read_own_address(const std::optional<net::Endpoint>& known_as) {
  if (!known_as) return usage("--join", "where is this server reached? Give --listen or --advertise");
  if (!is_everywhere(*known_as)) return *known_as;
  return usage("--join", "nobody reaches this server at " + to_string(*known_as) + ": give --advertise");
}

base::Variant<std::optional<Join>, UsageError> read_join(const Words& words,
                                                         const std::optional<net::Endpoint>& known_as) {
  if (words.join.empty()) {
    if (words.learner) return usage("--learner", "goes with --join only");
    if (words.priority) return usage("--priority", "goes with --join only; later: lockctl members priority");
    return std::optional<Join>();
  }
  if (!words.bootstrap.empty())
    return usage("--join", "contradicts --bootstrap: a server makes a cluster or joins one");
  const auto cluster = read_endpoints("--join", words.join);
  if (const auto* wrong = base::get_if<UsageError>(&cluster)) return *wrong;
  const auto address = read_own_address(known_as);
  if (const auto* wrong = base::get_if<UsageError>(&address)) return *wrong;
  const auto priority = words.priority.value_or(1);
  if (priority > 255) return usage("--priority", std::to_string(priority) + " is not from 0 to 255");
  const auto within = base::parse_duration(words.join_within);
  if (!within) return usage("--join-within", within.error());
  return std::optional<Join>({base::get<std::vector<net::Endpoint>>(cluster),
                              base::get<net::Endpoint>(address), words.learner,
                              static_cast<std::uint8_t>(priority), within.value()});
}

// A number, and a unit of KiB, MiB or GiB or none; nothing where it is none, or above 1 TiB.
std::optional<std::uint64_t> parse_bytes(std::string_view text) {
  std::uint64_t number = 0;
  const auto [rest, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  if (error != std::errc() || number > 1ull << 40) return std::nullopt;
  const std::string_view unit(rest, text.data() + text.size());
  const std::pair<std::string_view, unsigned> units[] = {
      {"", 0}, {"B", 0}, {"KiB", 10}, {"MiB", 20}, {"GiB", 30}};
  for (const auto& [name, shift] : units) {
    if (unit == name && number <= (1ull << 40) >> shift) return number << shift;
  }
  return std::nullopt;
}

base::Variant<node::SnapshotPolicy, UsageError> read_snapshots(const Words& words) {
  node::SnapshotPolicy policy;
  const std::pair<const std::string*, std::pair<const char*, std::uint64_t*>> given[] = {
      {&words.snapshot_bytes, {"--snapshot-bytes", &policy.bytes}},
      {&words.keep_bytes, {"--keep-bytes", &policy.keep_bytes}},
  };
  for (const auto& [word, place] : given) {
    const auto bytes = parse_bytes(*word);
    if (!bytes)
      return usage(place.first, "'" + *word + "' is no number of bytes: give such as 512KiB or 32MiB");
    *place.second = *bytes;
  }
  // A sign would be taken for a number beyond all bounds.
  constexpr std::uint64_t kEntriesMax = 1'000'000'000;
  if (words.snapshot_entries == 0 || words.snapshot_entries > kEntriesMax)
    return usage("--snapshot-entries", "is a whole number from 1 to 1000000000");
  if (words.keep_entries > kEntriesMax)
    return usage("--keep-entries", "is a whole number from 0 to 1000000000");
  if (policy.bytes == 0) return usage("--snapshot-bytes", "must be at least 1");
  // Bounds that somebody chose hold for a snapshot of any size.
  if (words.snapshot_entries != policy.entries || words.snapshot_bytes != Words().snapshot_bytes)
    policy.light_bytes = std::numeric_limits<std::uint64_t>::max();
  policy.entries = words.snapshot_entries;
  policy.keep_entries = words.keep_entries;
  return policy;
}

base::Variant<raft::Tuning, UsageError> read_tuning(const Words& words) {
  raft::Tuning tuning;
  const std::pair<const std::string*, std::pair<const char*, base::Duration*>> given[] = {
      {&words.heartbeat, {"--heartbeat", &tuning.heartbeat}},
      {&words.election_min, {"--election-min", &tuning.election_min}},
      {&words.election_max, {"--election-max", &tuning.election_max}},
  };
  for (const auto& [word, place] : given) {
    auto duration = base::parse_duration(*word);
    if (!duration) return usage(place.first, duration.error());
    *place.second = duration.value();
  }
  if (tuning.heartbeat < std::chrono::milliseconds(1)) return usage("--heartbeat", "must be at least 1ms");
  if (tuning.election_min < 2 * tuning.heartbeat)
    return usage("--election-min", "must be at least twice --heartbeat");
  if (tuning.election_max <= tuning.election_min)
    return usage("--election-max", "must be longer than --election-min");
  return tuning;
}

std::optional<UsageError> read_security(const Words& words, Options& options) {
  const auto& files = words.credentials;
  const std::pair<const char*, const std::string*> all[] = {
      {"--cert", &files.certificate}, {"--key", &files.key}, {"--ca", &files.authorities}};
  for (const auto& [flag, file] : all) {
    if (files == net::CredentialFiles{}) break;
    if (file->empty()) return usage(flag, "missing: --cert, --key and --ca belong together");
  }
  if (!files.certificate.empty()) options.credentials = files;
  options.insecure = words.insecure;
  if (words.socket.empty()) return std::nullopt;
  if (auto usable = net::check_socket_path(words.socket); !usable) return usage("--socket", usable.error());
  options.socket = words.socket;
  return std::nullopt;
}

base::Variant<std::optional<net::LogFormat>, UsageError> read_log_format(const std::string& word) {
  if (word.empty()) return std::nullopt;
  if (word == "plain") return net::LogFormat::plain;
  if (word == "text") return net::LogFormat::text;
  if (word == "json") return net::LogFormat::json;
  return usage("--log-format", "'" + word + "' is none of plain, text and json");
}

base::Variant<Options, Answer, UsageError> read(const Words& words) {
  Options options;
  if (words.data.empty()) return usage("--data", "missing: give the server's folder");
  options.data = words.data;
  options.no_port = words.listen == kNoPort;
  if (options.no_port && words.socket.empty())
    return usage("--listen", "none: then nobody could call; give --socket, too");
  if (!words.listen.empty() && !options.no_port) {
    auto listen = net::parse_endpoint(words.listen);
    if (!listen) return usage("--listen", listen.error());
    options.listen = listen.value();
  }
  if (!words.http.empty()) {
    auto http = net::parse_endpoint(words.http);
    if (!http) return usage("--http", http.error());
    options.http = http.value();
  }
  if (!words.redis.empty()) {
    auto redis = net::parse_endpoint(words.redis);
    if (!redis) return usage("--redis", redis.error());
    options.redis = redis.value();
  }
  if (!words.advertise.empty()) {
    auto advertise = net::parse_endpoint(words.advertise);
    if (!advertise) return usage("--advertise", advertise.error());
    if (is_everywhere(advertise.value()))
      return usage("--advertise", "nobody reaches this server at " + words.advertise);
    options.advertise = advertise.value();
  }
  const auto& known_as = options.advertise ? options.advertise : options.listen;
  auto bootstrap = read_bootstrap(words, known_as);
  if (const auto* wrong = base::get_if<UsageError>(&bootstrap)) return *wrong;
  options.bootstrap = base::get<std::optional<Bootstrap>>(std::move(bootstrap));
  auto join = read_join(words, known_as);
  if (const auto* wrong = base::get_if<UsageError>(&join)) return *wrong;
  options.join = base::get<std::optional<Join>>(std::move(join));
  const auto snapshots = read_snapshots(words);
  if (const auto* wrong = base::get_if<UsageError>(&snapshots)) return *wrong;
  options.snapshots = base::get<node::SnapshotPolicy>(snapshots);
  const auto tuning = read_tuning(words);
  if (const auto* wrong = base::get_if<UsageError>(&tuning)) return *wrong;
  options.tuning = base::get<raft::Tuning>(tuning);
  if (words.verbose && words.quiet) return usage("-q", "contradicts -v: give one of them");
  const auto log_format = read_log_format(words.log_format);
  if (const auto* wrong = base::get_if<UsageError>(&log_format)) return *wrong;
  options.log_format = base::get<std::optional<net::LogFormat>>(log_format);
  if (auto wrong = read_security(words, options)) return *wrong;
  options.holds_level = words.hold_level;
  options.loops = words.loops.value_or(std::min(usable_cores(), kLoopsMax));
  if (options.loops == 0 || options.loops > kLoopsMax)
    return usage("--loops", "is a whole number from 1 to " + std::to_string(kLoopsMax));
  if (words.quiet) options.verbosity = net::Verbosity::errors;
  if (words.verbose) options.verbosity = net::Verbosity::details;
  return options;
}

}  // namespace

base::Variant<Options, Answer, UsageError> parse_options(int argc, char** argv) {
  CLI::App app(kHelpAbout, "lockd");
  Words words;
  describe(app, words);
  const ConfigFile file(app);
  auto arguments = with_environment(app, std::vector<std::string>(argv + 1, argv + argc));
  std::ranges::reverse(arguments);  // as CLI11 wants a vector
  try {
    app.parse(std::move(arguments));
  } catch (const CLI::CallForHelp&) {
    return Answer{app.help()};
  } catch (const CLI::CallForVersion& version) {
    return Answer{std::string(version.what()) + "\n"};
  } catch (const CLI::ExtrasError&) {
    return UsageError{unknown_word(app)};
  } catch (const CLI::FileError&) {
    return UsageError{why_unreadable(app.get_config_ptr()->as<std::string>())};
  } catch (const CLI::Error& error) {
    return UsageError{file.located(reworded(error.what()))};
  }
  auto options = read(words);
  if (auto* wrong = base::get_if<UsageError>(&options)) wrong->message = file.located(wrong->message);
  if (auto* right = base::get_if<Options>(&options)) right->settings = settings_of(app);
  return options;
}

}  // namespace lockd

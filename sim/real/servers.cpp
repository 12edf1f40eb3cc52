#include "sim/real/servers.hpp"

#include <algorithm>
#include <csignal>
#include <filesystem>
#include <fstream>
#include <stdexcept>
#include <utility>

#include "core/base/check.hpp"
#include "net/relay/socket_owners.hpp"
#include "sim/scenario/drawn_clock.hpp"

namespace real {

namespace fs = std::filesystem;

namespace {

std::string micros(base::Duration duration) {
  return std::to_string(duration.count() / 1000) + "us";
}

void tune(std::vector<std::string>& words, const sim::Scenario& scenario) {
  const auto& tuning = scenario.tuning;
  const auto& snapshots = scenario.snapshots;
  words.insert(words.end(), {"--heartbeat", micros(tuning.heartbeat), "--election-min",
                             micros(tuning.election_min), "--election-max", micros(tuning.election_max)});
  words.insert(words.end(),
               {"--snapshot-entries", std::to_string(snapshots.entries), "--snapshot-bytes",
                std::to_string(snapshots.bytes), "--keep-entries", std::to_string(snapshots.keep_entries),
                "--keep-bytes", std::to_string(snapshots.keep_bytes)});
}

}  // namespace

Servers::Servers(boost::asio::io_context& io, const Network& network, const sim::Scenario& scenario,
                 sim::RandomStreams& tape, Programs programs, bool skewed, std::string folder,
                 Handlers handlers)
    : io_(io),
      network_(network),
      scenario_(scenario),
      programs_(std::move(programs)),
      folder_(std::move(folder)),
      handlers_(std::move(handlers)),
      servers_(scenario.machines()) {
  for (Place place = 0; place < scenario.machines(); ++place) {
    auto& server = servers_[place];
    server.program = scenario.program;
    if (place < scenario.servers) server.id = base::NodeId(place + 1);
    server.joined = place >= scenario.servers;
    if (!skewed) continue;
    auto& random = tape.stream("clock s" + std::to_string(place + 1));
    const auto clock = sim::draw_clock(scenario, place, scenario.drift_ppm, random);
    server.skew = std::make_unique<Skew>(folder_ + "/clock" + std::to_string(place + 1));
    server.skew->move(clock.offset, true);
    server.skew->set_wall_offset(clock.wall_offset);
    server.drift_ppm = clock.drift_ppm;
  }
}

std::optional<Place> Servers::place_of(std::uint64_t number) const {
  for (Place place = 0; place < servers_.size(); ++place) {
    if (servers_[place].id.value == number && number != 0) return place;
  }
  return std::nullopt;
}

std::string Servers::data_of(Place place) const {
  return folder_ + "/server" + std::to_string(place + 1);
}

std::optional<Place> Servers::owner_of_socket(std::uint64_t inode) const {
  for (Place place = 0; place < servers_.size(); ++place) {
    if (is_up(place) && std::ranges::count(net::sockets_of(servers_[place].process->pid()), inode) > 0)
      return place;
  }
  return std::nullopt;
}

void Servers::serve_http_and_redis(Network& network) {
  for (Place place = 0; place < servers_.size(); ++place) {
    servers_[place].http = network.add_port(place);
    servers_[place].redis = network.add_port(place);
  }
}

std::map<std::string, std::string> Servers::client_variables() const {
  std::string http, redis;
  for (Place place = 0; place < scenario_.servers; ++place) {
    http += (place == 0 ? "http://" : ",http://") + servers_[place].http.value().relayed;
    redis += (place == 0 ? "" : ",") + servers_[place].redis.value().relayed;
  }
  return {{"LOCKD_ENDPOINTS", addresses()},
          {"LOCKD_HTTP_URL", http.substr(0, http.find(','))},
          {"LOCKD_HTTP_URLS", http},
          {"LOCKD_REDIS_URL", "redis://" + redis.substr(0, redis.find(','))},
          {"LOCKD_REDIS_ADDRESSES", redis}};
}

// Whom a server that joins may ask: those that are up, and not itself.
std::string Servers::others(Place place) const {
  std::string list;
  for (Place other = 0; other < servers_.size(); ++other) {
    if (other != place && is_up(other)) list += (list.empty() ? "" : ",") + network_.address_of(other);
  }
  return list.empty() ? addresses() : list;
}

std::vector<std::string> Servers::command(Place place) const {
  const auto& server = servers_[place];
  const bool is_released = server.program.newest < base::kLevelNewest && !programs_.released.empty();
  std::vector<std::string> words{
      is_released ? programs_.released : programs_.lockd,    "-v", "--data", data_of(place), "--listen",
      "127.0.0.1:" + std::to_string(network_.port_of(place))};
  words.insert(words.end(), {"--advertise", network_.address_of(place), "--log-format", "json"});
  if (server.joined) {
    words.insert(words.end(), {"--join", others(place)});
  } else {
    // A founder's id is its position in this list.
    // The tokens start from 1, as in a simulated cluster.
    words.insert(words.end(), {"--members", addresses(), "--cluster", "raftsim", "--clock-tokens=false"});
  }
  if (server.program.holds_level) words.emplace_back("--hold-level");
  if (server.http && server.redis)
    words.insert(words.end(), {"--http", server.http->own, "--redis", server.redis->own, "--redis-advertise",
                               server.redis->relayed});
  tune(words, scenario_);
  return words;
}

void Servers::start(Place place) {
  auto& server = servers_[place];
  CHECK(!server.process && server.id);
  std::map<std::string, std::string> environment;
  if (server.skew) {
    environment["SKEWED_CLOCK_FILE"] = folder_ + "/clock" + std::to_string(place + 1);
    environment["SKEWED_CLOCK_PPM"] = std::to_string(server.drift_ppm);
  }
  Process::Handlers handlers{[this, place](const std::string& line) {
                               if (const auto event = read_json_line(line)) handlers_.logged(place, *event);
                             },
                             [this, place](const Exit& how) {
                               // Its own handler is at work in it.
                               const auto gone = std::move(servers_[place].process);
                               handlers_.ended(place, how);
                             }};
  server.process = std::make_unique<Process>(io_, command(place), environment, data_of(place) + ".log",
                                             std::move(handlers));
  if (server.paused) server.process->signal(SIGSTOP);
}

void Servers::crash(Place place) {
  servers_[place].process.reset();
}

// Whoever starts meanwhile on a machine that stands still stands still, too.
void Servers::pause(Place place) {
  servers_[place].paused = true;
  if (is_up(place)) servers_[place].process->signal(SIGSTOP);
}

void Servers::resume(Place place) {
  servers_[place].paused = false;
  if (is_up(place)) servers_[place].process->signal(SIGCONT);
}

void Servers::jump(Place place, base::Duration by, bool monotonic) {
  if (servers_[place].skew) servers_[place].skew->move(by, monotonic);
}

void Servers::move_in(Place place, base::NodeId id, std::uint64_t incarnation) {
  auto& server = servers_[place];
  CHECK(!server.process && !server.id);
  server.id = id;
  server.joined = true;
  fs::create_directories(data_of(place));
  std::ofstream file(data_of(place) + "/incarnation");
  if (!(file << incarnation << "\n"))
    throw std::runtime_error(data_of(place) + ": cannot write to the data directory");
  file.close();
  start(place);
}

void Servers::move_out(Place place) {
  auto& server = servers_[place];
  CHECK(!server.process);
  server.id = base::NodeId(0);
  fs::remove_all(data_of(place));
}

}  // namespace real

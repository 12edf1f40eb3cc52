// The lockd processes of a run: one a place, each with a folder of its own.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/base/id.hpp"
#include "sim/real/network.hpp"
#include "sim/real/process.hpp"
#include "sim/real/process_clock.hpp"
#include "sim/real/server_log.hpp"
#include "sim/scenario/scenario.hpp"

namespace boost::asio {
class io_context;
}

namespace real {

// Each the path of a lockd.
struct Programs {
  std::string lockd;
  std::string released;      // 0.7.0; if it is empty, `lockd` runs instead
  std::string lockctl = {};  // for command lines
};

class Servers {
 public:
  struct Handlers {
    std::function<void(Place, const LogEvent& event)> logged;
    // A process has ended that nobody had ended.
    std::function<void(Place, const Exit& how)> ended;
  };
  // `folder`: everything of theirs lies in it. `skewed`: whether `programs.lockd` is a test build whose
  // clocks can be set.
  Servers(boost::asio::io_context& io, const Network& network, const sim::Scenario& scenario,
          sim::RandomStreams& tape, Programs programs, bool skewed, std::string folder, Handlers handlers);

  base::NodeId id(Place place) const { return servers_[place].id; }
  std::optional<Place> place_of(std::uint64_t number) const;
  bool is_up(Place place) const { return servers_[place].process != nullptr; }
  std::optional<Place> owner_of_socket(std::uint64_t inode) const;
  // Call it before any server starts.
  void serve_http_and_redis(Network& network);
  // Requires that. Returns the addresses under the names that `lockctl dev run` uses.
  std::map<std::string, std::string> client_variables() const;
  const sim::InstalledProgram& program(Place place) const { return servers_[place].program; }
  // From its next start on.
  bool install(Place place, const sim::InstalledProgram& program) {
    return std::exchange(servers_[place].program, program) != program;
  }

  // A member of the first configuration starts, or one that was there starts again. Not while it is up.
  void start(Place place);
  // By SIGKILL.
  void crash(Place place);
  void pause(Place place);
  void resume(Place place);
  // Does nothing where the build is no skewed one.
  void jump(Place place, base::Duration by, bool monotonic);
  // A server of this number, with an empty disk, asks the cluster for its place once more, as the same
  // incarnation. Not while one is up.
  void move_in(Place place, base::NodeId id, std::uint64_t incarnation);
  // Whoever lives here is gone, and its folder. Not while it is up.
  void move_out(Place place);

 private:
  struct Server {
    base::NodeId id;
    sim::InstalledProgram program;
    bool joined = false;
    bool paused = false;
    std::int64_t drift_ppm = 0;
    std::optional<Network::Route> http, redis;
    std::unique_ptr<Skew> skew;
    std::unique_ptr<Process> process;
  };
  std::string data_of(Place place) const;
  std::vector<std::string> command(Place place) const;
  std::string addresses() const { return network_.endpoints(scenario_.servers); }
  std::string others(Place place) const;

  boost::asio::io_context& io_;
  const Network& network_;
  const sim::Scenario& scenario_;
  Programs programs_;
  std::string folder_;
  Handlers handlers_;
  std::vector<Server> servers_;
};

}  // namespace real

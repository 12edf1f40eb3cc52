// This client machine is the Redis port of one server, together with the clients that are connected to it.
#include <algorithm>
#include <deque>

#include "core/redis/commands/databases.hpp"
#include "core/redis/monitor.hpp"
#include "sim/workloads/redis/redis_user.hpp"
#include "sim/workloads/redis/sentinel_client.hpp"

namespace sim {
namespace {

constexpr std::uint32_t kUsersPerPort = 4;
constexpr std::chrono::milliseconds kPortPeriod{100};

RedisRun& join_redis_run(Surroundings& world) {
  if (!world.redis) world.redis = std::make_shared<RedisRun>();
  return *world.redis;
}

// Everything that a crash of the machine destroys.
class RedisProcess {
 public:
  RedisProcess(Agent& agent, const ProgramTuning& tuning, std::uint32_t number)
      : port_{agent, (number - 1) % agent.world().servers, join_redis_run(agent.world())},
        feeder_(port_, tuning, agent.name() + ".0") {
    // All clients use the databases 0 and 1.
    const auto own_database = number + 1 < redis::kDatabases ? std::optional<int>(number + 1) : std::nullopt;
    for (std::uint32_t i = 1; i <= kUsersPerPort; ++i) {
      users_.emplace_back(port_, tuning, agent.name() + "." + std::to_string(i),
                          i == 1 ? own_database : std::nullopt);
      work_.push_back(users_.back().work());
      work_.back().handle().resume();
    }
  }

  Task run() {
    auto& agent = port_.agent;
    while (!is_finished()) {
      if (feeding_.done()) {
        feeding_ = feed();
        feeding_.handle().resume();
      }
      // Now and then the processor is so slow that scripts run out of time, at any point.
      const bool is_slow = !agent.winding_down() && agent.random().chance(50'000);
      port_.cpu_clock.per_reading =
          std::chrono::microseconds(is_slow ? agent.random().between(200, 8'000) : 0);
      is_working() ? sentinel_client_.step() : sentinel_client_.disconnect();
      if (agent.winding_down() && !probe_) probe_server();
      if (is_server_gone_) co_return agent.note("redis_ports_stopped");
      co_await agent.sleep(kPortPeriod);
    }
    feeder_.check_that_port_is_idle();
  }

 private:
  bool is_working() const { return !std::ranges::all_of(work_, &Task::done); }
  bool is_finished() const { return !is_working() && feeding_.done() && port_.shared.sessions == 0; }

  Task feed() {
    for (auto& user : users_) co_await feeder_.feed(user);
    if (!is_working()) feeder_.disconnect();
  }

  redis::Monitor::Ports monitor_ports() {
    const auto open_driver = [this](client::Config config) {
      const auto& member = config.endpoints.front();
      const auto server =
          member == member_address_ ? port_.server : port_.agent.world().network.place_at(member);
      return port_.agent.drivers().open(std::move(config), server);
    };
    return {open_driver, [this] {
              port_.agent.note("redis_ports_unhealthy");
              for (auto& user : users_) user.disconnect();
              feeder_.disconnect();
              sentinel_client_.disconnect();
            }};
  }

  // A port ends with its server, which may have been removed or lost for good.
  void probe_server() {
    probe_ = port_.agent.drivers().open({}, port_.server);
    probe_->begin(lock::Query(lock::GetKeys{lock::only("redis/")}), std::chrono::seconds(5),
                  [this](const client::Finished& finished) {
                    is_server_gone_ = !base::holds_alternative<lock::Reply>(finished.outcome);
                    probe_.reset();
                  });
  }

  RedisPort port_;
  RedisUser feeder_;
  SentinelClient sentinel_client_{port_};
  std::deque<RedisUser> users_;
  std::string member_address_ = port_.agent.address_of(port_.server);
  redis::Monitor monitor_{port_.shared, {port_.address, member_address_}, monitor_ports()};
  std::vector<Task> work_;
  Task feeding_;
  std::unique_ptr<client::Driver> probe_;
  bool is_server_gone_ = false;
};

class RedisProgram : public Program {
 public:
  RedisProgram(ProgramTuning tuning, std::uint32_t number) : tuning_(std::move(tuning)), number_(number) {}

  Task run(Agent& agent) override {
    RedisProcess process(agent, tuning_, number_);
    co_await process.run();
  }

 private:
  ProgramTuning tuning_;
  std::uint32_t number_;
};

}  // namespace

std::unique_ptr<Program> make_redis(const ProgramTuning& tuning, std::uint32_t number) {
  return std::make_unique<RedisProgram>(tuning, number);
}

}  // namespace sim

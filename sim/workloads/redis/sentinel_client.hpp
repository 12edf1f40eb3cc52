// A client that follows the master as Jedis does, and compares the port's claims with the state of its
// server.
#pragma once

#include "sim/workloads/redis/redis_connection.hpp"

namespace sim {

class SentinelClient {
 public:
  explicit SentinelClient(RedisPort& port);

  // The caller repeats this every 100 ms. Times are counted in these steps, so a pause of the port adds none.
  void step();
  void disconnect() { connection_.close(); }

 private:
  void poll_server();
  // Returns the master that the port names, or an empty string.
  std::string follow_master();
  // Returns what contradicts the state of the server, or an empty string.
  std::string check_claims(const std::string& master);

  RedisPort& port_;
  RedisConnection connection_;
  observed::Subscriber announcements_;
  std::string followed_;  // the master that the client would use; empty if it has none
  std::unique_ptr<client::Driver> driver_;
  bool is_polling_ = false;
  lock::Health health_;
  int stable_steps_ = 0;  // for which the server has promptly reported the same leader, or none
  int wrong_steps_ = 0;
};

}  // namespace sim

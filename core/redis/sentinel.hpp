// Replies to SENTINEL, and refuses commands while the server is unhealthy. A Monitor supplies the facts.
// Without one, the server is healthy and names itself as the master.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "core/redis/protocol/resp.hpp"
#include "core/redis/server_commands.hpp"

namespace redis {

class Sentinel {
 public:
  struct Master {
    std::uint64_t id = 0;
    ServerAddress address = {};
    bool is_where_reached = false;  // each client gets the address at which it has reached this server
  };
  // Another server with a Redis port.
  struct Peer {
    std::uint64_t id = 0;
    ServerAddress address = {};
    bool is_up = false;
  };
  struct View {
    std::uint64_t id = 0;  // of this server
    ServerAddress address = {};
    bool is_healthy = true;
    std::optional<Master> master = {};  // the last one that was known
    bool is_master_known = true;
    // This server has just started and can run commands, but lacks the master's address. It names itself.
    bool stands_in = false;
    std::string fault = {};  // why an unhealthy server is out of service; empty if it only has no leader
    std::vector<Peer> peers = {};
    // Returns true if the master may have changed unnoticed, as it may during a pause of the process.
    std::function<bool()> is_stale = [] { return false; };
  };

  struct Asker {
    std::string account;      // empty if it is anonymous
    std::int64_t client = 0;  // tells anonymous askers apart
    auto operator<=>(const Asker&) const = default;
  };

  // `reached` is the address at which the client has reached this server.
  Reply reply(const Arguments& args, const ServerAddress& reached, Asker asker = {{}, 0});
  // Returns nullopt if the command may run. `name` is in upper case.
  std::optional<Reply> refusal(const std::string& name) const;
  bool is_healthy() const { return view_.is_healthy; }

  const View& view() const { return view_; }
  // Returns the messages to publish on +switch-master.
  std::vector<std::string> update(View view);

 private:
  bool names_master() const { return (view_.is_master_known || view_.stands_in) && !view_.is_stale(); }
  void remember(const std::string& name, const Asker& asker);
  void forget_one_name();
  Reply describe_master(const std::string& name, const ServerAddress& master) const;
  std::vector<Peer> replicas() const;

  View view_;
  // The master names that clients have used, the most recent last.
  std::deque<std::pair<std::string, Asker>> names_;
  bool owes_announcement_ = false;  // a client has got nil or a stand-in
};

}  // namespace redis

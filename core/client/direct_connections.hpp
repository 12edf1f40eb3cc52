// Manages a client's direct connections to the leaders of the groups that it uses often. Nothing depends on
// them: a request that gets no reply on one is sent again over the client's first link.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "core/client/types.hpp"

namespace client {

class DirectConnections {
 public:
  // `probe_after` is how long a link may be silent while its requests are in wait queues.
  DirectConnections(const Config& config, Duration probe_after)
      : tuning_(config.tuning), connect_timeout_(config.connect_timeout), probe_after_(probe_after) {}

  // Records that a request was forwarded to `server`, and returns whether to open a link there. A connection
  // costs as much as a few forwarded requests.
  bool is_worth_opening(Instant now, const std::string& server);
  void open(Instant now, const std::string& server, LinkId link, Effects& effects);
  void connected(Instant now, LinkId link);
  void close(LinkId link, Effects& effects);
  // Closes a link that has failed, and returns its server. No new link to that server is opened for a while.
  std::string give_up(Instant now, LinkId link, Effects& effects);
  void close_all(Effects& effects);

  bool empty() const { return open_.empty(); }
  // Includes the links that are still connecting.
  bool has(LinkId link) const { return open_.contains(link); }
  // Returns the connected link to `server`, or 0.
  LinkId to(std::string_view server) const;

  void sent(Instant now, LinkId link, std::uint64_t call);
  void answered(Instant now, LinkId link, std::uint64_t call, bool is_final);

  struct Overdue {
    std::vector<LinkId> unconnected;
    std::vector<LinkId> silent;  // a reply is overdue by `reply_timeout`
    std::vector<LinkId> unprobed;
    std::vector<LinkId> unused;
  };
  Overdue overdue(Instant now, Duration reply_timeout) const;
  std::optional<Instant> wake_at(Duration reply_timeout) const;

 private:
  struct Server {
    std::uint32_t forwarded = 0;
    Instant last_forwarded;
    Duration pause{0};  // the backoff after its last link
    Instant paused_until;
    LinkId link;
  };
  struct DirectConnection {
    std::string server;
    Instant last_received;  // or when the link was opened
    bool is_up = false;
    std::map<std::uint64_t, Instant> awaited = {};  // the send times of calls without any reply
    std::set<std::uint64_t> queued = {};            // the calls that are in a wait queue
  };

  Instant deadline_of(const DirectConnection& connection, Duration reply_timeout) const;

  Tuning tuning_;
  Duration connect_timeout_;
  Duration probe_after_;
  std::map<std::string, Server, std::less<>> servers_;
  std::map<LinkId, DirectConnection> open_;
};

}  // namespace client

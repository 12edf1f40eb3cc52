// Further links of a client, to servers that lead groups whose names it keeps asking for. Nothing rests on
// one: what it leaves unanswered is asked again over the client's first link.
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
  // `probe_after`: how long a link may be silent while its requests wait in queues.
  DirectConnections(Duration connect_timeout, Duration probe_after)
      : connect_timeout_(connect_timeout), probe_after_(probe_after) {}

  // A request has been passed on to that server. Whether it is time for a link there: a connection costs as
  // much as some detours.
  bool is_worth_opening(Instant now, const std::string& server);
  void open(Instant now, const std::string& server, LinkId link, Effects& effects);
  void connected(Instant now, LinkId link);
  void close(LinkId link, Effects& effects);
  // Closes a link that has failed, and answers its server. No new link goes there for a while.
  std::string give_up(Instant now, LinkId link, Effects& effects);
  void close_all(Effects& effects);

  bool empty() const { return open_.empty(); }
  // Connected or not.
  bool has(LinkId link) const { return open_.contains(link); }
  // One that is connected; 0: none.
  LinkId to(std::string_view server) const;

  void sent(Instant now, LinkId link, std::uint64_t call);
  void answered(Instant now, LinkId link, std::uint64_t call, bool is_final);

  struct Overdue {
    std::vector<LinkId> unconnected;
    std::vector<LinkId> silent;  // for longer than `patience`, with an answer due
    std::vector<LinkId> unprobed;
    std::vector<LinkId> unused;
  };
  Overdue overdue(Instant now, Duration patience) const;
  std::optional<Instant> wake_at(Duration patience) const;

 private:
  struct Server {
    std::uint32_t detours = 0;
    Instant last_detour;
    Duration pause{0};  // after its last link
    Instant paused_until;
    LinkId link;
  };
  struct DirectConnection {
    std::string server;
    Instant heard;  // or begun
    bool is_up = false;
    std::map<std::uint64_t, Instant> due = {};  // calls without any answer, and when they were sent
    std::set<std::uint64_t> standing = {};      // that wait in a queue
  };

  Instant deadline_of(const DirectConnection& shortcut, Duration patience) const;

  Duration connect_timeout_;
  Duration probe_after_;
  std::map<std::string, Server, std::less<>> servers_;
  std::map<LinkId, DirectConnection> open_;
};

}  // namespace client

// Keeps the queries that wait for a change. A WaitStatus gets one reply, and a Watch gets at most one message
// per step. Either ends early if its client loses the right to see the name, if the name moves to another
// group, or if this server can no longer learn of changes.
#pragma once

#include <map>
#include <set>
#include <string>

#include "core/node/reads/watch.hpp"
#include "core/node/step/context.hpp"

namespace node {

class BlockingQueries {
 public:
  explicit BlockingQueries(Context& context);

  // The caller has checked the client's rights. Watches::stand() explains `is_confirmed`.
  void add(Ticket ticket, const lock::Identity& by, const lock::WaitStatus& wait);
  void add(Ticket ticket, const lock::Identity& by, const lock::Watch& watch, bool is_confirmed);
  // Forgets the query without a reply. Returns false if the ticket is not here.
  bool remove(Ticket ticket);

  // Takes and buffers the events of the entry that was just applied.
  void record(lock::Applied& applied);
  // Sends each watch all that was recorded since the last call.
  void notify_watches();
  void on_status_changed(const std::string& name);
  void on_rights_changed();
  void on_names_exported();
  void on_snapshot_installed();
  void redirect_waits();
  void redirect_watches();

  std::size_t size() const { return queries_.size(); }
  const Watches& watches() const { return watches_; }

 private:
  struct Blocked {
    lock::Identity by;
    lock::Query query;
  };

  // Ends each query for which `reply_to` returns a reply.
  void end_if(const auto& reply_to);
  lock::Reset reset_of(const lock::Watch& watch, const lock::Identity& by) const;

  Context& context_;
  std::map<Ticket, Blocked> queries_;
  std::map<std::string, std::set<Ticket>> waits_;  // The key is the awaited name.
  Watches watches_{context_.tuning().events, context_.tuning().watch_message_bytes};
};

}  // namespace node

// Holds each query until the applied state is as new as its consistency requires (Ongaro §6.4), and then
// replies or passes it to BlockingQueries. A query whose read cannot be confirmed is redirected.
#pragma once

#include <map>
#include <optional>
#include <vector>

#include "core/node/disk/backups.hpp"
#include "core/node/reads/blocking_queries.hpp"
#include "core/node/step/context.hpp"

namespace node {

class Reads {
 public:
  struct Read {
    Ticket ticket;
    lock::Identity by;
    // A level stands for a command that needs it. The command is refused if the cluster's level is lower.
    base::Variant<lock::Query, base::Level> query;
  };

  Reads(Context& context, BlockingQueries& blocking, Backups& backups)
      : context_(context), blocking_(blocking), backups_(backups) {}

  void add(lock::Consistency consistency, Read&& read) { added_[consistency].push_back(std::move(read)); }
  // Starts the reads that were added. Those of one consistency share a read index and a round of heartbeats.
  void start();
  void on_flush(const raft::Output& output);
  // Serves the confirmed reads whose index has been applied. Only a follower's reads wait for entries.
  void serve_confirmed();
  // Redirects the reads that wait for entries, which may never be applied here.
  void redirect_confirmed();

  bool is_idle() const { return unconfirmed_.empty() && confirmed_.empty(); }
  std::size_t replies_owed() const;
  // Sends the leader of a quiescent group a read, after which its heartbeats resume.
  void wake_leader();

 private:
  void read_log_clock();
  void redirect(const std::vector<Read>& reads);
  // `is_confirmed` means that the state includes all that any server had reported when the read arrived.
  void serve(const Read& read, bool is_confirmed);

  Context& context_;
  BlockingQueries& blocking_;
  Backups& backups_;
  std::map<lock::Consistency, std::vector<Read>> added_;
  std::map<raft::ReadId, std::vector<Read>> unconfirmed_;
  std::map<raft::Index, std::vector<Read>> confirmed_;  // The key is the read index.
  std::optional<std::pair<raft::Term, Instant>> last_read_;
};

}  // namespace node

// One replica of one group: Raft, the state machine that it feeds, and the requests that wait for either. A
// node does no I/O. It only decides in which order its modules run; README.md lists them.
#pragma once

#include <optional>
#include <span>
#include <vector>

#include "core/node/admin/admin_queue.hpp"
#include "core/node/admin/catch_up.hpp"
#include "core/node/admin/service_check.hpp"
#include "core/node/admission.hpp"
#include "core/node/disk/disk_monitor.hpp"
#include "core/node/step/context.hpp"

namespace node {

// What a server finds on its disk. `machine` is the state of the snapshot.
struct Recovered {
  raft::Recovered raft;
  lock::Machine machine;
  std::uint64_t snapshot_bytes = 0;
};
// Decodes the snapshot's chunks. Returns an error unless this program or an older one wrote them.
base::Result<Recovered> recovered(raft::Recovered raft, const lock::Limits& limits,
                                  base::Level newest = base::kLevelNewest);

class Node {
 public:
  // The node replays nothing. It learns from the cluster which entries after the snapshot are committed.
  Node(Config config, Recovered recovered, Instant now);
  // The modules refer to each other, so a node can be neither copied nor moved.
  Node(const Node&) = delete;
  Node& operator=(const Node&) = delete;

  // All commands among the inputs share one log entry, and all writes share one Write. The caller may carry
  // out the parts of one Effects in any order, but must keep the order of the writes of successive steps.
  Effects step(Instant now, std::span<const Input> inputs);

  // Every lock::Event becomes a note, unless this turns that off.
  void note_events(bool is_wanted) { notes_events_ = is_wanted; }

  const raft::Raft& raft() const { return context_.raft(); }
  const lock::Machine& machine() const { return context_.machine(); }
  raft::Index applied() const { return context_.applied(); }
  const Counters& counters() const { return context_.counters(); }
  std::vector<lock::Metric> metrics() const;
  // Counts the requests whose reply is being prepared, abandoned or not, but no blocking query and no queued
  // acquire. A count that stays above 0 in a healthy cluster is a leak.
  std::size_t answers_owed() const;
  std::vector<Candidate> candidates(Instant now) const { return admin_.candidates(now); }
  bool drains() const { return admin_.is_draining(); }
  std::uint64_t placed() const { return membership_.placed_version(); }
  const CatchUp& catch_up() const { return catch_up_; }
  const ServiceCheck& service() const { return service_; }

 private:
  void take(const Input& input);
  void on_backlog(NodeId server);
  void submit(const SlotPtr& submitted);
  bool may_defer_applying(std::span<const Input> inputs) const;
  void apply_committed();
  // Returns how much work the entry was, or 0 if it cannot be decoded.
  std::size_t apply(const raft::Entry& entry);
  void follow_leadership();
  void redirect_readers();
  void report_grace_period();
  bool has_backlog() const { return !context_.is_halted() && applied() < raft().commit(); }
  bool is_idle() const;
  Instant wake_at() const;

  Context context_;
  Admission admission_{context_};
  Snapshotter snapshotter_{context_};
  Backups backups_{context_};
  DiskMonitor disk_{context_};
  BlockingQueries blocking_{context_};
  Reads reads_{context_, blocking_, backups_};
  ShardOutbox outbox_{context_};
  Proposals proposals_{context_, reads_, outbox_};
  CatchUp catch_up_{context_};
  Levels levels_{context_};
  ServiceCheck service_{context_, catch_up_, disk_, levels_};
  Membership membership_{context_};
  AdminQueue admin_{context_, proposals_, levels_, membership_, snapshotter_};

  std::optional<raft::Term> led_term_;  // It is set if this server led at the last follow_leadership().
  // The replies to these wait until all inputs are taken, because a later input may abandon their ticket.
  std::vector<Ticket> health_checks_;
  std::vector<Response> rejected_;
  bool notes_events_ = true;
  bool is_deferring_ = false;
  bool has_installed_snapshot_ = false;
  bool has_reported_grace_period_ = false;
};

}  // namespace node

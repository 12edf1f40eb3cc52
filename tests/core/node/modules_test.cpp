// Each test runs one module on the Context of a lone leader, without a Node.
#include <gtest/gtest.h>

#include "core/node/admin/admin_queue.hpp"
#include "core/node/admission.hpp"
#include "core/node/disk/disk_monitor.hpp"
#include "core/state/snapshot/message_codec.hpp"
#include "core/wire/codec.hpp"
#include "tests/core/node/servers.hpp"

namespace node_test {
namespace {

class NodeModule : public testing::Test {
 protected:
  static node::Context lone_server() {
    node::Config config;
    config.raft.self = base::NodeId(1);
    config.raft.seed = std::uint64_t{1} << 60;
    raft::Recovered log;
    log.snapshot.configuration = raft::bootstrap(1, {"host1:1"});
    log.snapshot.configuration.level = base::kLevelNewest;
    return {config, log, lock::Machine(), {}};
  }

  NodeModule() {
    context.begin_step(context.raft().deadline());
    context.raft().tick(context.now());
    commit();
  }

  // Makes all writes durable and applies the committed entries.
  void commit() {
    auto& raft = context.raft();
    for (bool has_written = true; has_written;) {
      const auto output = raft.flush(context.now());
      reads.on_flush(output);
      has_written = output.write.has_value();
      if (has_written) raft.durable(context.now(), output.write->id);
    }
    while (context.applied() < raft.commit()) {
      const auto& entry = raft.log().at(context.applied().next());
      std::vector<lock::Command> commands;
      if (const auto* command = base::get_if<raft::Command>(&entry.payload))
        commands =
            wire::decode_commands(lock::kMessageCodec, command->bytes.view(), base::kLevelNewest).value();
      auto applied = context.apply(entry, lock::refs_to(commands));
      proposals.on_applied(entry.at, lock::refs_to(commands), applied);
    }
  }

  // Returns true if the ticket has exactly one reply, and that is a T.
  template <class T>
  bool got(std::uint64_t ticket) {
    const auto& all = context.effects().responses;
    return std::ranges::count(all, Ticket(ticket), &node::Response::ticket) == 1 &&
           is<T>(std::ranges::find(all, Ticket(ticket), &node::Response::ticket)->reply);
  }
  std::size_t replies() { return context.effects().responses.size(); }
  template <class T>
  std::size_t notes() {
    std::size_t count = 0;
    for (const auto& note : context.effects().notes) count += base::holds_alternative<T>(note) ? 1 : 0;
    return count;
  }
  static lock::Command open_session() { return lock::OpenSession{lock::Millis(10'000), "test"}; }

  node::Context context = lone_server();
  node::Backups backups{context};
  node::BlockingQueries blocking{context};
  node::Reads reads{context, blocking, backups};
  node::ShardOutbox outbox{context};
  node::Proposals proposals{context, reads, outbox};
};

class ReservedKeys : public NodeModule {
 protected:
  ReservedKeys() {
    for (const std::uint64_t ticket : {101, 102}) send(ticket, open_session());
  }
  void send(std::uint64_t ticket, lock::Command command) {
    proposals.add(node::make_slot(Ticket(ticket), std::move(command)));
    proposals.propose();
    commit();
  }
  void send(std::uint64_t ticket, std::uint64_t session, lock::Transaction transaction) {
    send(ticket,
         lock::Sequenced{lock::SessionId(session), lock::Sequence(ticket), {}, std::move(transaction)});
  }
  // Session 1 expects this revision of the key.
  void reserve(std::uint64_t ticket, std::uint64_t revision) {
    send(ticket, 1, {{{"k", lock::Revision(revision)}}, {}, {}, {}, std::chrono::hours(1)});
  }
  void write(std::uint64_t ticket, const char* key) { send(ticket, 2, {{}, {}, {lock::AddToKey{key}}}); }
};

TEST_F(ReservedKeys, AreNotWrittenByOthersUntilTheSessionTriesAgain) {
  reserve(1, 7);
  write(2, "k");
  write(3, "other");
  EXPECT_TRUE(got<lock::Conflict>(1) && got<lock::Busy>(2) && got<lock::Committed>(3));
  reserve(4, 0);
  write(5, "k");
  EXPECT_TRUE(got<lock::Committed>(4) && got<lock::Committed>(5));
}

TEST_F(ReservedKeys, AreNotReservedTwiceInARow) {
  reserve(1, 7);
  reserve(2, 7);
  write(3, "k");
  EXPECT_TRUE(got<lock::Committed>(3));
}

TEST_F(ReservedKeys, AreFreeIfTheConflictWasElsewhere) {
  send(1, 1, {{{"k", {}}}, {{lock::beginning_with("a"), 1, {}}}, {}, {}, std::chrono::hours(1)});
  write(2, "k");
  EXPECT_TRUE(got<lock::Conflict>(1) && got<lock::Committed>(2));
}

TEST_F(ReservedKeys, AreFreeAfterTheLongestReservation) {
  reserve(1, 7);
  context.begin_step(context.now() + context.tuning().key_reservation_max);
  write(2, "k");
  EXPECT_TRUE(got<lock::Committed>(2));
}

TEST_F(NodeModule, ContextDropsTheReplyToAnAbandonedTicketAndForgetsIt) {
  context.abandon(Ticket(1));
  context.redirect(Ticket(1));
  EXPECT_EQ(replies(), 0u);
  EXPECT_EQ(context.abandoned(), 0u);
}

TEST_F(NodeModule, ProposalsPutABatchIntoOneEntryAndReplyWhenItIsApplied) {
  proposals.add(node::make_slot(Ticket(1), open_session()));
  proposals.add(node::make_slot(Ticket(2), open_session()));
  proposals.propose();
  EXPECT_EQ(proposals.entries(), 1u);
  EXPECT_EQ(replies(), 0u);
  commit();
  EXPECT_TRUE(got<lock::SessionOpened>(1) && got<lock::SessionOpened>(2));
  EXPECT_TRUE(proposals.is_idle());
}

TEST_F(NodeModule, ProposalsGiveClaimsATenureThatChangesWithAPauseAndHidesTheSeed) {
  const auto tenure_after = [&](base::Duration passed) {
    context.begin_step(context.now() + passed);
    lock::Once once;
    once.claim.emplace();
    const auto slot = node::make_slot({}, lock::Command(lock::Sequenced{{}, {}, {}, once}));
    proposals.add(slot);
    proposals.propose();
    commit();
    return base::get<lock::Once>(base::get<lock::Sequenced>(slot->command()).operation).claim->tenure;
  };
  const auto first = tenure_after({});
  EXPECT_LT(first, context.config().raft.seed);
  EXPECT_EQ(tenure_after(std::chrono::milliseconds(10)), first);
  EXPECT_NE(tenure_after(std::chrono::minutes(1)), first);
}

TEST_F(NodeModule, ProposalsReportAnAppendedCommandAsUnknownAfterSteppingDown) {
  proposals.add(node::make_slot(Ticket(1), open_session()));
  proposals.propose();
  proposals.on_stepped_down();
  EXPECT_TRUE(got<lock::LeadershipLost>(1));
  EXPECT_EQ(proposals.replies_owed(), 0u);
}

TEST_F(NodeModule, ReadsServeAStaleQueryAtOnceAndALinearizableOneWhenConfirmed) {
  reads.add(lock::Consistency::stale, {Ticket(1), {}, lock::Query(lock::GetStatus{"a"})});
  reads.add(lock::Consistency::linearizable, {Ticket(2), {}, lock::Query(lock::GetStatus{"a"})});
  reads.start();
  EXPECT_TRUE(got<lock::NameView>(1));
  EXPECT_EQ(reads.replies_owed(), 1u);
  commit();
  EXPECT_TRUE(got<lock::NameView>(2));
}

TEST_F(NodeModule, BlockingQueriesRedirectOnlyTheWatchesThatWereNotRemoved) {
  blocking.add(Ticket(1), {}, lock::Watch{"a", {}}, true);
  blocking.add(Ticket(2), {}, lock::Watch{"a", {}}, true);
  EXPECT_TRUE(got<lock::Reset>(1) && got<lock::Reset>(2));
  context.effects() = {};
  EXPECT_TRUE(blocking.remove(Ticket(1)));
  EXPECT_FALSE(blocking.remove(Ticket(1)));
  blocking.redirect_watches();
  EXPECT_TRUE(got<lock::NotLeader>(2));
  EXPECT_EQ(replies(), 1u);
  EXPECT_EQ(blocking.size(), 0u);
}

TEST_F(NodeModule, ShardOutboxAcknowledgesEachDeliveryOnce) {
  const base::GroupId other(1);
  EXPECT_FALSE(outbox.on_delivered({other, 3}));
  outbox.on_written({other});
  EXPECT_EQ(outbox.on_delivered({other, 3}), (lock::AcknowledgeMessages{other, 3}));
  EXPECT_FALSE(outbox.on_delivered({other, 3}));
  EXPECT_EQ(outbox.deadline(), base::kNever);
  EXPECT_FALSE(outbox.on_delivered({other, std::nullopt}));
  EXPECT_EQ(outbox.deadline(), context.now() + 50ms);
}

TEST_F(NodeModule, SnapshotterCompletesASnapshotOnlyWhenItsLastWriteIsDurable) {
  node::Snapshotter snapshotter(context);
  snapshotter.save_chunk(false, std::nullopt);
  EXPECT_FALSE(snapshotter.is_saving());
  snapshotter.save_chunk(true, std::nullopt);
  const auto output = context.raft().flush(context.now());
  snapshotter.on_flush(output);
  EXPECT_FALSE(snapshotter.on_durable(output.write->id.previous()));
  EXPECT_TRUE(snapshotter.on_durable(output.write->id));
  EXPECT_EQ(notes<node::SnapshotSaved>(), 1u);
}

TEST_F(NodeModule, BackupsExpireAMinuteAfterTheirLastRead) {
  EXPECT_TRUE(is<lock::BackupPiece>(backups.read({})));
  context.begin_step(context.now() + 59s);
  backups.expire();
  EXPECT_FALSE(backups.empty());
  context.begin_step(context.now() + 1s);
  backups.expire();
  EXPECT_TRUE(backups.empty());
}

TEST_F(NodeModule, DiskMonitorNeedsAnExtraQuarterToCallAFullDiskFree) {
  node::DiskMonitor monitor(context);
  for (const auto& [free_bytes, is_full] : {std::pair(100u, false), {99, true}, {124, true}, {125, false}}) {
    monitor.set_free_bytes(free_bytes);
    monitor.check_space(100);
    EXPECT_EQ(monitor.is_full(), is_full) << free_bytes;
  }
}

TEST_F(NodeModule, LevelsForgetAnAnnouncementWithItsConnection) {
  node::Levels levels(context);
  const base::NodeId peer(2);
  levels.on_announced({peer, node::Announcement{base::kLevelBaseline, true, "0.7.0"}});
  EXPECT_NE(levels.announcement_of(peer), nullptr);
  EXPECT_TRUE(levels.held_by().empty()) << "the peer is not a member";
  levels.on_announced({peer, std::nullopt});
  EXPECT_EQ(levels.announcement_of(peer), nullptr);
}

TEST(ClusterName, IsTakenOnlyWhenEveryMemberWasStartedWithIt) {
  node::Config config;
  config.raft.self = base::NodeId(1);
  config.cluster_name = "new";
  raft::Recovered log;
  log.snapshot.configuration = raft::bootstrap(2, {"host1:1", "host2:1"});
  node::Context context(config, log, lock::Machine(), {});
  node::Levels levels(context);
  levels.on_announced({base::NodeId(2), node::Announcement{base::kLevelNewest, false, "", "old"}});
  EXPECT_EQ(levels.cluster_name(), "");
  levels.on_announced({base::NodeId(2), node::Announcement{base::kLevelNewest, false, "", "new"}});
  EXPECT_EQ(levels.cluster_name(), "new");
}

TEST_F(NodeModule, MembershipReportsAConfigurationOnce) {
  node::Membership membership(context);
  membership.report_changes();
  membership.report_changes();
  EXPECT_EQ(notes<node::Reconfigured>(), 1u);
}

TEST_F(NodeModule, AdminQueueRefusesTheRequestOverItsLimit) {
  const node::Levels levels(context);
  const node::Membership membership(context);
  const node::Snapshotter snapshotter(context);
  node::AdminQueue admin(context, proposals, levels, membership, snapshotter);
  for (std::uint64_t ticket = 1; ticket <= 257; ++ticket) admin.add(Ticket(ticket), {}, lock::TakeSnapshot{});
  admin.serve({});
  EXPECT_TRUE(got<lock::Refused>(257));
  EXPECT_TRUE(admin.wants_snapshot());
  admin.on_snapshot_saved();
  admin.serve({});
  EXPECT_TRUE(got<lock::SnapshotTaken>(256));
  EXPECT_TRUE(admin.empty());
}

TEST_F(NodeModule, AdmissionRejectsTheQueryOverAQuota) {
  proposals.add(
      node::make_slot(Ticket(1), lock::Command(lock::ChangePolicy{{lock::SetQuota{"a", {.requests = 1}}}})));
  proposals.propose();
  commit();
  node::Admission admission(context);
  const auto status = [](const char* name) {
    return node::Slot{{.request = lock::Query(lock::GetStatus{name})}, {}};
  };
  EXPECT_FALSE(admission.admit(status("a")));
  EXPECT_TRUE(is<lock::Busy>(admission.admit(status("a")).value()));
  EXPECT_FALSE(admission.admit(status("b")));
}

}  // namespace
}  // namespace node_test

// record_log FOLDER SEED ENTRIES: records random logs of three groups, with every kind of command, and their
// results in this version. Run it with the sources of a release that raises the level of the state machine.
// log_test.cpp checks later versions against the files.
#include <cstdlib>
#include <fstream>
#include <iostream>

#include "core/base/random.hpp"
#include "tests/core/state/story.hpp"
#include "tests/released/record/fifth_level.hpp"
#include "tests/released/record/fourth_level.hpp"
#include "tests/released/record/recorded_cluster.hpp"
#include "tests/released/record/seventh_level.hpp"
#include "tests/released/record/sixth_level.hpp"

namespace released {
namespace {
std::vector<lock::Setting> tight_settings(base::Random& random) {
  auto limits = lock::tight_limits();
  limits.evict_lru = random.below(2) == 0;
  limits.value_bytes = 12;
  limits.text_bytes = 64;
  limits.sessions = 20;
  if (random.below(2) == 0) limits.records = limits.waiters = limits.waiters_per_lock = 20;
  return lock::settings_of(limits);
}

// A cluster starts with the default limits. A short scenario reaches tight ones, and continues under wide
// ones.
std::vector<lock::Setting> next_settings(base::Random& random) {
  if (random.below(3) == 0) return lock::settings_of(lock::Limits());
  return tight_settings(random);
}

std::vector<lock::Step> next_steps(base::Random& random) {
  const auto below = [&](std::uint64_t n) { return static_cast<int>(random.below(n)); };
  const std::uint64_t kinds = random.below(10) == 0 ? lock::kStepKinds : lock::kStepKindsWithoutRecovery;
  std::vector<lock::Step> steps;
  do {
    steps.push_back({below(kinds), below(10), below(lock::kNames), below(12), below(12), below(4)});
  } while (steps.back().pause == 0);
  return steps;
}

lock::Acquire acquire_of(const std::string& name, lock::Mode mode) {
  lock::Acquire acquire;
  acquire.locks = {{name, mode}};
  return acquire;
}
lock::Once once_of(const std::string& name, lock::Millis keep) {
  lock::Once once;
  once.name = name;
  once.keep = keep;
  return once;
}

// Each operation is refused because a value exceeds a limit.
std::vector<lock::Operation> refused_operations(const lock::Limits& limits) {
  const std::string long_text(limits.text_bytes + 1, 't');
  const std::string long_value(limits.value_bytes + 1, 'v');
  const lock::Token token(1);
  const lock::Millis second(1'000);
  auto delayed = acquire_of("a", lock::Exclusive{});
  delayed.lock_delay = limits.lock_delay_max + lock::Millis(1);
  auto noted = acquire_of("a", lock::Exclusive{});
  noted.note = long_text;
  auto never = once_of("a", second);
  never.attempts = 0;
  auto hashed = once_of("a", second);
  hashed.input = long_text;
  return {lock::Acquire{},
          acquire_of("a", lock::Counted{0}),
          acquire_of(std::string(300, 'n'), lock::Shared{}),
          noted,
          delayed,
          lock::Break{"a", token, ""},
          once_of("lockd/recovered", second),
          once_of("a", lock::Millis(1)),
          never,
          hashed,
          lock::FinishOnce{"a", token, 0, base::Bytes(long_value)},
          lock::SetStatus{"a", "done", {}, long_value, {}, {}},
          lock::SetStatus{"a", "done", {}, "", {}, {}, lock::Millis(1)}};
}

// Generates requests for the features that the random scenarios lack: keys, periods, accounts, quotas and
// groups.
class Features {
 public:
  Features(RecordedCluster& cluster, base::Random& random) : cluster_(cluster), random_(random) {}

  void step() {
    switch (below(17)) {
      case 0:
        return change_policy();
      case 1:
        return change_map();
      case 2:
        return move_names();
      case 3:
      case 4:
        return run_periodic_job();
      case 5:
      case 6:
        return use_pool();
      case 7:
      case 8:
        return use_members();
      case 9:
        return move_in_steps();
      case 10:
        return withdraw_waiter();
      case 11:
        return coordinate_groups();
      default:
        ask(transaction());
    }
  }

  // More keys than one entry moves, and transactions between the steps of their move. Those that write
  // touch one key, because 0.2.0 aborts when a key arrives in a group that has it.
  void move_many_keys() {
    cluster_.apply(GroupId(0), {lock::Configure{lock::settings_of(lock::Limits()), root()}});
    cluster_.move(lock::beginning_with("kv:"), GroupId(0));
    for (const bool erases : {false, true}) {
      for (int batch = 0; batch < 3; ++batch) {
        lock::Transaction fill;
        for (int i = 0; i < 200; ++i) {
          const auto name = "m" + std::to_string(1'000 + batch * 200 + i);
          fill.writes.push_back(erases ? lock::KeyWrite(lock::EraseKey{name})
                                       : lock::PutKey{name, {}, {}, {}});
        }
        ask(fill, root());
      }
      if (erases) return;
      cluster_.apply(GroupId(0), {lock::MoveNames{lock::beginning_with("kv:"), GroupId(1), root()}});
      ask(lock::Transaction{{}, {}, {}, {{"m1000", {}}, {"m1599", {}}}}, root());
      ask(lock::Transaction{{}, {{lock::beginning_with("m"), 600, {}}}, {}}, root());
      ask(lock::Transaction{{}, {}, {lock::AddToKey{"m1599"}}}, root());
      cluster_.move(lock::beginning_with("kv:"), GroupId(1));
    }
  }

 private:
  struct Client {
    lock::SessionId session;
    std::uint64_t sequence = 0;
  };

  static lock::Identity root() { return {std::string(lock::kLocalRoot)}; }
  static std::string digest_of(std::uint64_t key) { return std::string(32, static_cast<char>('a' + key)); }
  std::uint64_t below(std::uint64_t count) { return random_.below(count); }
  std::string account() { return below(2) == 0 ? "alice" : "bob"; }
  std::string key() { return (below(2) == 0 ? "a/" : "b/") + std::to_string(below(3)); }
  std::string pattern() {
    const char* const patterns[] = {"*", "a", "b", "job/*", "kv:*", "kv:a/*"};
    return patterns[below(std::size(patterns))];
  }
  lock::Identity caller() {
    return below(10) == 0 ? lock::Identity{"", digest_of(below(3))} : lock::Identity{account()};
  }

  lock::Reply ask(const lock::Operation& operation) { return ask(operation, caller()); }
  lock::Reply ask(const lock::Operation& operation, const lock::Identity& by) {
    Client& client = clients_[by.name + by.key];
    lock::Reply reply = lock::SessionExpired{};
    for (int attempt = 0; attempt < 2 && base::holds_alternative<lock::SessionExpired>(reply); ++attempt) {
      if (attempt > 0 || !client.session) {
        const lock::OpenSession open{.ttl = lock::Millis(4'000), .who = "features", .by = by};
        reply = cluster_.apply(GroupId(below(kGroupsRecorded)), {open});
        if (!base::holds_alternative<lock::SessionOpened>(reply)) return reply;
        client = {base::get<lock::SessionOpened>(reply).session};
      }
      const lock::Sequence sequence(++client.sequence);
      reply = cluster_.route(lock::Sequenced{client.session, sequence, sequence.previous(), operation, by});
    }
    last_session_ = client.session;
    return reply;
  }

  lock::KeyWrite write(std::string name) {
    const auto kind = below(6);
    if (kind == 0) return lock::EraseKey{std::move(name), below(2) == 0 ? "del" : ""};
    if (kind == 1) return lock::AddToKey{std::move(name), static_cast<std::int64_t>(below(9)) - 3};
    const auto ttl = below(2) == 0 ? std::optional(lock::Millis(below(4) * 700)) : std::nullopt;
    const base::Bytes value(below(3) == 0 ? "text" : std::to_string(below(3)));
    return lock::PutKey{std::move(name),
                        value,
                        ttl,
                        kind == 2 ? last_session_ : lock::SessionId(),
                        kind == 3,
                        kind == 4 ? "set expire" : ""};
  }

  lock::Transaction transaction() {
    lock::Transaction transaction;
    if (below(5) == 0) transaction.keys.push_back({key(), below(2) == 0 ? last_revision_ : lock::Revision()});
    if (below(8) == 0) transaction.keys.push_back({key(), {}, last_revision_});
    if (below(6) == 0) transaction.ranges.push_back({lock::beginning_with("a/"), below(2), {}});
    if (below(6) == 0) transaction.values.push_back({key(), base::Bytes("1")});
    for (auto count = 1 + below(2); count > 0; --count) transaction.writes.push_back(write(key()));
    last_revision_ = cluster_.owner_of("kv:").counters().revision;
    return transaction;
  }

  void run_periodic_job() {
    auto once = once_of("job/" + std::to_string(below(2)), lock::Millis(3'000));
    period_ += static_cast<std::int64_t>(below(3) == 0);
    const auto begins = (period_ - static_cast<std::int64_t>(below(4) == 0)) * 60'000;
    if (below(6) != 0) once.period = lock::Period{begins, begins + 60'000, begins + 120'000, "every minute"};
    if (below(5) == 0) once.fresh = lock::Millis(500);
    if (once.period) once.called_at = begins + 100;
    const auto by = caller();
    if (below(12) == 0) ask(lock::RemoveJob{once.name});
    if (once.period && below(4) == 0) return report_run(once, by);
    const auto reply = ask(once, by);
    const auto* granted = base::get_if<lock::Granted>(&reply);
    if (granted == nullptr || below(4) == 0) return;
    ask(lock::FinishOnce{once.name, granted->token, static_cast<std::int64_t>(below(2)), base::Bytes("out")},
        by);
  }

  void report_run(const lock::Once& once, const lock::Identity& by) {
    const auto reply = ask(acquire_of(once.name, lock::Exclusive{}), by);
    const auto* granted = base::get_if<lock::Granted>(&reply);
    const auto token = granted != nullptr ? granted->token : lock::Token(1);
    ask(lock::ReportRun{once.name, token, *once.period, once.called_at, 0}, by);
    ask(lock::Release{once.name, token}, by);
  }

  void use_members() {
    const lock::Labels labels{{"os", below(2) == 0 ? "linux" : "bsd"}};
    const auto action = below(2) == 0 ? lock::PoolAction::add : static_cast<lock::PoolAction>(2 + below(3));
    lock::ChangePool change{"rigs", action, {"rig/" + std::to_string(below(3))}, {}, "a reason"};
    if (action == lock::PoolAction::add) change.labels = labels;
    ask(change, below(4) == 0 ? caller() : root());
    auto request = acquire_of("rigs", lock::Exclusive{});
    request.any = static_cast<std::uint32_t>(1 + below(2));
    request.wait = below(2) == 0;
    request.members = lock::MemberChoice{below(2) == 0 ? labels : lock::Labels(), below(2) == 0};
    const auto by = caller();
    const auto reply = ask(request, by);
    if (const auto* granted = base::get_if<lock::Granted>(&reply); granted != nullptr && below(3) != 0)
      ask(lock::Release{granted->names.front(), granted->token}, by);
  }

  void withdraw_waiter() {
    ask(acquire_of("queue", lock::Exclusive{}), root());
    const lock::Identity by{account()};
    ask(acquire_of("queue", lock::Exclusive{}), by);
    const Client& client = clients_[by.name];
    cluster_.apply(cluster_.owner_of("queue").group(),
                   {lock::WithdrawWaiter{client.session, lock::Sequence(client.sequence - below(2))}});
  }

  // Other requests run between the steps of the move, and it may be aborted.
  void move_in_steps() {
    const lock::KeyRange ranges[] = {{"job/", "s"}, {"a", "c"}, lock::beginning_with("kv:b/")};
    const lock::StartMove move{ranges[below(std::size(ranges))], GroupId(below(kGroupsRecorded))};
    cluster_.apply(GroupId(0), {lock::ChangeMap{move, "why", root()}});
    do {
      const auto last = cluster_.machine(GroupId(0)).map().last_move;
      if (below(8) == 0) cluster_.apply(GroupId(0), {lock::ChangeMap{lock::AbortMove{last}, "why", root()}});
      below(2) == 0 ? use_members() : void(ask(transaction()));
    } while (cluster_.continue_moves());
  }

  void coordinate_groups() {
    const GroupId group(below(kGroupsRecorded));
    const lock::Usage usage{below(3), below(3), below(3), below(30), below(2)};
    cluster_.apply(group,
                   {lock::SetUsageElsewhere{{{pattern(), usage}}}, lock::RaiseAuditFloor{below(100'000)}});
    cluster_.apply(
        group, {lock::MoveNames{
                   lock::only("a"), GroupId(below(kGroupsRecorded)), root(), {"b", "queue"}, below(2) == 0}});
  }

  void use_pool() {
    auto pool = acquire_of("pool/2", lock::Counted{2});
    pool.locks.push_back({"pool/1", lock::Counted{2}});
    pool.any = 1;
    pool.wait = below(2) == 0;
    if (below(3) == 0) pool.detached = lock::Millis(2'000);
    const auto by = caller();
    const auto reply = ask(pool, by);
    const auto* granted = base::get_if<lock::Granted>(&reply);
    if (granted == nullptr) return;
    const auto& name = granted->names.front();
    if (below(3) == 0) move_names();
    if (below(3) == 0) ask(lock::Renew{name, granted->token, lock::Millis(1'000)});
    if (below(4) == 0) ask(lock::Break{name, granted->token, "stuck", below(2) == 0});
    if (below(4) != 0) ask(lock::Release{name, granted->token}, below(4) == 0 ? caller() : by);
  }

  void change_policy() {
    const lock::Rights some(static_cast<std::uint8_t>(1 + below(15)));
    const lock::Rights all(31);
    const auto bound = [&] { return below(2) == 0 ? std::optional(1 + below(4)) : std::nullopt; };
    const std::vector<lock::PolicyChange> changes[] = {
        {lock::Allow{"alice", "*", all}, lock::Allow{"*", "*", lock::Rights(15)}},
        {lock::Allow{"alice", "*", all}, lock::Allow{below(2) == 0 ? "bob" : "@team", pattern(), some}},
        {lock::Disallow{"*", "*", all}},
        {lock::Disallow{"bob", pattern(), some}, lock::Allow{"*", "*", lock::Rights(15)}},
        {lock::JoinGroup{"team", account()}},
        {lock::LeaveGroup{"team", account()}, lock::Allow{"*", "*", lock::Rights(15)}},
        {lock::AddKey{account(), digest_of(below(3)), lock::Millis(1'000 + below(3) * 4'000), "note"}},
        {lock::RevokeKey{cluster_.owner_of("").policy().state().last_key}},
        {lock::SetQuota{pattern(),
                        {bound(), bound(), bound(), below(2) == 0 ? std::optional(30) : std::nullopt},
                        below(3) == 0}},
        {lock::SetQuota{pattern(), {}}, lock::SetQuota{"*", {}}}};
    cluster_.apply(GroupId(0), {lock::ChangePolicy{changes[below(std::size(changes))],
                                                   below(4) == 0 ? caller() : root()}});
  }

  void change_map() {
    const GroupId group(below(kGroupsRecorded + 1));
    const auto& map = cluster_.machine(GroupId(0)).map();
    const auto version = map.groups.contains(group) ? map.groups.at(group).version : 0;
    const lock::MapChange changes[] = {
        lock::PlaceReplicas{group, {base::NodeId(1 + below(2)), base::NodeId(3 + below(2))}},
        lock::ReplicasPlaced{group, version}, lock::Announce{group, "a reason"},
        lock::SetPlacementPolicy{.is_manual = below(2) == 0,
                                 .replicas = static_cast<std::uint32_t>(below(12)),
                                 .splits_keys = below(2) == 0}};
    cluster_.apply(GroupId(0), {lock::ChangeMap{changes[below(std::size(changes))], "why", root()}});
    if (below(3) != 0) return;
    cluster_.apply(GroupId(0), {lock::FullDisks{{base::NodeId(2)}}, lock::AddGroup{root(), 0}});
    ask(transaction());
    cluster_.apply(GroupId(0), {lock::FullDisks{}});
  }

  void move_names() {
    const lock::KeyRange ranges[] = {lock::only("a"), {"b", "d"}, {"c", ""}, lock::beginning_with("kv:"), {}};
    cluster_.move(ranges[below(std::size(ranges))], GroupId(below(kGroupsRecorded)));
  }

  RecordedCluster& cluster_;
  base::Random& random_;
  std::map<std::string, Client> clients_;
  lock::SessionId last_session_;
  lock::Revision last_revision_;
  std::int64_t period_ = 10;
};

void record_refusals(RecordedCluster& cluster, base::Random& random) {
  const lock::Identity root{std::string(lock::kLocalRoot)};
  cluster.apply(GroupId(0), {lock::Configure{tight_settings(random), root},
                             lock::OpenSession{lock::Millis(1'000), std::string(300, 'w')},
                             lock::Recover{std::uint64_t{1} << 60, lock::Millis(0), ""},
                             lock::Recover{0, lock::Limits().record_ttl_max * 2, ""}});
  const auto opened =
      cluster.apply(GroupId(0), {lock::OpenSession{.ttl = lock::Millis(500), .who = "odd", .by = root}});
  const auto* session = base::get_if<lock::SessionOpened>(&opened);
  if (session == nullptr) return;
  lock::Sequence sequence;
  for (auto& operation : refused_operations(cluster.machine(GroupId(0)).limits())) {
    sequence = sequence.next();
    cluster.route(
        lock::Sequenced{session->session, sequence, sequence.previous(), std::move(operation), root});
  }
}

void record(RecordedCluster& cluster, std::uint64_t seed, std::size_t entries) {
  base::Random random(seed);
  Features features(cluster, random);
  FourthLevel fourth_level(cluster, random);
  FifthLevel fifth_level(cluster, random);
  SixthLevel sixth_level(cluster, random);
  SeventhLevel seventh_level(cluster, random);
  seventh_level.hold_under_raised_lease_limit();
  fifth_level.reach_rare_cases();
  sixth_level.reach_rare_cases();
  std::vector<lock::Story> stories(kGroupsRecorded);
  for (std::size_t round = 0; cluster.entries() < entries; ++round) {
    const lock::Identity root{std::string(lock::kLocalRoot)};
    if (round % 150 == 50) cluster.apply(GroupId(0), {lock::Configure{next_settings(random), root}});
    if (round % 1'000 == 100) record_refusals(cluster, random);
    if (round == 300) features.move_many_keys();
    if (round == 400) fourth_level.count_quota();
    if (round == 400) fourth_level.reach_rare_refusals();
    if (round % 40 == 0) fourth_level.move_during_end_of_session();
    if (random.below(4) == 0) features.step();
    if (random.below(4) == 0) fourth_level.step();
    if (random.below(5) == 0) fifth_level.step();
    if (random.below(5) == 0) sixth_level.step();
    if (random.below(5) == 0) seventh_level.step();
    // A scenario stays in one group for a while, so that its sessions interact.
    const GroupId group(round / 300 % kGroupsRecorded);
    if (round % 5 == 0) cluster.move({"a", "d"}, group);
    if (round % 30 == 0)
      cluster.apply(GroupId(0), {lock::ChangePolicy{{lock::Allow{"*", "*", lock::Rights(15)}}, root}});
    auto steps = next_steps(random);
    // Only a cluster of one group is recovered, and only the first group is configured.
    std::erase_if(steps, [&](const lock::Step& step) {
      return step.what >= lock::kStepKindsWithoutRecovery - (group ? 1 : 0);
    });
    lock::Story& story = stories[group.value];
    story.machine = cluster.machine(group);
    story.tell(steps, [&](const lock::Chapter& chapter) {
      cluster.advance_to(chapter.stamp);
      cluster.apply(group, chapter.commands);
      for (const auto& answer : chapter.applied.answers) {
        if (!answer.command || !base::holds_alternative<lock::Elsewhere>(answer.reply)) continue;
        if (const auto* request = base::get_if<lock::Sequenced>(&chapter.commands[*answer.command]))
          cluster.route(*request);
      }
    });
  }
  // A recovery merges the groups first.
  cluster.move({}, GroupId(0));
  cluster.apply(GroupId(0), {lock::Recover{std::uint64_t{1} << 40, lock::Millis(60'000), "note"}});
  features.step();
  cluster.apply(GroupId(0), {lock::EndGracePeriod{{std::string(lock::kLocalRoot)}}});
  for (int i = 0; i < 20; ++i) features.step();
  cluster.move({}, GroupId(0));
  cluster.apply(GroupId(0), {lock::ChangeMap{lock::RemoveGroups{}, "why", {std::string(lock::kLocalRoot)}}});
  while (cluster.continue_moves()) features.step();
}

}  // namespace
}  // namespace released

int main(int argc, char** argv) {
  if (argc != 4) {
    std::cerr << "usage: record_log FOLDER SEED ENTRIES\n";
    return 64;
  }
  released::RecordedCluster cluster;
  released::record(cluster, std::strtoull(argv[2], nullptr, 10), std::strtoull(argv[3], nullptr, 10));
  for (base::GroupId group; group.value < released::kGroupsRecorded; group = group.next()) {
    std::ofstream file(std::string(argv[1]) + "/" + released::log_name(group), std::ios::binary);
    file << released::encode(cluster.log(group));
    if (!file.flush()) return 74;
  }
  return 0;
}

// Sends the same random requests to one group, and to a cluster whose names never stop moving.
#include <array>

#include "core/base/overload.hpp"
#include "core/base/random.hpp"
#include "tests/core/host/test_cluster.hpp"

namespace host {
namespace {

constexpr std::uint64_t kNames = 10, kSessions = 4;
constexpr lock::Millis kLongTime = 1h;

std::string name_at(std::uint64_t number) {
  return {static_cast<char>('g' + number)};
}

// Returns the parts of a reply that do not depend on tokens, revisions or clocks.
std::string comparable(const lock::Reply& reply) {
  std::string text = lock::name_of(reply);
  const auto add_view = [&](const lock::NameView& view) {
    text += " " + view.name + " waiters=" + std::to_string(view.waiters);
    for (const auto& holder : view.holders) text += " " + holder.who;
    if (view.record) text += " " + view.record->state + "=" + std::string(view.record->value.view());
  };
  base::visit(
      base::Overload{
          [&](const lock::Granted& r) {
            text += " entries=" + std::to_string(r.entries);
            for (const auto& name : r.names) text += " " + name;
          },
          [&](const lock::Refused& r) { text += " " + std::to_string(static_cast<int>(r.code)); },
          [&](const lock::StatusCleared& r) { text += r == lock::StatusCleared{true} ? " yes" : " no"; },
          [&](const lock::Committed& r) {
            text += " erased=" + std::to_string(r.erased);
            for (const auto sum : r.sums) text += " " + std::to_string(sum);
          },
          [&](const lock::Keys& r) {
            for (const auto& key : r.keys)
              text += " " + key.key + "=" + std::string(key.value.view()) + "/" + std::to_string(key.writes);
          },
          [&](const lock::Listing& r) { std::ranges::for_each(r.names, add_view); }, add_view,
          [](const auto&) {}},
      reply);
  return text;
}

// A cluster and its clients. Every request is completed before the next begins, but the operator's are not.
class Subject {
 public:
  Subject(std::uint64_t seed, bool moves) : moves_(moves), workload_(seed), operator_(seed + 1) {
    cluster_.elect(1);
    for (std::size_t i = 0; i < kSessions; ++i) open(i);
  }

  std::string next() {
    cluster_.now = cluster_.now + 20ms;
    if (moves_) disturb();
    const auto client = workload_.below(kSessions);
    const auto kind = workload_.below(20);
    if (kind == 0) {
      ask(lock::Command(lock::CloseSession{sessions_[client].id}));
      open(client);
      return "closed";
    }
    if (kind < 3) return comparable(ask(lock::Query(lock::List{})));
    if (kind < 5) return comparable(ask(lock::Query(lock::GetKeys{})));
    if (kind < 6) return comparable(ask(lock::Query(lock::GetStatus{any_name()})));
    Session& session = sessions_[client];
    auto operation = kind < 12 ? lock_operation(session) : data_operation();
    const lock::Sequence sequence(++session.sequence);
    const auto reply = ask(lock::Command(
        lock::Sequenced{session.id, sequence, lock::Sequence(session.sequence - 1), operation}));
    if (const auto* granted = base::get_if<lock::Granted>(&reply))
      session.held.push_back(
          {sequence, granted->names.empty() ? lock::name_in(operation) : granted->names[0]});
    return comparable(reply);
  }
  const lock::Machine& first() { return cluster_.at(1).host->node().machine(); }

 private:
  struct Session {
    lock::SessionId id;
    std::uint64_t sequence = 0;
    std::vector<lock::Leave> held = {};
  };

  std::string any_name() { return name_at(workload_.below(kNames)); }

  void open(std::size_t client) {
    const lock::OpenSession request{.ttl = kLongTime, .who = std::to_string(client), .near = any_name()};
    sessions_[client] = {base::get<lock::SessionOpened>(ask(lock::Command(request))).session};
  }

  lock::Operation lock_operation(Session& session) {
    if (!session.held.empty() && workload_.below(2) == 0) {
      const auto leave = session.held.back();
      session.held.pop_back();
      return leave;
    }
    lock::Acquire acquire{.locks = {}, .wait = false, .detached = {}, .note = {}};
    const auto first = workload_.below(kNames), count = 1 + workload_.below(3);
    const lock::Mode mode = workload_.below(3) == 0 ? lock::Mode(lock::Shared{}) : lock::Exclusive{};
    for (std::uint64_t i = 0; i < count; ++i)
      acquire.locks.push_back({name_at((first + 3 * i) % kNames), mode});
    if (count > 1 && workload_.below(2) == 0) acquire.any = 1;
    return acquire;
  }

  lock::Operation data_operation() {
    const auto value = std::to_string(workload_.below(100));
    const auto kind = workload_.below(6);
    if (kind < 2) return lock::SetStatus{any_name(), "ready", {}, value, {}, {}, kLongTime};
    if (kind == 2) return lock::ClearStatus{any_name(), {}};
    const auto first = workload_.below(kNames);
    const auto other = name_at((first + 1 + workload_.below(kNames - 1)) % kNames);
    const auto owner = kind == 3 ? sessions_[workload_.below(kSessions)].id : lock::SessionId();
    lock::Transaction transaction;
    transaction.writes = {lock::PutKey{name_at(first), base::Bytes(value), {}, owner},
                          kind == 4 ? lock::KeyWrite(lock::EraseKey{other}) : lock::AddToKey{other}};
    return transaction;
  }

  // Adds a group, moves a range, aborts a move, or returns to one group.
  void disturb() {
    const auto& map = first().map();
    const auto kind = operator_.below(40);
    if (map.moves.size() > 2 || map.is_removing_groups) return;
    if (map.groups.size() < 2) return void(send(lock::Admin(lock::AddGroup{})));
    if (kind < 3 && !map.moves.empty())
      return void(send(lock::Admin(lock::ChangeMap{lock::AbortMove{map.moves[0].id}})));
    if (kind == 3) {
      ask(lock::Admin(lock::MoveNames{{}, GroupId(0)}));
      return void(send(lock::Admin(lock::ChangeMap{lock::RemoveGroups{}})));
    }
    const auto from = operator_.below(kNames), end = from + 1 + operator_.below(kNames);
    const GroupId groups[] = {GroupId(0), map.groups.begin()->first, map.groups.rbegin()->first};
    send(lock::Admin(lock::MoveNames{{name_at(from), name_at(end)}, groups[operator_.below(3)]}));
  }

  std::uint64_t send(const lock::Request& request) {
    ++calls_;
    server().host->client_frame(ConnectionId(100), TestCluster::request(calls_, request, true));
    return calls_;
  }

  // Repeats the request as a client does. The cluster runs no further than the reply needs.
  lock::Reply ask(const lock::Request& request) {
    auto call = send(request);
    for (int steps = 0; steps < 100'000; ++steps) {
      if (!cluster_.step()) cluster_.now = cluster_.now + 10ms;
      for (const auto& [connection, sent] : std::exchange(server().replies, {})) {
        if (sent.call != call) continue;
        const auto& reply = sent.reply;
        if (!base::holds_alternative<lock::LeadershipLost>(reply) &&
            !base::holds_alternative<lock::NotLeader>(reply) && !base::holds_alternative<lock::Busy>(reply))
          return reply;
        call = send(request);
      }
    }
    ADD_FAILURE() << "a request gets no final reply";
    return {};
  }
  TestServer& server() { return cluster_.at(2); }

  TestCluster cluster_{3, [](node::Config& config) {
                         auto& tuning = config.limits.tuning;
                         tuning.move_names = tuning.move_sessions = 1;
                         tuning.switch_names = tuning.copy_passes = 2;
                         tuning.unsent_ranges = 4;
                       }};
  bool moves_;
  base::Random workload_, operator_;
  std::array<Session, kSessions> sessions_;
  std::uint64_t calls_ = 0;
};

TEST(MovingNames, GiveTheSameResultsAsOneGroup) {
  // A seed takes many seconds in an unoptimised build.
#ifdef __OPTIMIZE__
  constexpr std::uint64_t kSeeds = 24;
#else
  constexpr std::uint64_t kSeeds = 3;
#endif
  std::uint64_t moves = 0, removed = 0;
  for (std::uint64_t seed = 1; seed <= kSeeds; ++seed) {
    Subject one(seed, false), several(seed, true);
    for (int request = 0; request < 500; ++request)
      ASSERT_EQ(several.next(), one.next()) << "seed " << seed << ", request " << request;
    moves += several.first().map().last_move;
    removed += several.first().placement()->gone.value;
  }
  EXPECT_GT(moves, 20 * kSeeds);
  EXPECT_GE(removed, kSeeds / 4);
}

}  // namespace
}  // namespace host

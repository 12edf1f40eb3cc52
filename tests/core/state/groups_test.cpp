// Compares several groups with one machine that has all names. A client must not see a difference.
#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include "core/base/overload.hpp"
#include "core/state/parts/lock_validation.hpp"
#include "core/state/snapshot/image.hpp"
#include "core/state/snapshot/merge.hpp"
#include "core/state/types/group_message.hpp"
#include "core/state/views/deadlock.hpp"
#include "founding.hpp"
#include "story.hpp"

namespace lock {
namespace {

// Maps the numbers that the single machine issued to those that the groups issued.
template <class Id>
class Twins {
 public:
  Id of(Id one) const { return find(one).value_or(one); }
  std::optional<Id> find(Id one) const {
    const auto at = twins_.find(one);
    return at == twins_.end() ? std::nullopt : std::optional(at->second);
  }
  void meet(Id one, Id other) {
    if (!one && !other) return;
    const auto [at, is_new] = twins_.emplace(one, other);
    RC_ASSERT(at->second == other);
    if (is_new) RC_ASSERT(others_.emplace(other, one).second);
  }

 private:
  std::map<Id, Id> twins_, others_;
};

// Messages are delivered at once, and all groups have the same clock.
class Groups {
 public:
  explicit Groups(std::size_t more) {
    machines_.emplace_back();
    for (std::size_t i = 0; i < more; ++i) machines_.push_back(add_group(machines_[0]));
    deliver();
  }

  void pass(LogTime stamp) {
    stamp_ = stamp;
    for (std::size_t group = 0; group < machines_.size(); ++group) apply(GroupId(group), {});
    deliver();
  }

  // Routes the command as a server does.
  Reply ask(const Command& command) {
    GroupId group = group_for(command);
    for (int tries = 0; tries < 20; ++tries) {
      auto reply = apply(group, {command});
      const auto* elsewhere = base::get_if<Elsewhere>(&reply);
      deliver();
      if (base::holds_alternative<KeptAlive>(reply)) renew_everywhere(base::get<KeepAlive>(command));
      if (elsewhere == nullptr) return reply;
      const auto& asked = base::get<Sequenced>(command);
      if (elsewhere->group == group) {
        if (base::holds_alternative<SessionExpired>(
                apply(owning_group_of(asked.session), {RegisterSession{asked.session, group}})))
          return SessionExpired{};
        deliver();
      } else if (names_in(asked.operation).size() > 1 && tries > 0) {
        move(only(elsewhere->name), group);
      } else {
        group = elsewhere->group;
      }
    }
    RC_FAIL("a request finds no group");
  }

  void move(const KeyRange& names, GroupId to) {
    for (std::size_t from = 0; from < machines_.size(); ++from) {
      for (bool all = false; !all;) {
        const auto moved = apply(GroupId(from), {MoveNames{names, to}});
        all = base::get<NamesMoved>(moved).all;
        deliver();
      }
    }
  }

  // Every group learns the acknowledged mark, as it does with renewals.
  void acknowledge(SessionId session, Sequence mark) {
    for (std::size_t group = 0; mark && group < machines_.size(); ++group) {
      if (machines_[group].sessions().contains(session))
        apply(GroupId(group), {Sequenced{session, mark, mark, Leave{mark}}});
    }
    deliver();
  }

  const Machine& at(const std::string& name) const {
    for (const Machine& machine : machines_) {
      if (!machine.shards().other_owner(name)) return machine;
    }
    RC_FAIL("a name is nowhere");
  }

  const std::vector<Machine>& all() const { return machines_; }

  // Only the owning group knows the lease deadline of a remote session, and learns of its release first. A
  // broken hold may therefore block its names for longer than in `one`, or begin its lock delay later.
  bool has_later_blocks_than(const Machine& one) const {
    // A block ends in steps: each holder confirms or expires, and then the lock delay passes.
    const auto count_steps = [](const Machine& machine) {
      std::size_t steps = 0;
      for (const auto& [token, block] : machine.blocks()) steps += block.entries.size() + 1;
      return steps;
    };
    std::size_t steps = 0;
    for (const Machine& machine : machines_) steps += count_steps(machine);
    return steps > count_steps(one);
  }

  // Returns true if only names in other groups than the first one have another holder limit.
  bool has_other_limit_apart(const std::vector<Wanted>& locks) const {
    bool found = false;
    for (const Wanted& wanted : locks) {
      const Machine& machine = at(wanted.name);
      if (has_other_limit(machine.state().locks.find(wanted.name), wanted.mode)) {
        if (&machine == &at(locks.front().name)) return false;
        found = true;
      }
    }
    return found;
  }

  bool has_waiters_apart(const std::vector<Wanted>& locks) const {
    return std::ranges::any_of(locks, [&](const Wanted& wanted) {
      const Machine& machine = at(wanted.name);
      return &machine != &at(locks.front().name) && machine.view(wanted.name, stamp_).waiters > 0;
    });
  }

  // Returns true if the session waits in a group that does not have this name.
  bool waits_apart(SessionId id, const std::string& name) const {
    return std::ranges::any_of(machines_, [&](const Machine& machine) {
      const Session* session = machine.state().sessions.find(id);
      return &machine != &at(name) && session != nullptr && !session->waiting.empty();
    });
  }

  void check() const {
    for (const Machine& machine : machines_) {
      machine.check();
      ImageReader reader{Limits{}};
      const auto fed = reader.feed(Image(machine).piece({}, 1u << 20).bytes);
      if (!fed) RC_FAIL(fed.error());
      if (const auto read = reader.finish(); !read.ok()) RC_FAIL(read.error());
    }
    for (int name = 0; name < kNames; ++name) {
      const auto here = [&](const Machine& machine) { return !machine.shards().other_owner(name_at(name)); };
      RC_ASSERT(std::ranges::count_if(machines_, here) == 1);
      RC_ASSERT(here(machines_[machines_[0].map().directory.at(name_at(name)).value]));
    }
  }

  std::vector<Answer> late;  // answers of the present entry to earlier requests
  std::map<std::pair<SessionId, Sequence>, std::string> asked_for;

 private:
  Reply apply(GroupId group, const std::vector<Command>& commands) {
    auto applied = machines_[group.value].apply(stamp_, commands);
    Reply reply;
    for (Answer& answer : applied.answers) {
      if (answer.command) {
        reply = std::move(answer.reply);
      } else {
        late.push_back(std::move(answer));
      }
    }
    return reply;
  }

  void renew_everywhere(const KeepAlive& renewal) {
    for (std::size_t group = 0; group < machines_.size(); ++group) apply(GroupId(group), {renewal});
    deliver();
  }

  void deliver() {
    for (bool any = true; std::exchange(any, false);) {
      for (std::size_t from = 0; from < machines_.size(); ++from) {
        const auto outboxes = machines_[from].placement()->outboxes;
        for (const auto& [to, outbox] : outboxes) {
          if (outbox.waiting.empty()) continue;
          any = true;
          const auto first = outbox.last - outbox.waiting.size() + 1;
          apply(to, {ReceiveMessages{GroupId(from), first, outbox.waiting}});
          // A message may be delivered twice.
          apply(to, {ReceiveMessages{GroupId(from), first, outbox.waiting}});
          apply(GroupId(from), {AcknowledgeMessages{to, outbox.last}});
        }
      }
    }
  }

  GroupId group_for(const Command& command) const {
    return base::visit(base::Overload{
                           [&](const OpenSession& c) {
                             if (c.parent) return owning_group_of(c.parent);
                             if (!c.ancestors.empty()) return owning_group_of(c.ancestors.front());
                             return GroupId(c.who.size() % machines_.size());
                           },
                           [](const KeepAlive& c) { return owning_group_of(c.session); },
                           [](const CloseSession& c) { return owning_group_of(c.session); },
                           [&](const Sequenced& c) {
                             const auto names = names_in(c.operation);
                             return names.empty() ? owning_group_of(c.session)
                                                  : at(names.front()).placement()->self;
                           },
                           [](const auto&) { return GroupId(0); },
                       },
                       command);
  }

  std::vector<Machine> machines_;
  LogTime stamp_;
};

struct Comparison {
  Groups groups{2};
  Machine single;  // It gets one command at a time, as the groups do.
  Twins<SessionId> sessions;
  Twins<Token> tokens;
  Twins<Revision> revisions;
  std::map<std::pair<SessionId, Sequence>, std::string> asked;

  // Returns the command with the groups' numbers, or nullopt if no client would send it.
  std::optional<Command> translated(Command command) {
    bool can_be = true;
    const auto name_of_request = [&](SessionId session, Sequence acquire) {
      const auto at = asked.find({session, acquire});
      can_be = can_be && at != asked.end();
      return at == asked.end() ? std::string() : at->second;
    };
    // A record that no client has seen may have had the revision.
    const auto translate_revision = [&](std::optional<Revision>& revision) {
      if (revision && *revision) revision = revisions.find(*revision).value_or(Revision(1'000'000));
    };
    const auto operation = base::Overload{
        [&](SessionId, Release& o) {
          o.token = tokens.of(o.token);
          if (o.entry) o.entry->session = sessions.of(o.entry->session);
        },
        [&](SessionId, SetStatus& o) {
          if (o.token) o.token = tokens.of(*o.token);
          translate_revision(o.if_revision);
        },
        [&](SessionId, ClearStatus& o) { translate_revision(o.if_revision); },
        [&](SessionId session, Cancel& o) { o.name = name_of_request(session, o.acquire); },
        [&](SessionId session, Leave& o) { o.name = name_of_request(session, o.acquire); },
        [&](SessionId, auto& o) {
          if constexpr (requires { o.token; }) o.token = tokens.of(o.token);
        },
    };
    base::visit(base::Overload{
                    [&](OpenSession& c) {
                      c.parent = sessions.of(c.parent);
                      for (auto& id : c.ancestors) id = sessions.of(id);
                      for (auto& token : c.shown) token = tokens.of(token);
                    },
                    [&](Sequenced& c) {
                      base::visit([&](auto& o) { operation(c.session, o); }, c.operation);
                      const auto names = names_in(c.operation);
                      const auto name = names.empty() ? std::string() : names.front();
                      // No client uses a number twice.
                      const auto [at, is_new] = asked.emplace(std::pair(c.session, c.sequence), name);
                      can_be = can_be && (is_new || std::ranges::count(names, at->second) > 0);
                      c.session = sessions.of(c.session);
                    },
                    [&](auto& c) {
                      if constexpr (requires { c.session; }) c.session = sessions.of(c.session);
                    },
                },
                command);
    return can_be ? std::optional(command) : std::nullopt;
  }

  // The client knows which names of a pool it was granted.
  void learn(SessionId session, Sequence sequence, const Reply& reply) {
    const auto* granted = base::get_if<Granted>(&reply);
    if (granted != nullptr && !granted->names.empty()) asked[{session, sequence}] = granted->names.front();
  }

  // A waiter that shows a token closes a cycle when that hold gets a detached entry. No search follows that
  // entry, but one follows each move.
  bool has_move_found_a_real_deadlock() const {
    return std::ranges::any_of(single.sessions(), [&](const auto& entry) {
      const auto is_refusal = [&](const Answer& answer) {
        return answer.session == sessions.of(entry.first) && base::holds_alternative<Deadlock>(answer.reply);
      };
      std::size_t steps = 1'000;
      return std::ranges::any_of(groups.late, is_refusal) &&
             find_deadlock(single.state(), entry.second, steps);
    });
  }

  // Returns true for the replies that may differ, after which the states differ too.
  bool may_differ(const Command& command, const Reply& one, const Reply& other) const {
    // The servers, not the machines, find deadlocks across groups.
    if (base::holds_alternative<Deadlock>(one) && base::holds_alternative<Queued>(other)) return true;
    const auto* request = base::get_if<Sequenced>(&command);
    const auto* acquire = request != nullptr ? base::get_if<Acquire>(&request->operation) : nullptr;
    if (acquire == nullptr || one.index() == other.index() || !base::holds_alternative<Granted>(other))
      return false;
    // A request for any name of a list gets a free one without a look at the names in other groups.
    if (const auto* refused = base::get_if<Refused>(&one)) {
      if (refused->code == Code::limit_differs) return groups.has_other_limit_apart(acquire->locks);
      return refused->code == Code::already_waiting && acquire->any > 0 &&
             groups.has_waiters_apart(acquire->locks);
    }
    // A session that waits does not barge, but a group knows only its own waiters.
    return base::holds_alternative<Barge>(acquire->queueing) &&
           groups.waits_apart(request->session, acquire->locks.front().name);
  }

  void compare(const Reply& one, const Reply& other) {
    const auto* refused = base::get_if<Refused>(&one);
    if (one.index() != other.index())
      RC_FAIL((refused ? refused->text() : name_of(one)) + " became " + name_of(other));
    base::visit(
        base::Overload{
            [&](const SessionOpened& v) {
              const auto& its = base::get<SessionOpened>(other);
              sessions.meet(v.session, its.session);
              RC_ASSERT(v.lease == its.lease);
            },
            [&](const Granted& v) {
              auto its = base::get<Granted>(other);
              tokens.meet(v.token, its.token);
              its.token = v.token;
              // A remote session is renewed in another group.
              its.lease = v.lease;
              // The repeated reply of a hold that has ended promises no more time.
              if (its.ends_by < v.ends_by && !single.holds().contains(v.token)) its.ends_by = v.ends_by;
              RC_ASSERT(its == v);
            },
            [&](const StatusSet& v) { revisions.meet(v.revision, base::get<StatusSet>(other).revision); },
            [](const auto&) {},
        },
        one);
  }
};

// A request that its client gives up during a move gets no reply, and needs none.
bool is_cancelled(const Answer& answer) {
  return base::holds_alternative<Cancelled>(answer.reply);
}

struct Move {
  int name = 0;
  int names = 0;  // how many in a row
  int to = 0;
};
std::ostream& operator<<(std::ostream& out, const Move& move) {
  return out << "{" << move.name << "," << move.names << "," << move.to << "}";
}

// Recovers from one server's disk, on which one of the logs may end some entries earlier than the
// others.
void go_on_as_one(const std::vector<std::vector<Machine>>& past) {
  const auto lag = std::min(*rc::gen::inRange<std::size_t>(0, 6), past.size() - 1);
  const auto who_lags = *rc::gen::inRange<std::size_t>(0, 3);
  auto machines = past.back();
  machines.at(who_lags) = past.at(past.size() - 1 - lag).at(who_lags);
  const auto united = merge_groups(machines);
  if (!united.ok()) RC_FAIL(united.error());
  united->machine.check();
  RC_ASSERT(united->machine.placement()->places == Places());
  for (const Machine& machine : machines) {
    RC_ASSERT(united->machine.counters().token >= machine.counters().token);
    if (lag != 0) continue;
    for (const auto& [record, state] : machine.records()) {
      RC_ASSERT(united->machine.records().contains(record));
      if (!state.once) RC_ASSERT(united->machine.records().at(record).value == state.value);
    }
  }
}

TEST(Groups, AreMergedWithTheirRulesHoldsBlocksAndExpiries) {
  Groups groups(1);
  groups.move({}, GroupId(1));
  const auto as_alice = [&](Command command) {
    sign(command, {"alice"});
    return groups.ask(command);
  };
  as_alice(ChangePolicy{{Allow{"alice", "*", {Right::administer}}}, {}});
  const auto session = base::get<SessionOpened>(as_alice(OpenSession{Millis(9'000), ""})).session;
  auto ask = [&, sequence = Sequence()](Operation operation) mutable {
    return as_alice(Sequenced{session, sequence = sequence.next(), {}, std::move(operation)});
  };
  const auto held = base::get<Granted>(ask(Acquire{{{"a"}}, true, Millis(5'000), ""})).token;
  const auto broken = base::get<Granted>(ask(Acquire{{{"b"}}, true, Millis(5'000), ""})).token;
  ask(Break{"b", broken, "stuck"});
  ask(Transaction{{}, {}, {PutKey{"key", base::Bytes("value"), Millis(7'000), {}}}});

  const Machine merged = merge_groups(groups.all()).value().machine;
  EXPECT_TRUE(merged.policy().allows("alice", Right::administer, "a"));
  EXPECT_FALSE(merged.policy().is_open());
  ASSERT_TRUE(merged.holds().contains(held));
  EXPECT_EQ(merged.holds().at(held).by.view(), "alice");
  EXPECT_EQ(merged.holds().at(held).detached_end, merged.stamp() + Millis(5'000));
  EXPECT_TRUE(merged.blocks().contains(broken));
  EXPECT_EQ(merged.keys().at("key").end, merged.stamp() + Millis(7'000));
}

TEST(Groups, AreMergedWithADetachedHoldOfASessionThatTheFirstLogLacks) {
  Groups groups(1);
  groups.move({}, GroupId(1));
  const Machine lagging = groups.all().front();
  const auto session = base::get<SessionOpened>(groups.ask(OpenSession{Millis(1'000), ""})).session;
  groups.ask(Sequenced{session, Sequence(1), {}, Acquire{{{"a"}}, true, Millis(5'000), ""}});
  groups.ask(CloseSession{session});
  auto machines = groups.all();
  machines.front() = lagging;
  const auto merged = merge_groups(machines);
  ASSERT_TRUE(merged.ok()) << merged.error();
  EXPECT_EQ(merged->machine.holds().size(), 1u);
}

TEST(Groups, AreMergedWithTheFingerprintsOfTheirSessions) {
  Groups groups(1);
  groups.move({}, GroupId(1));
  const auto session = base::get<SessionOpened>(groups.ask(OpenSession{Millis(1'000), ""})).session;
  groups.ask(KeepAlive{session, {}, {}, Fingerprint{Sequence(1), 7}});
  groups.ask(Sequenced{session, Sequence(1), {}, Acquire{{{"a"}}, true, Millis(5'000), ""}});
  Machine merged = merge_groups(groups.all()).value().machine;
  const auto applied =
      merged.apply(merged.stamp(), {KeepAlive{session, {}, {}, Fingerprint{Sequence(1), 8}}});
  EXPECT_EQ(applied.answers.at(0).reply, Reply(refusal(Code::idempotency_key_reused)));
}

// These two return false at a permitted difference.
bool compare_commands(Comparison& both, const Chapter& chapter) {
  both.groups.pass(chapter.stamp);
  both.single.apply(chapter.stamp, {});
  for (std::size_t i = 0; i < chapter.commands.size(); ++i) {
    const auto command = both.translated(chapter.commands[i]);
    if (!command || both.groups.has_later_blocks_than(both.single)) return false;
    const auto its = std::ranges::find(chapter.applied.answers, std::optional(i), &Answer::command);
    const auto reply = both.groups.ask(*command);
    if (both.has_move_found_a_real_deadlock()) return false;
    both.single.apply(chapter.stamp, {chapter.commands[i]});
    if (both.may_differ(*command, its->reply, reply)) return false;
    both.compare(its->reply, reply);
    both.learn(its->session, its->sequence, its->reply);
    if (const auto* request = base::get_if<Sequenced>(&*command))
      both.groups.acknowledge(request->session, request->acknowledged);
  }
  return !both.groups.has_later_blocks_than(both.single);
}

bool compare_late_replies(Comparison& both, const Chapter& chapter) {
  std::size_t ended = 0;
  for (const auto& event : chapter.applied.events) ended += base::holds_alternative<SessionEnded>(event);
  // The order of sessions that end together is unspecified.
  if (ended > 1) return false;
  std::vector<const Answer*> late;
  for (const Answer& answer : chapter.applied.answers) {
    if (!answer.command && !is_cancelled(answer)) late.push_back(&answer);
  }
  std::erase_if(both.groups.late, is_cancelled);
  RC_ASSERT(late.size() == both.groups.late.size());
  for (const Answer* one : late) {
    const auto other = std::ranges::find_if(both.groups.late, [&](const Answer& answer) {
      return answer.session == both.sessions.of(one->session) && answer.sequence == one->sequence;
    });
    RC_ASSERT(other != both.groups.late.end());
    // The owning group reports the end of a remote session, and other events may precede that.
    if (base::holds_alternative<SessionExpired>(one->reply) &&
        !base::holds_alternative<SessionExpired>(other->reply))
      return false;
    both.compare(one->reply, other->reply);
    both.learn(one->session, one->sequence, one->reply);
  }
  return true;
}

void compare_views(Comparison& both, const Machine& single) {
  for (int name = 0; name < kNames; ++name) {
    const auto one = single.view(name_at(name), single.stamp());
    const auto other = both.groups.at(name_at(name)).view(name_at(name), single.stamp());
    RC_ASSERT(one.holder_count == other.holder_count);
    RC_ASSERT(one.waiters == other.waiters);
    // Only the owning group knows the lease deadline of a remote session's broken hold.
    RC_ASSERT(one.blocked_for.value_or(Millis(0)) <= other.blocked_for.value_or(Millis(0)));
    RC_ASSERT(one.record.has_value() == other.record.has_value());
    if (!one.record) continue;
    RC_ASSERT(one.record->state == other.record->state && one.record->left == other.record->left);
    both.revisions.meet(one.record->revision, other.record->revision);
  }
}

// Returns the groups' states before each entry, up to the first permitted difference.
std::vector<std::vector<Machine>> compare_with_one_machine(const std::vector<Step>& steps,
                                                           const std::vector<Move>& moves) {
  Story story;
  story.machine = Machine();
  Comparison both;
  bool is_over = false;
  std::vector<std::vector<Machine>> past;
  story.tell(steps, [&](const Chapter& chapter) {
    if (is_over) return;
    past.push_back(both.groups.all());
    both.groups.late.clear();
    if (past.size() <= moves.size()) {
      const Move& move = moves[past.size() - 1];
      const auto end = move.name + move.names + 1;
      both.groups.move({name_at(move.name), end < kNames ? name_at(end) : ""},
                       GroupId(static_cast<std::uint64_t>(move.to)));
    }
    is_over = both.has_move_found_a_real_deadlock() || !compare_commands(both, chapter);
    both.groups.check();
    is_over = is_over || !compare_late_replies(both, chapter);
    if (!is_over) compare_views(both, story.machine);
  });
  return past;
}

RC_GTEST_PROP(Groups, NobodyNoticesWhereANameIs, ()) {
  auto told = *steps();
  // Limits apply to each group separately.
  std::erase_if(told, [](const Step& step) { return step.what == 31; });
  const auto below = [](int n) { return rc::gen::inRange(0, n); };
  const auto moves = *rc::gen::container<std::vector<Move>>(
      rc::gen::build<Move>(rc::gen::set(&Move::name, below(kNames)), rc::gen::set(&Move::names, below(3)),
                           rc::gen::set(&Move::to, below(3))));
  const auto past = compare_with_one_machine(told, moves);
  if (!past.empty()) go_on_as_one(past);
}

// The property rarely draws a case like one of these. Each differs in its last entry.
void expect_permitted_difference(const std::vector<Step>& steps, const std::vector<Move>& moves = {}) {
  const auto entries =
      1 + std::count_if(steps.begin() + 1, steps.end(), [](const Step& one) { return one.pause > 0; });
  EXPECT_TRUE(rc::check([&] { RC_ASSERT(std::ssize(compare_with_one_machine(steps, moves)) == entries); }));
}

TEST(Groups, MayGrantAFreeNameOfAListDespiteAnotherHolderLimitElsewhere) {
  expect_permitted_difference(
      {{1, 4, 0, 2, 1, 1}, {1, 5, 2, 9, 7, 4}, {8, 2, 2, 3, 3, 3}, {13, 0, 1, 6, 5, 4}},
      {{0, 2, 1}, {2, 1, 2}});
}

TEST(Groups, MayLetASessionBargeThatWaitsInAnotherGroup) {
  expect_permitted_difference({{1, 6, 0, 0, 4, 1},
                               {1, 6, 1, 10, 5, 5},
                               {2, 4, 1, 0, 6, 1},
                               {1, 9, 0, 11, 4, 0},
                               {6, 3, 0, 8, 4, 5},
                               {2, 4, 0, 11, 8, 1},
                               {7, 8, 2, 0, 10, 2},
                               {2, 1, 1, 9, 10, 1},
                               {10, 6, 2, 3, 7, 4},
                               {9, 1, 0, 7, 9, 5},
                               {10, 1, 2, 1, 10, 0}},
                              {{0, 1, 1}});
}

TEST(Groups, MayFindADeadlockDuringAMove) {
  expect_permitted_difference({{0, 5, 0, 7, 10, 5},
                               {3, 7, 0, 9, 10, 3},
                               {8, 1, 0, 11, 0, 0},
                               {1, 2, 1, 4, 3, 4},
                               {9, 0, 0, 11, 9, 2},
                               {7, 3, 0, 0, 0, 2},
                               {11, 9, 0, 4, 0, 1}},
                              {{0, 0, 1}, {2, 2, 2}, {1, 0, 2}, {2, 1, 0}, {1, 1, 1}, {0, 2, 2}});
}

TEST(Groups, MayBeginTheLockDelayOfABrokenHoldLater) {
  expect_permitted_difference({{1, 2, 2, 5, 7, 4},
                               {0, 8, 1, 8, 6, 1},
                               {6, 0, 0, 11, 4, 2},
                               {11, 5, 2, 5, 0, 3},
                               {1, 5, 2, 8, 1, 0},
                               {24, 4, 2, 10, 8, 2},
                               {22, 4, 0, 4, 10, 3},
                               {22, 7, 1, 3, 2, 4}});
}

TEST(Groups, MayGiveTheRecordOfAJobAnotherRevision) {
  expect_permitted_difference({{1, 1, 2, 5, 6, 4},
                               {0, 5, 1, 10, 11, 1},
                               {1, 9, 2, 7, 0, 5},
                               {0, 5, 1, 1, 0, 4},
                               {21, 6, 2, 1, 10, 4},
                               {23, 0, 1, 6, 2, 3},
                               {6, 9, 0, 0, 7, 4},
                               {1, 9, 0, 9, 10, 2},
                               {30, 9, 1, 4, 0, 2}});
}

}  // namespace
}  // namespace lock

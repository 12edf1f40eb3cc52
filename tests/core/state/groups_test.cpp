// Compares several groups with one machine that has all names. A client must not see a difference.
#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include "core/base/overload.hpp"
#include "core/state/snapshot/image.hpp"
#include "core/state/snapshot/merge.hpp"
#include "core/state/types/group_message.hpp"
#include "founding.hpp"
#include "story.hpp"

namespace lock {
namespace {

// Maps the numbers that the single machine issued to those that the groups issued.
template <class Id>
class Twins {
 public:
  Id of(Id one) const {
    const auto at = twins_.find(one);
    return at == twins_.end() ? one : at->second;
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

  bool any_blocked(LogTime now) const {
    for (int name = 0; name < kNames; ++name) {
      if (at(name_at(name)).view(name_at(name), now).blocked_for) return true;
    }
    return false;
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
    const auto operation = base::Overload{
        [&](SessionId, Release& o) {
          o.token = tokens.of(o.token);
          if (o.entry) o.entry->session = sessions.of(o.entry->session);
        },
        [&](SessionId, SetStatus& o) {
          if (o.token) o.token = tokens.of(*o.token);
          if (o.if_revision) o.if_revision = revisions.of(*o.if_revision);
        },
        [&](SessionId, ClearStatus& o) {
          if (o.if_revision) o.if_revision = revisions.of(*o.if_revision);
        },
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

RC_GTEST_PROP(Groups, NobodyNoticesWhereANameIs, ()) {
  auto told = *steps();
  // Limits apply to each group separately.
  std::erase_if(told, [](const Step& step) { return step.what == 31; });
  const auto below = [](int n) { return rc::gen::inRange(0, n); };
  const auto moves = *rc::gen::container<std::vector<Move>>(
      rc::gen::build<Move>(rc::gen::set(&Move::name, below(kNames)), rc::gen::set(&Move::names, below(3)),
                           rc::gen::set(&Move::to, below(3))));
  Story story;
  story.machine = Machine();
  Comparison both;
  std::size_t entry = 0;
  bool is_over = false;
  std::vector<std::vector<Machine>> past;
  story.tell(told, [&](const Chapter& chapter) {
    if (is_over) return;
    past.push_back(both.groups.all());
    std::size_t ended = 0;
    for (const auto& event : chapter.applied.events) ended += base::holds_alternative<SessionEnded>(event);
    both.groups.late.clear();
    if (entry++ < moves.size()) {
      const Move& move = moves[entry - 1];
      const auto end = move.name + move.names + 1;
      both.groups.move({name_at(move.name), end < kNames ? name_at(end) : ""},
                       GroupId(static_cast<std::uint64_t>(move.to)));
    }
    both.groups.pass(chapter.stamp);
    std::vector<std::pair<Reply, Reply>> replies;
    for (std::size_t i = 0; i < chapter.commands.size() && !is_over; ++i) {
      const auto command = both.translated(chapter.commands[i]);
      if (!command) {
        is_over = true;
        return;
      }
      const auto its = std::ranges::find(chapter.applied.answers, std::optional(i), &Answer::command);
      const auto reply = both.groups.ask(*command);
      // The servers, not the machines, find deadlocks across groups.
      if (base::holds_alternative<Deadlock>(its->reply) && base::holds_alternative<Queued>(reply)) {
        is_over = true;
        return;
      }
      // A remote session confirms a break in its owning group, so the name may stay blocked longer.
      if (its->reply.index() != reply.index() && both.groups.any_blocked(chapter.stamp)) {
        is_over = true;
        return;
      }
      both.compare(its->reply, reply);
      both.learn(its->session, its->sequence, its->reply);
      if (const auto* request = base::get_if<Sequenced>(&*command))
        both.groups.acknowledge(request->session, request->acknowledged);
    }
    // The order of sessions that end together is unspecified.
    if (ended > 1) is_over = true;
    both.groups.check();
    if (is_over) return;
    std::vector<const Answer*> late;
    for (const Answer& answer : chapter.applied.answers) {
      if (!answer.command && !is_cancelled(answer)) late.push_back(&answer);
    }
    std::erase_if(both.groups.late, is_cancelled);
    if (late.size() != both.groups.late.size() && both.groups.any_blocked(chapter.stamp)) {
      is_over = true;
      return;
    }
    RC_ASSERT(late.size() == both.groups.late.size());
    for (const Answer* one : late) {
      const auto other = std::ranges::find_if(both.groups.late, [&](const Answer& answer) {
        return answer.session == both.sessions.of(one->session) && answer.sequence == one->sequence;
      });
      RC_ASSERT(other != both.groups.late.end());
      // The owning group reports the end of a remote session, and other events may precede that.
      if (base::holds_alternative<SessionExpired>(one->reply) &&
          !base::holds_alternative<SessionExpired>(other->reply)) {
        is_over = true;
        return;
      }
      both.compare(one->reply, other->reply);
      both.learn(one->session, one->sequence, one->reply);
    }
    for (int name = 0; name < kNames; ++name) {
      const auto one = story.machine.view(name_at(name), chapter.stamp);
      const auto other = both.groups.at(name_at(name)).view(name_at(name), chapter.stamp);
      RC_ASSERT(one.holder_count == other.holder_count);
      RC_ASSERT(one.waiters == other.waiters);
      // Only the owning group knows the lease deadline of a remote session's broken hold.
      RC_ASSERT(one.blocked_for.value_or(Millis(0)) <= other.blocked_for.value_or(Millis(0)));
      RC_ASSERT(one.record.has_value() == other.record.has_value());
      if (one.record)
        RC_ASSERT(one.record->state == other.record->state && one.record->left == other.record->left);
    }
  });
  if (!past.empty()) go_on_as_one(past);
}

}  // namespace
}  // namespace lock

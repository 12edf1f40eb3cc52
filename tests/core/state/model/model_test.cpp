// The machine does what the simple model of the same promises does.
#include "model.hpp"

#include <algorithm>
#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include "core/base/overload.hpp"
#include "tests/core/state/story.hpp"

namespace lock {
namespace {

// The model gives no reasons, no cycles, and doesn't tell who is in the way.
Reply plain(const Reply& reply) {
  return base::visit(base::Overload{[](const Refused&) -> Reply { return Refused{}; },
                                    [](const Deadlock&) -> Reply { return Deadlock{}; },
                                    [](const Queued&) -> Reply { return Queued{}; },
                                    [](const Held&) -> Reply { return Held{}; },
                                    [](const auto& other) -> Reply { return other; }},
                     reply);
}

std::vector<Answer> plain(std::vector<Answer> answers) {
  for (auto& answer : answers) answer.reply = plain(answer.reply);
  return answers;
}

std::string told(const std::vector<Answer>& answers) {
  std::string text;
  for (const auto& answer : answers) {
    const auto* refused = base::get_if<Refused>(&answer.reply);
    text += " " + std::to_string(answer.session.value) + "/" + std::to_string(answer.sequence.value) + " " +
            name_of(answer.reply) + (refused == nullptr ? "" : " (" + refused->text() + ")");
  }
  return text;
}

void assert_same(const Applied& machine, const Applied& model) {
  const auto answers = plain(machine.answers), expected = plain(model.answers);
  RC_LOG() << "machine:" << told(machine.answers) << "\nmodel:  " << told(model.answers) << "\n";
  RC_ASSERT(std::is_permutation(answers.begin(), answers.end(), expected.begin(), expected.end()));
  RC_ASSERT(std::is_permutation(machine.events.begin(), machine.events.end(), model.events.begin(),
                                model.events.end()));
}

void assert_same_views(const Machine& machine, const Model& model, LogTime now) {
  for (int i = 0; i < kNames; ++i) {
    const auto name = name_at(i);
    RC_ASSERT(machine.view(name, now) == model.view(name, now));
    RC_ASSERT(machine.audit({name}, now) == model.audit(name, now));
  }
  for (const auto& [id, session] : machine.sessions()) {
    for (const auto& [sequence, waiting] : session.waiting) RC_ASSERT(model.waits(id, sequence));
  }
}

RC_GTEST_PROP(Machine, AnswersShowsAndKeepsWhatTheModelDoes, ()) {
  Story story;
  Model model(tight_limits());
  bool deadlocks = false, ends = false, supersedes = false, reenters = false, chooses = false;
  story.tell(*steps_with_recoveries(), [&](const Chapter& chapter) {
    story.machine.check();
    assert_same(chapter.applied, model.apply(chapter.stamp, chapter.commands));
    assert_same_views(story.machine, model, chapter.stamp + Millis(5));
    RC_ASSERT(!model.somebody_waits_in_vain());
    for (const auto& answer : chapter.applied.answers) {
      deadlocks = deadlocks || base::holds_alternative<Deadlock>(answer.reply);
      ends = ends || base::holds_alternative<OnceEnded>(answer.reply);
      supersedes = supersedes || base::holds_alternative<Superseded>(answer.reply);
      const auto* granted = base::get_if<Granted>(&answer.reply);
      reenters = reenters || (granted != nullptr && granted->entries > 1);
      chooses = chooses || (granted != nullptr && !granted->names.empty() && granted->waited);
    }
  });
  RC_CLASSIFY(deadlocks, "deadlocks");
  RC_CLASSIFY(ends, "onces end");
  RC_CLASSIFY(supersedes, "superseded");
  RC_CLASSIFY(reenters, "re-entered");
  RC_CLASSIFY(chooses, "of a pool after waiting");
}

// Returns whether a slot was lent to a caller that had waited.
bool assert_same_with_nesting(const std::vector<Step>& nested) {
  Limits limits = tight_limits();
  limits.sessions = limits.entries_per_hold = limits.waiters_per_lock = 8;
  Story story;
  story.machine = Machine(limits);
  Model model(limits);
  bool lends_after_wait = false;
  story.tell(nested, [&](const Chapter& chapter) {
    story.machine.check();
    assert_same(chapter.applied, model.apply(chapter.stamp, chapter.commands));
    assert_same_views(story.machine, model, chapter.stamp);
    for (const auto& answer : chapter.applied.answers) {
      const auto* granted = base::get_if<Granted>(&answer.reply);
      lends_after_wait = lends_after_wait || (granted != nullptr && granted->waited && granted->entries > 1);
    }
  });
  return lends_after_wait;
}

// Most sessions run under another, and most requests are for the slots of two semaphores.
RC_GTEST_PROP(Machine, LendsSlotsToNestedCallersAsTheModelDoes, ()) {
  auto nested = *steps();
  for (Step& step : nested) {
    step.name %= 2;
    step.manner = step.manner < 3 ? step.manner : 3;
    step.pause /= 5;
  }
  const bool lends_after_wait = assert_same_with_nesting(nested);
  RC_CLASSIFY(lends_after_wait, "lent after waiting");
}

// The following stories are rare among the random ones.
constexpr Step kNewSession, kLaterSession{.pause = 1};

// Session 5 shows the token of the hold of `b`, and waits for `b`. Session 6 adds a detached entry to that
// hold. Then session 5 asks for `a`, which nobody uses.
RC_GTEST_PROP(Machine, GrantsAnUnusedLockToAWaiterInACycle, ()) {
  assert_same_with_nesting({kNewSession,
                            kNewSession,
                            {5, 2, 1, 6, 3, 1},
                            kNewSession,
                            kNewSession,
                            kLaterSession,
                            {.who = 6},
                            kLaterSession,
                            {5, 2, 1, 6, 0, 0},
                            {7, 0, 1, 0, 3, 0},
                            {7, 2, 0, 1, 0, 0}});
}

// Session 2 has an entry in a hold whose slot of `a` is lent to session 4, and a slot in a later hold. It
// asks for `a` again.
RC_GTEST_PROP(Machine, LendsASlotFromAnyHoldOfASession, ()) {
  assert_same_with_nesting({kNewSession,
                            kLaterSession,
                            {11, 0, 0, 0, 3, 0},
                            kNewSession,
                            kNewSession,
                            kLaterSession,
                            {6, 4, 1, 0, 0, 0},
                            {5, 0, 0, 6, 3, 0},
                            {7, 4, 0, 0, 3, 0},
                            {5, 4, 0, 6, 3, 0}});
}

// Session 4 waits for `a` before session 2, although it has asked later. Session 3 replaces both.
RC_GTEST_PROP(Machine, ReplacesWaitersInTheOrderOfTheQueue, ()) {
  assert_same_with_nesting({kNewSession,
                            kNewSession,
                            kNewSession,
                            kNewSession,
                            {5, 6, 0, 6, 0, 1},
                            {7, 4, 0, 4, 3, 0},
                            {11, 0, 0, 3, 0, 0},
                            {7, 2, 0, 7, 1, 0}});
}

}  // namespace
}  // namespace lock

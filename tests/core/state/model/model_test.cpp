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

Limits limits_for_nesting() {
  Limits limits = tight_limits();
  limits.sessions = limits.entries_per_hold = limits.waiters_per_lock = 8;
  return limits;
}

// Most sessions run under another, and most requests are for the slots of two semaphores.
RC_GTEST_PROP(Machine, LendsSlotsToNestedCallersAsTheModelDoes, ()) {
  const Limits limits = limits_for_nesting();
  Story story;
  story.machine = Machine(limits);
  Model model(limits);
  auto nested = *steps();
  for (Step& step : nested) {
    step.name %= 2;
    step.manner = step.manner < 3 ? step.manner : 3;
    step.pause /= 5;
  }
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
  RC_CLASSIFY(lends_after_wait, "lent after waiting");
}

// Session 5 shows the token of the hold of `b`, and waits for `b`. Session 6 adds a detached entry to that
// hold. Then session 5 asks for `a`, which nobody uses.
TEST(Machine, GrantsAnUnusedLockToAWaiterInACycleAsTheModelDoes) {
  const Step open, open_later{.pause = 1}, open_under_first{.who = 6};
  const Step take_slot{5, 2, 1, 6, 3, 1}, wait{5, 2, 1, 6, 0, 0}, enter{7, 0, 1, 0, 3, 0}, ask{7, 2, 0, 1, 0, 0};
  Story story;
  story.machine = Machine(limits_for_nesting());
  Model model(limits_for_nesting());
  std::string of_machine, of_model;
  story.tell({open, open, take_slot, open, open, open_later, open_under_first, open_later, wait, enter, ask},
             [&](const Chapter& chapter) {
               of_machine = told(chapter.applied.answers);
               of_model = told(model.apply(chapter.stamp, chapter.commands).answers);
             });
  EXPECT_EQ(of_machine, " 0/0 session_opened 5/1 queued 6/1 granted 5/2 granted");
  EXPECT_EQ(of_model, of_machine);
}

}  // namespace
}  // namespace lock

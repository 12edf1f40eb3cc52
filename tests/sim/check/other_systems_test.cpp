// Compares the models for the histories of other systems with a search through all orders. Its objects share
// no code with the models. LOCKD_FUZZ_CASES sets the number of histories for each model.
#include <algorithm>
#include <cstdlib>
#include <gtest/gtest.h>
#include <map>
#include <set>

#include "core/base/random.hpp"
#include "sim/check/history/drawing.hpp"
#include "sim/check/linearizability.hpp"
#include "tests/sim/check/blame.hpp"

namespace check::other_systems {
namespace {

constexpr std::uint64_t kOwners = 3;

struct Reference {
  Model model;
  std::multiset<std::string> holders = {};
  Token highest_token = 0;
  Token token_of_hold = 0;
  std::int64_t sum = 0;
  std::set<std::string> elements = {};
  std::map<std::string, std::vector<Text>> lists = {};
  std::map<std::string, Value> registers = {{"x", "0"}, {"y", "0"}};

  // Each returns whether the operation is possible, and applies it.
  bool apply(const Operation& one, const std::string& owner) {
    if (outcome<Stood>(one) && model == Model::mutex) return true;
    if (outcome<NotGranted>(one) || outcome<Stood>(one)) {
      Operation granted = one;
      granted.ret = Done{};
      return !Reference(*this).apply(granted, owner);
    }
    if (const auto* its = get_if<MutexAcquire>(&one.op)) return acquire(one, *its, owner);
    if (holds_alternative<MutexRelease>(one.op)) return release(owner);
    if (const auto* add = get_if<Add>(&one.op)) {
      sum += std::stoi(add->value);
      elements.insert(add->value);
      return true;
    }
    const auto result = run(one.op);
    if (const auto* seen = outcome<Elements>(one))
      return std::ranges::is_permutation(seen->all, get<Elements>(result).all);
    return !one.ret || *one.ret == result;
  }

  bool acquire(const Operation& one, const MutexAcquire& request, const std::string& owner) {
    const bool may_reenter = model == Model::reentrant_mutex || model == Model::reentrant_fenced_mutex;
    const bool is_free = holders.size() < (model == Model::semaphore ? request.permits : 1);
    if (!is_free && !(may_reenter && holders.contains(owner))) return false;
    if (holders.empty()) token_of_hold = 0;
    holders.insert(owner);
    const auto* granted = outcome<Granted>(one);
    if (!granted || (model != Model::fenced_mutex && model != Model::reentrant_fenced_mutex)) return true;
    if (token_of_hold != 0) return granted->token == token_of_hold;
    token_of_hold = granted->token;
    return std::exchange(highest_token, granted->token) < granted->token;
  }

  bool release(const std::string& owner) {
    const auto holder = model == Model::mutex ? holders.begin() : holders.find(owner);
    if (holder == holders.end()) return false;
    holders.erase(holder);
    return true;
  }

  // Runs a read or a transaction.
  Ret run(const Op& op) {
    if (const auto* txn = get_if<ListTxn>(&op)) {
      ListsSeen seen;
      for (const auto& [key, appended] : txn->steps)
        appended ? lists[key].push_back(*appended) : seen.lists.push_back({lists[key]});
      return seen;
    }
    if (const auto* txn = get_if<Txn>(&op)) {
      auto steps = txn->ops;
      for (auto& step : steps) step.value = registers[step.key] = step.value.value_or(registers[step.key]);
      return Committed{steps};
    }
    if (model == Model::counter) return ValueSeen{std::to_string(sum)};
    return Elements{{elements.begin(), elements.end()}};
  }
};

Value owner_in(const Operation& one) {
  if (const auto* acquire = get_if<MutexAcquire>(&one.op)) return acquire->owner;
  return holds_alternative<MutexRelease>(one.op) ? get<MutexRelease>(one.op).owner : Value();
}

bool has_an_order(const History& rest, const Reference& object, bool has_names) {
  if (std::ranges::none_of(rest, [](const Operation& one) { return one.end.has_value(); })) return true;
  for (auto next = rest.begin(); next != rest.end(); ++next) {
    if (std::ranges::any_of(rest, [&](const Operation& one) { return one.end && *one.end < next->start; }))
      continue;
    History others(rest.begin(), next);
    others.insert(others.end(), next + 1, rest.end());
    // An unknown owner may also be one that the history never names.
    const auto named = has_names ? owner_in(*next) : Value(std::to_string(next->client));
    for (std::uint64_t owner = 0; owner <= (named ? 0 : kOwners); ++owner) {
      auto after = object;
      if (after.apply(*next, named ? std::string(*named) : std::to_string(owner)) &&
          has_an_order(others, after, has_names))
        return true;
    }
  }
  return false;
}

// Runs operations one after the other, widens their intervals, and sometimes lets the object forget one.
class Generator {
 public:
  Generator(base::Random& random, Model model) : random_(random), object_{model} {}

  History history() {
    History all;
    const auto size = 2 + random_.below(6);
    while (all.size() < size) {
      const auto before = object_;
      auto one = operation();
      const bool is_possible = object_.apply(one, std::to_string(one.client));
      if (!is_possible || one_in(4)) object_ = before;
      if (!is_possible && !one_in(8)) continue;
      if (auto* seen = get_if<ListsSeen>(&*one.ret); seen && one_in(8)) corrupt(*seen);
      if (auto* seen = get_if<Elements>(&*one.ret); seen && one_in(8)) corrupt(seen->all);
      // No two times are equal.
      const auto time = [&](std::int64_t shift) {
        return (std::ssize(all) * 4 + shift) * 64 + std::ssize(all) * 2 + (shift > 0 ? 1 : 0);
      };
      const auto late = one_in(10) ? random_.between(-12, 12) : 0;
      one.start = time(-random_.between(1, 8)) + late * 64;
      one.end = time(random_.between(1, 8)) + late * 64;
      if (one_in(6)) one.end = OptionalTime(), one.ret.reset();
      all.push_back(std::move(one));
    }
    return all;
  }

 private:
  bool one_in(std::uint64_t count) { return random_.below(count) == 0; }
  std::string key() { return one_in(2) ? "x" : "y"; }

  Operation operation() {
    Operation one{random_.below(kOwners), "", Read{}, 0, {}, Done{}};
    const auto model = object_.model;
    if (model >= Model::mutex) {
      const auto owner = has_names_ && !one_in(5) ? Value(std::to_string(one.client)) : Value();
      one.op = one_in(2) ? Op(MutexAcquire{owner, 2}) : MutexRelease{owner};
      if (holds_alternative<MutexAcquire>(one.op) && !one_in(4))
        one.ret = Granted{std::max<Token>(1, object_.highest_token + random_.below(3))};
      if (one_in(6))
        one.ret = holds_alternative<MutexAcquire>(one.op) ? Ret(NotGranted{}) : Ret(Stood{false});
    } else if (is_transactional(model) || one_in(2)) {
      if (is_transactional(model)) one.op = transaction();
      one.ret = Reference(object_).run(one.op);
    } else {
      one.op = Add{std::to_string(random_.between(lowest_, 3))};
    }
    return one;
  }

  Op transaction() {
    ListTxn lists;
    Txn registers;
    for (auto steps = 1 + random_.below(3); steps > 0; --steps) {
      const bool reads = one_in(2);
      const auto written = one_in(6) ? Value() : Value(std::to_string(random_.below(3)));
      lists.steps.push_back({key(), reads ? Value() : Value(std::to_string(++appended_))});
      registers.ops.push_back(reads ? MicroOp{MicroOp::What::read, key()}
                                    : MicroOp{MicroOp::What::write, key(), written});
    }
    return object_.model == Model::list_append ? Op(lists) : registers;
  }

  void corrupt(ListsSeen& seen) {
    if (!seen.lists.empty()) corrupt(seen.lists[random_.below(seen.lists.size())].all);
  }
  void corrupt(std::vector<Text>& list) {
    if (list.empty() || one_in(3)) return list.push_back(std::to_string(1 + random_.below(appended_ + 3)));
    std::swap(list.back(), list[random_.below(list.size())]);
    if (one_in(2)) list.pop_back();
  }

  base::Random& random_;
  Reference object_;
  bool has_names_ = one_in(3);
  std::int64_t lowest_ = one_in(2) ? 0 : -2;
  std::uint64_t appended_ = 0;
};

class OtherSystems : public testing::TestWithParam<Model> {};

TEST_P(OtherSystems, AgreeWithBruteForce) {
  const char* wanted = std::getenv("LOCKD_FUZZ_CASES");
  const std::uint64_t cases = wanted ? std::strtoull(wanted, nullptr, 10) : 5'000;
  const char* seed = std::getenv("LOCKD_FUZZ_SEED");
  base::Random random(seed ? std::strtoull(seed, nullptr, 10) : 1, name_of(GetParam()));
  std::uint64_t orderable = 0;
  for (std::uint64_t i = 0; i < cases; ++i) {
    const auto history = Generator(random, GetParam()).history();
    ASSERT_EQ(misfit(history, GetParam()), std::nullopt);
    const bool has_names = std::ranges::any_of(history, [](const Operation& one) { return !!owner_in(one); });
    const bool expected = has_an_order(history, {GetParam()}, has_names);
    const auto verdict = check(history, GetParam());
    const auto* violation = base::get_if<NotLinearizable>(&verdict);
    ASSERT_TRUE(expected ? base::holds_alternative<Linearizable>(verdict)
                         : violation && !violation->core.empty())
        << "case " << i << (violation ? ": " + violation->why : "") << "\n"
        << draw(history);
    orderable += expected ? 1 : 0;
  }
  // Neither answer may be rare.
  EXPECT_GT(orderable, cases / 10);
  EXPECT_LT(orderable, cases * 19 / 20);
}

TEST_P(OtherSystems, BlameTheFirstReplyAfterWhichNoOrderExists) {
  base::Random random(2, name_of(GetParam()));
  for (int i = 0; i < 1'000; ++i) {
    const auto history = Generator(random, GetParam()).history();
    const bool has_names = std::ranges::any_of(history, [](const Operation& one) { return !!owner_in(one); });
    const auto verdict = check(history, GetParam());
    const auto* found = base::get_if<NotLinearizable>(&verdict);
    if (!found) continue;
    ASSERT_TRUE(test::blames_first_wrong_reply(
        *found, history, [&](const History& known) { return has_an_order(known, {GetParam()}, has_names); }));
  }
}

INSTANTIATE_TEST_SUITE_P(Models, OtherSystems,
                         testing::Values(Model::multi_register, Model::list_append, Model::set,
                                         Model::counter, Model::mutex, Model::owner_mutex,
                                         Model::reentrant_mutex, Model::fenced_mutex,
                                         Model::reentrant_fenced_mutex, Model::semaphore),
                         [](const auto& model) {
                           std::string name = name_of(model.param);
                           std::ranges::replace(name, '-', '_');
                           return name;
                         });

}  // namespace
}  // namespace check::other_systems

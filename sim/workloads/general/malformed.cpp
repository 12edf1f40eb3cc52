#include "sim/workloads/general/malformed.hpp"

#include "core/wire/archive.hpp"
#include "sim/client/history_recorder.hpp"

namespace sim::general {

namespace {

std::string bad_name(RandomStream& random) {
  const std::string names[] = {"",
                               "-a",
                               "/a",
                               "a/",
                               "a//b",
                               "a b",
                               "a,b",
                               "a\n",
                               "\xff",
                               "a*:",
                               std::string(lock::Limits{}.name_bytes + 1, 'a'),
                               lock::scoped("a")};
  return names[random.below(std::size(names))];
}

std::string overlong_text() {
  return std::string(lock::widest_limits({}).text_bytes + 1, 't');
}

// The longest duration is the longest that the wire format has.
lock::Millis bad_duration(RandomStream& random) {
  return lock::Millis(random.chance(500'000) ? wire::kMillisMax : 0);
}

lock::Labels bad_labels(RandomStream& random) {
  constexpr lock::Tuning kWidest;
  lock::Labels many;
  while (many.size() <= kWidest.labels) many.emplace("k" + std::to_string(many.size()), "");
  const std::string overlong(kWidest.label_bytes + 1, 'a');
  const lock::Labels all[] = {{{"", "a"}},      {{"a=b", ""}},     {{"a", "\n"}},
                              {{overlong, ""}}, {{"a", overlong}}, many};
  return all[random.below(std::size(all))];
}

// These return false if the request has no field besides its name that can be invalid.
bool spoil_field(auto&, RandomStream&) {
  return false;
}

bool spoil_field(lock::Acquire& request, RandomStream& random) {
  auto& locks = request.locks;
  for (auto& wanted : locks) wanted.name += History::kUnmodeledSuffix;
  const auto which = random.below(10);
  if (request.members && random.chance(300'000)) return request.members->labels = bad_labels(random), true;
  if (which == 0) locks.clear();
  if (which == 1) locks.push_back(lock::Wanted(locks.front()));
  if (which == 2) locks.back().name = bad_name(random);
  if (which == 3) locks.back().mode = lock::Counted{0};
  if (which == 4) request.any = request.members ? 0 : static_cast<std::uint32_t>(locks.size());
  if (which == 5) request.note = overlong_text();
  if (which == 6) request.detached = bad_duration(random);
  if (which == 7) request.max_hold = bad_duration(random);
  if (which == 8) request.lock_delay = lock::Millis(wire::kMillisMax);
  while (which == 9 && locks.size() <= lock::widest_limits({}).names_per_pool)
    locks.push_back({"n" + std::to_string(locks.size())});
  return true;
}

bool spoil_field(lock::ChangePool& request, RandomStream& random) {
  const auto which = random.below(7);
  if (which == 0) request.pool = bad_name(random);
  if (which == 1) request.members.clear();
  if (which == 2) request.members.push_back(bad_name(random));
  if (which == 3) request.members.resize(lock::widest_limits({}).names_per_pool + 1, request.members.front());
  if (which == 4) request.labels = bad_labels(random);
  if (which == 5) request.note = overlong_text();
  if (which == 6) request = {request.pool, lock::PoolAction::drain, request.members};
  return true;
}

bool spoil_field(lock::ReportRun& request, RandomStream&) {
  request.period.ends = request.period.begins;
  return true;
}

bool spoil_field(lock::Renew& request, RandomStream& random) {
  request.ttl = bad_duration(random);
  return true;
}

bool spoil_field(lock::Break& request, RandomStream& random) {
  request.reason = random.chance(500'000) ? overlong_text() : "";
  return true;
}

bool spoil_field(lock::SetStatus& request, RandomStream& random) {
  const std::string states[] = {"", "Not a state", overlong_text()};
  const auto which = random.below(std::size(states) + 1);
  if (which < std::size(states)) request.state = states[which];
  if (which == std::size(states)) request.ttl = bad_duration(random);
  return true;
}

bool spoil_field(lock::Once& request, RandomStream& random) {
  const auto which = random.below(10);
  if (which == 9) request.retry_delay = lock::widest_limits({}).lock_delay_max + lock::Millis(1);
  if (which == 7) request.claim = lock::PeriodClaim{{{2, 1}}};
  if (which == 8) request.max_hold = bad_duration(random);
  if (which == 0) request.keep = bad_duration(random);
  if (which == 1) request.attempts = 0;
  if (which == 2) request.attempts = lock::widest_limits({}).attempts_max + 1;
  if (which == 3) request.input = overlong_text();
  if (which == 4) request.note = overlong_text();
  if (which == 5) request.period = lock::Period{1, 1, 1, "empty"};
  if (which == 6) request.period = lock::Period{1, 2, 2, overlong_text()};
  return true;
}

}  // namespace

// The history omits the request by its name, because the outcome may stay unknown and no model gives it a
// meaning.
bool spoil(client::Question& request, RandomStream& random) {
  const auto spoil_one = [&]<class T>(T& one) {
    if constexpr (std::is_same_v<T, lock::Leave>) {
      one = {lock::Sequence(), bad_name(random)};
      return false;
    } else if constexpr (requires { one.name; }) {
      one.name += History::kUnmodeledSuffix;
      if constexpr (requires { one.token; }) {
        if (random.chance(200'000)) return one.token = lock::Token(), false;
      }
      if (random.chance(600'000) && spoil_field(one, random)) return true;
      one.name = bad_name(random);
      return true;
    } else {
      return spoil_field(one, random);
    }
  };
  if (auto* operation = base::get_if<lock::Operation>(&request)) return base::visit(spoil_one, *operation);
  auto& query = base::get<lock::Query>(request);
  return base::visit(spoil_one, query) && base::holds_alternative<lock::WaitStatus>(query);
}

}  // namespace sim::general

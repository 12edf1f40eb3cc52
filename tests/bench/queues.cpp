// What requests that stand in line cost the state machine, for some and for ten times as many: where the cost
// of one grows with their number, somebody walks a queue for each.
#include <cstdio>
#include <functional>
#include <vector>

#include "core/node/reads/watch.hpp"
#include "core/state/machine.hpp"
#include "tests/bench/core_bench.hpp"

namespace bench {
namespace {

using lock::Acquire;
using lock::Sequence;
using lock::SessionId;

class Crowd {
 public:
  explicit Crowd(std::size_t size) {
    for (std::size_t i = 0; i <= size; ++i) sessions_.push_back(open());
  }

  // The first of them holds, the others are the crowd.
  SessionId holder() const { return sessions_.front(); }
  std::size_t size() const { return sessions_.size() - 1; }
  SessionId at(std::size_t i) const { return sessions_[i + 1]; }

  void ask(SessionId session, std::uint64_t sequence, lock::Operation operation) {
    machine_.apply(now_, {lock::Sequenced{session, Sequence(sequence), Sequence(0), std::move(operation)}});
  }
  void all_ask(std::uint64_t sequence, const std::function<lock::Operation(std::size_t)>& operation) {
    for (std::size_t i = 0; i < size(); ++i) ask(at(i), sequence, operation(i));
  }
  void pass(lock::Millis time) { machine_.apply(now_ = now_ + time, {}); }

 private:
  SessionId open() {
    const auto applied = machine_.apply(now_, {lock::OpenSession{lock::Millis(60'000), "client"}});
    return base::get<lock::SessionOpened>(applied.answers.front().reply).session;
  }

  lock::Machine machine_;
  lock::LogTime now_{1'000};
  std::vector<SessionId> sessions_;
};

Acquire want(std::vector<lock::Wanted> locks) {
  Acquire acquire;
  acquire.locks = std::move(locks);
  return acquire;
}

std::string name_of(std::size_t i) {
  return "n" + std::to_string(i);
}

double timed(const std::function<void()>& work) {
  const auto begin = thread_ns();
  work();
  return static_cast<double>(thread_ns() - begin);
}

double wait_in_line(std::size_t size) {
  Crowd crowd(size);
  crowd.ask(crowd.holder(), 1, want({{"x"}}));
  return timed([&] { crowd.all_ask(1, [](std::size_t) { return want({{"x"}}); }); });
}

// Of two names one is free for each of them.
double give_up_together(std::size_t size) {
  Crowd crowd(size);
  crowd.ask(crowd.holder(), 1, want({{"y"}}));
  crowd.all_ask(1, [](std::size_t) { return want({{"x", lock::Shared{}}, {"y"}}); });
  return timed([&] { crowd.all_ask(2, [](std::size_t) { return lock::Cancel{Sequence(1)}; }); });
}

double expire_together(std::size_t size) {
  Crowd crowd(size);
  crowd.ask(crowd.holder(), 1, want({{"x"}}));
  crowd.all_ask(1, [](std::size_t) { return want({{"x"}}); });
  return timed([&] { crowd.pass(lock::Millis(60'000)); });
}

double get_in_together(std::size_t size) {
  Crowd crowd(size);
  crowd.ask(crowd.holder(), 1, want({{"x"}}));
  crowd.all_ask(1, [](std::size_t) { return want({{"x", lock::Shared{}}}); });
  return timed([&] { crowd.ask(crowd.holder(), 2, lock::Leave{Sequence(1)}); });
}

// Each takes the place of the one before.
double supersede(std::size_t size) {
  Crowd crowd(size);
  crowd.ask(crowd.holder(), 1, want({{"x"}}));
  return timed([&] {
    crowd.all_ask(1, [](std::size_t) {
      auto newest = want({{"x"}});
      newest.queueing = lock::Newest{};
      return newest;
    });
  });
}

// Each holds a name and waits for the one before: the search for a circle goes all the way.
double wait_in_a_chain(std::size_t size) {
  Crowd crowd(size);
  crowd.ask(crowd.holder(), 1, want({{name_of(0)}}));
  crowd.all_ask(1, [](std::size_t i) { return want({{name_of(i + 1)}}); });
  return timed([&] { crowd.all_ask(2, [](std::size_t i) { return want({{name_of(i)}}); }); });
}

double change_watched_names(std::size_t size) {
  node::Watches watches;
  watches.begin(1);
  std::vector<lock::Event> events;
  for (std::size_t i = 0; i < size; ++i) {
    watches.stand(node::Ticket(i + 1), {name_of(i), std::nullopt});
    events.push_back(lock::LockGranted{name_of(i), lock::Token(i + 1), SessionId(1), base::Bytes("who"), 0});
  }
  return timed([&] {
    watches.happened(2, events);
    watches.tell();
  });
}

}  // namespace

void queues(std::size_t size) {
  const std::pair<const char*, double (*)(std::size_t)> stories[] = {
      {"wait in line for one name", wait_in_line},
      {"give up together, of two names", give_up_together},
      {"expire together in line", expire_together},
      {"get in together", get_in_together},
      {"take the newest one's place", supersede},
      {"wait for one another in a chain", wait_in_a_chain},
      {"have their watched name changed", change_watched_names},
  };
  std::printf("%-34s %8zu %8zu   ns each, and the second by the first\n", "requests that", size, 10 * size);
  for (const auto& [what, story] : stories) {
    // The first run gets its memory from the system, which is dearer than all else.
    story(10 * size);
    const auto some = story(size) / static_cast<double>(size);
    const auto many = story(10 * size) / static_cast<double>(10 * size);
    std::printf("%-34s %8.0f %8.0f   %.1f\n", what, some, many, many / some);
  }
}

}  // namespace bench

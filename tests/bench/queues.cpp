// Measures what queued requests cost the state machine, for N and for 10 N of them. If the cost per request
// grows with their number, some code scans a queue for each request.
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

class Waiters {
 public:
  explicit Waiters(std::size_t size) {
    for (std::size_t i = 0; i <= size; ++i) sessions_.push_back(open());
  }

  // The first session holds the lock, and the others wait.
  SessionId holder() const { return sessions_.front(); }
  std::size_t size() const { return sessions_.size() - 1; }
  SessionId at(std::size_t i) const { return sessions_[i + 1]; }

  void send(SessionId session, std::uint64_t sequence, lock::Operation operation) {
    machine_.apply(now_, {lock::Sequenced{session, Sequence(sequence), Sequence(0), std::move(operation)}});
  }
  void send_all(std::uint64_t sequence, const std::function<lock::Operation(std::size_t)>& operation) {
    for (std::size_t i = 0; i < size(); ++i) send(at(i), sequence, operation(i));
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

double wait_in_queue(std::size_t size) {
  Waiters waiters(size);
  waiters.send(waiters.holder(), 1, want({{"x"}}));
  return timed([&] { waiters.send_all(1, [](std::size_t) { return want({{"x"}}); }); });
}

// Each request is for two names, one of which is free.
double give_up_together(std::size_t size) {
  Waiters waiters(size);
  waiters.send(waiters.holder(), 1, want({{"y"}}));
  waiters.send_all(1, [](std::size_t) { return want({{"x", lock::Shared{}}, {"y"}}); });
  return timed([&] { waiters.send_all(2, [](std::size_t) { return lock::Cancel{Sequence(1)}; }); });
}

double expire_together(std::size_t size) {
  Waiters waiters(size);
  waiters.send(waiters.holder(), 1, want({{"x"}}));
  waiters.send_all(1, [](std::size_t) { return want({{"x"}}); });
  return timed([&] { waiters.pass(lock::Millis(60'000)); });
}

double get_in_together(std::size_t size) {
  Waiters waiters(size);
  waiters.send(waiters.holder(), 1, want({{"x"}}));
  waiters.send_all(1, [](std::size_t) { return want({{"x", lock::Shared{}}}); });
  return timed([&] { waiters.send(waiters.holder(), 2, lock::Leave{Sequence(1)}); });
}

// Each request supersedes the previous one.
double supersede(std::size_t size) {
  Waiters waiters(size);
  waiters.send(waiters.holder(), 1, want({{"x"}}));
  return timed([&] {
    waiters.send_all(1, [](std::size_t) {
      auto newest = want({{"x"}});
      newest.queueing = lock::Newest{};
      return newest;
    });
  });
}

// Each session holds a name and waits for the previous one, so deadlock detection walks the whole chain.
double wait_in_a_chain(std::size_t size) {
  Waiters waiters(size);
  waiters.send(waiters.holder(), 1, want({{name_of(0)}}));
  waiters.send_all(1, [](std::size_t i) { return want({{name_of(i + 1)}}); });
  return timed([&] { waiters.send_all(2, [](std::size_t i) { return want({{name_of(i)}}); }); });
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
  const std::pair<const char*, double (*)(std::size_t)> scenarios[] = {
      {"wait in line for one name", wait_in_queue},
      {"give up together, of two names", give_up_together},
      {"expire together in line", expire_together},
      {"get in together", get_in_together},
      {"take the newest one's place", supersede},
      {"wait for one another in a chain", wait_in_a_chain},
      {"have their watched name changed", change_watched_names},
  };
  std::printf("%-34s %8zu %8zu   ns each, and the second by the first\n", "requests that", size, 10 * size);
  for (const auto& [what, scenario] : scenarios) {
    // The first run is a warm-up: getting memory from the system costs more than everything else.
    scenario(10 * size);
    const auto some = scenario(size) / static_cast<double>(size);
    const auto many = scenario(10 * size) / static_cast<double>(10 * size);
    std::printf("%-34s %8.0f %8.0f   %.1f\n", what, some, many, many / some);
  }
}

}  // namespace bench

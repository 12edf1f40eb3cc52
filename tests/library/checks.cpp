// Checks the guarantees of lockd::client against the cluster of LOCKD_ENDPOINTS. Lines on standard output
// instruct build.sh to break a lock or to stop the server.
#include <atomic>
#include <cstdlib>
#include <future>
#include <iostream>
#include <latch>
#include <lockd/client.hpp>
#include <stdexcept>
#include <sys/wait.h>
#include <thread>
#include <unistd.h>
#include <vector>

static_assert(LOCKD_VERSION_NUMBER >= 300);

namespace {

using namespace std::chrono_literals;
using Reason = lockd::NotAcquired::Reason;

void check(bool holds, const std::string& what) {
  std::cerr << (holds ? "ok      " : "FAILED  ") << what << std::endl;
  if (!holds) std::exit(1);
}

void check_none(const lockd::Outcome& outcome, Reason reason, const std::string& text,
                const std::string& what) {
  const auto* none = std::get_if<lockd::NotAcquired>(&outcome);
  check(none && none->reason == reason && none->message.find(text) != std::string::npos,
        what + ": " + (none ? none->message : "something else"));
}

lockd::Lock held(lockd::Outcome outcome) {
  check(std::holds_alternative<lockd::Lock>(outcome), "a lock");
  return std::get<lockd::Lock>(std::move(outcome));
}

// Receives the report that a lock was lost.
struct Watched {
  std::promise<std::string> lost = {};
  lockd::LockOptions options() {
    return {.wait = 10s, .on_lost = [this](const std::string& why) { lost.set_value(why); }};
  }
};

void check_options() {
  const auto refused = [](const lockd::ClientOptions& options, const std::string& text) {
    try {
      const lockd::Client client(options);
    } catch (const std::invalid_argument& error) {
      const std::string line = error.what();
      return check(line.find(text) != std::string::npos && line.find('\n') == std::string::npos, line);
    }
    check(false, "options are refused: " + text);
  };
  refused({.endpoints = "nowhere:0"}, "nowhere:0");
  refused({.authorities = "/no/such/file"}, "/no/such/file");
  refused({.endpoints = "lockd_" + std::string(43, 'K')}, "'[hidden]'");
  refused({.lease = 1ms}, "lease");
  refused({.ns = "a b"}, "ns: ");
}

void check_scopes() {
  lockd::Client one({.purpose = "one"}), other({.purpose = "other"});
  std::uint64_t first = 0;
  std::promise<lockd::Outcome> later;
  {
    const auto lock = held(one.acquire("scope"));
    first = lock.token();
    check(first > 0 && lock.left() > 5s, "it has a token and time left");
    check_none(other.acquire("scope", {.wait = 0ms}), Reason::held, "one", "another client doesn't get it");
    check_none(other.acquire("scope", {.wait = 200ms}), Reason::held, "one", "nor within a time");
    check_none(one.acquire("scope"), Reason::refused, "this thread already holds",
               "a thread holds a name once");
    other.acquire("scope", {}, [&](lockd::Outcome outcome) { later.set_value(std::move(outcome)); });
  }
  auto lock = held(later.get_future().get());
  check(lock.token() > first, "the waiting client is next, with a higher token");
  check(lock.release() && !lock.release(), "it is released once");
  const auto shared = held(one.acquire("scope", {.shared = true}));
  held(other.acquire("scope", {.shared = true}));
  check_none(one.acquire("no name"), Reason::refused, "no name", "a name is refused");
  lockd::Refusal refusal;
  check_none(one.acquire("no name", {}, refusal), Reason::refused, "no name", "a bad name is refused");
  check(refusal.code == "name_has_space" && refusal.kind == "invalid", "the refusal has a code");
  lockd::Client greedy({.lease = 48h});
  check_none(greedy.acquire("lease", {}, refusal), Reason::refused, "lease", "the servers refuse a lease");
  check(refusal.code == "bad_session_ttl" && !refusal.is_temporary, "their refusal has a code");
  held(one.acquire("granted", {}, refusal));
  check(refusal.code.empty(), "a grant has no code");
}

std::future<lockd::Outcome> request(lockd::Client& client, const std::string& name,
                                    lockd::LockOptions options = {}) {
  const auto outcome = std::make_shared<std::promise<lockd::Outcome>>();
  client.acquire(name, std::move(options),
                 [outcome](lockd::Outcome its) { outcome->set_value(std::move(its)); });
  return outcome->get_future();
}

void check_threads() {
  lockd::Client client;
  std::atomic<int> inside = 0, in_turn = 0;
  std::atomic<std::uint64_t> last_token = 0;
  std::vector<std::jthread> threads(8);
  for (auto& thread : threads) {
    thread = std::jthread([&] {
      for (int i = 0; i < 20; ++i) {
        const auto outcome = client.acquire("turns");
        const auto* lock = std::get_if<lockd::Lock>(&outcome);
        if (++inside == 1 && lock != nullptr && last_token.exchange(lock->token()) < lock->token()) ++in_turn;
        --inside;
      }
    });
  }
  threads.clear();
  check(in_turn == 160, "threads take turns, with rising tokens");
}

void check_waiting_for_a_turn() {
  auto client = std::make_unique<lockd::Client>();
  auto lock = held(client->acquire("turn"));
  for (const auto wait : {0ms, 100ms})
    check_none(request(*client, "turn", {.wait = wait}).get(), Reason::held, "this client", "a wait ends");
  std::stop_source source;
  auto canceled = request(*client, "turn", {.stop = source.get_token()});
  auto second = request(*client, "turn", {.wait = 1h}), third = request(*client, "turn");
  source.request_stop();
  check_none(canceled.get(), Reason::held, "canceled", "a wait for a turn is canceled");
  lock.release();
  lock = held(second.get());
  client.reset();
  check_none(third.get(), Reason::refused, "closed", "the end of the client ends the wait");
}

void check_a_deadlock_of_threads() {
  lockd::Client client;
  std::latch both_hold(2);
  const auto is_deadlocked = [&](const char* own, const char* other) {
    const auto lock = held(client.acquire(own));
    both_hold.arrive_and_wait();
    const auto outcome = client.acquire(other);
    const auto* none = std::get_if<lockd::NotAcquired>(&outcome);
    return none != nullptr && none->reason == Reason::deadlock;
  };
  auto one = std::async(std::launch::async, is_deadlocked, "left", "right");
  const bool other = is_deadlocked("right", "left");
  check(one.get() != other, "one of two deadlocked threads is refused");
}

void check_namespaces() {
  lockd::Client plain;
  ::setenv("LOCKD_NS", "team", 1);
  lockd::Client inherits, overrides({.ns = "other/"}), opts_out({.ns = ""});
  ::unsetenv("LOCKD_NS");
  const auto first = held(inherits.acquire("x")), second = held(overrides.acquire("x")),
             third = held(opts_out.acquire("x", {.wait = 0ms}));
  for (const char* name : {"team/x", "other/x", "x"})
    check_none(plain.acquire(name, {.wait = 0ms}), Reason::held, name, "a namespace is a prefix");
}

void check_extreme_durations() {
  constexpr auto kLongest = std::chrono::milliseconds::max();
  lockd::Client one, other, greedy({.lease = kLongest});
  check_none(greedy.acquire("long"), Reason::refused, "TTL", "the longest lease is refused");
  auto lock = held(one.acquire("long"));
  std::promise<lockd::Outcome> later;
  other.acquire("long", {.wait = kLongest},
                [&](lockd::Outcome outcome) { later.set_value(std::move(outcome)); });
  check_none(lockd::Client().acquire("long", {.wait = 300ms}), Reason::held, "held by", "time passes");
  check_none(lockd::Client().acquire("long", {.wait = std::chrono::milliseconds::min()}), Reason::held,
             "held for", "a negative wait does not wait");
  lock.release();
  held(later.get_future().get());
}

void check_cancellation() {
  lockd::Client one, other;
  auto lock = held(one.acquire("canceled"));
  std::stop_source source;
  std::promise<lockd::Outcome> later;
  other.acquire("canceled", {.stop = source.get_token()},
                [&](lockd::Outcome outcome) { later.set_value(std::move(outcome)); });
  check_none(other.acquire("canceled"), Reason::refused, "has requested", "the request is pending");
  source.request_stop();
  check_none(later.get_future().get(), Reason::held, "canceled", "a wait is canceled");
  check(lock.release(), "the holder releases");
  check_none(other.acquire("canceled", {.stop = source.get_token()}), Reason::held, "canceled",
             "an earlier stop request counts");
  held(one.acquire("canceled", {.wait = 0ms}));
}

void check_fork() {
  auto client = std::make_unique<lockd::Client>();
  std::optional lock = held(client->acquire("forked"));
  if (::fork() == 0) {
    ::alarm(20);
    const bool is_inert = lock->left() == 0ms && !lock->release() && client->acquire("child").index() == 1;
    lock.reset();
    client.reset();
    ::_exit(is_inert ? 0 : 1);
  }
  int status = 1;
  ::wait(&status);
  check(status == 0, "a child has no lock, and cannot use the client");
  check_none(lockd::Client().acquire("forked", {.wait = 300ms}), Reason::held, "held by",
             "the parent keeps it");
  check(lock->release(), "the parent releases it");
}

// exit() destroys a static client, but not the locks on the stack.
void check_exit() {
  if (::fork() == 0) {
    static lockd::Client client;
    const auto lock = held(client.acquire("exit", {.on_lost = [](const std::string&) { std::_Exit(1); }}));
    check(lock.token() > 0, "the child has a lock");
    std::exit(0);
  }
  int status = 1;
  ::wait(&status);
  check(status == 0, "exit() does not call on_lost");
  held(lockd::Client().acquire("exit", {.wait = 0ms}));
}

void check_exit_in_a_callback() {
  if (::fork() == 0) {
    ::alarm(20);
    static lockd::Client client;
    client.acquire("exit-in-callback", {}, [](const lockd::Outcome&) { std::exit(3); });
    for (;;) ::pause();
  }
  int status = 0;
  ::wait(&status);
  check(WIFEXITED(status) && WEXITSTATUS(status) == 3, "a callback may call exit()");
}

// A static object that is destroyed before its client still learns of a loss.
void check_a_loss_during_exit() {
  if (::fork() == 0) {
    ::alarm(20);
    static lockd::Client client({.lease = 9s});
    static struct LastWork {
      Watched watched;
      std::optional<lockd::Lock> lock;
      ~LastWork() {
        std::cout << "break " << lock->token() << std::endl;
        watched.lost.get_future().wait();
      }
    } work;
    work.lock = held(client.acquire("broken", work.watched.options()));
    std::exit(0);
  }
  int status = 1;
  ::wait(&status);
  check(status == 0, "a loss is reported after exit() has begun");
}

void check_a_destroyed_client() {
  lockd::Client other;
  auto client = std::make_unique<lockd::Client>();
  bool was_still_held = false;
  const auto on_lost = [&](const std::string&) {
    was_still_held = other.acquire("outlived", {.wait = 0ms}).index() == 1;
  };
  const auto lock = held(client->acquire("outlived", {.on_lost = on_lost}));
  client.reset();
  check(was_still_held && lock.left() == 0ms,
        "a lock that outlives its client is reported before it is released");
}

void check_a_broken_lock() {
  lockd::Client client({.lease = 9s});
  Watched watched;
  auto lock = held(client.acquire("broken", watched.options()));
  std::cout << "break " << lock.token() << std::endl;
  const auto why = watched.lost.get_future().get();
  check(why.find("tested") != std::string::npos, "it reports the reason for the break: " + why);
  check(lock.left() == 0ms, "it is lost");
  const auto again = held(client.acquire("broken", {.wait = 30s}));
  check(again.token() > lock.token() && !lock.release(), "a lost lock can be acquired again");
  check_none(lockd::Client().acquire("broken", {.wait = 0ms}), Reason::held, "held for",
             "the new lock stays held");
}

void check_the_turn_after_a_loss() {
  lockd::Client client({.lease = 9s});
  Watched watched;
  const auto lock = held(client.acquire("broken", watched.options()));
  const auto start = std::chrono::steady_clock::now();
  const auto safe_until = start + lock.left();
  auto next = request(client, "broken");
  std::cout << "break " << lock.token() << std::endl;
  watched.lost.get_future().wait();
  check(held(next.get()).token() > lock.token() && std::chrono::steady_clock::now() > safe_until,
        "the next caller gets a lost lock when its lease has ended");
}

void check_a_standby() {
  constexpr int kLocks = 5'000;
  lockd::Client active, standby;
  auto leading = held(active.acquire("leader"));
  std::promise<lockd::Outcome> succession;
  standby.acquire("leader", {}, [&](lockd::Outcome outcome) { succession.set_value(std::move(outcome)); });
  std::atomic<int> granted = 0;
  for (int i = 0; i < kLocks; ++i) {
    standby.acquire("order-" + std::to_string(i), {},
                    [&](const lockd::Outcome& outcome) { granted += outcome.index() == 0 ? 1 : 0; });
  }
  held(standby.acquire("last-order")).release();
  check(granted == kLocks, "a client that waits for one lock can use others");
  leading.release();
  held(succession.get_future().get());
}

void check_a_lost_cluster() {
  lockd::Client client({.lease = 9s});
  Watched watched;
  const auto lock = held(client.acquire("lost", watched.options()));
  const auto unwatched = held(client.acquire("lost-later"));
  std::cout << "end" << std::endl;
  const auto why = watched.lost.get_future().get();
  check(lock.left() == 0ms, "without a server it is lost: " + why);
  check(unwatched.left() > 0ms, "that is reported while the session has lease left");
  check_none(client.acquire("lost-too"), Reason::no_answer, "no server replied",
             "an acquire does not wait forever");
}

}  // namespace

int main() {
  check_options();
  check_scopes();
  check_threads();
  check_waiting_for_a_turn();
  check_a_deadlock_of_threads();
  check_namespaces();
  check_extreme_durations();
  check_cancellation();
  check_fork();
  check_exit();
  check_exit_in_a_callback();
  check_a_loss_during_exit();
  check_a_destroyed_client();
  check_the_turn_after_a_loss();
  check_a_standby();
  check_a_broken_lock();
  check_a_lost_cluster();
}

// Checks the guarantees of lockd::client against the cluster of LOCKD_ENDPOINTS. Lines on standard output
// instruct build.sh to break a lock or to stop the server.
#include <atomic>
#include <cstdlib>
#include <future>
#include <iostream>
#include <lockd/client.hpp>
#include <stdexcept>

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
    check_none(one.acquire("scope"), Reason::refused, "this client already holds",
               "a client holds a name once");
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

void check_a_broken_lock() {
  lockd::Client client({.lease = 2s});
  Watched watched;
  auto lock = held(client.acquire("broken", watched.options()));
  std::cout << "break " << lock.token() << std::endl;
  const auto why = watched.lost.get_future().get();
  check(why.find("tested") != std::string::npos, "it reports the reason for the break: " + why);
  check(lock.left() == 0ms && !lock.release(), "it is lost");
}

void check_a_lost_cluster() {
  lockd::Client client({.lease = 1s});
  Watched watched;
  const auto lock = held(client.acquire("lost", watched.options()));
  std::cout << "end" << std::endl;
  const auto why = watched.lost.get_future().get();
  check(lock.left() == 0ms, "without a server it is lost: " + why);
  check_none(client.acquire("lost-too"), Reason::no_answer, "no server replied",
             "an acquire does not wait forever");
}

}  // namespace

int main() {
  check_options();
  check_scopes();
  check_a_broken_lock();
  check_a_lost_cluster();
}

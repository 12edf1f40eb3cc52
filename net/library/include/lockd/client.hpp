// Locks of a lockd cluster, for C++ programs. docs/library.md is the manual.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <stop_token>
#include <string>
#include <variant>

// The version of this header.
#define LOCKD_VERSION_MAJOR 0
#define LOCKD_VERSION_MINOR 8
#define LOCKD_VERSION_PATCH 0
#define LOCKD_VERSION_NUMBER (LOCKD_VERSION_MAJOR * 10000 + LOCKD_VERSION_MINOR * 100 + LOCKD_VERSION_PATCH)

namespace lockd {

class ClientThread;
struct Hold;

// The namespace is part of the library's symbols, and stands for the layout of these two structs.
inline namespace options_v2 {

// These options locate the cluster and authenticate this program. An empty option is taken from
// LOCKD_ENDPOINTS or lockctl's other variables, and certificates also from ~/.config/lockd. The library does
// not read lockctl.toml.
struct ClientOptions {
  std::string endpoints = {};        // HOST[:PORT],... or unix:/PATH; the default port is 7101
  std::string certificate = {};      // a PEM file or PEM text: this program's certificate
  std::string key = {};              // a PEM file or PEM text: its private key
  std::string authorities = {};      // a PEM file or PEM text: the CA of the servers; `none` turns TLS off
  std::string access_key_file = {};  // this program's identity if it has no certificate
  std::string purpose = {};          // shown after the holder's host and process
  // Other clients get the locks this long after this process has died or lost the cluster.
  std::chrono::milliseconds lease{15'000};
  // Every lock name gets the prefix `ns/`, as with `lockctl --ns`. nullopt takes it from LOCKD_NS, and ""
  // means none.
  std::optional<std::string> ns = {};
};

struct LockOptions {
  // This limits the wait for the lock. 0 or less does not wait, and nullopt waits without a limit.
  std::optional<std::chrono::milliseconds> wait = {};
  bool shared = false;  // Other clients may hold the lock shared at the same time.
  // The client's thread calls this at most once: when the lock has ended before its release, or is about to
  // because it cannot be renewed. `why` is one human-readable line. It should stop the work that the lock
  // protects. ~Lock waits for a running call, so it must not wait for a thread that may destroy the Lock, nor
  // for a mutex that such a thread holds.
  std::function<void(const std::string& why)> on_lost = {};
  // A stop request ends the wait with NotAcquired. It has no effect on a lock that has been acquired.
  std::stop_token stop = {};
};

}  // namespace options_v2

// A lock that is held until the end of its scope, or of its client. Any threads may call token() and left()
// at the same time; the other members need exclusive access. In a forked child the lock counts as lost, and
// no member affects the parent.
class Lock {
 public:
  Lock(Lock&&) noexcept = default;
  Lock& operator=(Lock&& other) noexcept;
  // Waits for a running `on_lost`, and releases the lock without waiting for the reply.
  ~Lock();

  // The token rises with every grant. The protected resource can refuse a token that is lower than one it has
  // seen.
  std::uint64_t token() const;
  // Returns how long no other client can get the lock, even if every renewal fails from now on. Returns 0 if
  // the lock is lost.
  std::chrono::milliseconds left() const;
  // Releases the lock and waits until other clients can acquire it. That takes a moment, or the rest of the
  // lease if no server replies. Returns false if the lock was already lost. A callback must not call this.
  bool release();

 private:
  friend class ClientThread;
  explicit Lock(std::shared_ptr<Hold> hold) : hold_(std::move(hold)) {}

  std::shared_ptr<Hold> hold_;  // null after a move or a release
};

// The lock was certainly not acquired.
struct NotAcquired {
  enum class Reason {
    held,       // Another client or thread holds the lock.
    refused,    // An access rule or a limit forbids it, or this thread already holds the lock.
    deadlock,   // The holder waits, directly or not, for a lock that this client holds.
    no_answer,  // No server with a majority replied in time.
  };
  Reason reason;
  std::string message;  // one human-readable line
};
// The connection to the cluster was lost during the request. If the lock was granted, it is released or ends
// with its lease.
struct OutcomeUnknown {
  std::string message;
};
using Outcome = std::variant<Lock, NotAcquired, OutcomeUnknown>;

// Why a request was refused, for programs. docs/reference/errors.md lists the codes and their kinds.
struct Refusal {
  std::string code;           // such as `quota_locks`; empty if there was no refusal with a code
  std::string kind;           // such as `quota`
  bool is_temporary = false;  // The same request may succeed later.
};

// A Client is one holder of locks, with its own thread and connection. Any threads may call acquire() at
// the same time, but not during the destructor. Calls for the same name take turns, even shared ones. In a
// forked child, acquire() is refused and the destructor does nothing.
class Client {
 public:
  // The client sends nothing before the first acquire. Throws std::invalid_argument, with one human-readable
  // line, if the options are invalid.
  explicit Client(const ClientOptions& options = {});
  // Ends all requests, calls `on_lost` of each remaining lock, and then releases the locks. This takes up to
  // three seconds if no server replies. A callback must not destroy the client.
  ~Client();
  Client(const Client&) = delete;
  Client& operator=(const Client&) = delete;

  // Waits for the outcome. A callback must not call this. It is refused if this thread holds or has requested
  // the name. If this thread has lost a lock of the name, that one is released first.
  [[nodiscard]] Outcome acquire(const std::string& name, LockOptions options = {});
  // Calls `done` once, on the client's thread. The callback must neither block nor throw.
  void acquire(const std::string& name, LockOptions options, std::function<void(Outcome)> done);
  // These two also set `refusal`, which must live until the outcome is delivered.
  [[nodiscard]] Outcome acquire(const std::string& name, LockOptions options, Refusal& refusal);
  void acquire(const std::string& name, LockOptions options, Refusal& refusal,
               std::function<void(Outcome)> done);

 private:
  std::shared_ptr<ClientThread> thread_;
};

}  // namespace lockd

// Locks of a lockd cluster, for C++ programs. docs/library.md is the manual.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <variant>

namespace lockd {

class ClientThread;
struct Hold;

// Where the cluster is, and how this program proves itself. What is empty is looked for where lockctl does:
// in its variables, LOCKD_ENDPOINTS and so on, and certificates also in ~/.config/lockd.
struct ClientOptions {
  std::string endpoints = {};        // HOST:PORT,... or unix:/PATH
  std::string certificate = {};      // a PEM file or PEM text: this program's certificate
  std::string key = {};              // a PEM file or PEM text: its private key
  std::string authorities = {};      // a PEM file or PEM text: the CA of the servers; `none` turns TLS off
  std::string access_key_file = {};  // who this program is without a certificate
  std::string purpose = {};          // shown to others behind the host and process that hold a lock
  // So long after this process has died or lost the cluster others get its locks.
  std::chrono::milliseconds lease{15'000};
};

struct LockOptions {
  // How long to wait for whoever holds it. 0: not at all; nothing: as long as it takes.
  std::optional<std::chrono::milliseconds> wait = {};
  bool shared = false;  // others may hold it shared at the same time
  // Called at most once, on the client's thread, when the lock has ended before it was given back. `why` is a
  // line for a person. Never after the lock's destructor.
  std::function<void(const std::string& why)> on_lost = {};
};

// A lock that is held until the end of its scope, or of its client.
class Lock {
 public:
  Lock(Lock&&) noexcept = default;
  Lock& operator=(Lock&& other) noexcept;
  // Gives it back, and doesn't wait for the answer.
  ~Lock();

  // Rises with every grant. What the lock protects can refuse a lower one than it has seen.
  std::uint64_t token() const;
  // How long nobody else can have it, even should no renewal get through from now on. 0: it is lost.
  std::chrono::milliseconds left() const;
  // Gives it back, and waits until others can have it: a moment, or the rest of the lease where no server
  // answers. False: it was lost before. Not from within a callback.
  bool release();

 private:
  friend class ClientThread;
  explicit Lock(std::shared_ptr<Hold> hold) : hold_(std::move(hold)) {}

  std::shared_ptr<Hold> hold_;  // null: moved from, or released
};

// There certainly is no lock.
struct NotAcquired {
  enum class Reason {
    held,       // somebody else has it
    refused,    // the servers' rules or bounds don't allow it, or this client has it already
    deadlock,   // this client holds what the one that it would wait for waits for
    no_answer,  // no server that has a majority answered in that time
  };
  Reason reason;
  std::string message;  // a line for a person
};
// The cluster was lost while it decided. Should the lock have been granted, it is given back or ends with its
// lease.
struct OutcomeUnknown {
  std::string message;
};
using Outcome = std::variant<Lock, NotAcquired, OutcomeUnknown>;

// Why a request was refused, for programs. docs/errors.md lists the codes and their kinds.
struct Refusal {
  std::string code;           // such as `quota_locks`; empty if there was no refusal with a code
  std::string kind;           // such as `quota`
  bool is_temporary = false;  // The same request may succeed later.
};

// One holder of locks, with a thread and a connection. Any thread may use it. A client holds a name once:
// threads that exclude one another take a client each.
class Client {
 public:
  // Nothing is asked before the first lock. Throws std::invalid_argument where the options make no sense; its
  // text is a line for a person.
  explicit Client(const ClientOptions& options = {});
  // Ends all requests, and gives back all locks. Takes up to three seconds where no server answers. Not from
  // within a callback.
  ~Client();
  Client(const Client&) = delete;
  Client& operator=(const Client&) = delete;

  // Waits for the outcome. Not from within a callback.
  [[nodiscard]] Outcome acquire(const std::string& name, LockOptions options = {});
  // Calls `done` once, on the client's thread, where it must neither wait nor throw.
  void acquire(const std::string& name, LockOptions options, std::function<void(Outcome)> done);
  // These two also set `refusal`, which must live until the outcome is delivered. Since 0.3.0.
  [[nodiscard]] Outcome acquire(const std::string& name, LockOptions options, Refusal& refusal);
  void acquire(const std::string& name, LockOptions options, Refusal& refusal,
               std::function<void(Outcome)> done);

 private:
  std::shared_ptr<ClientThread> thread_;
};

}  // namespace lockd

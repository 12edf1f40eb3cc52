#include <cstdlib>
#include <future>
#include <stdexcept>

#include "core/api/limits.hpp"
#include "core/base/redact.hpp"
#include "core/client/ancestry.hpp"
#include "net/dns/endpoint.hpp"
#include "net/library/client_thread.hpp"
#include "net/tls/client_security.hpp"

namespace lockd {

namespace {

// Returns the option if it is set, and otherwise the environment variable.
std::string given_or(const std::string& given, const char* variable) {
  const char* set = given.empty() ? std::getenv(variable) : nullptr;
  return set ? set : given;
}

template <class T>
T usable(base::Result<T> result, const std::string& what = "") {
  if (!result) throw std::invalid_argument("lockd: " + what + base::redact(result.error()));
  return std::move(result).value();
}

std::vector<std::string> endpoints_of(const ClientOptions& options) {
  const auto text = given_or(options.endpoints, "LOCKD_ENDPOINTS");
  if (text.empty())
    throw std::invalid_argument("lockd: no cluster: set ClientOptions::endpoints or LOCKD_ENDPOINTS");
  return usable(net::normalize_client_endpoints(text),
                options.endpoints.empty() ? "LOCKD_ENDPOINTS: " : "endpoints: ");
}

std::shared_ptr<ClientThread> make_thread(const ClientOptions& options) {
  const auto endpoints = endpoints_of(options);
  const auto lease_min = lock::Limits().ttl_min;
  if (options.lease < lease_min) {
    throw std::invalid_argument("lockd: a lease of " + std::to_string(options.lease.count()) +
                                "ms is too short; use at least " + std::to_string(lease_min.count()) + "ms");
  }
  const net::ClientFiles files{given_or(options.certificate, "LOCKD_CERT"),
                               given_or(options.key, "LOCKD_KEY"), given_or(options.authorities, "LOCKD_CA"),
                               given_or(options.access_key_file, "LOCKD_ACCESS_KEY_FILE")};
  auto security = usable(net::open_client_security(files, endpoints)).security;
  auto config = net::client_config(endpoints, options.lease, options.purpose);
  config.under = client::parse_ancestry(given_or("", "LOCKD_SESSIONS"));
  return std::make_shared<ClientThread>(std::move(config), std::move(security));
}

void check_may_block(const ClientThread& thread) {
  if (thread.is_this_thread())
    throw std::logic_error("lockd: a callback must not wait for the client that calls it");
}

}  // namespace

Client::Client(const ClientOptions& options) : thread_(make_thread(options)) {
  thread_->start();
}

Client::~Client() {
  thread_->stop();
}

Outcome Client::acquire(const std::string& name, LockOptions options) {
  Refusal unused;
  return acquire(name, std::move(options), unused);
}

Outcome Client::acquire(const std::string& name, LockOptions options, Refusal& refusal) {
  check_may_block(*thread_);
  const auto outcome = std::make_shared<std::promise<Outcome>>();
  acquire(name, std::move(options), refusal,
          [outcome](Outcome result) { outcome->set_value(std::move(result)); });
  return outcome->get_future().get();
}

void Client::acquire(const std::string& name, LockOptions options, std::function<void(Outcome)> done) {
  thread_->acquire(name, std::move(options), nullptr, std::move(done));
}

void Client::acquire(const std::string& name, LockOptions options, Refusal& refusal,
                     std::function<void(Outcome)> done) {
  refusal = {};
  thread_->acquire(name, std::move(options), &refusal, std::move(done));
}

Lock& Lock::operator=(Lock&& other) noexcept {
  // The destructor of `previous` releases the previous hold.
  const Lock previous(std::exchange(hold_, std::move(other.hold_)));
  return *this;
}

Lock::~Lock() {
  if (!hold_) return;
  {
    const std::lock_guard lock(hold_->mutex);
    hold_->on_lost = nullptr;
  }
  if (const auto thread = hold_->thread.lock()) thread->release(hold_, {});
}

std::uint64_t Lock::token() const {
  return hold_ ? hold_->token.value : 0;
}

std::chrono::milliseconds Lock::left() const {
  const base::Instant until{base::Duration(hold_ ? hold_->lease_deadline.load() : 0)};
  return std::chrono::floor<std::chrono::milliseconds>(std::max(until - net::now(), base::Duration::zero()));
}

bool Lock::release() {
  const auto hold = hold_;
  const auto thread = hold ? hold->thread.lock() : nullptr;
  if (!thread) return false;
  check_may_block(*thread);
  const bool was_held = left() > std::chrono::milliseconds(0);
  const auto released = std::make_shared<std::promise<void>>();
  thread->release(hold, [released] { released->set_value(); });
  released->get_future().wait();
  hold_.reset();
  return was_held && hold->lease_deadline != 0;
}

}  // namespace lockd

#include <algorithm>
#include <cstdlib>
#include <future>
#include <stdexcept>
#include <string_view>

#include "core/api/limits.hpp"
#include "core/api/namespace_prefix.hpp"
#include "core/base/redact.hpp"
#include "core/client/ancestry.hpp"
#include "net/dns/endpoint.hpp"
#include "net/library/client_thread.hpp"
#include "net/tls/client_security.hpp"

namespace lockd {

namespace {

#define LOCKD_TEXT(number) #number
#define LOCKD_VERSION_TEXT(major, minor, patch) LOCKD_TEXT(major) "." LOCKD_TEXT(minor) "." LOCKD_TEXT(patch)
static_assert(std::string_view(LOCKD_VERSION) ==
                  LOCKD_VERSION_TEXT(LOCKD_VERSION_MAJOR, LOCKD_VERSION_MINOR, LOCKD_VERSION_PATCH),
              "update the version in lockd/client.hpp");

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

std::string prefix_of(const ClientOptions& options) {
  const auto ns = options.ns ? *options.ns : given_or("", "LOCKD_NS");
  return usable(lock::checked_namespace_prefix(ns), options.ns ? "ns: " : "LOCKD_NS: ");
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
  auto config = net::client_config(endpoints, std::min(options.lease, kDurationMax), options.purpose);
  config.under = client::parse_ancestry(given_or("", "LOCKD_SESSIONS"));
  return std::make_shared<ClientThread>(std::move(config), std::move(security), prefix_of(options));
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
  // The client's own thread gets here if a callback calls exit(). Its locks then expire.
  if (!thread_->process().is_this_process() || thread_->is_this_thread()) {
    leak(thread_);
    return;
  }
  thread_->stop();
}

Outcome Client::acquire(const std::string& name, LockOptions options) {
  Refusal unused;
  return acquire(name, std::move(options), unused);
}

Outcome Client::acquire(const std::string& name, LockOptions options, Refusal& refusal) {
  check_may_block(*thread_);
  const auto outcome = std::make_shared<std::promise<Outcome>>();
  refusal = {};
  thread_->acquire(name, std::move(options), &refusal, /*is_blocking=*/true,
                   [outcome](Outcome result) { outcome->set_value(std::move(result)); });
  return outcome->get_future().get();
}

void Client::acquire(const std::string& name, LockOptions options, std::function<void(Outcome)> done) {
  thread_->acquire(name, std::move(options), nullptr, /*is_blocking=*/false, std::move(done));
}

void Client::acquire(const std::string& name, LockOptions options, Refusal& refusal,
                     std::function<void(Outcome)> done) {
  refusal = {};
  thread_->acquire(name, std::move(options), &refusal, /*is_blocking=*/false, std::move(done));
}

Lock& Lock::operator=(Lock&& other) noexcept {
  // The destructor of `previous` releases the previous hold.
  const Lock previous(std::exchange(hold_, std::move(other.hold_)));
  return *this;
}

Lock::~Lock() {
  if (!hold_) return;
  if (!hold_->process.is_this_process()) {
    leak(hold_);
    return;
  }
  {
    const std::lock_guard lock(hold_->mutex);
    hold_->on_lost = nullptr;
  }
  if (const auto thread = hold_->thread.lock()) thread->release(hold_, {});
}

std::uint64_t Lock::token() const {
  return hold_ ? hold_->token : 0;
}

std::chrono::milliseconds Lock::left() const {
  const bool is_own = hold_ && hold_->process.is_this_process();
  const base::Instant until{base::Duration(is_own ? hold_->lease_deadline.load() : 0)};
  return std::chrono::floor<std::chrono::milliseconds>(std::max(until - net::now(), base::Duration::zero()));
}

bool Lock::release() {
  const auto hold = hold_;
  const auto thread = hold && hold->process.is_this_process() ? hold->thread.lock() : nullptr;
  if (!thread) return false;
  check_may_block(*thread);
  const bool has_time_left = left() > std::chrono::milliseconds(0);
  const auto released = std::make_shared<std::promise<bool>>();
  thread->release(hold, [released](bool was_held) { released->set_value(was_held); });
  const bool was_held = released->get_future().get();
  hold_.reset();
  return has_time_left && was_held;
}

}  // namespace lockd

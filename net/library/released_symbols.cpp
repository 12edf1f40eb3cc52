// The entry points of programs that were compiled with the header of 0.2.0 or 0.3.0. Their options lack the
// newer members, so they use no namespace. The names follow the Itanium C++ ABI, in which a member function
// takes its object as the first argument.
#include <new>
#include <utility>

#include "net/library/include/lockd/client.hpp"

namespace lockd::released {

struct ClientOptions {
  std::string endpoints, certificate, key, authorities, access_key_file, purpose;
  std::chrono::milliseconds lease;
};

struct LockOptions {
  std::optional<std::chrono::milliseconds> wait;
  bool shared;
  std::function<void(const std::string&)> on_lost;

  lockd::LockOptions converted() { return {.wait = wait, .shared = shared, .on_lost = std::move(on_lost)}; }
};

using Done = std::function<void(Outcome)>;

#define LOCKD_ACQUIRE \
  "_ZN5lockd6Client7acquireERKNSt7__cxx1112basic_stringIcSt11char_traitsIcESaIcEEENS_11LockOptionsE"
#define LOCKD_DONE "St8functionIFvSt7variantIJNS_4LockENS_11NotAcquiredENS_14OutcomeUnknownEEEEE"

void construct(void* client, const ClientOptions& options) asm("_ZN5lockd6ClientC1ERKNS_13ClientOptionsE");
void construct_base(void* client,
                    const ClientOptions& options) asm("_ZN5lockd6ClientC2ERKNS_13ClientOptionsE");
Outcome acquire(Client* client, const std::string& name, LockOptions options) asm(LOCKD_ACQUIRE);
Outcome acquire(Client* client, const std::string& name, LockOptions options,
                Refusal& refusal) asm(LOCKD_ACQUIRE "RNS_7RefusalE");
void acquire(Client* client, const std::string& name, LockOptions options,
             Done done) asm(LOCKD_ACQUIRE LOCKD_DONE);
void acquire(Client* client, const std::string& name, LockOptions options, Refusal& refusal,
             Done done) asm(LOCKD_ACQUIRE "RNS_7RefusalE" LOCKD_DONE);

void construct(void* client, const ClientOptions& options) {
  new (client) Client({options.endpoints, options.certificate, options.key, options.authorities,
                       options.access_key_file, options.purpose, options.lease, ""});
}

void construct_base(void* client, const ClientOptions& options) {
  construct(client, options);
}

Outcome acquire(Client* client, const std::string& name, LockOptions options) {
  return client->acquire(name, options.converted());
}

Outcome acquire(Client* client, const std::string& name, LockOptions options, Refusal& refusal) {
  return client->acquire(name, options.converted(), refusal);
}

void acquire(Client* client, const std::string& name, LockOptions options, Done done) {
  client->acquire(name, options.converted(), std::move(done));
}

void acquire(Client* client, const std::string& name, LockOptions options, Refusal& refusal, Done done) {
  client->acquire(name, options.converted(), refusal, std::move(done));
}

}  // namespace lockd::released

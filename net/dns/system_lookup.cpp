#include "net/dns/system_lookup.hpp"

#include <boost/asio/post.hpp>
#include <csignal>
#include <cstdlib>
#include <fstream>
#include <mutex>
#include <netdb.h>
#include <sstream>
#include <system_error>
#include <thread>
#include <utility>

namespace net {

// The state shared by the event loop and the thread. The thread posts only while `done` is set, and the
// destructor clears it.
struct SystemLookup::Shared {
  std::mutex mutex;
  boost::asio::io_context* io;
  Done done;
};

namespace {

#ifdef LOCKD_STATIC
// glibc would load its NSS modules, which must have exactly the version that the program was linked with.
Addresses resolve(const std::string&) {
  return {};
}
#else
Addresses resolve(const std::string& name) {
  addrinfo hints{}, *found = nullptr;
  hints.ai_socktype = SOCK_STREAM;
  if (::getaddrinfo(name.c_str(), nullptr, &hints, &found) != 0) return {};
  Addresses addresses;
  for (const auto* each = found; each; each = each->ai_next) addresses.push_back(address_of(*each->ai_addr));
  ::freeaddrinfo(found);
  return addresses;
}
#endif

}  // namespace

SystemLookup::SystemLookup(boost::asio::io_context& io, const std::string& name, Done done)
    : shared_(std::make_shared<Shared>()) {
  shared_->io = &io;
  shared_->done = std::move(done);
  // The new thread blocks all signals, so that they reach the threads that handle them.
  sigset_t all, previous_mask;
  ::sigfillset(&all);
  ::pthread_sigmask(SIG_SETMASK, &all, &previous_mask);
  const auto deliver = [](const std::shared_ptr<Shared>& shared, const Addresses& addresses) {
    const std::lock_guard lock(shared->mutex);
    if (!shared->done) return;
    boost::asio::post(*shared->io, [weak = std::weak_ptr(shared), addresses] {
      const auto state = weak.lock();
      if (!state) return;
      if (const auto callback = std::exchange(state->done, {})) callback(addresses);
    });
  };
  try {
    std::thread([shared = shared_, name, deliver] { deliver(shared, resolve(name)); }).detach();
  } catch (const std::system_error&) {
    deliver(shared_, {});
  }
  ::pthread_sigmask(SIG_SETMASK, &previous_mask, nullptr);
}

SystemLookup::~SystemLookup() {
  const std::lock_guard lock(shared_->mutex);
  shared_->done = nullptr;
}

bool SystemLookup::has_other_sources() {
  // A preloaded library, such as cwrap's nss_wrapper, may replace the system resolver.
  const char* preloaded = std::getenv("LD_PRELOAD");
  if (preloaded && *preloaded != '\0') return true;
  std::ifstream file("/etc/nsswitch.conf");
  for (std::string line; std::getline(file, line);) {
    std::istringstream fields(line.substr(0, line.find('#')));
    std::string field;
    if (!(fields >> field) || field != "hosts:") continue;
    while (fields >> field) {
      // Actions such as [NOTFOUND=return] are not sources.
      if (field != "files" && field != "dns" && field.find_first_of("[]=") == std::string::npos) return true;
    }
  }
  return false;
}

}  // namespace net

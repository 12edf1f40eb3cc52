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

// Between the loop and the thread. The thread posts only while `done` is there, which the destructor takes.
struct SystemLookup::Shared {
  std::mutex mutex;
  boost::asio::io_context* io;
  Done done;
};

namespace {

#ifdef LOCKD_STATIC
// glibc would load its plug-ins, which have to be of the very version that the program was linked with.
Addresses ask_system(const std::string&) {
  return {};
}
#else
Addresses ask_system(const std::string& name) {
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
  // Signals are for the threads that expect them.
  sigset_t all, former;
  ::sigfillset(&all);
  ::pthread_sigmask(SIG_SETMASK, &all, &former);
  const auto answer = [](const std::shared_ptr<Shared>& shared, const Addresses& addresses) {
    const std::lock_guard lock(shared->mutex);
    if (!shared->done) return;
    boost::asio::post(*shared->io, [weak = std::weak_ptr(shared), addresses] {
      const auto still = weak.lock();
      if (!still) return;
      if (const auto tell = std::exchange(still->done, {})) tell(addresses);
    });
  };
  try {
    std::thread([shared = shared_, name, answer] { answer(shared, ask_system(name)); }).detach();
  } catch (const std::system_error&) {
    answer(shared_, {});
  }
  ::pthread_sigmask(SIG_SETMASK, &former, nullptr);
}

SystemLookup::~SystemLookup() {
  const std::lock_guard lock(shared_->mutex);
  shared_->done = nullptr;
}

bool SystemLookup::knows_more() {
  // A library that is loaded first may answer for the system, as cwrap's nss_wrapper does.
  const char* preloaded = std::getenv("LD_PRELOAD");
  if (preloaded && *preloaded != '\0') return true;
  std::ifstream file("/etc/nsswitch.conf");
  for (std::string line; std::getline(file, line);) {
    std::istringstream words(line.substr(0, line.find('#')));
    std::string word;
    if (!(words >> word) || word != "hosts:") continue;
    while (words >> word) {
      // [NOTFOUND=return] and the like
      if (word != "files" && word != "dns" && word.find_first_of("[]=") == std::string::npos) return true;
    }
  }
  return false;
}

}  // namespace net

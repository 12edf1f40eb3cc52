// A worker of tests/cluster/holders.sh: holder NAME. It acquires the lock again and again, and takes the
// kernel's lock on NAME.flock for as long as the library says that it may work.
#include <condition_variable>
#include <fcntl.h>
#include <fstream>
#include <lockd/client.hpp>
#include <mutex>
#include <random>
#include <sys/file.h>
#include <unistd.h>

namespace {

using namespace std::chrono_literals;

void work_once(lockd::Client& client, const std::string& name, std::chrono::milliseconds work) {
  std::mutex mutex;
  std::condition_variable changed;
  bool is_lost = false;
  const auto on_lost = [&](const std::string&) {
    const std::lock_guard guard(mutex);
    is_lost = true;
    changed.notify_all();
  };
  const auto outcome = client.acquire(name, {.wait = 20s, .on_lost = on_lost});
  const auto* lock = std::get_if<lockd::Lock>(&outcome);
  if (!lock) return;
  // The test does not pause a process that has this file open.
  const int file = ::open((name + ".flock").c_str(), O_WRONLY | O_CREAT, 0666);
  if (lock->left() > 0ms) {
    if (::flock(file, LOCK_EX | LOCK_NB) != 0)
      std::ofstream(name + ".overlaps", std::ios::app) << lock->token() << '\n';
    std::ofstream(name + ".holds", std::ios::app) << lock->token() << '\n';
    std::unique_lock guard(mutex);
    if (changed.wait_for(guard, work, [&] { return is_lost; }))
      std::ofstream(name + ".warnings", std::ios::app) << lock->token() << '\n';
  }
  ::close(file);
}

}  // namespace

int main(int count, char** arguments) {
  if (count != 2) return 2;
  lockd::Client client({.lease = 1s});
  std::random_device random;
  for (;;) work_once(client, arguments[1], random() % 16 == 0 ? 1500ms : 20ms);
}

#include "cli/lockctl/dev/temporary_cluster.hpp"

#include <array>
#include <cerrno>
#include <climits>
#include <csignal>
#include <cstring>
#include <filesystem>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include "cli/common/environment.hpp"
#include "cli/lockctl/dev/server.hpp"
#include "cli/lockctl/held_work/process_names.hpp"
#include "cli/lockctl/output/diagnostics.hpp"
#include "cli/lockctl/process/descriptors.hpp"

namespace lockctl {
namespace {

namespace fs = std::filesystem;

base::Result<std::string> make_temporary_directory() {
  const auto given = cli::environment("TMPDIR");
  std::error_code unknown;
  const auto parent = fs::absolute(given.empty() ? "/tmp" : given, unknown);
  auto path = (parent / "lockd-dev-XXXXXX").lexically_normal().string();
  if (::mkdtemp(path.data()) != nullptr) return path;
  return base::Error{"cannot create a directory in " + parent.string() + ": " + std::strerror(errno) +
                         "; set TMPDIR to a writable directory",
                     base::ErrorCode::system};
}

base::Status start_in(const Global& global, const StartOptions& options, const std::string& directory) {
  const auto folder = dev_folder_of(directory);
  std::error_code error;
  fs::create_directory(folder, error);
  const DevLock lock(folder);
  if (!lock.status()) return lock.status();
  const auto started = start_dev_cluster(global, options, folder, std::nullopt);
  if (!started) return started.failure();
  return base::Done{};
}

// The user's command may have changed or deleted the cluster.
void delete_temporary_cluster(const std::string& directory) {
  const auto found = lock_dev_cluster(directory);
  if (const auto stopped = found ? stop_cluster(found->cluster) : base::Done{}; !stopped) {
    print_error(stopped.error());
    return;
  }
  std::error_code error;
  fs::remove_all(directory, error);
  if (error) print_error("cannot remove " + directory + ": " + error.message());
}

// Returns an empty string at the end of the stream.
std::string receive_directory(int socket) {
  std::array<char, PATH_MAX> path{};
  for (;;) {
    const auto size = ::recv(socket, path.data(), path.size(), 0);
    if (size >= 0) return {path.data(), static_cast<std::size_t>(size)};
    if (errno != EINTR) return "";
  }
}

void own_temporary_cluster(const Global& global, const StartOptions& options, int socket) {
  ::setsid();
  ::prctl(PR_SET_NAME, kDevCleanupName);
  for (const int number : {SIGTERM, SIGINT, SIGHUP, SIGPIPE}) ::signal(number, SIG_IGN);
  close_all_except({socket});
  const auto directory = make_temporary_directory();
  if (!directory) return print_error(directory.error());
  try {
    if (const auto started = start_in(global, options, directory.value()); !started) {
      print_error(started.error());
    } else {
      // The kernel now reaps the servers that exit.
      ::signal(SIGCHLD, SIG_IGN);
      ::send(socket, directory->data(), directory->size(), MSG_NOSIGNAL);
      receive_directory(socket);
    }
  } catch (...) {
    delete_temporary_cluster(directory.value());
    throw;
  }
  delete_temporary_cluster(directory.value());
}

}  // namespace

TemporaryCluster::TemporaryCluster(const Global& global, const StartOptions& options) {
  std::array<int, 2> sockets{-1, -1};
  if (::socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, sockets.data()) == 0) child_ = ::fork();
  if (child_ == 0) {
    own_temporary_cluster(global, options, sockets[1]);
    finish_messages();
    ::_exit(0);
  }
  if (child_ < 0) print_error(std::string("cannot start a process: ") + std::strerror(errno));
  ::close(sockets[1]);
  socket_ = sockets[0];
  directory_ = receive_directory(socket_);
}

TemporaryCluster::~TemporaryCluster() {
  ::shutdown(socket_, SHUT_RDWR);
  ::close(socket_);
  while (child_ > 0 && ::waitpid(child_, nullptr, 0) < 0 && errno == EINTR) {
  }
  // The child may have been killed.
  if (std::error_code unknown; !directory_.empty() && fs::exists(directory_, unknown))
    delete_temporary_cluster(directory_);
}

}  // namespace lockctl

#include "cli/lockctl/dev/relay/relay_process.hpp"

#include <array>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/read.hpp>
#include <boost/asio/write.hpp>
#include <cerrno>
#include <chrono>
#include <csignal>
#include <cstring>
#include <ctime>
#include <fcntl.h>
#include <fstream>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <unistd.h>

#include "cli/common/process.hpp"
#include "cli/lockctl/dev/relay/cluster_relay.hpp"
#include "cli/lockctl/held_work/process_names.hpp"
#include "cli/lockctl/process/background.hpp"
#include "cli/lockctl/process/descriptors.hpp"
#include "net/server/connection_budget.hpp"

namespace lockctl {
namespace {

using ControlProtocol = boost::asio::ip::tcp;

constexpr base::Duration kRelayTimeout = std::chrono::seconds(10);
constexpr base::Duration kRelayFileCheckInterval = std::chrono::seconds(1);
// Any other reply is an error message.
constexpr const char* kRelayAdopted = "ok";

// The line has the format of lockd's log, so that `dev logs` can merge them.
void write_relay_log(const std::string& message) {
  timespec now{};
  ::clock_gettime(CLOCK_REALTIME, &now);
  std::tm utc{};
  std::array<char, 32> time{};
  std::strftime(time.data(), time.size(), "%FT%T", ::gmtime_r(&now.tv_sec, &utc));
  ::dprintf(STDERR_FILENO, "%s.%03ldZ info relay: %s\n", time.data(), now.tv_nsec / 1'000'000,
            message.c_str());
}

// The working directory is the cluster's, so the process continues after a rename.
class RelayProcess {
 public:
  RelayProcess(int control_socket, int locked_file)
      : control_(io_, ControlProtocol::v4(), control_socket), locked_file_(locked_file) {}

  void run() {
    accept_control();
    watch_file();
    io_.run();
  }

 private:
  void accept_control() {
    control_.async_accept([this](const boost::system::error_code& error, ControlProtocol::socket socket) {
      if (error) return accept_pause_.start(kRelayFileCheckInterval, [this] { accept_control(); });
      const auto adopted = reload();
      boost::system::error_code ignored;
      boost::asio::write(socket, boost::asio::buffer(adopted ? kRelayAdopted : adopted.error()), ignored);
      accept_control();
    });
  }

  base::Status reload() {
    auto cluster = load_dev_cluster(".");
    if (!cluster) return cluster.failure();
    if (!cluster.value()) return base::Error{"the relay cannot find cluster.json"};
    return relay_.configure(std::move(*cluster.value()));
  }

  void watch_file() {
    struct stat file {};
    if (::fstat(locked_file_, &file) != 0 || file.st_nlink == 0) return io_.stop();
    file_check_.start(kRelayFileCheckInterval, [this] { watch_file(); });
  }

  boost::asio::io_context io_{1};
  ControlProtocol::acceptor control_;
  int locked_file_;
  net::Timer accept_pause_{io_}, file_check_{io_};
  ClusterRelay relay_{io_, write_relay_log};
};

[[noreturn]] void become_relay(const DevCluster& cluster, int control_socket) {
  move_to_background(cluster.relay_log());
  close_all_except({control_socket});
  ::prctl(PR_SET_NAME, kRelayName);
  for (const int number : {SIGTERM, SIGHUP}) ::signal(number, SIG_DFL);
  ::signal(SIGPIPE, SIG_IGN);
  net::raise_limit_of_open_files();
  try {
    const int file = ::open(cluster.relay_file().c_str(), O_RDWR | O_CLOEXEC);
    struct flock whole {};
    whole.l_type = F_WRLCK;
    if (file < 0 || ::fcntl(file, F_SETLK, &whole) != 0 || ::chdir(cluster.folder.c_str()) != 0)
      throw std::system_error(errno, std::generic_category(), "cannot lock " + cluster.relay_file());
    RelayProcess(control_socket, file).run();
  } catch (const std::exception& error) {
    write_relay_log(error.what());
    ::_exit(1);
  }
  ::_exit(0);
}

// The control port listens before the fork, so the first connection waits until the relay is ready.
base::Status start_relay(const DevCluster& cluster) {
  const auto failure = [&](const std::string& reason) {
    return base::Error{"cannot start the relay in " + cluster.folder + ": " + reason,
                       base::ErrorCode::system};
  };
  int control_socket = -1;
  try {
    boost::asio::io_context io(1);
    ControlProtocol::acceptor control(io, {boost::asio::ip::address_v4::loopback(), 0});
    if (!(std::ofstream(cluster.relay_file()) << control.local_endpoint().port() << '\n' << std::flush))
      return failure(std::strerror(errno));
    control_socket = control.release();
  } catch (const boost::system::system_error& error) {
    return failure(error.code().message());
  }
  const pid_t pid = ::fork();
  if (pid == 0) become_relay(cluster, control_socket);
  const int error = errno;
  ::close(control_socket);
  if (pid < 0) return failure(std::strerror(error));
  return base::Done{};
}

base::Status reload_relay(const DevCluster& cluster) {
  constexpr std::size_t kReplyBytesMax = 4096;
  std::uint16_t port = 0;
  std::ifstream(cluster.relay_file()) >> port;
  boost::asio::io_context io(1);
  ControlProtocol::socket socket(io);
  std::string received, reply;
  socket.async_connect({boost::asio::ip::address_v4::loopback(), port}, [&](const auto& failed) {
    if (failed) return;
    boost::asio::async_read(socket, boost::asio::dynamic_buffer(received, kReplyBytesMax),
                            [&](const auto&, std::size_t) { reply = received; });
  });
  io.run_for(kRelayTimeout);
  if (reply == kRelayAdopted) return base::Done{};
  if (!reply.empty()) return base::Error{reply};
  return base::Error{"the relay does not reply; see " + cluster.relay_log() +
                     ", and restart it with `lockctl dev stop` and `lockctl dev up`"};
}

}  // namespace

base::Status publish_dev_cluster(const DevCluster& cluster) {
  if (auto saved = save_dev_cluster(cluster); !saved || !cluster.settings.has_relay) return saved;
  if (!cluster.relay_pid()) {
    if (auto started = start_relay(cluster); !started) return started;
  }
  return reload_relay(cluster);
}

base::Status stop_relay(const DevCluster& cluster) {
  const auto pid = cluster.relay_pid();
  if (!pid) return base::Done{};
  // The pid of a process in another container is 0.
  const auto process = *pid > 0 ? cli::find_process(*pid) : std::nullopt;
  if (process && cli::send_signal(*process, SIGKILL) == cli::Signalled::yes)
    await_exit(*process, kRelayTimeout);
  if (!cluster.relay_pid()) return base::Done{};
  return base::Error{"cannot stop the relay in " + cluster.folder +
                         "; run this as the user, and in the container, that started the cluster",
                     base::ErrorCode::system};
}

}  // namespace lockctl

#include "cli/lockctl/flock/file_renewer.hpp"

#include <algorithm>
#include <boost/asio/posix/stream_descriptor.hpp>
#include <fcntl.h>
#include <poll.h>
#include <sys/eventfd.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <thread>
#include <unistd.h>

#include "cli/lockctl/cluster/client.hpp"
#include "cli/lockctl/held_work/file_holders.hpp"
#include "cli/lockctl/held_work/process_probe.hpp"
#include "cli/lockctl/output/call_log.hpp"
#include "cli/lockctl/process/loss_messages.hpp"
#include "cli/lockctl/renewer/renewer_process.hpp"
#include "cli/lockctl/renewer/script_command.hpp"
#include "core/base/random.hpp"
#include "core/holder/lease_renewer.hpp"
#include "core/holder/verbs/file_lock_request.hpp"
#include "net/os/local_listeners.hpp"
#include "net/os/readiness.hpp"

namespace lockctl {
namespace {

constexpr const char* kFileRenewerSockets = "lockctl-flock";
// The renewer may be stopped, or cut off from the servers.
constexpr base::Duration kSettleTimeout = std::chrono::seconds(3);

// The numbers in the name of a renewer's socket.
enum FileSocketPart : std::uint8_t { kNameHash, kDevice, kInode, kCaller, kFileSocketParts };

SocketName file_socket_of(int descriptor, const std::string& name) {
  struct stat file {};
  ::fstat(descriptor, &file);
  return {kFileRenewerSockets,
          {base::Random(0, name).next(), file.st_dev, file.st_ino, static_cast<std::uint64_t>(::getpid())}};
}

// The renewer sends the mode that remains, or closes the connection by its exit.
FileLockMode await_settled(const SocketName& renewer, base::Instant until) {
  const int connection = connect_to(renewer);
  if (connection < 0) return FileLockMode::none;
  pollfd reply{connection, POLLIN, 0};
  const auto left =
      std::chrono::ceil<std::chrono::milliseconds>(std::max(until - net::now(), base::Duration(0)));
  ::poll(&reply, 1, static_cast<int>(left.count()));
  auto mode = FileLockMode::none;
  ::recv(connection, &mode, sizeof mode, MSG_DONTWAIT);
  ::close(connection);
  return mode;
}

// NFS grants an exclusive lock only on a description that can write. A running script could not be executed
// again while one exists, so that is the last choice.
int open_probe(int descriptor) {
  const int probe = open_again(descriptor, O_RDONLY);
  if (probe < 0) return open_again(descriptor, O_WRONLY);
  if (lock_file(probe, FileLockMode::exclusive) != EBADF) return unlock_file(probe), probe;
  ::close(probe);
  return open_again(descriptor, O_RDWR);
}

// Keeps the cluster's lock in the mode of the kernel's.
class FileFollower {
 public:
  FileFollower(const FileHold& hold, FileHolders& holders, const ScriptStderr& errors,
               const holder::KillPlan& plan, RenewerWatchdog& watchdog)
      : hold_(hold),
        holders_(holders),
        ttl_(hold.grant.ttl.value_or(kSessionTtl)),
        cluster_(hold.endpoints, holder::FileLockRequest::renewer_ttl(ttl_), "keep " + hold.grant.name),
        command_(cluster_.loop(), holders, watchdog, plan, [] {}),
        renewer_(
            cluster_, cluster_.loop(), command_,
            {hold.grant, plan, hold.kills,
             [this, &errors, &watchdog](const holder::Notice& notice) {
               watchdog.set_warned(notice.kind != holder::Notice::Kind::renewed);
               errors.print(holders_, loss_message({hold_.title, "script", ttl_, {}, !hold_.kills}, notice));
             },
             [&watchdog](base::Instant deadline) { watchdog.set_deadline(deadline); }}),
        held_(holders.mode()) {}

  // The thread never ends before the process, unless the file is unlocked.
  void run(int socket, int event) {
    changes_.assign(event);
    std::thread([&holders = holders_, event] {
      while (holders.mode() != FileLockMode::none) {
        holders.await_weaker_mode();
        ::eventfd_write(event, 1);
      }
    }).detach();
    await_change();
    name_keepers_later();
    listeners_.add(socket, [this](net::LocalSockets::socket connection) {
      if (waiting_.size() < kWaitingMax) waiting_.push_back(std::move(connection));
      follow();
    });
    cluster_.await([this](const holder::Done& done) { renewer_.start(done); });
  }

 private:
  static constexpr std::size_t kWaitingMax = 256;
  static constexpr std::chrono::seconds kKeepersPauseMin{1}, kKeepersPauseMax{30};

  // If no holder is known, each search reads the descriptors of all processes, so they become rare.
  void name_keepers_later() {
    keepers_timer_->start(keepers_pause_, [this] {
      if (has_exited(hold_.script)) {
        if (const auto text = describe_processes(holders_.list_now()); !text.empty())
          renewer_.set_kept_for(text);
        keepers_pause_ = std::min<base::Duration>(2 * keepers_pause_, kKeepersPauseMax);
      }
      name_keepers_later();
    });
  }

  void await_change() {
    net::await_input(changes_, lifeline_, [this](const boost::system::error_code&) {
      eventfd_t count = 0;
      ::eventfd_read(changes_.native_handle(), &count);
      follow();
      await_change();
    });
  }

  void follow() {
    if (holders_.mode() == FileLockMode::none) log_work_end(hold_.grant.granted.token);
    command_.on_exit();
    if (holders_.mode() == FileLockMode::none || is_downgrading_) return;
    if (holders_.mode() < held_) return downgrade();
    const FileLockMode lasting = may_end_first_ ? FileLockMode::none : held_;
    for (auto& connection : std::exchange(waiting_, {}))
      ::send(connection.native_handle(), &lasting, sizeof lasting, MSG_NOSIGNAL | MSG_DONTWAIT);
  }

  // After a refusal the hold stays exclusive, which only keeps readers waiting.
  void downgrade() {
    is_downgrading_ = true;
    const auto& grant = hold_.grant;
    log_downgrade(grant.granted.token);
    cluster_.begin(lock::Operation(lock::Downgrade{grant.name, grant.granted.token, grant.entry}), ttl_,
                   lifeline_.guard([this](const client::Finished& finished) {
                     is_downgrading_ = false;
                     if (holder::has_reply(finished.outcome)) held_ = FileLockMode::shared;
                     follow();
                   }));
  }

  const FileHold& hold_;
  FileHolders& holders_;
  lock::Millis ttl_;
  ClusterClient cluster_;
  ScriptCommand command_;
  holder::LeaseRenewer renewer_;
  net::LocalListeners listeners_{cluster_.io()};
  boost::asio::posix::stream_descriptor changes_{cluster_.io()};
  std::vector<net::LocalSockets::socket> waiting_;  // for the cluster's lock to follow the kernel's
  FileLockMode held_;                               // in the cluster
  // The hold of a reader's command can end before the kernel's lock, so no other reader may rely on it.
  bool may_end_first_ = hold_.is_parent && held_ == FileLockMode::shared;
  bool is_downgrading_ = false;
  std::unique_ptr<client::Timer> keepers_timer_ = cluster_.loop().make_timer();
  base::Duration keepers_pause_ = kKeepersPauseMin;
  base::Lifeline lifeline_;
};

}  // namespace

std::optional<FileRenewer> FileRenewer::start(const FileHold& hold) {
  auto name = file_socket_of(hold.descriptor, hold.grant.name);
  const int probe = open_probe(hold.descriptor);
  int channel[2];
  if (probe < 0 || ::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0, channel) != 0)
    return std::nullopt;
  const int event = ::eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK);
  if (event < 0) return std::nullopt;
  // Without the socket, a release is only a moment later than its callers expect.
  const int socket = listen_on(name);
  const auto mode = lock_of(::getpid(), hold.descriptor);
  if (mode == FileLockMode::none) return errno = ENOLCK, std::nullopt;
  auto takers = lineage_of(::getpid());
  std::erase_if(takers, [&](const cli::Process& one) {
    return lock_of(one.pid, hold.descriptor) == FileLockMode::none ||
           !has_same_file(one.pid, hold.descriptor, probe);
  });
  // Standard error may be the locked description, so the renewer must keep no copy.
  const ScriptStderr errors(::getpid(), /*keeps_file=*/false);
  FileHolders holders({mode, takers, probe, hold.is_parent ? ::getpid() : 0, channel[1]});
  const auto plan = holder::plan_for(hold.grant, net::now());
  const auto run = [&](RenewerWatchdog& watchdog) {
    FileFollower follower(hold, holders, errors, plan, watchdog);
    follower.run(socket, event);
    // The other thread may still hold a lock on the probe, and a waiting caller locks the file as soon as the
    // follower's sockets close. So close every copy of the probe, and exit without destroying the follower.
    watchdog.end();
    ::close(probe);
    ::_exit(0);
  };
  if (!start_renewer_process({{hold.title, plan, hold.kills, hold.grant.deadline}, {socket, event}, run},
                             holders, errors))
    return std::nullopt;
  for (const int own : {probe, channel[1], event, socket}) ::close(own);
  return FileRenewer(std::move(name), channel[0]);
}

void FileRenewer::settle() const {
  await_settled(socket_, net::now() + kSettleTimeout);
}

void FileRenewer::report_closed() const {
  ::send(channel_, "x", 1, MSG_NOSIGNAL);
}

bool FileRenewer::has_stopped_work() const {
  char byte = 0;
  return ::read(channel_, &byte, 1) == 1;
}

std::vector<RenewedFileLock> settle_renewers(int descriptor, const std::string& name) {
  const auto own = file_socket_of(descriptor, name).numbers;
  const auto until = net::now() + kSettleTimeout;
  std::vector<RenewedFileLock> remaining;
  for (const auto& renewer : listening_sockets(kFileRenewerSockets)) {
    const auto& its = renewer.numbers;
    if (its.size() != kFileSocketParts) continue;
    const bool has_name = its[kNameHash] == own[kNameHash];
    const bool has_file = its[kDevice] == own[kDevice] && its[kInode] == own[kInode];
    if (!has_name && !has_file) continue;
    const auto mode = await_settled(renewer, until);
    if (has_file && mode != FileLockMode::none) remaining.push_back({mode, has_name});
  }
  return remaining;
}

}  // namespace lockctl

#include "net/transport/unix_socket.hpp"

#include <boost/asio/local/stream_protocol.hpp>
#include <cerrno>
#include <cstdio>
#include <memory>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

#include "net/os/users.hpp"

namespace net {

namespace {

using Local = boost::asio::local::stream_protocol;

std::string user_name(uid_t id) {
  const auto user = find_user(id);
  return user ? user->name : "#" + std::to_string(id);
}

// Returns 0 if the file does not exist.
ino_t inode_of(const std::string& path) {
  struct stat found {};
  return ::lstat(path.c_str(), &found) == 0 ? found.st_ino : 0;
}

// On success a new socket can be created at `path`.
base::Status remove_stale_socket(boost::asio::io_context& io, const std::string& path) {
  struct stat found {};
  if (::lstat(path.c_str(), &found) != 0) return base::Done{};
  if (!S_ISSOCK(found.st_mode))
    return base::Error{"cannot listen on " + path + ": the file exists and is not a socket"};
  boost::system::error_code error;
  Local::socket(io).connect(Local::endpoint(path), error);
  if (error != boost::asio::error::connection_refused)
    return base::Error{"cannot listen on " + path + ": another process is listening there"};
  ::unlink(path.c_str());
  return base::Done{};
}

}  // namespace

bool is_local(const Socket& socket) {
  boost::system::error_code failed;
  const auto endpoint = socket.local_endpoint(failed);
  return !failed && endpoint.protocol().family() == AF_UNIX;
}

std::string user_of(const Socket& socket) {
  ucred caller{};
  socklen_t size = sizeof caller;
  auto fd = const_cast<Socket&>(socket).native_handle();
  if (::getsockopt(fd, SOL_SOCKET, SO_PEERCRED, &caller, &size) != 0) return "";
  return "unix:" + user_name(caller.uid);
}

base::Result<SocketFile> SocketFile::listen(boost::asio::io_context& io, const std::string& path,
                                            unsigned mode) {
  if (auto free = remove_stale_socket(io, path); !free) return free.failure();
  Local::acceptor acceptor(io);
  boost::system::error_code error;
  acceptor.open(Local(), error);
  if (!error) acceptor.bind(Local::endpoint(path), error);
  // No client can connect before listen().
  if (!error && ::chmod(path.c_str(), mode) != 0) error.assign(errno, boost::system::system_category());
  if (!error) acceptor.listen(boost::asio::socket_base::max_listen_connections, error);
  if (error) return base::Error{"cannot listen on " + path + ": " + error.message(), base::ErrorCode::system};
  return SocketFile(path, std::move(acceptor));
}

SocketFile::SocketFile(std::string path, Acceptor acceptor)
    : path_(std::move(path)), inode_(inode_of(path_)), acceptor_(std::move(acceptor)) {}

SocketFile::SocketFile(SocketFile&& other) noexcept
    : path_(std::exchange(other.path_, {})), inode_(other.inode_), acceptor_(std::move(other.acceptor_)) {}

SocketFile::~SocketFile() {
  if (!path_.empty() && inode_of(path_) == inode_) ::unlink(path_.c_str());
}

}  // namespace net

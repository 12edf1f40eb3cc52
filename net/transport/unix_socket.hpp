// Unix domain sockets, whose peers the kernel identifies.
#pragma once

#include <boost/asio/io_context.hpp>
#include <string>
#include <sys/types.h>

#include "core/base/result.hpp"
#include "net/transport/listen.hpp"
#include "net/transport/stream.hpp"

namespace net {

// Returns true for a Unix socket and false for TCP.
bool is_local(const Socket& socket);
// Returns `unix:` followed by the peer's user name in /etc/passwd, or else by `#` and the uid. Directory
// services are not queried, because they may be slow. Returns "" if the user is unknown.
std::string user_of(const Socket& socket);

// Listens on a socket file, and removes the file on destruction.
class SocketFile {
 public:
  // Replaces a stale socket file. Fails if the path is another kind of file or a server listens on it.
  static base::Result<SocketFile> listen(boost::asio::io_context& io, const std::string& path,
                                         unsigned mode = 0666);
  SocketFile(SocketFile&& other) noexcept;
  SocketFile& operator=(SocketFile&&) = delete;
  ~SocketFile();

  // The caller may call this only once.
  Acceptor take_acceptor() { return std::move(acceptor_); }

 private:
  SocketFile(std::string path, Acceptor acceptor);

  std::string path_;
  ino_t inode_;  // detects that another server has replaced the file
  Acceptor acceptor_;
};

}  // namespace net

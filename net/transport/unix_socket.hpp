// A socket in the file system, whose callers the kernel knows.
#pragma once

#include <boost/asio/io_context.hpp>
#include <string>
#include <sys/types.h>

#include "core/base/result.hpp"
#include "net/transport/listen.hpp"
#include "net/transport/stream.hpp"

namespace net {

// Whether it is one, and no port.
bool is_local(const Socket& socket);
// `unix:` and the name that /etc/passwd has for the other end's user, else `#` and its number. Directories
// aren't asked: they may take long. Empty: it isn't known.
std::string user_of(const Socket& socket);

// Listens there for as long as it lives, and removes the file then. Everybody may call: whoever does is
// known.
class SocketFile {
 public:
  // Replaces one whose server is gone. The error: something else is there, or somebody listens.
  static base::Result<SocketFile> listen(boost::asio::io_context& io, const std::string& path);
  SocketFile(SocketFile&& other) noexcept;
  SocketFile& operator=(SocketFile&&) = delete;
  ~SocketFile();

  // Once.
  Acceptor take_acceptor() { return std::move(acceptor_); }

 private:
  SocketFile(std::string path, Acceptor acceptor);

  std::string path_;
  ino_t file_;  // another server may have replaced it
  Acceptor acceptor_;
};

}  // namespace net

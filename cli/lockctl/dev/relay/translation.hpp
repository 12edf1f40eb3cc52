// Keeps a named client on its own ports of the relay. The servers advertise the ports that all clients share,
// so a redirect would otherwise lead the client around its faults.
#pragma once

#include <map>
#include <memory>
#include <string>

namespace lockctl {

// Maps a shared address to the client's own. Both are 127.0.0.1:PORT.
using AddressMap = std::map<std::string, std::string>;

// Replaces addresses in what a server sends on one connection.
class Translation {
 public:
  virtual ~Translation() = default;
  // Replaces `bytes`, the next part of the stream, with what the client gets now. An incomplete message may
  // be kept for the next call. Returns false if the stream is malformed.
  virtual bool translate(const AddressMap& addresses, std::string& bytes) = 0;
};

// Translates the server's hello, its redirects, the locations of groups, and the lists of members.
std::unique_ptr<Translation> make_native_translation();
// Translates the replies to SENTINEL, and the message +switch-master.
std::unique_ptr<Translation> make_redis_translation();

}  // namespace lockctl

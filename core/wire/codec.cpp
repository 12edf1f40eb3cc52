// The layout of what a frame carries. There is no padding, no alignment, and one encoding for each value.
//
//   number        unsigned varint in its shortest form: 7 bits a byte, lowest first; the high bit says that
//                 more follow. Also an id, a log time, and a duration in milliseconds (at most 100 years)
//   signed        the varint of its zigzag form
//   truth value   one byte, 0 or 1
//   text, bytes   a number, its length; then itself
//   optional      a truth value; then the value where it is 1
//   sequence      a number, its length; then its elements, of a map each key and its value, keys rising
//   struct        its fields in the order of its FIELDS; a struct without members is no bytes at all
//   variant       one byte, the number in the alternative's kTag; then the alternative
//
//   peer_hello    PeerHello
//   client_hello  ClientHello, or nothing
//   server_hello  ServerHello
//   peer          raft::Message
//   request       ClientRequest: call, lock::Request
//   reply         ServerReply: call, lock::Reply
//   relay         RelayMessage
//   a log entry   index, term, stamp, payload; a command's payload is a sequence of lock::Command
#include "core/wire/codec.hpp"

#include <algorithm>

#include "core/wire/archive.hpp"

namespace wire {

std::string encode(const ClientHello& m) {
  return m.access_key.empty() ? "" : write(m);
}
std::string encode(const ServerHello& m) {
  return write(m, std::min(m.newest, base::kLevelNewest));
}

namespace {

// An empty hello has the defaults, and that of a later version may have more than is known here.
template <class T>
base::Result<T> read_hello(std::string_view bytes, const char* whose,
                           base::Level level = base::kLevelNewest) {
  T hello;
  if (bytes.empty()) return hello;
  Reader reader(bytes, level);
  reader(hello);
  if (const char* flaw = reader.flaw_so_far())
    return base::Error{std::string("cannot decode ") + whose + " hello: " + flaw};
  return hello;
}

}  // namespace

base::Result<ClientHello> decode_client_hello(std::string_view bytes) {
  return read_hello<ClientHello>(bytes, "a client");
}
base::Result<ServerHello> decode_server_hello(std::string_view bytes) {
  // Every version sends the fields of the first level.
  auto hello = read_hello<ServerHello>(bytes, "a server", base::kLevelFirst);
  if (!hello.ok()) return hello;
  if (hello->newest >= base::kLevelBaseline)
    return read_hello<ServerHello>(bytes, "a server", std::min(hello->newest, base::kLevelNewest));
  return base::Error{
      "the server runs a lockd older than 0.7.0; upgrade the servers to 0.7.0 first, or stop all servers of "
      "the cluster, upgrade them, and start them again",
      base::ErrorCode::too_old};
}

}  // namespace wire

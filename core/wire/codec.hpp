// The encoding of requests and replies; peer/codec.hpp adds what only servers need. decode(encode(m)) == m,
// and only what encode can produce is accepted.
//
// What travels is encoded at a level that the other end knows, and its frame says which. What is on a disk
// says so itself.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/api/request.hpp"
#include "core/base/fields.hpp"
#include "core/base/level.hpp"
#include "core/base/result.hpp"
#include "core/wire/message_codec.hpp"

namespace wire {

// First frame of a client.
struct ClientHello {
  // What it is known by where it has no certificate; empty: nothing is said. Later versions may say more
  // behind it.
  std::string access_key;
  bool operator==(const ClientHello&) const = default;
  FIELDS(access_key);
};

// What a server answers to a client's hello. Later versions may say more behind it.
struct ServerHello {
  base::ClusterId cluster;
  base::NodeId node;
  base::Level newest = base::kLevelFirst;  // that its program knows
  bool holds_level = false;                // the cluster's level rises only when an operator says so
  bool is_full = false;                    // of clients: nobody else is served
  std::string version;
  std::vector<std::string> members = {};  // of its cluster, their addresses; empty: it tells none
  bool is_lone = false;                   // its cluster has never had another server
  // A random number for each start. It distinguishes two servers that have the same id from one server that
  // has two addresses.
  std::uint64_t process = 0;
  std::string address = {};       // This is the server's own entry in `members`.
  std::string cluster_name = {};  // The server is configured with this name. It may be empty.
  // The newest session, if the cluster takes a request together with its OpenSession.
  std::optional<lock::SessionId> last_session = {};
  std::string console = {};  // the URL of the server's web console, or empty
  bool operator==(const ServerHello&) const = default;
  // `newest` decides which fields the hello has.
  FIELDS(cluster, node, newest, holds_level, is_full, version, members, is_lone,
         IGNORABLE_SINCE(4, process, address, cluster_name, last_session), IGNORABLE_SINCE(6, console));
};

// A client's request; `call` is echoed in every reply to it.
struct ClientRequest {
  std::uint64_t call = 0;
  lock::Consistency consistency = lock::Consistency::linearizable;
  lock::Request request;
  // The client reaches no leader itself: whoever doesn't lead asks the leader for it.
  bool pass_on = false;
  bool operator==(const ClientRequest&) const = default;
  FIELDS(call, consistency, request, IGNORABLE_SINCE(2, pass_on));
};
struct ServerReply {
  std::uint64_t call = 0;
  lock::Reply reply;
  // Where names live in several groups, and another server was asked for this one.
  std::optional<lock::Location> location = {};
  bool operator==(const ServerReply&) const = default;
  FIELDS(call, reply, IGNORABLE_SINCE(2, location));
};

std::string encode(const ClientHello& m);
std::string encode(const ServerHello& m);
// `level` is at least level_needed(m.request).
std::string encode(const ClientRequest& m, base::Level level = base::kLevelNewest,
                   const MessageCodec& messages = kNoMessages);
std::string encode(const ServerReply& m, base::Level level = base::kLevelNewest);
// A log entry's payload: the commands of one batch, at the level of the log there.
std::string encode(const MessageCodec& messages, const std::vector<lock::Command>& commands,
                   base::Level level = base::kLevelNewest);
std::string encode_commands(const MessageCodec& messages, const lock::CommandRefs& commands,
                            base::Level level);

// The first level at which it can be said.
base::Level level_needed(const lock::Request& request, const MessageCodec& messages = kNoMessages);
base::Level level_needed(const lock::Command& command, const MessageCodec& messages = kNoMessages);
base::Level level_needed(const lock::Reply& reply);

base::Result<ClientHello> decode_client_hello(std::string_view bytes);
// A server older than the baseline is an error with the code `too_old`, which names the upgrade step.
base::Result<ServerHello> decode_server_hello(std::string_view bytes);
base::Result<ClientRequest> decode_request(std::string_view bytes, base::Level level = base::kLevelNewest);
// Like decode_request(), without a move. `request` must be newly constructed.
base::Status decode_request_into(ClientRequest& request, std::string_view bytes, base::Level level);
// That another server passes on, or asks for a group of its own.
base::Result<ClientRequest> decode_relayed_request(const MessageCodec& messages, std::string_view bytes,
                                                   base::Level level = base::kLevelNewest);
base::Result<ServerReply> decode_reply(std::string_view bytes, base::Level level = base::kLevelNewest);
base::Result<std::vector<lock::Command>> decode_commands(const MessageCodec& messages, std::string_view bytes,
                                                         base::Level level = base::kLevelNewest);

}  // namespace wire

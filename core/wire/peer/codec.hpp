// The encoding of what only servers exchange or store: the peer hello, Raft's messages, log entries and
// snapshot metadata. It extends the codec that clients use and has the same contract.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "core/raft/message.hpp"
#include "core/wire/codec.hpp"

namespace wire {

// The first frame of a connection between servers. It names the caller and the server that it meant to reach.
struct PeerHello {
  base::ClusterId cluster;
  base::NodeId from;
  base::NodeId to;
  std::string address;  // the caller's; replies go there if the receiver does not know it as a member
  // Proves which member the caller is, from whatever address it calls. It is 0 without TLS.
  std::uint64_t incarnation = 0;
  bool operator==(const PeerHello&) const = default;
  FIELDS(cluster, from, to, address, SINCE(2, incarnation));
};

std::string encode(const PeerHello& m);
std::string encode(const raft::Message& m, base::Level level = base::kLevelNewest);
std::string encode(const raft::Entry& entry);
std::string encode(const raft::SnapshotMeta& meta);

base::Result<PeerHello> decode_peer_hello(std::string_view bytes);
base::Result<raft::Message> decode_message(std::string_view bytes, base::Level level = base::kLevelNewest);
base::Result<raft::Entry> decode_entry(std::string_view bytes);
base::Result<raft::SnapshotMeta> decode_snapshot_meta(std::string_view bytes);

}  // namespace wire

#include "sim/client/raw_requests.hpp"

#include <utility>

#include "core/wire/codec.hpp"

namespace sim {

void RawRequests::broadcast(const lock::Request& request) {
  close();
  replies_.clear();
  const auto payload = wire::encode(wire::ClientRequest{1, lock::Consistency::linearizable, request});
  const auto bytes = wire::encode_frame(wire::FrameType::client_hello, {}) +
                     wire::encode_frame(wire::FrameType::request, payload, base::kLevelNewest);
  auto& network = machine_.world.network;
  for (Place server = 0; server < machine_.world.servers; ++server) {
    const auto connection = network.connect(machine_.place, server);
    readers_.try_emplace(connection, machine_.world.frame_reader());
    network.send(connection, machine_.place, bytes);
  }
}

void RawRequests::close() {
  for (const auto& [connection, reader] : std::exchange(readers_, {}))
    machine_.world.network.close(connection, machine_.place);
}

bool RawRequests::on_segment(ConnectionNumber connection, const std::string& bytes) {
  const auto found = readers_.find(connection);
  if (found == readers_.end()) return false;
  auto& reader = found->second;
  reader.feed(bytes);
  for (auto frame = reader.next(); frame.ok() && frame.value(); frame = reader.next()) {
    if (frame.value()->type != wire::FrameType::reply) continue;
    auto reply = wire::decode_reply(frame.value()->payload, frame.value()->level);
    if (!reply.ok()) continue;
    machine_.record_effect(reply->reply);
    replies_.push_back(std::move(reply->reply));
  }
  return true;
}

void RawRequests::on_crash() {
  readers_.clear();
  replies_.clear();
}

}  // namespace sim

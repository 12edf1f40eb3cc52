#include "core/base/overload.hpp"
#include "core/wire/archive.hpp"
#include "core/wire/codec.hpp"
#include "core/wire/level_finder.hpp"

namespace wire {

namespace {

// What the log and other groups may say, and no client.
const char* flaw_of_clients(const lock::Command& command) {
  using Flaw = const char*;
  return base::visit(
      base::Overload{
          [](const lock::Recover&) -> Flaw { return "clients cannot request a recovery"; },
          [](const lock::FullDisks&) -> Flaw { return "clients cannot report free disk space"; },
          [](const lock::SetWallClock&) -> Flaw { return "clients cannot set the clock"; },
          [](const lock::Configure&) -> Flaw { return "changing settings requires an admin request"; },
          [](const lock::ChangePolicy&) -> Flaw { return "changing permissions requires an admin request"; },
          [](const lock::AddGroup&) -> Flaw { return "changing groups requires an admin request"; },
          [](const lock::MoveNames&) -> Flaw { return "changing groups requires an admin request"; },
          [](const lock::ChangeMap&) -> Flaw { return "changing groups requires an admin request"; },
          [](const lock::EndGracePeriod&) -> Flaw {
            return "ending the grace period requires an admin request";
          },
          [](const lock::RegisterSession&) -> Flaw { return "clients cannot send inter-group messages"; },
          [](const lock::ReceiveMessages&) -> Flaw { return "clients cannot send inter-group messages"; },
          [](const lock::AcknowledgeMessages&) -> Flaw { return "clients cannot send inter-group messages"; },
          [](const lock::ContinueMove&) -> Flaw { return "clients cannot send inter-group messages"; },
          [](const lock::CountQuotas&) -> Flaw { return "clients cannot send inter-group messages"; },
          [](const lock::RaiseAuditFloor&) -> Flaw { return "clients cannot send inter-group messages"; },
          [](const lock::SetUsageElsewhere&) -> Flaw { return "clients cannot send inter-group messages"; },
          [](const lock::WithdrawWaiter&) -> Flaw { return "only a leader may withdraw a waiter"; },
          [](const auto&) -> Flaw { return nullptr; },
      },
      command);
}

const char* flaw_of_clients(const lock::Request& request) {
  if (const auto* command = base::get_if<lock::Command>(&request)) return flaw_of_clients(*command);
  const auto* change = base::get_if<lock::ChangeMap>(base::get_if<lock::Admin>(&request));
  const bool is_a_groups = change != nullptr && base::holds_alternative<lock::ReplicasPlaced>(change->change);
  return is_a_groups ? "clients cannot report the placement of a group" : nullptr;
}

}  // namespace

std::string encode(const ClientRequest& m, base::Level level, const MessageCodec& messages) {
  return write(m, level, messages);
}
std::string encode(const MessageCodec& messages, const std::vector<lock::Command>& commands,
                   base::Level level) {
  return encode_commands(messages, lock::refs_to(commands), level);
}
std::string encode_commands(const MessageCodec& messages, const lock::CommandRefs& commands,
                            base::Level level) {
  std::string bytes;
  Writer writer(bytes, level, messages);
  writer(std::uint64_t{commands.size()});
  for (const auto* command : commands) writer(*command);
  return bytes;
}
base::Level level_needed(const lock::Request& request, const MessageCodec& messages) {
  return LevelFinder::of(request, messages);
}
base::Level level_needed(const lock::Command& command, const MessageCodec& messages) {
  return LevelFinder::of(command, messages);
}

base::Status decode_request_into(ClientRequest& request, std::string_view bytes, base::Level level) {
  auto status = read_into(request, bytes, "a request", level);
  if (const char* flaw = status ? flaw_of_clients(request.request) : nullptr)
    status = base::Error{std::string("cannot decode a request: ") + flaw};
  return status;
}
base::Result<ClientRequest> decode_request(std::string_view bytes, base::Level level) {
  ClientRequest request;
  if (auto status = decode_request_into(request, bytes, level); !status) return status.failure();
  return request;
}
base::Result<ClientRequest> decode_relayed_request(const MessageCodec& messages, std::string_view bytes,
                                                   base::Level level) {
  return read<ClientRequest>(bytes, "a request", level, messages);
}
base::Result<std::vector<lock::Command>> decode_commands(const MessageCodec& messages, std::string_view bytes,
                                                         base::Level level) {
  return read<std::vector<lock::Command>>(bytes, "a log entry's commands", level, messages);
}

}  // namespace wire

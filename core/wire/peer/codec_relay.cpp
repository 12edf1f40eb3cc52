#include "core/wire/archive.hpp"
#include "core/wire/peer/relay.hpp"
#include "core/wire/peer/report.hpp"

namespace wire {

template <>
inline constexpr std::uint8_t kTag<RelayedRequest> = 1;
template <>
inline constexpr std::uint8_t kTag<RelayedReply> = 2;
template <>
inline constexpr std::uint8_t kTag<RelayPoll> = 3;
template <>
inline constexpr std::uint8_t kTag<RelayLost> = 4;

void fields(auto& archive, Is<RelayedRequest> auto& v) {
  archive(v.number, v.by.name, v.by.key, v.by.is_server, v.by.is_stranger, v.request, v.group);
}
void fields(auto& archive, Is<RelayedReply> auto& v) {
  archive(v.number, v.reply, v.before);
}
void fields(auto& archive, Is<RelayPoll> auto& v) {
  archive(v.last, v.open);
}
void fields(auto& archive, Is<RelayLost> auto& v) {
  archive(v.numbers);
}
void fields(auto& archive, Is<RelayMessage> auto& v) {
  archive(v.run, v.what);
}

void fields(auto& archive, Is<GroupReport> auto& v) {
  archive(v.group, v.placed, v.rate, v.names, v.cut);
}
void fields(auto& archive, Is<Waits::Wait> auto& v) {
  archive(v.from, v.on, v.name);
}
void fields(auto& archive, Is<Waits::Party> auto& v) {
  archive(v.above, v.shown);
}
void fields(auto& archive, Is<Report> auto& v) {
  archive(v.groups, v.waits.waits, v.waits.parties, v.waits.owners);
}

std::string encode(const Report& m) {
  return write(m);
}
base::Result<Report> decode_report(std::string_view bytes) {
  return read<Report>(bytes, "a server's report", base::kLevelNewest);
}

std::string encode(const RelayMessage& m) {
  return write(m);
}
base::Result<RelayMessage> decode_relay(std::string_view bytes) {
  return read<RelayMessage>(bytes, "a server's relay", base::kLevelNewest);
}

}  // namespace wire

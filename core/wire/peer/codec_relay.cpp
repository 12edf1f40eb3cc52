#include "core/wire/archive.hpp"
#include "core/wire/peer/relay.hpp"
#include "core/wire/peer/report.hpp"

namespace wire {

std::string encode(const Report& m, base::Level level) {
  return write(m, level);
}
base::Result<Report> decode_report(std::string_view bytes, base::Level level) {
  return read<Report>(bytes, "a load report", level);
}

std::string encode(const RelayMessage& m) {
  return write(m);
}
base::Result<RelayMessage> decode_relay(std::string_view bytes) {
  return read<RelayMessage>(bytes, "a forwarded message", base::kLevelNewest);
}

}  // namespace wire

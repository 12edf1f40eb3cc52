#include "cli/lockctl/process/guard_protocol.hpp"

#include <array>
#include <cerrno>
#include <sys/socket.h>
#include <sys/wait.h>

#include "cli/common/exit_code.hpp"
#include "core/base/bytes.hpp"
#include "core/base/overload.hpp"

namespace lockctl::guard {
namespace {

// Larger than the environment that Start carries.
constexpr std::size_t kPacketMax = 64 * 1024;

// Returns what recv(2) returns. The buffer is static, so that only the pages in use are ever touched.
ssize_t receive_into(std::string& packet, int fd, int flags) {
  static std::array<char, kPacketMax> buffer;
  const auto size = ::recv(fd, buffer.data(), buffer.size(), MSG_DONTWAIT | flags);
  if (size > 0) packet.assign(buffer.data(), static_cast<std::size_t>(size));
  return size;
}

base::Instant instant(base::Decoder& in) {
  return {base::Duration(in.svarint())};
}

}  // namespace

holder::Exit exit_of(const Ended& ended) {
  const int signal = WIFSIGNALED(ended.status) ? WTERMSIG(ended.status) : 0;
  return {signal != 0 ? cli::kSignalBase + signal : WEXITSTATUS(ended.status), signal, ended.left_behind,
          ended.not_permitted, ended.stuck};
}

std::string encode(const ToGuard& message) {
  std::string packet;
  base::Encoder out(packet);
  out.u8(static_cast<std::uint8_t>(message.index() + 1));
  base::visit(base::Overload{[&](const Start& m) {
                               out.varint(m.environment.size());
                               for (const auto& entry : m.environment) out.text(entry);
                             },
                             [&](const Deadline& m) {
                               out.svarint(m.times.term_at.since_origin.count());
                               out.svarint(m.times.kill_at.since_origin.count());
                             },
                             [&](const Forward& m) {
                               out.svarint(m.signal);
                               out.svarint(m.sender);
                               out.svarint(m.at.since_origin.count());
                               out.boolean(m.was_ignored);
                             },
                             [](const KillNow&) {}},
              message);
  return packet;
}

std::string encode(const FromGuard& message) {
  std::string packet;
  base::Encoder out(packet);
  out.u8(static_cast<std::uint8_t>(message.index() + 1));
  base::visit(base::Overload{[&](const Started& m) { out.svarint(m.pid); },
                             [&](const NotStarted& m) { out.svarint(m.error); },
                             [&](const Stuck& m) { out.varint(m.processes); },
                             [&](const OutOfTime& m) { out.boolean(m.how == KillStage::kill); },
                             [&](const Ended& m) {
                               out.svarint(m.status);
                               out.varint(m.left_behind.processes);
                               out.text(m.left_behind.worker);
                               out.varint(m.not_permitted);
                               out.varint(m.stuck);
                             },
                             [&](const Lingering& m) {
                               out.svarint(m.code);
                               out.svarint(m.signal);
                             },
                             [&](const Exposed& m) { out.svarint(m.signal); },
                             [&](const SentToGroup& m) {
                               out.svarint(m.signal);
                               out.svarint(m.sender);
                             },
                             [&](const KeptFor& m) { out.text(m.processes); }},
              message);
  return packet;
}

base::Result<ToGuard> decode_to_guard(std::string_view packet) {
  base::Decoder in(packet);
  ToGuard message;
  switch (in.u8()) {
    case 1: {
      Start start;
      for (auto n = in.count(); n > 0; --n) start.environment.emplace_back(in.text());
      message = std::move(start);
      break;
    }
    case 2: {
      const auto term_at = instant(in);
      message = Deadline{{term_at, instant(in)}};
      break;
    }
    case 3: {
      const auto signal = static_cast<int>(in.svarint());
      const auto sender = static_cast<pid_t>(in.svarint());
      const auto at = instant(in);
      message = Forward{signal, sender, at, in.boolean()};
      break;
    }
    case 4:
      message = KillNow{};
      break;
    default:
      in.fail();
  }
  if (!in.finished()) return base::Error{"malformed message to the guard process"};
  return message;
}

base::Result<FromGuard> decode_from_guard(std::string_view packet) {
  base::Decoder in(packet);
  FromGuard message;
  switch (in.u8()) {
    case 1:
      message = Started{static_cast<pid_t>(in.svarint())};
      break;
    case 2:
      message = NotStarted{static_cast<int>(in.svarint())};
      break;
    case 3:
      message = Stuck{in.varint()};
      break;
    case 4:
      message = OutOfTime{in.boolean() ? KillStage::kill : KillStage::term};
      break;
    case 5: {
      Ended ended;
      ended.status = static_cast<int>(in.svarint());
      ended.left_behind.processes = in.varint();
      ended.left_behind.worker = in.text();
      ended.not_permitted = in.varint();
      ended.stuck = in.varint();
      message = ended;
      break;
    }
    case 6:
      message = Lingering{static_cast<int>(in.svarint()), static_cast<int>(in.svarint())};
      break;
    case 7:
      message = Exposed{static_cast<int>(in.svarint())};
      break;
    case 8:
      message = SentToGroup{static_cast<int>(in.svarint()), static_cast<pid_t>(in.svarint())};
      break;
    case 9:
      message = KeptFor{std::string(in.text())};
      break;
    default:
      in.fail();
  }
  if (!in.finished()) return base::Error{"malformed message from the guard process"};
  return message;
}

Sent send_packet(int fd, const std::string& packet) {
  for (;;) {
    if (::send(fd, packet.data(), packet.size(), MSG_NOSIGNAL | MSG_DONTWAIT) >= 0) return Sent::yes;
    if (errno == EAGAIN || errno == EWOULDBLOCK) return Sent::full;
    if (errno != EINTR) return Sent::gone;
  }
}

std::optional<std::string> receive_packet(int fd) {
  for (std::string packet;;) {
    const auto n = receive_into(packet, fd, 0);
    // The other side has closed without reading all of ours: told once, before what it had sent. That still
    // lies here.
    if (n < 0 && (errno == EINTR || errno == ECONNRESET)) continue;
    if (n < 0 && (errno == EAGAIN || errno == EWOULDBLOCK)) return std::nullopt;
    return packet;
  }
}

pid_t peek_started(int fd) {
  std::string packet;
  if (receive_into(packet, fd, MSG_PEEK) <= 0) return 0;
  const auto message = decode_from_guard(packet);
  const auto* started = message ? base::get_if<Started>(&message.value()) : nullptr;
  return started ? started->pid : 0;
}

}  // namespace lockctl::guard

// What lockctl and its guard say to each other, over a SOCK_SEQPACKET pair: one message a packet.
#pragma once

#include <optional>
#include <string>
#include <sys/types.h>
#include <vector>

#include "core/base/result.hpp"
#include "core/base/variant.hpp"
#include "core/holder/command.hpp"

namespace lockctl::guard {

// From lockctl. Run the command, with these added to its environment (`NAME=value`).
struct Start {
  std::vector<std::string> environment;
  bool operator==(const Start&) const = default;
};
// The lease was extended. Before the first one nothing is killed by time.
struct Deadline {
  holder::KillTimes times;
  bool operator==(const Deadline&) const = default;
};
// lockctl has received a signal for the command.
struct Forward {
  int signal = 0;
  pid_t sender = 0;
  base::Instant at = {};
  bool was_ignored = false;  // lockctl and the command have inherited it as ignored.
  bool operator==(const Forward&) const = default;
};
// The lock is lost: no grace.
struct KillNow {
  bool operator==(const KillNow&) const = default;
};
using ToGuard = base::Variant<Start, Deadline, Forward, KillNow>;

// From the guard.
struct Started {
  pid_t pid = 0;
  bool operator==(const Started&) const = default;
};
using holder::KillStage;
using holder::Lingering;
using holder::NotStarted;
using holder::OutOfTime;
using holder::Stuck;
// The command has ended, and with it everything that it had started and that is not left running.
struct Ended {
  int status = 0;  // as wait(2) gives it
  holder::LeftBehind left_behind = {};
  std::uint64_t not_permitted = 0;  // processes that lockctl may not signal, and that may still run
  std::uint64_t stuck = 0;          // processes that are killed, and that the kernel doesn't end yet
  bool operator==(const Ended&) const = default;
};
holder::Exit exit_of(const Ended& ended);
// The command no longer ignores this signal. If lockctl has received it, the command gets it too.
struct Exposed {
  int signal = 0;
  bool operator==(const Exposed&) const = default;
};
// This terminating signal was sent to the whole process group. It is reported just before Ended.
struct SentToGroup {
  int signal = 0;
  pid_t sender = 0;
  bool operator==(const SentToGroup&) const = default;
};
// The command exited a while ago, and the guard still waits for these processes. It is reported once.
struct KeptFor {
  std::string processes;  // as describe_processes() gives them
  bool operator==(const KeptFor&) const = default;
};
using FromGuard =
    base::Variant<Started, NotStarted, Stuck, OutOfTime, Ended, Lingering, Exposed, SentToGroup, KeptFor>;

std::string encode(const ToGuard& message);
std::string encode(const FromGuard& message);
base::Result<ToGuard> decode_to_guard(std::string_view packet);
base::Result<FromGuard> decode_from_guard(std::string_view packet);

// Never waits: a stopped guard must not stop the renewals.
enum class Sent { yes, full, gone };
Sent send_packet(int fd, const std::string& packet);
// An empty packet: the other side is gone. Nothing: none is there yet.
std::optional<std::string> receive_packet(int fd);
// Returns the pid of the command if the next packet is a Started, or else 0. The packet remains unread.
pid_t peek_started(int fd);

}  // namespace lockctl::guard

#include "tests/released/command_log.hpp"

#include "core/base/bytes.hpp"
#include "core/state/snapshot/image.hpp"
#include "core/wire/codec.hpp"
#include "tests/core/state/founding.hpp"

namespace released {

lock::Machine initial_state(base::Level level, base::GroupId group) {
  lock::Machine first({}, level);
  lock::Machine machine = first;
  while (machine.group() < group) machine = lock::add_group(first);
  return machine;
}

std::string log_name(base::GroupId group) {
  return group ? "commands-" + std::to_string(group.value) + ".log" : "commands.log";
}

std::string snapshot_of(const lock::Machine& machine) {
  const lock::Image image(machine);
  std::string bytes;
  std::string from;
  do {
    auto piece = image.piece(from, 64 * 1024);
    bytes += piece.bytes;
    from = std::move(piece.next);
  } while (!from.empty());
  return bytes;
}

State apply(lock::Machine& machine, lock::LogTime stamp, const std::vector<lock::Command>& commands) {
  std::string answers;
  base::Encoder encoder(answers);
  for (const auto& answer : machine.apply(stamp, commands).answers) {
    encoder.varint(answer.command ? *answer.command + 1 : 0);
    encoder.varint(answer.session.value);
    encoder.varint(answer.sequence.value);
    encoder.text(wire::encode(wire::ServerReply{0, answer.reply}, machine.level()));
  }
  return {machine.digest(), base::crc32c(answers), base::crc32c(snapshot_of(machine))};
}

std::string encode(const std::vector<LogEntry>& log) {
  std::string bytes;
  base::Encoder encoder(bytes);
  for (const auto& entry : log) {
    encoder.varint(entry.stamp.ms);
    encoder.text(entry.commands);
    encoder.u64_fixed(entry.after.digest);
    encoder.u32_fixed(entry.after.answers);
    encoder.u32_fixed(entry.after.snapshot);
  }
  return bytes;
}

base::Result<std::vector<LogEntry>> decode(std::string_view bytes) {
  std::vector<LogEntry> log;
  base::Decoder decoder(bytes);
  while (decoder.ok() && !decoder.finished()) {
    LogEntry entry;
    entry.stamp = {decoder.varint()};
    entry.commands = decoder.text();
    entry.after.digest = decoder.u64_fixed();
    entry.after.answers = decoder.u32_fixed();
    entry.after.snapshot = decoder.u32_fixed();
    log.push_back(std::move(entry));
  }
  if (!decoder.ok()) return base::Error{"the log is cut short"};
  return log;
}

}  // namespace released

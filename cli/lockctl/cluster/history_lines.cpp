#include "cli/lockctl/cluster/history_lines.hpp"

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <fcntl.h>
#include <filesystem>
#include <sys/file.h>
#include <unistd.h>
#include <utility>

#include "cli/lockctl/output/diagnostics.hpp"

namespace lockctl {
namespace {

// A reply, and the line for the end of its lease, usually need less than this.
constexpr std::size_t kReplyBytes = 256;

std::string& path() {
  static std::string path;
  return path;
}

// The file is opened for each write, because this process forks, and its children close what they inherit.
int open_to_append() {
  return ::open(path().c_str(), O_WRONLY | O_APPEND | O_CREAT | O_CLOEXEC, 0600);
}

// One write keeps the lines of several processes apart. Returns the offset of the text, or a negative number.
std::int64_t append(const std::string& text) {
  static bool has_lost_lines = false;
  const int fd = open_to_append();
  // This excludes trim_end().
  while (fd >= 0 && ::flock(fd, LOCK_SH) != 0 && errno == EINTR) {
  }
  const bool is_written = fd >= 0 && ::write(fd, text.data(), text.size()) == std::ssize(text);
  const auto offset = is_written ? ::lseek(fd, 0, SEEK_CUR) - std::ssize(text) : -1;
  if (fd >= 0) ::close(fd);
  if (!is_written && !std::exchange(has_lost_lines, true))
    print_error("cannot write to the history " + path() + "; it is incomplete, so do not check it");
  return offset;
}

// Returns false if the placeholder is no longer there, for example because the user has moved the file.
bool overwrite(const Placeholder& placeholder, const std::string& text) {
  const int fd = ::open(path().c_str(), O_RDWR | O_CLOEXEC);
  if (fd < 0) return false;
  std::string found(placeholder.bytes.size(), '\0');
  const bool is_written = ::pread(fd, found.data(), found.size(), placeholder.offset) == std::ssize(found) &&
                          found == placeholder.bytes &&
                          ::pwrite(fd, text.data(), text.size(), placeholder.offset) == std::ssize(text);
  ::close(fd);
  return is_written;
}

// Programs that parse each line would fail on a last line of spaces.
void trim_end() {
  const int fd = ::open(path().c_str(), O_RDWR | O_CLOEXEC);
  if (fd < 0) return;
  std::string tail(kReplyBytes, '\0');
  for (auto size = ::flock(fd, LOCK_EX) == 0 ? ::lseek(fd, 0, SEEK_END) : 0; size > 0;) {
    tail.resize(std::min(tail.size(), static_cast<std::size_t>(size)));
    const auto from = size - std::ssize(tail);
    if (::pread(fd, tail.data(), tail.size(), from) != std::ssize(tail) || tail.back() != ' ') break;
    size = from + static_cast<off_t>(tail.find_last_not_of(' ') + 1);
    if (::ftruncate(fd, size) != 0) break;
  }
  ::close(fd);
}

std::string padded(std::string lines, std::size_t size) {
  return lines.insert(lines.empty() ? 0 : lines.size() - 1, size - lines.size(), ' ');
}

}  // namespace

base::Status begin_history(const std::string& file, const std::string& origin) {
  std::error_code error;
  // The reader of a named pipe leaves after the first close, and the next open would block while a lock is
  // held. An inherited pipe, such as /dev/stdout, stays open and has no path of its own.
  if (std::filesystem::is_fifo(std::filesystem::canonical(file, error), error))
    return base::Error{origin + ": " + file + " is a named pipe; use a regular file"};
  path() = std::filesystem::absolute(file, error).string();
  if (const int fd = open_to_append(); fd >= 0) return ::close(fd), base::Done{};
  const std::string why = std::strerror(errno);
  path().clear();
  return base::Error{origin + ": cannot write " + file + ": " + why, base::ErrorCode::system};
}

bool has_history() {
  return !path().empty();
}

std::optional<Placeholder> add_placeholder(std::string lines) {
  if (std::error_code error; lines.empty() || !std::filesystem::is_regular_file(path(), error))
    return std::nullopt;
  const auto size = lines.size() + kReplyBytes;
  auto bytes = padded(std::move(lines), size);
  const auto offset = append(bytes);
  return offset < 0 ? std::nullopt : std::optional(Placeholder{offset, std::move(bytes)});
}

void add_history_lines(const std::string& lines, const std::optional<Placeholder>& instead_of) {
  const auto room = instead_of ? instead_of->bytes.size() : 0;
  if (!lines.empty() && instead_of && lines.size() <= room && overwrite(*instead_of, padded(lines, room)))
    return;
  if (!lines.empty()) append(lines);
  // The spaces become the beginning of the next line, if there is one.
  if (instead_of && overwrite(*instead_of, padded("", room))) trim_end();
}

}  // namespace lockctl

#include "cli/lockd/backup_file.hpp"

#include <cerrno>
#include <cstring>
#include <fcntl.h>
#include <optional>
#include <unistd.h>
#include <utility>

#include "cli/common/shell_word.hpp"
#include "cli/lockd/recovery_command.hpp"
#include "core/base/duration.hpp"
#include "core/base/hex.hpp"
#include "net/log/log_format.hpp"

namespace lockd {
namespace {

constexpr std::size_t kReadAtOnce = 1u << 20;

struct Compression {
  std::string_view magic;
  const char* program;
};
constexpr Compression kCompressions[] = {
    {"\x1f\x8b", "gzip"}, {"\xfd\x37zXZ", "xz"}, {"\x28\xb5\x2f\xfd", "zstd"}};

// Returns the pipeline to use if `start`, the first bytes of the file, is compressed.
std::optional<std::string> explain_compression(std::string_view start, const std::string& path,
                                               const std::string& command) {
  for (const auto& [magic, program] : kCompressions) {
    if (!start.starts_with(magic)) continue;
    const auto decompress = path == "-" ? "... | " + std::string(program) + " -dc"
                                        : program + (" -dc < " + cli::shell_word(path));
    return "compressed with " + std::string(program) + "; use: " + decompress + " | " + command;
  }
  return std::nullopt;
}

class InputFile {
 public:
  explicit InputFile(const std::string& path)
      : fd_(path == "-" ? ::dup(STDIN_FILENO) : ::open(path.c_str(), O_RDONLY | O_CLOEXEC)),
        error_(fd_ < 0 ? errno : 0) {}
  InputFile(const InputFile&) = delete;
  InputFile& operator=(const InputFile&) = delete;
  ~InputFile() {
    if (fd_ >= 0) ::close(fd_);
  }

  // Returns the next chunk, which is empty at end of file. Returns nullopt and sets errno on failure.
  std::optional<std::string_view> read() {
    errno = error_;
    if (fd_ < 0) return std::nullopt;
    ssize_t bytes = -1;
    do bytes = ::read(fd_, buffer_.data(), buffer_.size());
    while (bytes < 0 && errno == EINTR);
    if (bytes < 0) return std::nullopt;
    return std::string_view(buffer_.data(), static_cast<std::size_t>(bytes));
  }

 private:
  int fd_;
  int error_;  // the errno of open()
  std::string buffer_ = std::string(kReadAtOnce, '\0');
};

}  // namespace

base::Variant<node::Backup, Failed> read_backup(const std::string& path, const std::string& piped_command,
                                                node::Spool* spool) {
  InputFile file(path);
  node::BackupBuilder builder(spool);
  const auto unusable = [&](const std::string& why) { return Failed{path + ": " + why, EX_DATAERR}; };
  for (bool is_first = true;; is_first = false) {
    const auto bytes = file.read();
    if (!bytes) return Failed{"cannot read " + path + ": " + std::strerror(errno), EX_IOERR};
    if (bytes->empty()) break;
    if (const auto why = is_first ? explain_compression(*bytes, path, piped_command) : std::nullopt)
      return unusable(*why);
    if (const auto taken = builder.feed(*bytes); !taken) return unusable(taken.error());
  }
  if (spool != nullptr && !spool->status()) return Failed{spool->status().error(), EX_IOERR};
  auto backup = builder.finish();
  if (!backup.ok()) return unusable(backup.error());
  return std::move(backup).value();
}

std::string describe_backup(const wire::BackupHead& head) {
  const auto& source = head.source;
  const auto age = std::chrono::milliseconds(now_ms() - head.taken_ms);
  std::string text = "cluster    " + base::hex(source.cluster) + "\nlast entry " +
                     std::to_string(source.index) + " of term " + std::to_string(source.term) +
                     "\ntaken      " + date_of(head.taken_ms);
  if (age.count() >= 0)
    text += ", " + base::format_duration(std::chrono::floor<std::chrono::seconds>(age)) + " ago";
  text += "\nmembers    ";
  const char* separator = "";
  for (const auto& member : source.members) {
    text += separator + net::escape_line(member);
    separator = ", ";
  }
  return text + "\nversion    " + net::escape_line(source.version) + "\n";
}

}  // namespace lockd

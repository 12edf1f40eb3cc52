#include "cli/lockctl/verbs/backup_file.hpp"

#include <cerrno>
#include <cstring>
#include <fcntl.h>
#include <filesystem>
#include <sys/stat.h>
#include <unistd.h>

#include "cli/common/write_all.hpp"
#include "core/base/parse_integer.hpp"

namespace lockctl {
namespace {

// Returns N if the path leads to /dev/fd/N, as /dev/stdout does. Opening such a path would lose the offset of
// a file, and fails for a socket.
std::optional<int> descriptor_named(std::filesystem::path path) {
  constexpr int kLinksMax = 40;  // as in Linux
  if (path == "-") return STDOUT_FILENO;
  std::error_code error;
  for (int links = 0; links < kLinksMax; ++links) {
    const auto directory = path.parent_path();
    if (directory == "/dev/fd" || directory == "/proc/self/fd" ||
        std::filesystem::equivalent(directory, "/proc/self/fd", error))
      return base::parse_integer<int>(path.filename().string());
    path = directory / std::filesystem::read_symlink(path, error);
    if (error) break;
  }
  return std::nullopt;
}

// A descriptor with FD_CLOEXEC was not inherited: it belongs to lockctl itself.
int duplicate_inherited(int fd) {
  if (::fcntl(fd, F_GETFD) == 0) return ::fcntl(fd, F_DUPFD_CLOEXEC, 0);
  errno = EBADF;
  return -1;
}

}  // namespace

BackupFile::~BackupFile() {
  if (fd_ >= 0) ::close(fd_);
}

base::Status BackupFile::open() {
  if (const auto inherited = descriptor_named(path_)) {
    fd_ = duplicate_inherited(*inherited);
  } else {
    struct stat status {};
    const bool exists = ::stat(path_.c_str(), &status) == 0;
    if (exists && S_ISDIR(status.st_mode)) return base::Error{path_ + " is a directory; give a file name"};
    if (exists && !replace_ && (S_ISREG(status.st_mode) || S_ISBLK(status.st_mode)))
      return base::Error{path_ + " already exists; give another name, or overwrite it with --replace"};
    if (!exists || S_ISREG(status.st_mode)) {
      staged_.emplace(path_, 0600);
      return base::Done{};
    }
    fd_ = ::open(path_.c_str(), O_WRONLY | O_CLOEXEC | O_NOCTTY);
  }
  if (fd_ < 0) return failure(errno);
  if (::isatty(fd_) == 1) return base::Error{"cannot write a backup to a terminal; give a file or a pipe"};
  return base::Done{};
}

base::Status BackupFile::write(std::string_view bytes) {
  bytes_ += bytes.size();
  if (staged_) {
    staged_->write(bytes);
  } else if (!cli::write_all(fd_, bytes)) {
    return failure(errno);
  }
  return base::Done{};
}

base::Status BackupFile::finish() {
  if (!staged_) {
    // Pipes, sockets and most character devices cannot be synced.
    if (::fsync(fd_) != 0 && errno != EINVAL && errno != EROFS) return failure(errno);
    return base::Done{};
  }
  if (auto whole = staged_->finish(); !whole) return whole;
  if (auto placed = staged_->put_in_place(replace_); !placed) return placed;
  staged_->sync_folder();
  return base::Done{};
}

bool BackupFile::is_stdout() const {
  struct stat own {};
  struct stat out {};
  return !staged_ && ::fstat(fd_, &own) == 0 && ::fstat(STDOUT_FILENO, &out) == 0 &&
         own.st_dev == out.st_dev && own.st_ino == out.st_ino;
}

base::Error BackupFile::failure(int error) const {
  const auto where = path_ == "-" ? "standard output" : path_;
  return {"cannot write to " + where + ": " + std::strerror(error), base::ErrorCode::system};
}

}  // namespace lockctl

#include "cli/common/staged_file.hpp"

#include <cerrno>
#include <cstdio>
#include <cstring>
#include <fcntl.h>
#include <filesystem>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>
#include <utility>

#include "cli/common/write_all.hpp"

namespace cli {
namespace {

// A symbolic link is kept, and its target is written.
std::string target_of(const std::string& path) {
  std::error_code error;
  const auto target = std::filesystem::canonical(path, error);
  return error ? path : target.string();
}

// This many processes can write one file at a time.
constexpr int kWritersMax = 100;

// Returns false if another process has the file, or has removed it. A file system without locks passes only
// for the creator of the file.
bool lock_staged(int fd, const std::string& path, bool is_creator) {
  if (::flock(fd, LOCK_EX | LOCK_NB) != 0 && (errno == EWOULDBLOCK || !is_creator)) return false;
  struct stat opened {};
  struct stat named {};
  return ::fstat(fd, &opened) == 0 && ::lstat(path.c_str(), &named) == 0 && opened.st_ino == named.st_ino;
}

void remove_if_abandoned(const std::string& path) {
  const int fd = ::open(path.c_str(), O_WRONLY | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK);
  if (fd < 0) return;
  if (lock_staged(fd, path, false)) ::unlink(path.c_str());
  ::close(fd);
}

}  // namespace

StagedFile::StagedFile(const std::string& path, unsigned mode) : path_(path), target_(target_of(path)) {
  for (int writer = 0; writer < kWritersMax && !exists_; ++writer) {
    staged_ = target_ + ".staged-" + std::to_string(writer);
    remove_if_abandoned(staged_);
    fd_ = ::open(staged_.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC | O_NOFOLLOW, mode);
    if (fd_ < 0 && errno != EEXIST) break;
    exists_ = fd_ >= 0 && lock_staged(fd_, staged_, true);
    if (!exists_) close();
  }
  if (exists_) lock_ = ::fcntl(fd_, F_DUPFD_CLOEXEC, 0);
  if (lock_ < 0) error_ = errno;
}

StagedFile::~StagedFile() {
  if (exists_) ::unlink(staged_.c_str());
  close();
  if (lock_ >= 0) ::close(lock_);
}

void StagedFile::set_mode(unsigned mode) {
  if (error_ == 0 && ::fchmod(fd_, mode) != 0) error_ = errno;
}

void StagedFile::set_owner(uid_t user, gid_t group) {
  if (error_ == 0 && ::fchown(fd_, user, group) != 0) error_ = errno;
}

void StagedFile::write(std::string_view text) {
  if (error_ == 0 && !write_all(fd_, text)) error_ = errno;
}

base::Status StagedFile::finish() {
  if (error_ == 0 && ::fsync(fd_) != 0) error_ = errno;
  close();
  if (error_ != 0) return failure();
  return base::Done{};
}

// An exceeded disk quota may be reported only by close().
void StagedFile::close() {
  const int fd = std::exchange(fd_, -1);
  if (fd >= 0 && ::close(fd) != 0 && error_ == 0) error_ = errno;
}

base::Status StagedFile::put_in_place(bool replace) {
  std::error_code ignored;
  if (std::filesystem::is_other(target_, ignored))
    return base::Error{"cannot replace " + path_ + ": it is a pipe, socket or device"};
  const unsigned flags = replace ? 0 : RENAME_NOREPLACE;
  int failed = ::renameat2(AT_FDCWD, staged_.c_str(), AT_FDCWD, target_.c_str(), flags);
  // Some file systems do not support the flags.
  if (failed != 0 && errno == EINVAL) failed = std::rename(staged_.c_str(), target_.c_str());
  exists_ = failed != 0;
  if (!exists_) return base::Done{};
  error_ = errno;
  return failure();
}

void StagedFile::sync_folder() const {
  const auto folder = std::filesystem::path(target_).parent_path();
  const int fd = ::open(folder.empty() ? "." : folder.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
  if (fd < 0) return;
  ::fsync(fd);
  ::close(fd);
}

base::Error StagedFile::failure() const {
  return {"cannot write " + path_ + ": " + std::strerror(error_)};
}

}  // namespace cli

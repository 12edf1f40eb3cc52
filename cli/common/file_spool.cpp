#include "cli/common/file_spool.hpp"

#include <cerrno>
#include <cstdlib>
#include <fcntl.h>
#include <system_error>
#include <unistd.h>

namespace cli {

FileSpool::~FileSpool() {
  if (fd_ >= 0) ::close(fd_);
}

// /tmp comes last, because it is often in memory.
void FileSpool::create() {
  const char* chosen = ::secure_getenv("TMPDIR");
  directory_ = chosen != nullptr && *chosen != '\0' ? chosen
               : ::access("/var/tmp", W_OK) == 0    ? "/var/tmp"
                                                    : "/tmp";
  std::string path = directory_ + "/lockd-backup.XXXXXX";
  fd_ = ::mkostemp(path.data(), O_CLOEXEC);
  if (fd_ >= 0 && ::unlink(path.c_str()) != 0) error_ = errno;
}

std::size_t FileSpool::put(std::string_view block) {
  if (directory_.empty()) create();
  if (fd_ < 0) return memory_.put(block);
  ends_.push_back(ends_.back() + std::ssize(block));
  while (error_ == 0 && !block.empty()) {
    const auto written = ::write(fd_, block.data(), block.size());
    if (written < 0 && errno != EINTR) error_ = errno;
    if (written > 0) block.remove_prefix(static_cast<std::size_t>(written));
  }
  return ends_.size() - 2;
}

std::string FileSpool::get(std::size_t number) {
  if (fd_ < 0) return memory_.get(number);
  const auto begin = ends_.at(number);
  std::string block(static_cast<std::size_t>(ends_.at(number + 1) - begin), '\0');
  for (std::size_t done = 0; error_ == 0 && done < block.size();) {
    const auto read =
        ::pread(fd_, &block[done], block.size() - done, begin + static_cast<std::int64_t>(done));
    if (read == 0 || (read < 0 && errno != EINTR)) error_ = read == 0 ? EIO : errno;
    if (read > 0) done += static_cast<std::size_t>(read);
  }
  return error_ == 0 ? block : std::string();
}

base::Status FileSpool::status() const {
  if (error_ == 0) return base::Done{};
  return base::Error{"cannot use a temporary file in " + directory_ + ": " +
                     std::generic_category().message(error_) +
                     "; set TMPDIR to a directory with space for the backup"};
}

}  // namespace cli

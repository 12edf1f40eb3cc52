#include "cli/lockctl/bench/history.hpp"

#include <cerrno>
#include <cstring>
#include <fcntl.h>

#include "cli/common/output_kind.hpp"

namespace lockctl {
base::Result<std::unique_ptr<HistoryFile>> HistoryFile::create(const std::string& path) {
  if (const auto free = cli::check_replaceable(path, cli::kHistoryOutput); !free) return free.failure();
  const int fd = ::open(path.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);
  std::FILE* file = fd < 0 ? nullptr : ::fdopen(fd, "w");
  if (file == nullptr)
    return base::Error{"--history: cannot write " + path + ": " + std::strerror(errno),
                       base::ErrorCode::system};
  return std::unique_ptr<HistoryFile>(new HistoryFile(path, file));
}

void HistoryFile::add(const client::Recorded& recorded) {
  if (const auto text = client::history_line(recorded)) line(*text);
}

void HistoryFile::add_expiry(std::uint64_t client, const std::string& name, lock::Token token,
                             std::int64_t start_ns, bool closed) {
  line(client::expiry_line(client, name, token, start_ns, closed));
}

void HistoryFile::line(const std::string& text) {
  std::fputs((text + "\n").c_str(), file_.get());
}

base::Status HistoryFile::close() {
  const bool wrote = std::ferror(file_.get()) == 0;
  errno = EIO;
  if (std::fclose(file_.release()) == 0 && wrote) return base::Done{};
  return base::Error{"--history: cannot finish writing " + path_ + ": " + std::strerror(errno),
                     base::ErrorCode::system};
}

}  // namespace lockctl

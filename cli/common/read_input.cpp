#include "cli/common/read_input.hpp"

#include <array>
#include <cerrno>
#include <cstring>
#include <fcntl.h>
#include <unistd.h>

namespace cli {

// /dev/stdin cannot be opened if it is a socket, as under ssh.
base::Status read_blocks(const std::string& path, const std::function<bool(std::string_view)>& on_block) {
  const int fd = path == "-" ? STDIN_FILENO : ::open(path.c_str(), O_RDONLY | O_CLOEXEC);
  int error = fd < 0 ? errno : 0;
  for (std::array<char, 1U << 14> block{}; error == 0;) {
    const auto count = ::read(fd, block.data(), block.size());
    if (count == 0 || (count > 0 && !on_block({block.data(), static_cast<std::size_t>(count)}))) break;
    if (count < 0 && errno != EINTR) error = errno;
  }
  if (path != "-" && fd >= 0) ::close(fd);
  if (error != 0) return base::Error{"cannot read " + input_name(path) + ": " + std::strerror(error)};
  return base::Done{};
}

base::Result<std::string> read_input(const std::string& path, std::size_t bytes_max) {
  std::string text;
  const auto status = read_blocks(path, [&](std::string_view block) {
    text += block.substr(0, bytes_max - text.size());
    return text.size() < bytes_max;
  });
  if (!status) return status.failure();
  return text;
}

}  // namespace cli

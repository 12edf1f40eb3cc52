#include "cli/raftsim/output_file.hpp"

#include <cerrno>
#include <cstring>
#include <fcntl.h>
#include <unistd.h>
#include <utility>

#include "cli/common/printable.hpp"
#include "cli/common/write_all.hpp"

namespace raftsim {

OutputFile::OutputFile(std::string path, Mode mode)
    : path_(std::move(path)),
      fd_(::open(path_.c_str(),
                 O_WRONLY | O_CREAT | O_CLOEXEC | O_NOCTTY | (mode == Mode::append ? O_APPEND : O_TRUNC),
                 mode == Mode::secret ? 0600 : 0666)),
      stream_(this) {
  if (fd_ < 0) error_ = errno;
  is_terminal_ = ::isatty(fd_) != 0;
  setp(buffer_, buffer_ + sizeof buffer_);
}

OutputFile::~OutputFile() {
  (void)sync();
  if (fd_ >= 0) ::close(fd_);
}

base::Status OutputFile::flush() {
  (void)sync();
  if (error_ != 0)
    return base::Error{"cannot write " + path_ + ": " + std::strerror(error_), base::ErrorCode::system};
  return base::Done{};
}

OutputFile::int_type OutputFile::overflow(int_type next) {
  if (sync() != 0) return traits_type::eof();
  if (!traits_type::eq_int_type(next, traits_type::eof())) sputc(traits_type::to_char_type(next));
  return traits_type::not_eof(next);
}

int OutputFile::sync() {
  const std::string_view text(pbase(), pptr());
  if (error_ == 0 &&
      !(is_terminal_ ? cli::write_all(fd_, cli::terminal_safe(text)) : cli::write_all(fd_, text)))
    error_ = errno;
  setp(buffer_, buffer_ + sizeof buffer_);
  return error_ == 0 ? 0 : -1;
}

}  // namespace raftsim

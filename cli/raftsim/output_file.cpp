#include "cli/raftsim/output_file.hpp"

#include <cerrno>
#include <cstring>
#include <fcntl.h>
#include <unistd.h>
#include <utility>

namespace raftsim {

OutputFile::OutputFile(std::string path)
    : path_(std::move(path)),
      fd_(::open(path_.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0666)),
      stream_(this) {
  if (fd_ < 0) error_ = errno;
  setp(buffer_, buffer_ + sizeof buffer_);
}

OutputFile::~OutputFile() {
  (void)sync();
  if (fd_ >= 0) ::close(fd_);
}

base::Status OutputFile::flush() {
  (void)sync();
  if (error_ != 0)
    return base::Error{path_ + ": can't be written: " + std::strerror(error_), base::ErrorCode::system};
  return base::Done{};
}

OutputFile::int_type OutputFile::overflow(int_type next) {
  if (sync() != 0) return traits_type::eof();
  if (!traits_type::eq_int_type(next, traits_type::eof())) sputc(traits_type::to_char_type(next));
  return traits_type::not_eof(next);
}

int OutputFile::sync() {
  for (const char* at = pbase(); error_ == 0 && at < pptr();) {
    const auto written = ::write(fd_, at, static_cast<std::size_t>(pptr() - at));
    if (written > 0) at += written;
    if (written < 0 && errno != EINTR) error_ = errno;
  }
  setp(buffer_, buffer_ + sizeof buffer_);
  return error_ == 0 ? 0 : -1;
}

}  // namespace raftsim

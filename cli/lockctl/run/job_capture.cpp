#include "cli/lockctl/run/job_capture.hpp"

#include <boost/asio/io_context.hpp>
#include <cstring>
#include <unistd.h>

namespace lockctl {
namespace {

constexpr std::size_t kKeptBytes = 508 * 1024;  // the most output with which a request still fits a frame

std::string last_lines(const std::string& text) {
  constexpr std::size_t kLines = 20;
  std::size_t lines = 0;
  for (std::size_t start = text.size() - (text.empty() ? 0 : 1); start > 0; --start) {
    if (text[start - 1] == '\n' && ++lines == kLines) return text.substr(start);
  }
  return text;
}

// Returns false if a signal has ended the wait for a slow reader.
bool drain_output(boost::asio::io_context& io, Signals& signals, OutputCapture& output) {
  output.stop();
  bool signalled = false;
  signals.handle([&](const Signal& signal) { signalled = signalled || signal.ends_wait(); });
  while (!output.done() && !signalled) io.run_one_for(std::chrono::milliseconds(5));
  signals.handle(nullptr);
  return !signalled;
}

}  // namespace

base::Result<JobCapture> JobCapture::begin(bool keeps_errors) {
  auto output = OutputCapture::begin(STDOUT_FILENO, kKeptBytes);
  if (!output) return output.failure();
  JobCapture capture;
  capture.output_ = std::move(output).value();
  if (!keeps_errors) return capture;
  auto errors = OutputCapture::begin(STDERR_FILENO, lock::kErrorOutputBytes);
  if (!errors) return capture.restore(), errors.failure();
  capture.errors_ = std::move(errors).value();
  return capture;
}

void JobCapture::restore() {
  output_->restore();
  if (errors_) errors_->restore();
}

void JobCapture::start() {
  output_->start();
  if (errors_) errors_->start();
}

holder::JobOutput JobCapture::finish(boost::asio::io_context& io, Signals& signals, holder::CommandEnd& end) {
  if (!drain_output(io, signals, *output_) || (errors_ && !drain_output(io, signals, *errors_)))
    end.interrupted = true;
  end.is_output_unread = !output_->done();
  holder::JobOutput read;
  if (!end.is_output_unread) {
    read = {output_->kept(), output_->cut()};
    if (output_->write_error() != 0) end.write_error = std::strerror(output_->write_error());
  }
  if (errors_ && errors_->done()) read.errors = last_lines(errors_->kept());
  return read;
}

}  // namespace lockctl

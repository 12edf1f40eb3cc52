// Passes a command's standard output or standard error on as it comes. It keeps the beginning of the first,
// and the end of the second.
#pragma once

#include <atomic>
#include <cstddef>
#include <memory>
#include <string>
#include <string_view>
#include <thread>

#include "core/base/result.hpp"

namespace lockctl {

class OutputCapture {
 public:
  // From here on that descriptor is a pipe, for what this process forks next.
  static base::Result<std::unique_ptr<OutputCapture>> begin(int stream, std::size_t kept_bytes);
  // What a process that was left running writes from then on is still passed on.
  ~OutputCapture();

  // Once that is forked: the descriptor is again what it was.
  void restore();
  // Begins to pass on. On a thread of its own: whoever reads may be slow, and the lease must be renewed.
  void start();
  // No more will come: everything is passed on that is on its way.
  void stop();
  bool done() const { return done_; }
  // Of what came through; only when done().
  const std::string& kept() const { return kept_; }
  bool cut() const { return cut_; }
  // Why not all of it could be passed on, as errno; 0: it was, or its reader had seen enough.
  int write_error() const { return write_error_; }

 private:
  OutputCapture(int stream, std::size_t kept_bytes, int out, int in, int stop_in, int stop_out)
      : stream_(stream), most_(kept_bytes), out_(out), in_(in), stop_in_(stop_in), stop_out_(stop_out) {}
  void pass();
  bool pass_some();
  void leave_to_copier();
  void keep(std::string_view chunk);

  int stream_;
  std::size_t most_;
  int out_;  // what the descriptor was
  int in_;
  int stop_in_, stop_out_;
  std::string kept_;
  bool cut_ = false;
  int write_error_ = 0;
  std::atomic<bool> done_ = false;
  std::thread thread_;
};

}  // namespace lockctl

// Runs the steps of a server's groups on additional event loops, each with its own thread.
#pragma once

#include <boost/asio/io_context.hpp>
#include <boost/asio/thread_pool.hpp>
#include <deque>
#include <functional>

#include "core/base/lifeline.hpp"
#include "core/host/ports/ports.hpp"

namespace net {

class Loops final : public host::Loops {
 public:
  // `io` is the server's main loop.
  Loops(boost::asio::io_context& io, std::size_t count, std::size_t work_min);
  // A running step finishes, and waiting steps are dropped.
  ~Loops() override;

  std::size_t count() const override { return count_; }
  std::size_t work_min() const override { return work_min_; }
  void run(std::size_t loop, std::function<void()> work, std::function<void()> done) override;

 private:
  boost::asio::io_context& io_;
  std::size_t count_;
  std::size_t work_min_;
  base::Lifeline lifeline_;
  std::deque<boost::asio::thread_pool> loops_;
};

}  // namespace net

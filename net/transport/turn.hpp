// One turn of the event loop: everything that it gave a connection to send leaves in one write at its end.
#pragma once

#include <boost/asio/io_context.hpp>
#include <memory>
#include <vector>

#include "core/base/lifeline.hpp"

namespace net {

class Turn {
 public:
  class Output {
   public:
    virtual ~Output() = default;
    virtual void flush() = 0;
  };

  explicit Turn(boost::asio::io_context& io) : io_(io) {}

  // The connection has output that nobody is writing. Flushed by end(), or, outside begin() and end(), soon.
  void has_output(std::shared_ptr<Output> connection);

  void begin() { under_way_ = true; }
  void end();

 private:
  void flush();

  boost::asio::io_context& io_;
  std::vector<std::shared_ptr<Output>> waiting_;
  std::vector<std::shared_ptr<Output>> flushing_;
  bool under_way_ = false;
  base::Lifeline lifeline_;
};

}  // namespace net

#include "net/process/loops.hpp"

#include <boost/asio/post.hpp>
#include <utility>

#include "net/log/end_on_bug.hpp"

namespace net {

Loops::Loops(boost::asio::io_context& io, std::size_t count, std::size_t work_min)
    : io_(io), count_(count), work_min_(work_min) {}

Loops::~Loops() {
  for (auto& loop : loops_) loop.stop();
  for (auto& loop : loops_) loop.join();
}

// A server that has one group never gets here, and has no thread for nothing.
void Loops::run(std::size_t loop, std::function<void()> work, std::function<void()> done) {
  while (loops_.size() <= loop) loops_.emplace_back(1);
  const std::function<void()> told = lifeline_.guard(std::move(done));
  boost::asio::post(loops_[loop], [&io = io_, work = std::move(work), told] {
    end_on_bug(work);
    boost::asio::post(io, told);
  });
}

}  // namespace net

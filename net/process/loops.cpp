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

// Threads start on demand, so a server with one group has none.
void Loops::run(std::size_t loop, std::function<void()> work, std::function<void()> done) {
  while (loops_.size() <= loop) loops_.emplace_back(1);
  const std::function<void()> guarded_done = lifeline_.guard(std::move(done));
  boost::asio::post(loops_[loop], [&io = io_, work = std::move(work), guarded_done] {
    end_on_bug(work);
    boost::asio::post(io, guarded_done);
  });
}

}  // namespace net

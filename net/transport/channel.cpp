#include "net/transport/channel.hpp"

#include <atomic>
#include <boost/asio/post.hpp>
#include <mutex>

namespace net {

struct Channel::Queue {
  std::string bytes;
  std::vector<Reservation> memory;
  std::atomic<std::size_t> size = 0;        // of `bytes`, for readers without the mutex
  bool has_ended = false;                   // Its writer has closed.
  boost::asio::io_context* loop = nullptr;  // null unless the reader has started and is open
  std::weak_ptr<Channel> reader;
  bool is_reader_woken = false;  // until it has handled what it took
};

struct Channel::Shared {
  std::mutex mutex;
  Queue requests, replies;
};

Channel::Channel(std::shared_ptr<Shared> shared, bool is_server)
    : shared_(std::move(shared)),
      in_(is_server ? shared_->requests : shared_->replies),
      out_(is_server ? shared_->replies : shared_->requests),
      is_server_(is_server) {}

Channel::Ends Channel::open() {
  const auto shared = std::make_shared<Shared>();
  return {std::shared_ptr<Channel>(new Channel(shared, false)),
          std::shared_ptr<Channel>(new Channel(shared, true))};
}

void Channel::start(boost::asio::io_context& io, Turn& turn, Handlers handlers) {
  turn_ = &turn;
  handlers_ = std::move(handlers);
  const std::lock_guard lock(shared_->mutex);
  in_.loop = &io;
  in_.reader = weak_from_this();
  wake_reader(in_);
}

void Channel::wake_reader(Queue& queue) {
  if (queue.loop == nullptr || (queue.bytes.empty() && !queue.has_ended)) return;
  if (std::exchange(queue.is_reader_woken, true)) return;
  boost::asio::post(*queue.loop, [reader = queue.reader] {
    const auto self = reader.lock();
    if (self && self->is_open_) self->receive();
  });
}

bool Channel::send(std::string_view frames) {
  if (!is_open_) return true;
  if (unflushed_.empty()) {
    turn_->has_output(shared_from_this());
    unflushed_memory_ = Reservation(memory_);
  }
  // A string that grows may have twice the memory that it needs.
  if (!unflushed_memory_.resize(2 * (unflushed_.size() + frames.size()))) return false;
  unflushed_ += frames;
  return true;
}

void Channel::flush() {
  if (!is_open_) return;
  const std::lock_guard lock(shared_->mutex);
  out_.bytes.empty() ? out_.bytes.swap(unflushed_) : void(out_.bytes += std::exchange(unflushed_, {}));
  if (memory_) out_.memory.push_back(std::move(unflushed_memory_));
  out_.size = out_.bytes.size();
  wake_reader(out_);
}

std::size_t Channel::unread() const {
  return unflushed_.size() + out_.size;
}

bool Channel::has_input() const {
  return is_open_ && (next_frame_ || in_.size > 0);
}

void Channel::receive() {
  std::unique_lock lock(shared_->mutex);
  // The client wakes the server again when it takes its replies.
  in_.is_reader_woken = !is_server_ || out_.bytes.size() < kWindowBytes || in_.has_ended;
  if (!in_.is_reader_woken) return;
  auto bytes = std::exchange(in_.bytes, {});
  reader_memory_.swap(in_.memory);
  const bool has_ended = in_.has_ended;
  in_.size = 0;
  if (!is_server_) wake_reader(out_);
  lock.unlock();
  reader_.feed(std::exchange(bytes, {}));
  next_frame_ = reader_.next().value();
  if (!turns_) return hand_over(has_ended);
  if (handlers_.is_urgent)
    turns_->set_urgent(next_frame_ && turns_->is_contended() && handlers_.is_urgent(*next_frame_));
  turns_->run([self = shared_from_this(), has_ended] { self->hand_over(has_ended); });
}

void Channel::hand_over(bool has_ended) {
  for (auto frame = std::exchange(next_frame_, {}); frame && is_open_; frame = reader_.next().value())
    handlers_.frame(*frame);
  reader_memory_.clear();
  if (!is_open_) return;
  if (has_ended) {
    close();
    return handlers_.closed();
  }
  const std::lock_guard lock(shared_->mutex);
  in_.is_reader_woken = false;
  wake_reader(in_);
}

void Channel::close() {
  if (!std::exchange(is_open_, false)) return;
  const std::lock_guard lock(shared_->mutex);
  in_.loop = nullptr;
  out_.has_ended = true;
  wake_reader(out_);
}

}  // namespace net

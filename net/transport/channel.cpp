#include "net/transport/channel.hpp"

#include <atomic>
#include <boost/asio/post.hpp>
#include <mutex>

namespace net {

struct Channel::Queue {
  std::string bytes;
  std::atomic<std::size_t> size = 0;        // of `bytes`, for readers without the mutex
  bool has_ended = false;                   // Its writer has closed.
  boost::asio::io_context* loop = nullptr;  // null unless the reader has started and is open
  std::weak_ptr<Channel> reader;
  bool is_reader_woken = false;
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

void Channel::start(boost::asio::io_context& io, Turn& turn, TimeSlices* slices, Handlers handlers) {
  turn_ = &turn;
  slices_ = slices;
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
    if (!self || !self->is_open_) return;
    self->slices_ != nullptr ? self->slices_->run([self] { self->receive(); }) : self->receive();
  });
}

void Channel::send(std::string_view frames) {
  if (!is_open_) return;
  if (unflushed_.empty()) turn_->has_output(shared_from_this());
  unflushed_ += frames;
}

void Channel::flush() {
  if (!is_open_) return;
  const std::lock_guard lock(shared_->mutex);
  out_.bytes.empty() ? out_.bytes.swap(unflushed_) : void(out_.bytes += std::exchange(unflushed_, {}));
  out_.size = out_.bytes.size();
  wake_reader(out_);
}

std::size_t Channel::unread() const {
  return unflushed_.size() + out_.size;
}

void Channel::receive() {
  std::unique_lock lock(shared_->mutex);
  in_.is_reader_woken = false;
  // The client wakes the server again when it takes its replies.
  if (!is_open_ || (is_server_ && out_.bytes.size() >= kWindowBytes && !in_.has_ended)) return;
  const auto bytes = std::exchange(in_.bytes, {});
  const bool has_ended = in_.has_ended;
  in_.size = 0;
  if (!is_server_) wake_reader(out_);
  lock.unlock();
  reader_.feed(bytes);
  while (is_open_) {
    const auto frame = reader_.next();
    if (!frame.value()) break;
    handlers_.frame(*frame.value());
  }
  if (!is_open_ || !has_ended) return;
  close();
  handlers_.closed();
}

void Channel::close() {
  if (!std::exchange(is_open_, false)) return;
  const std::lock_guard lock(shared_->mutex);
  in_.loop = nullptr;
  out_.has_ended = true;
  wake_reader(out_);
}

}  // namespace net

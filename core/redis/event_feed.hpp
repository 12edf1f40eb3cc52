// The one watch from which a server delivers to all its subscribers, so that they receive messages in the
// order of the log, whatever their channels.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>

#include "core/base/lifeline.hpp"
#include "core/client/driver.hpp"
#include "core/client/event_loop.hpp"
#include "core/redis/subscribers.hpp"

namespace redis {

class EventFeed {
 public:
  using OpenDriver = std::function<std::unique_ptr<client::Driver>(client::Config)>;

  EventFeed(client::EventLoop& loop, OpenDriver open_driver, Subscribers& subscribers)
      : loop_(loop), open_driver_(std::move(open_driver)), subscribers_(subscribers) {}
  EventFeed(const EventFeed&) = delete;
  EventFeed& operator=(const EventFeed&) = delete;

  // Calls `ready`, possibly at once, when every later event will be delivered or reported as a gap. The
  // client must have added its subscription, because the watch ends when there is none.
  void await(std::int64_t client_id, std::function<void()> ready);
  void cancel(std::int64_t client_id) { waiting_.erase(client_id); }

 private:
  void start();
  void on_reply(const lock::Reply& reply);
  void deliver_backlog();
  void trim_backlog();
  void report_gap(const Reply& error);
  void stop_when_unused();

  client::EventLoop& loop_;
  OpenDriver open_driver_;
  Subscribers& subscribers_;
  std::unique_ptr<client::Driver> driver_;
  std::unique_ptr<client::Timer> timer_;
  enum class State : std::uint8_t { stopped, starting, running } state_ = State::stopped;
  std::map<std::int64_t, std::function<void()>> waiting_;
  std::deque<lock::Change> backlog_;  // It is delivered in parts, so that commands run in between.
  std::size_t backlog_bytes_ = 0;
  std::uint64_t first_number_ = 0;  // of the backlog's first change
  // The number of each account's next change. An account with slow patterns delays only itself.
  std::map<std::string, std::uint64_t> cursors_;
  bool is_delivery_posted_ = false;
  base::Lifeline lifeline_;
};

}  // namespace redis

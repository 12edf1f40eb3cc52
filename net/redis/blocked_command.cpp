#include "net/redis/blocked_command.hpp"

#include <algorithm>
#include <boost/asio/post.hpp>
#include <utility>

namespace net::redis {

bool WaitingLines::enter(const std::string& key, Waiting* who) {
  auto& line = lines_[key];
  line.push_back(who);
  return line.size() == 1;
}

Waiting* WaitingLines::leave(const std::string& key, Waiting* who) {
  const auto line = lines_.find(key);
  const bool was_first = line->second.front() == who;
  line->second.erase(std::ranges::find(line->second, who));
  if (line->second.empty()) return lines_.erase(line), nullptr;
  return was_first ? line->second.front() : nullptr;
}

Waiting::Waiting(boost::asio::io_context& io, ClientDriver& client, WaitingLines& lines,
                 std::optional<std::chrono::milliseconds> within, Told told)
    : io_(io), client_(client), lines_(lines), told_(std::move(told)), within_(within), timer_(io) {}

Waiting::~Waiting() {
  for (const auto watch : watches_) client_.give_up(watch);
  for (const auto& key : keys_) {
    Waiting* next = lines_.leave(key, this);
    if (!next) continue;
    // There may be more than this one has taken.
    boost::asio::post(io_, [weak = next->weak_from_this(), key] {
      const auto its = weak.lock();
      if (!its) return;
      its->watch(key);
      its->look();
    });
  }
}

void Waiting::begin(const std::vector<std::string>& keys) {
  if (within_) {
    timer_.start(*within_, [weak = weak_from_this()] {
      const auto self = weak.lock();
      if (!self) return;
      self->is_time_up_ = true;
      if (!self->is_running_) self->told_.time_is_up();
    });
  }
  keys_ = keys;
  std::ranges::sort(keys_);
  keys_.erase(std::unique(keys_.begin(), keys_.end()), keys_.end());
  for (const auto& key : keys_) {
    if (lines_.enter(key, this)) watch(key);
  }
}

void Waiting::watch(const std::string& key) {
  const std::weak_ptr<Waiting> weak = weak_from_this();
  const auto heard = [weak](const lock::Reply&) {
    // Also once the watch stands: something may have come before.
    if (const auto self = weak.lock()) self->look();
  };
  watches_.push_back(client_.begin(
      lock::Query(lock::Watch{lock::scoped(key), {}}), std::nullopt,
      [weak](const client::Finished& finished) {
        const auto self = weak.lock();
        if (!self) return;
        self->refusal_ = finished.outcome;
        if (!self->is_running_) self->told_.refused(finished.outcome);
      },
      {}, lock::Consistency::linearizable, heard));
}

void Waiting::look() {
  has_changed_ = is_running_;
  if (is_running_) return;
  is_running_ = true;
  told_.again();
}

void Waiting::found_nothing() {
  is_running_ = false;
  if (refusal_) return told_.refused(*refusal_);
  if (is_time_up_) return told_.time_is_up();
  if (has_changed_) look();
}

}  // namespace net::redis

#include "net/transport/dial.hpp"

#include <algorithm>
#include <boost/asio/local/stream_protocol.hpp>
#include <utility>

namespace net {

namespace {

using boost::asio::ip::tcp;

// RFC 8305 §8: "Connection Attempt Delay".
constexpr base::Duration kStagger = std::chrono::milliseconds(250);
// RFC 8305 §8, "Resolution Delay": IPv6 addresses that arrive slightly later are still tried first. Previous
// addresses wait equally long for current ones.
constexpr base::Duration kGrace = std::chrono::milliseconds(50);

}  // namespace

Dial::Dial(boost::asio::io_context& io, const Endpoint& endpoint, Timeouts timeouts, Done done)
    : io_(io),
      endpoint_(endpoint),
      timeouts_(timeouts),
      done_(std::move(done)),
      grace_timer_(io),
      lookup_timer_(io),
      stagger_timer_(io) {
  if (endpoint.is_path()) {
    connect(0, boost::asio::local::stream_protocol::endpoint(endpoint.host));
    return;
  }
  boost::system::error_code is_name;
  const auto address = boost::asio::ip::make_address(endpoint.host, is_name);
  if (!is_name) {
    numeric_ = address;
  } else {
    lookup_ = NameLookup::of(io).look_up(endpoint.host, [this] { advance(); });
    start_timer(grace_timer_, kGrace, grace_is_over_);
    start_timer(lookup_timer_, timeouts.lookup, lookup_is_over_);
  }
  advance();
}

void Dial::start_timer(Timer& timer, base::Duration after, bool& is_over) {
  is_over = false;
  timer.start(after, [this, &is_over] {
    is_over = true;
    advance();
  });
}

Addresses Dial::candidates() const {
  if (numeric_) return {*numeric_};
  if (endpoint_.is_path()) return {};
  const auto& known = NameLookup::of(io_).known(endpoint_.host);
  const bool has_v6 = std::ranges::any_of(known.addresses, [](const auto& each) { return each.is_v6(); });
  if (known.in_progress && !has_v6 && !grace_is_over_) return {};
  return known.addresses.empty() ? known.previous : known.addresses;
}

// RFC 8305 §4: the families alternate, and otherwise the order of the list is kept.
std::optional<boost::asio::ip::address> Dial::next_address() const {
  const auto all = candidates();
  std::optional<boost::asio::ip::address> next;
  for (const auto& address : all) {
    if (std::ranges::find(tried_, address) != tried_.end()) continue;
    if (tried_.empty() || address.is_v6() != tried_.back().is_v6()) return address;
    if (!next) next = address;
  }
  return next;
}

bool Dial::may_find_more() const {
  return lookup_ && !lookup_is_over_ && NameLookup::of(io_).known(endpoint_.host).in_progress;
}

void Dial::advance() {
  if (!attempts_.empty() && !stagger_is_over_) return;
  if (const auto address = next_address()) return attempt(*address);
  if (!attempts_.empty() || may_find_more()) return;
  if (tried_.empty() && !endpoint_.is_path()) {
    const auto& why = NameLookup::of(io_).known(endpoint_.host).why;
    why_ = "cannot resolve the host name: " + (why.empty() ? "no reply from a name server yet" : why);
  }
  finish(base::Error{why_});
}

void Dial::attempt(const boost::asio::ip::address& address) {
  const auto number = tried_.size();
  tried_.push_back(address);
  connect(number, tcp::endpoint(address, endpoint_.port));
  start_timer(stagger_timer_, kStagger, stagger_is_over_);
}

void Dial::connect(std::size_t number, const Socket::endpoint_type& to) {
  auto& attempt = attempts_.emplace(number, Attempt{Socket(io_), Timer(io_)}).first->second;
  attempt.timer.start(timeouts_.address, [this, number] { failed(number, "connection timed out"); });
  attempt.socket.async_connect(to, lifeline_.guard([this, number](const boost::system::error_code& error) {
    error ? failed(number, error.message()) : succeeded(number);
  }));
}

// The callback of a finished attempt may still be queued.
void Dial::failed(std::size_t attempt, const std::string& why) {
  if (attempts_.erase(attempt) == 0) return;
  why_ = why;
  stagger_is_over_ = true;
  advance();
}

void Dial::succeeded(std::size_t attempt) {
  const auto found = attempts_.find(attempt);
  if (found == attempts_.end()) return;
  if (lookup_) NameLookup::of(io_).connected(endpoint_.host, tried_[attempt]);
  finish(std::move(found->second.socket));
}

void Dial::finish(base::Result<Socket> result) {
  lookup_.reset();
  grace_timer_.cancel();
  lookup_timer_.cancel();
  stagger_timer_.cancel();
  attempts_.clear();
  const auto done = std::exchange(done_, {});
  done(std::move(result));
}

}  // namespace net

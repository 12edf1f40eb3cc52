#include "net/os/time_slices.hpp"

#include <algorithm>
#include <boost/asio/post.hpp>

namespace net {
namespace {

// A slice is much shorter than the heartbeat interval of 50 ms.
constexpr std::chrono::milliseconds kSlice{5};
// A flood of urgent work gains no more than this over other work.
constexpr std::chrono::milliseconds kHeadStart{20};
// An account rests for a part of a turn that was longer than this.
constexpr std::chrono::milliseconds kLongTurn{20};
constexpr int kRestDivisor = 8;
// epoll reports 128 sockets at a time, and a peer's may come last. When this many are ready at once, all are
// read before any is served. Each has at most one request here, so the delay is milliseconds.
constexpr std::size_t kBurstSize = 64;

}  // namespace

// The waiting work owns its account.
TimeSlices::~TimeSlices() {
  for (const auto& account : std::exchange(waiting_, {})) account->waiting.clear();
}

std::shared_ptr<TimeSlices::Client> TimeSlices::add_client(const std::string& account) {
  return std::make_shared<Client>(*this, accounts_.find_or_add(account));
}

std::shared_ptr<TimeSlices::Client> TimeSlices::add_background_client() {
  auto account = std::make_shared<Account>();
  account->is_background = true;
  return std::make_shared<Client>(*this, std::move(account));
}

bool TimeSlices::try_begin_turn(Client& client) {
  if (!running_) ++arrived_;
  if (running_ || !waiting_.empty()) return false;
  const auto now = now_();
  auto& account = *client.account_;
  if (now < account.ready_at(client.is_urgent_) || (slice_ends_ && now >= *slice_ends_)) return false;
  account.used = std::max(account.used, clock_);
  client.used_ = std::max(client.used_, account.clock);
  begin_turn(client, now);
  return true;
}

void TimeSlices::begin_turn(Client& client, Time now) {
  if (!slice_ends_) begin_slice(now);
  running_ = client.shared_from_this();
  turn_began_ = now;
  auto& account = *client.account_;
  clock_ = std::max(clock_, account.used);
  account.clock = std::max(account.clock, client.used_);
}

void TimeSlices::end_turn(bool is_urgent) {
  const auto client = std::exchange(running_, nullptr);
  auto& account = *client->account_;
  const auto now = now_();
  const auto length = now - turn_began_;
  client->used_ += length;
  account.used += length;
  // Without this, a stream of new clients would always be ahead of one that has used any time.
  account.clock += length / (std::ssize(account.waiting) + 2);
  clock_ += length / (std::ssize(waiting_) + 2);
  if (length > kLongTurn) {
    account.rests_until = now + length / kRestDivisor;
    if (is_urgent) account.urgent_rests_until = account.rests_until;
  }
  if (length <= kSlice && !account.is_background) return;
  slice_ends_ = now;
  has_overrun_ = true;
}

void TimeSlices::enqueue(Client& client, std::function<void()> work) {
  auto& account = *client.account_;
  if (account.waiting.empty()) {
    account.used = std::max(account.used, clock_);
    waiting_.push_back(client.account_);
  }
  client.used_ = std::max(client.used_, account.clock);
  // The time of a turn that is in progress counts too.
  const auto used = client.used_ + (running_.get() == &client ? now_() - turn_began_ : Duration());
  account.waiting.emplace(client.is_urgent_ ? used - kHeadStart : used,
                          Waiting{client.shared_from_this(), std::move(work), client.is_urgent_});
  if (!slice_ends_) begin_slice(now_());
}

std::shared_ptr<TimeSlices::Account> TimeSlices::choose(Time now) {
  const std::shared_ptr<Account>* chosen = nullptr;
  auto least = Duration::max();
  auto first_ready = Time::max();
  for (const auto& account : waiting_) {
    const bool is_urgent = account->waiting.begin()->second.is_urgent;
    const auto used = is_urgent ? account->used - kHeadStart : account->used;
    first_ready = std::min(first_ready, account->ready_at(is_urgent));
    if (now < account->ready_at(is_urgent) || used >= least) continue;
    least = used;
    chosen = &account;
  }
  if (chosen != nullptr) return *chosen;
  rest_timer_.start(first_ready - now, [this] {
    if (!slice_ends_) next();
  });
  return nullptr;
}

void TimeSlices::begin_slice(Time now) {
  slice_ends_ = now + kSlice;
  call_next();
}

// The event loop is FIFO: when it runs this handler, it has run everything that was ready before.
void TimeSlices::call_next() {
  boost::asio::post(io_, lifeline_.guard([this] { next(); }));
}

void TimeSlices::next() {
  // The sockets that became ready during a long turn have not been read yet.
  const bool has_unread = std::exchange(has_overrun_, false) || arrived_ >= kBurstSize;
  arrived_ = 0;
  if (has_unread && slice_ends_ && !waiting_.empty()) return call_next();
  slice_ends_.reset();
  while (!waiting_.empty()) {
    const auto now = now_();
    const auto account = !slice_ends_ || now < *slice_ends_ ? choose(now) : nullptr;
    if (!account) return;
    const auto turn = std::move(account->waiting.extract(account->waiting.begin()).mapped());
    if (account->waiting.empty()) std::erase(waiting_, account);
    begin_turn(*turn.client, now);
    turn.work();
    end_turn(turn.is_urgent);
  }
}

}  // namespace net

#include "net/transport/trust_watch.hpp"

#include <boost/asio/execution/context.hpp>
#include <boost/asio/query.hpp>
#include <utility>

#include "net/tls/expiring_clients.hpp"
#include "net/tls/trust.hpp"

namespace net {

namespace {

constexpr base::Duration kTrustRoundInterval = std::chrono::milliseconds(500);
// After this many verifications, the event loop does its other work.
constexpr int kVerificationsPerTurn = 128;

}  // namespace

TrustWatch::Entry::Entry(const boost::asio::any_io_executor& executor,
                         std::shared_ptr<const Credentials> credentials, VerifiedChain& chain,
                         std::function<void(int verdict)> distrusted)
    : watch_(boost::asio::use_service<TrustWatch>(
          boost::asio::query(executor, boost::asio::execution::context))),
      place_(watch_.entries_.insert(watch_.entries_.end(), this)),
      credentials_(std::move(credentials)),
      chain_(chain),
      client_name_(chain.client_name()),
      distrusted_(std::move(distrusted)) {
  note_use(pki::wall_now());
  if (watch_.timer_) return;
  watch_.timer_.emplace(executor);
  watch_.await_round();
}

TrustWatch::Entry::~Entry() {
  if (watch_.next_ == place_) ++watch_.next_;
  watch_.entries_.erase(place_);
  if (watch_.entries_.empty()) watch_.timer_.reset();
}

void TrustWatch::Entry::note_use(pki::Time now) const {
  if (!client_name_.empty() && chain_.until() <= now + kExpiryNotice)
    ExpiringClients::of_process().note_use({false, client_name_, chain_.until()}, now);
}

void TrustWatch::await_round() {
  timer_->start(kTrustRoundInterval, [this] {
    next_ = entries_.begin();
    continue_round();
  });
}

void TrustWatch::continue_round() {
  const auto now = pki::wall_now();
  // Nearly all entries have the same credentials, so the last lookup is kept.
  std::shared_ptr<const Credentials> known, latest;
  for (int verified = 0; next_ != entries_.end();) {
    if (verified == kVerificationsPerTurn) return timer_->start({}, [this] { continue_round(); });
    auto& entry = **next_++;
    if (!entry.distrusted_) continue;
    entry.note_use(now);
    if (entry.credentials_ != known) {
      known = entry.credentials_;
      latest = known->latest();
    }
    if (entry.credentials_ == latest && now < entry.chain_.until()) continue;
    ++verified;
    entry.credentials_ = latest;
    const int verdict = entry.chain_.verify_again(latest->trust(), now);
    if (verdict != X509_V_OK) std::exchange(entry.distrusted_, {})(verdict);
  }
  if (timer_) await_round();
}

}  // namespace net

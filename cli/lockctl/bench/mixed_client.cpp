#include "cli/lockctl/bench/load_client.hpp"

namespace lockctl {
namespace {

using namespace std::chrono_literals;

constexpr lock::Millis kRecordTtl = 1h;

class Mixed : public LoadClient {
 public:
  Mixed(boost::asio::io_context& io, client::Config config, std::uint64_t seed, std::string prefix,
        std::uint64_t names, HistoryFile* history, Samples& samples)
      : LoadClient(io, std::move(config), samples),
        random_(seed, "mixed"),
        id_(seed),
        prefix_(std::move(prefix)),
        names_(names),
        history_(history),
        number_(history ? history->new_client() : 0) {}

  ~Mixed() override {
    if (pending_) history_->add(*pending_);
  }

 private:
  using Then = void (Mixed::*)(const client::Finished&);

  void ask(const client::Question& question, base::Duration within, Then then) {
    if (history_) pending_ = client::Recorded{number_, question, net::now().since_origin.count(), {}, {}};
    const bool waits = base::get_if<lock::Acquire>(base::get_if<lock::Operation>(&question)) != nullptr;
    driver_.begin(question, within, [this, then, waits](const client::Finished& finished) {
      if (pending_ &&
          !history_->record(*std::exchange(pending_, {}), finished, net::now().since_origin.count()))
        number_ = history_->new_client();
      count(finished, waits);
      (this->*then)(finished);
    });
  }

  // The short wait for a lock may end although the servers reply, or in an election.
  void count(const client::Finished& finished, bool waits) {
    if (!waits && !base::holds_alternative<lock::Reply>(finished.outcome)) ++samples_.unanswered;
    samples_.reached = samples_.reached || driver_.session().has_value();
    samples_.unknown += base::holds_alternative<client::Unknown>(finished.outcome) ? 1 : 0;
    samples_.timed_out += base::holds_alternative<client::TimedOut>(finished.outcome) ? 1 : 0;
    const auto* refused = reply_of<lock::Refused>(finished);
    if (refused == nullptr) return;
    ++samples_.failed;
    samples_.failure = refused->text();
  }

  template <class T>
  static const T* reply_of(const client::Finished& finished) {
    const auto* reply = base::get_if<lock::Reply>(&finished.outcome);
    return reply ? base::get_if<T>(reply) : nullptr;
  }

  void next() override {
    if (samples_.stopping || samples_.failed > 0) {
      --samples_.busy;
      return;
    }
    name_ = prefix_ + "/" + std::to_string(random_.below(names_));
    asked_ = net::now();
    if (random_.below(4) == 0) return ask(lock::Query(lock::GetStatus{name_}), 10s, &Mixed::seen);
    ask(lock::Operation(lock::Acquire{{{name_}}, true, {}, ""}), 2s, &Mixed::acquired);
  }

  // Without a lock: whoever wrote in between wins.
  void seen(const client::Finished& finished) {
    const auto* view = reply_of<lock::NameView>(finished);
    if (!view) return next();
    const auto revision = view->record ? view->record->revision : lock::Revision(0);
    ask(lock::Operation(lock::SetStatus{name_, "swapped", {}, value(), {}, revision, kRecordTtl}), 10s,
        &Mixed::swapped);
  }
  void swapped(const client::Finished&) { next(); }

  void acquired(const client::Finished& finished) {
    const auto* granted = reply_of<lock::Granted>(finished);
    if (!granted) return next();
    token_ = granted->token;
    granted_ = net::now();
    stands_until_ = driver_.session_deadline().value_or(asked_);
    ask(lock::Operation(lock::SetStatus{name_, "running", {}, value(), token_, {}, kRecordTtl}), 10s,
        &Mixed::written);
  }
  void written(const client::Finished&) { ask(lock::Query(lock::GetStatus{name_}), 10s, &Mixed::read); }
  void read(const client::Finished&) {
    ask(lock::Operation(lock::Release{name_, token_}), 10s, &Mixed::released);
  }

  void released(const client::Finished& finished) {
    const bool released = reply_of<lock::Released>(finished) != nullptr;
    if (history_ && !released && !base::holds_alternative<client::Unknown>(finished.outcome))
      history_->add_expiry(number_, name_, token_, stands_until_.since_origin.count(), false);
    if (released && samples_.measuring) {
      const auto now = net::now();
      samples_.add(now, now - asked_, granted_ - asked_);
    }
    next();
  }

  // Never written twice, so that a reader tells whose it saw.
  std::string value() { return std::to_string(id_) + "." + std::to_string(++written_); }

  base::Random random_;
  std::uint64_t id_;
  std::uint64_t written_ = 0;
  std::string prefix_;
  std::uint64_t names_;
  HistoryFile* history_;  // null if nothing is recorded
  std::uint64_t number_;
  std::optional<client::Recorded> pending_;

  std::string name_;
  lock::Token token_;
  base::Instant asked_, granted_, stands_until_;
};

}  // namespace

std::unique_ptr<LoadClient> mixed_client(boost::asio::io_context& io, client::Config config,
                                         std::string prefix, std::uint64_t names, HistoryFile* history,
                                         Samples& samples) {
  const auto seed = config.seed;
  return std::make_unique<Mixed>(io, std::move(config), seed, std::move(prefix), names, history, samples);
}

}  // namespace lockctl

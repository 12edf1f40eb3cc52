// Checks the peers of all TLS connections of an event loop again when the credentials change or a certificate
// expires.
#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/execution_context.hpp>
#include <functional>
#include <list>
#include <memory>
#include <optional>

#include "net/os/timer.hpp"
#include "net/tls/credentials.hpp"

namespace net {

class VerifiedChain;

// One timer serves all connections. A connection costs a few comparisons per round while nothing changes.
class TrustWatch final : public boost::asio::execution_context::service {
 public:
  inline static boost::asio::execution_context::id id;

  // Watches one connection until it is destroyed.
  class Entry {
   public:
    // `credentials` have verified `chain`, which must outlive this object. `distrusted` gets OpenSSL's
    // verdict. It is called at most once, and may destroy any entry.
    Entry(const boost::asio::any_io_executor& executor, std::shared_ptr<const Credentials> credentials,
          VerifiedChain& chain, std::function<void(int verdict)> distrusted);
    ~Entry();
    Entry(const Entry&) = delete;
    Entry& operator=(const Entry&) = delete;

   private:
    friend TrustWatch;

    void note_use(pki::Time now) const;

    TrustWatch& watch_;
    std::list<Entry*>::iterator place_;
    std::shared_ptr<const Credentials> credentials_;
    VerifiedChain& chain_;
    std::string client_name_;
    std::function<void(int verdict)> distrusted_;
  };

  explicit TrustWatch(boost::asio::execution_context& context) : service(context) {}

 private:
  void shutdown() override { timer_.reset(); }
  void await_round();
  void continue_round();

  std::list<Entry*> entries_;
  std::list<Entry*>::iterator next_ = entries_.end();  // where the current round continues
  std::optional<Timer> timer_;                         // only while there are entries
};

}  // namespace net

// The cache of resolved host names, shared by all users of one event loop. Each name has its own lookup,
// which continues after its caller has gone, so that the next caller finds the result.
#pragma once

#include <boost/asio/execution_context.hpp>
#include <boost/asio/io_context.hpp>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/base/time.hpp"
#include "net/dns/name_query.hpp"
#include "net/dns/system_lookup.hpp"

namespace net {

class NameLookup final : public boost::asio::execution_context::service {
 public:
  inline static boost::asio::execution_context::id id;

  struct Known {
    // The result of the running lookup, or else of the last one. The address that was last connected to comes
    // first, then the IPv6 addresses.
    Addresses addresses;
    // The result of the last successful lookup before that one.
    Addresses previous;
    bool in_progress = false;
    std::string why;  // why a finished lookup found nothing
  };
  using Observer = std::function<void()>;

  explicit NameLookup(boost::asio::execution_context& io);
  static NameLookup& of(boost::asio::io_context& io) { return boost::asio::use_service<NameLookup>(io); }

  // Starts a lookup unless one is running or has just succeeded. `observer` is called whenever the cached
  // entry changes, never from within this call, for as long as the returned pointer lives.
  [[nodiscard]] std::shared_ptr<const Observer> look_up(const std::string& name, Observer observer);
  // Requires that the name was looked up and still has an observer.
  const Known& known(const std::string& name) const;
  // Records that a connection to this address of the name succeeded.
  void connected(const std::string& name, const boost::asio::ip::address& address);

  // Tests call this before the first lookup.
  void use(ResolverSettings settings) { settings_ = std::move(settings); }

 private:
  struct Name {
    Known known;
    base::Instant found_at;
    std::optional<boost::asio::ip::address> connected;
    std::vector<std::weak_ptr<const Observer>> observers;
    std::unique_ptr<NameQuery> query;
    std::unique_ptr<SystemLookup> system;
  };

  void shutdown() override;
  void begin(const std::string& text, Name& name);
  void found(Name& name, const Addresses& addresses);
  void ended(const std::string& text, Name& name, const std::string& why);
  void notify(const Name& name);
  void forget_idle();

  boost::asio::io_context& io_;
  ResolverSettings settings_;
  std::map<std::string, Name> names_;
};

}  // namespace net

// What is known of the addresses of names, for everybody on one event loop. Each name has a lookup of its
// own, which goes on when whoever asked for it has gone: the next one finds its answer.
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
    // Of the lookup that is under way, or else of the last one. The one that could be connected to last comes
    // first, then IPv6.
    Addresses addresses;
    // Of the last successful lookup before that.
    Addresses former;
    bool is_under_way = false;
    std::string why;  // a lookup that has ended found nothing
  };
  using News = std::function<void()>;

  explicit NameLookup(boost::asio::execution_context& io);
  static NameLookup& of(boost::asio::io_context& io) { return boost::asio::use_service<NameLookup>(io); }

  // Looks the name up, unless that is under way or has succeeded a moment ago. `news` is called at each
  // change of what is known, never from within, for as long as the answer lives.
  [[nodiscard]] std::shared_ptr<const News> look_up(const std::string& name, News news);
  // Of a name that was looked up, and for whose news somebody still waits.
  const Known& known(const std::string& name) const;
  // A connection was made to that address of it.
  void connected(const std::string& name, const boost::asio::ip::address& address);

  // For tests, before the first lookup.
  void use(ResolverSettings settings) { settings_ = std::move(settings); }

 private:
  struct Name {
    Known known;
    base::Instant found_at;
    std::optional<boost::asio::ip::address> connected;
    std::vector<std::weak_ptr<const News>> news;
    std::unique_ptr<NameQuery> query;
    std::unique_ptr<SystemLookup> system;
  };

  void shutdown() override;
  void begin(const std::string& text, Name& name);
  void found(Name& name, const Addresses& addresses);
  void ended(const std::string& text, Name& name, const std::string& why);
  void tell(const Name& name);
  void forget_idle();

  boost::asio::io_context& io_;
  ResolverSettings settings_;
  std::map<std::string, Name> names_;
};

}  // namespace net

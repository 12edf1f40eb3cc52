#include "net/dns/name_lookup.hpp"

#include <algorithm>
#include <boost/asio/posix/stream_descriptor.hpp>
#include <utility>

#include "core/base/check.hpp"
#include "net/os/clock.hpp"
#include "net/os/timer.hpp"

namespace net {

namespace {

// Addresses of guests and hints come from others, and could name ever new ones.
constexpr std::size_t kNamesMax = 64;

}  // namespace

// Services end in the reverse order of their making, so those that lookups rest on are made first.
NameLookup::NameLookup(boost::asio::execution_context& io)
    : service(io), io_(static_cast<boost::asio::io_context&>(io)) {
  const Timer timer(io_);
  const boost::asio::posix::stream_descriptor descriptor(io_);
}

void NameLookup::shutdown() {
  names_.clear();
}

std::shared_ptr<const NameLookup::News> NameLookup::look_up(const std::string& text, News news) {
  if (names_.size() >= kNamesMax && !names_.contains(text)) forget_idle();
  auto& name = names_[text];
  auto token = std::make_shared<const News>(std::move(news));
  std::erase_if(name.news, [](const auto& other) { return other.expired(); });
  name.news.push_back(token);
  const bool is_fresh = !name.known.addresses.empty() && now() - name.found_at < settings_.fresh;
  if (!name.query && !is_fresh) begin(text, name);
  return token;
}

const NameLookup::Known& NameLookup::known(const std::string& text) const {
  const auto name = names_.find(text);
  CHECK(name != names_.end());
  return name->second.known;
}

void NameLookup::connected(const std::string& text, const boost::asio::ip::address& address) {
  const auto name = names_.find(text);
  if (name != names_.end()) name->second.connected = address;
}

void NameLookup::begin(const std::string& text, Name& name) {
  auto& known = name.known;
  if (!known.addresses.empty()) known.former = std::exchange(known.addresses, {});
  known.is_under_way = true;
  name.query = std::make_unique<NameQuery>(
      io_, settings_, text,
      NameQuery::Handlers{.found = [this, &name](const Addresses& addresses) { found(name, addresses); },
                          .ended = [this, &name, text](const std::string& why) { ended(text, name, why); }});
}

void NameLookup::found(Name& name, const Addresses& addresses) {
  auto& all = name.known.addresses;
  for (const auto& address : addresses)
    if (std::ranges::find(all, address) == all.end()) all.push_back(address);
  std::ranges::stable_sort(all, std::ranges::greater(), [&](const auto& address) {
    return std::pair(address == name.connected, address.is_v6());
  });
  name.found_at = now();
  tell(name);
}

void NameLookup::ended(const std::string& text, Name& name, const std::string& why) {
  name.query.reset();
  name.known.why = why;
  // A thread that still asks the system for this name, since an earlier lookup, answers this one too.
  if (name.known.addresses.empty() && !name.system && SystemLookup::knows_more()) {
    name.system = std::make_unique<SystemLookup>(io_, text, [this, &name](const Addresses& addresses) {
      name.system.reset();
      name.known.is_under_way = name.query != nullptr;
      addresses.empty() ? tell(name) : found(name, addresses);
    });
  }
  name.known.is_under_way = name.known.addresses.empty() && name.system;
  tell(name);
}

// Whoever is told may look up again, or go.
void NameLookup::tell(const Name& name) {
  for (const auto& weak : std::vector(name.news))
    if (const auto news = weak.lock()) (*news)();
}

void NameLookup::forget_idle() {
  std::erase_if(names_, [](const auto& entry) {
    const auto& name = entry.second;
    return !name.query && !name.system &&
           std::ranges::all_of(name.news, [](const auto& news) { return news.expired(); });
  });
}

}  // namespace net

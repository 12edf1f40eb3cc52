#include "net/dns/name_lookup.hpp"

#include <algorithm>
#include <boost/asio/posix/stream_descriptor.hpp>
#include <utility>

#include "core/base/check.hpp"
#include "net/os/clock.hpp"
#include "net/os/timer.hpp"

namespace net {

namespace {

// Addresses of non-member peers and leader hints come from the network, so the number of names needs a limit.
constexpr std::size_t kNamesMax = 64;

}  // namespace

// Asio destroys services in reverse order of creation, so the services that lookups depend on are created
// first.
NameLookup::NameLookup(boost::asio::execution_context& io)
    : service(io), io_(static_cast<boost::asio::io_context&>(io)) {
  const Timer timer(io_);
  const boost::asio::posix::stream_descriptor descriptor(io_);
}

void NameLookup::shutdown() {
  names_.clear();
}

std::shared_ptr<const NameLookup::Observer> NameLookup::look_up(const std::string& text, Observer observer) {
  if (names_.size() >= kNamesMax && !names_.contains(text)) forget_idle();
  auto& name = names_[text];
  auto token = std::make_shared<const Observer>(std::move(observer));
  std::erase_if(name.observers, [](const auto& other) { return other.expired(); });
  name.observers.push_back(token);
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
  if (!known.addresses.empty()) known.previous = std::exchange(known.addresses, {});
  known.in_progress = true;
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
  notify(name);
}

void NameLookup::ended(const std::string& text, Name& name, const std::string& why) {
  name.query.reset();
  name.known.why = why;
  // A system lookup that is still running from an earlier query also serves this one.
  if (name.known.addresses.empty() && !name.system && SystemLookup::has_other_sources()) {
    name.system = std::make_unique<SystemLookup>(io_, text, [this, &name](const Addresses& addresses) {
      name.system.reset();
      name.known.in_progress = name.query != nullptr;
      addresses.empty() ? notify(name) : found(name, addresses);
    });
  }
  name.known.in_progress = name.known.addresses.empty() && name.system;
  notify(name);
}

// An observer may start another lookup or unregister itself.
void NameLookup::notify(const Name& name) {
  for (const auto& weak : std::vector(name.observers))
    if (const auto observer = weak.lock()) (*observer)();
}

void NameLookup::forget_idle() {
  std::erase_if(names_, [](const auto& entry) {
    const auto& name = entry.second;
    return !name.query && !name.system &&
           std::ranges::all_of(name.observers, [](const auto& observer) { return observer.expired(); });
  });
}

}  // namespace net

#include "core/host/routing/split_keys.hpp"

#include <algorithm>
#include <utility>

#include "core/host/routing/colocation.hpp"

namespace host {
namespace {

constexpr lock::Millis kKeysMovingRetry{20};

lock::GetKeys* listing_in(lock::Request& request) {
  return base::get_if<lock::GetKeys>(base::get_if<lock::Query>(&request));
}

}  // namespace

bool SplitKeys::is_requested_boundary(const std::string& missing) const {
  const auto& map = call_.groups().map();
  const auto first = lock::name_in(call_.request());
  return map.has_split_keys && std::ranges::none_of(map.moves, [&](const lock::RecordedMove& move) {
           return !move.is_aborted && lock::contains(move.request.names, first) &&
                  lock::contains(move.request.names, missing);
         });
}

void SplitKeys::on_missing(GroupId group, const lock::Elsewhere& missing) {
  // A watch may have sent changes already.
  if (lock::query_in<lock::Watch>(call_.request()) != nullptr) return call_.reply(lock::LeadershipLost{});
  if (!is_requested_boundary(missing.name))
    return call_.reply(lock::Busy{kKeysMovingRetry, refusal(lock::Code::keys_are_moving)});
  auto* listing = listing_in(call_.request());
  if (listing == nullptr) return submit_for_refusal(call_, group);
  if (!listing_end_) listing_end_ = listing->range.end;
  listing->range.end = missing.name.substr(lock::kKeyScope.size());
  call_.submit(group);
}

bool SplitKeys::complete(lock::Keys& page) {
  if (!listing_end_) return true;
  page.more = true;
  if (!page.keys.empty()) return true;
  auto& range = listing_in(call_.request())->range;
  range = {range.end, *std::exchange(listing_end_, std::nullopt)};
  call_.reset_retries();
  call_.submit(call_.owner_of(lock::scoped(range.first)));
  return false;
}

}  // namespace host

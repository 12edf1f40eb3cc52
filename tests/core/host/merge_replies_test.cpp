#include "core/host/routing/merge_replies.hpp"

#include <gmock/gmock.h>

namespace host {
namespace {

lock::Listing listing_of(const std::vector<std::string>& names, bool more) {
  lock::Listing listing;
  for (const auto& name : names) listing.names.emplace_back().name = name;
  listing.more = more;
  return listing;
}

lock::AuditTrail trail_of(const std::vector<std::uint64_t>& numbers, bool more) {
  lock::AuditTrail trail;
  for (const auto number : numbers) trail.entries.emplace_back().number = number;
  trail.more = more;
  return trail;
}

TEST(MergedListing, HasAMovingNameOnce) {
  EXPECT_EQ(merge_listings({{base::GroupId(1), listing_of({"b", "c"}, false)},
                            {base::GroupId(0), listing_of({"a", "b"}, false)}}),
            listing_of({"a", "b", "c"}, false));
}

TEST(MergedListing, EndsWhereTheReplyOfAGroupIsIncomplete) {
  EXPECT_EQ(merge_listings({{base::GroupId(0), listing_of({"a", "c"}, true)},
                            {base::GroupId(1), listing_of({"b", "d"}, false)}}),
            listing_of({"a", "b", "c"}, true));
}

TEST(MergedAuditTrail, HasNoPositionPastItsLastEntry) {
  auto expected = trail_of({1, 2, 3}, true);
  const GroupReplies replies = {{base::GroupId(0), trail_of({1, 3}, true)},
                                {base::GroupId(1), trail_of({2, 4}, false)}};
  EXPECT_EQ(merge_audit_trails(replies, true), expected);
}

TEST(MergedAuditTrail, HasTheEntriesOfAGroupThatIsBeingRemovedOnce) {
  const GroupReplies replies = {{base::GroupId(0), trail_of({1, 2, 3}, false)},
                                {base::GroupId(1), trail_of({2, 4}, false)}};
  EXPECT_EQ(merge_audit_trails(replies, true).entries, trail_of({1, 2, 3, 4}, false).entries);
}

}  // namespace
}  // namespace host

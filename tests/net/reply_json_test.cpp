// The JSON follows the field lists, so renaming a field would rename a public key. These tests pin the keys.
#include "core/render/reply_json.hpp"

#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include "core/render/key_json.hpp"

namespace {

using lock::Millis;
using lock::Revision;
using lock::Token;

TEST(ReplyJson, ShowsUnsetFieldsAsNullOrOmitsThem) {
  lock::NameView view;
  EXPECT_EQ(render::json_of(view, "a").dump(),
            R"({"blocked_for_ms":null,"holder":null,"holder_count":0,"holders":[],"name":"a",)"
            R"("record":null,"waiters":0})");
  view.holders.emplace_back();
  EXPECT_EQ(render::json_of(view, "a")["holder"].dump(),
            R"({"detached":false,"entries":1,"held_for_ms":0,"left_ms":0,"mode":"exclusive","note":"",)"
            R"("token":0,"who":"","with":[]})");
  EXPECT_EQ(
      render::json_of(lock::Change{}, "a").dump(),
      R"({"code":null,"detail":"","index":0,"name":"a","revision":null,"token":null,"what":"","who":""})");
}

TEST(ReplyJson, ShowsHoldersAndWaiters) {
  lock::NameView view;
  view.holders = {{Token(7), "w", "n", lock::Counted{3}, true, 2, Millis(4), Millis(5), {"b"}, 0, "ann"}};
  view.line = {{"v", "m", lock::Shared{}}};
  const auto json = render::json_of(view, "a");
  EXPECT_EQ(json["holders"].dump(),
            R"([{"account":"ann","detached":true,"entries":2,"held_for_ms":4,"left_ms":5,"limit":3,)"
            R"("mode":"counted","note":"n","slot":0,"token":7,"who":"w","with":["b"]}])");
  EXPECT_EQ(json["line"].dump(), R"([{"mode":"shared","note":"m","who":"v"}])");
}

TEST(ReplyJson, ShowsTheRecordOfAOnce) {
  lock::Record record;
  record.value = base::Bytes("v");
  record.revision = Revision(9);
  record.left = Millis(8);
  record.once = {4, lock::OnFail::next, "i", lock::Period{1, 2, 3, "daily"}, Millis(6)};
  record.late = {{Token(7), -1, "w", Millis(5)}};
  EXPECT_EQ(render::json_of(record).dump(),
            R"({"age_ms":0,"attempt":0,"code":null,"cut":false,"index":9,)"
            R"("late":[{"age_ms":5,"code":-1,"token":7,"who":"w"}],"left_ms":8,)"
            R"("once":{"attempts":4,"input":"i","on_fail":"next","period_begins_ms":1,"period_ends_ms":2,)"
            R"("schedule":"daily"},"state":"","token":null,"value":"v","writer":""})");
}

TEST(ReplyJson, ShowsServersAndMembers) {
  lock::Health health;
  health.certificates = {{true, "ca", Millis(5)}};
  EXPECT_EQ(render::json_of(health).dump(),
            R"({"can_lose":null,"caught_up":null,"cause":null,)"
            R"("certificates":[{"is_authority":true,"left_ms":5,"name":"ca"}],"cluster":"0",)"
            R"("cluster_hex":"0000000000000000","cluster_name":"","commit":0,"grace_left_ms":0,)"
            R"("last_index":0,"leader":0,"level":0,"list_differences":[],"members":[],"node":0,)"
            R"("reason":"","redis_address":"","role":"","service":null,"term":0,"version":"",)"
            R"("waiting_for":""})");
  auto expected = render::json_of(health);
  expected.update({{"caught_up", false}, {"waiting_for", "no reply from b:1"}});
  health.empty = lock::EmptyServer{1, 2, {}, "no reply from b:1"};
  health.unused = {"a:1"};
  EXPECT_EQ(render::json_of(health), expected);
  EXPECT_EQ(render::json_of(lock::Members{}, lock::MemberView{}).dump(),
            R"({"address":"","caught_up":null,"changing":false,"commit":0,"heard":true,"id":0,)"
            R"("installing":false,"lag":0,"level":0,"lost_entries":false,)"
            R"("match":0,"newest_level":0,"priority":1,"promote":false,"role":"",)"
            R"("silent_for_ms":0,"term":0,"version":""})");
}

TEST(ReplyJson, ShowsKeysAndCommits) {
  EXPECT_EQ(
      render::json_of(lock::KeyView{}, "\xFF").dump(),
      R"({"created":0,"index":0,"key_base64":"/w==","left_ms":null,"session":null,"value":"","writes":0})");
  EXPECT_EQ(render::json_of(lock::Committed{}).dump(), R"({"erased":0,"index":null,"sums":[]})");
}

}  // namespace

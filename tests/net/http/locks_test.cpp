// Locks, records and sessions, as a client such as curl uses them.
#include <csignal>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <thread>
#include <utility>

#include "core/client/acquire_result.hpp"
#include "core/http/responses.hpp"
#include "tests/net/http/fixture.hpp"

namespace http_test {
namespace {

using testing::HasSubstr;

std::string lock_path(const std::string& name) {
  return "/v1/locks/" + name;
}
std::string held_as(const std::string& name, const Response& granted) {
  return lock_path(name) + "?token=" + std::to_string(granted.json()["token"].get<std::uint64_t>());
}

// Returns headers with an idempotency key in a new session.
Headers keyed(const std::string& key, const Servers& servers = server(), int at = 0) {
  const auto session =
      servers.call("POST", "/v1/sessions", "", {}, at).json()["session"].get<std::uint64_t>();
  return {{"Lockd-Session", std::to_string(session)}, {"Idempotency-Key", key}};
}

void await_waiters(const Servers& servers, const std::string& name, int count, int at) {
  const auto end = std::chrono::steady_clock::now() + std::chrono::seconds(30);
  while (servers.call("GET", lock_path(name), "", {}, at).json()["waiters"] != count)
    ASSERT_LT(std::chrono::steady_clock::now(), end);
}

TEST(HttpLocks, ThatAreBlockedWithoutAHolderNameNoHolder) {
  const auto response = http::problem_of(lock::Reply(lock::Held{}));
  EXPECT_EQ(response.status, 409u);
  EXPECT_THAT(response.body, HasSubstr(client::Blocked::kMessage));
}

TEST(HttpLocks, CostTwoLogEntriesAlsoInSessionsOfTheirOwn) {
  const Servers servers;
  const auto metric = [&](const std::string& name) {
    const auto text = servers.call("GET", "/metrics").body;
    return std::stoi(text.substr(text.find(' ', text.find("\nlockd_" + name + " "))));
  };
  const auto entries = [&] { return metric("entries_applied_total"); };
  // A new cluster is ready before it has raised its feature level.
  const auto end = std::chrono::steady_clock::now() + std::chrono::seconds(30);
  while (std::cmp_less(metric("level"), base::kLevelNewest.value))
    ASSERT_LT(std::chrono::steady_clock::now(), end);
  const int before = entries();
  const auto granted = servers.call("POST", lock_path("a"));
  EXPECT_EQ(servers.call("DELETE", held_as("a", granted)).status, 200u);
  EXPECT_EQ(entries() - before, 2);
}

TEST(HttpLocks, DoNotExpireWithoutALease) {
  const auto name = fresh_name();
  const auto granted = server().call("POST", lock_path(name));
  ASSERT_EQ(granted.status, 200u) << granted.body;
  EXPECT_TRUE(granted.json()["left_ms"].is_null());
  EXPECT_TRUE(server().call("PUT", held_as(name, granted)).json()["left_ms"].is_null());
  EXPECT_TRUE(server().call("GET", lock_path(name)).json()["holder"]["left_ms"].is_null());
  EXPECT_EQ(server().call("DELETE", held_as(name, granted)).status, 200u);
}

TEST(HttpLocks, OutliveTheConnectionAndAreReleasedByTheirToken) {
  const auto name = fresh_name();
  const auto granted = server().call("POST", lock_path(name), R"({"lease": "30s", "note": "moving house"})");
  ASSERT_EQ(granted.status, 200u) << granted.body;
  EXPECT_EQ(granted.json()["names"], nlohmann::json::array({name}));
  EXPECT_GT(granted.json()["left_ms"], 20'000);
  EXPECT_LE(granted.json()["left_ms"], 30'000);

  const auto view = server().call("GET", lock_path(name)).json();
  EXPECT_EQ(view["holder"]["token"], granted.json()["token"]);
  EXPECT_EQ(view["holder"]["note"], "moving house");
  EXPECT_EQ(server().call("GET", held_as(name, granted)).status, 200u);

  const auto renewed = server().call("PUT", held_as(name, granted), R"({"lease": "10m"})");
  EXPECT_GT(renewed.json()["left_ms"], 500'000) << renewed.body;
  EXPECT_EQ(server().call("DELETE", held_as(name, granted)).status, 200u);
  const auto again = server().call("DELETE", held_as(name, granted));
  EXPECT_EQ(again.status, 404u);
  EXPECT_EQ(again.code(), "not_held");
}

TEST(HttpLocks, WithAnOwnerAreFoundByIt) {
  const Servers servers;
  const auto token = servers.call("POST", "/v1/locks/a?owner=job-7&lease=1m").json()["token"];
  ASSERT_TRUE(token.is_number());
  const auto again = servers.call("POST", "/v1/locks/a", R"({"owner": "job-7", "lease": "1m"})").json();
  EXPECT_EQ(again["token"], token);
  EXPECT_EQ(again["entries"], 1);
  EXPECT_EQ(servers.call("POST", "/v1/locks/a?owner=job-8").code(), "held");
  EXPECT_EQ(servers.call("GET", "/v1/locks/a").json()["holder"]["owner"], "job-7");
  EXPECT_EQ(servers.call("GET", "/v1/locks/a?owner=job-7").json()["token"], token);
  EXPECT_GT(servers.call("PUT", "/v1/locks/a?owner=job-7&lease=1h").json()["left_ms"], 3'000'000);
  EXPECT_EQ(servers.call("DELETE", "/v1/locks/a?owner=job-8").code(), "not_held");
  EXPECT_EQ(servers.call("DELETE", "/v1/locks/a?owner=").status, 400u);
  EXPECT_EQ(servers.call("DELETE", "/v1/locks/a?owner=job-7&token=1").status, 400u);
  EXPECT_EQ(servers.call("DELETE", "/v1/locks/a?owner=job-7").status, 200u);
  EXPECT_EQ(servers.call("GET", "/v1/locks/a?owner=job-7").code(), "not_held");
}

TEST(HttpLocks, ThatAreHeldAreRefusedWithTheirHolder) {
  const auto name = fresh_name();
  server().call("POST", lock_path(name));
  const auto refused = server().call("POST", lock_path(name));
  EXPECT_EQ(refused.status, 409u);
  EXPECT_EQ(refused.code(), "held");
  EXPECT_THAT(refused.json()["holder"], HasSubstr("by HTTP"));
  const auto waited = server().call("POST", lock_path(name), R"({"wait": "300ms"})");
  EXPECT_EQ(waited.code(), "held") << waited.body;
  EXPECT_EQ(server().call("GET", lock_path(name)).json()["waiters"], 0);
}

TEST(HttpLocks, ThatHaveExpiredAreNotGrantedToARetry) {
  const auto name = fresh_name();
  const auto headers = keyed("take");
  ASSERT_EQ(server().call("POST", lock_path(name), R"({"lease": "9s"})", headers).status, 200u);
  ASSERT_EQ(server().call("POST", lock_path(name), R"({"wait": "1m"})").status, 200u);
  const auto retry = server().call("POST", lock_path(name), R"({"lease": "9s"})", headers);
  EXPECT_EQ(retry.status, 409u) << retry.body;
  EXPECT_EQ(retry.code(), "lease_over");
}

TEST(HttpLocks, LimitOnlyTheTimeInTheQueueByTheirWait) {
  const auto name = fresh_name();
  EXPECT_EQ(server().call("POST", lock_path(name) + "?wait=1ms").status, 200u);
  for (int i = 0; i < 20; ++i) EXPECT_EQ(server().call("POST", lock_path(name) + "?wait=1ms").code(), "held");
  server().call("PUT", "/v1/records/" + name + "?state=done");
  EXPECT_EQ(server().call("GET", "/v1/records/" + name + "?wait=0s").status, 200u);
}

TEST(HttpLocks, RefuseAnIdempotencyKeyThatWasUsedForOtherData) {
  const auto first = fresh_name(), second = fresh_name();
  const auto headers = keyed("take");
  const auto take = [&](const std::string& name, const std::string& rest) {
    return server().call("POST", "/v1/locks", R"({"names": [")" + name + R"("], )" + rest + "}", headers);
  };
  const auto granted = take(first, R"("lease": "1m", "wait": "2s")");
  EXPECT_EQ(take(second, R"("lease": "1m")").json()["refusal"], "idempotency_key_reused");
  EXPECT_EQ(take(first, R"("lease": "1h")").status, 422u);
  EXPECT_EQ(take(first, R"("wait":"1s","lease":"1m")").json()["token"], granted.json()["token"]);
}

TEST(HttpLocks, AreWaitedFor) {
  const auto name = fresh_name();
  const auto first = server().call("POST", lock_path(name));
  Wire waiting(server().http_port());
  waiting.send(request("POST", lock_path(name), R"({"wait": "1m", "lease": "1m"})"));
  while (server().call("GET", lock_path(name)).json()["waiters"] != 1) std::this_thread::yield();
  server().call("DELETE", held_as(name, first));
  const auto second = waiting.response();
  ASSERT_EQ(second.status, 200u) << second.body;
  EXPECT_GT(second.json()["token"], first.json()["token"]);
  EXPECT_GT(second.json()["left_ms"], 50'000);
}

TEST(HttpLocks, AreNotGrantedToADisconnectedClient) {
  const auto name = fresh_name();
  const auto first = server().call("POST", lock_path(name));
  {
    Wire waiting(server().http_port());
    waiting.send(request("POST", lock_path(name), R"({"wait": "1m"})"));
    while (server().call("GET", lock_path(name)).json()["waiters"] != 1) std::this_thread::yield();
  }
  while (server().call("GET", lock_path(name)).json()["waiters"] != 0) std::this_thread::yield();
  server().call("DELETE", held_as(name, first));
  EXPECT_EQ(server().call("POST", lock_path(name)).status, 200u);
}

TEST(HttpLocks, AreNotAwaitedByAClientThatWasResetWhileItsInputWasUnread) {
  const auto name = fresh_name();
  server().call("POST", lock_path(name));
  {
    // The response to the first request is never read, so closing the socket resets the connection.
    Wire waiting(server().http_port());
    waiting.send(request("GET", "/health") + request("POST", lock_path(name), R"({"wait": "1h"})") +
                 request("POST", lock_path(name), std::string(50'000, ' ')));
    while (server().call("GET", lock_path(name)).json()["waiters"] != 1) std::this_thread::yield();
  }
  while (server().call("GET", lock_path(name)).json()["waiters"] != 0) std::this_thread::yield();
  EXPECT_EQ(server().call("POST", lock_path(name)).code(), "held");
}

TEST(HttpLocks, AreAcquiredTogetherOrFromAPool) {
  const auto one = fresh_name(), two = fresh_name();
  const auto names = R"([")" + one + R"(", ")" + two + R"("])";
  const auto any = server().call("POST", "/v1/locks", R"({"any": 1, "names": )" + names + "}");
  EXPECT_EQ(any.json()["names"], nlohmann::json::array({one})) << any.body;
  EXPECT_EQ(server().call("POST", "/v1/locks", R"({"names": )" + names + "}").code(), "held");
  const auto other = server().call("POST", "/v1/locks", R"({"any": 1, "names": )" + names + "}");
  EXPECT_EQ(other.json()["names"], nlohmann::json::array({two})) << other.body;
}

TEST(HttpLocks, AreShared) {
  const auto name = fresh_name();
  EXPECT_EQ(server().call("POST", lock_path(name), R"({"mode": "shared"})").status, 200u);
  EXPECT_EQ(server().call("POST", lock_path(name), R"({"mode": "shared"})").status, 200u);
  EXPECT_EQ(server().call("POST", lock_path(name)).status, 409u);
  const auto counted = fresh_name();
  EXPECT_EQ(server().call("POST", lock_path(counted), R"({"limit": 2})").json()["slots"][counted], 0);
  EXPECT_EQ(server().call("POST", lock_path(counted), R"({"limit": 2})").json()["slots"][counted], 1);
}

TEST(HttpLocks, AreBrokenWithAReason) {
  const auto name = fresh_name();
  const auto granted = server().call("POST", lock_path(name));
  EXPECT_EQ(server().call("DELETE", held_as(name, granted) + "&now=true").status, 400u);
  const auto broken = server().call("DELETE", held_as(name, granted) + "&now=true&reason=its+host+was+sold");
  EXPECT_EQ(broken.status, 200u) << broken.body;
  EXPECT_EQ(server().call("POST", lock_path(name)).status, 200u);
}

TEST(HttpRequests, ThatAreInvalidGetTheReason) {
  const auto name = fresh_name();
  const auto expect = [&](const std::string& body, const std::string& what) {
    const auto response = server().call("POST", lock_path(name), body);
    EXPECT_EQ(response.status, 400u) << body;
    EXPECT_THAT(response.json().value("message", ""), HasSubstr(what)) << body;
  };
  expect("lease=60s", "expected a JSON object");
  expect(R"({"leese": "60s"})", "unknown field 'leese'");
  expect(R"({"lease": 60})", "'lease' must be a string");
  expect(R"({"wait": "2h"})", "at most 1h");
  expect(R"({"mode": "mine"})", "exclusive or shared");
  EXPECT_EQ(server().call("POST", "/v1/locks/a%20b").code(), "invalid");
  EXPECT_EQ(server().call("GET", "/v1/locks/%zz").code(), "malformed");
  EXPECT_EQ(server().call("POST", lock_path(name), "", {{"Idempotency-Key", "a"}}).status, 400u);
  EXPECT_EQ(server().call("GET", lock_path(name)).json()["holder_count"], 0);
}

TEST(HttpRecords, AreWrittenOnlyWithAValidToken) {
  const auto name = fresh_name(), record = "/v1/records/" + name;
  EXPECT_EQ(server().call("GET", record).code(), "no_record");
  const auto granted = server().call("POST", lock_path(name));
  const auto token = "?token=" + std::to_string(granted.json()["token"].get<std::uint64_t>());
  const auto text = nlohmann::json{{"state", "done"}, {"code", 0}, {"value", "<b>\"\n\u009b"}};
  const auto written = server().call("PUT", record + token, text.dump());
  ASSERT_EQ(written.status, 200u) << written.body;
  const auto read = server().call("GET", record);
  EXPECT_EQ(read.json()["value"], text["value"]);
  EXPECT_EQ(read.json()["index"], written.json()["index"]);
  const auto changed = server().call("PUT", record + "?if_index=0", R"({"state": "done"})");
  EXPECT_EQ(changed.status, 412u);
  EXPECT_EQ(changed.json()["index"], written.json()["index"]);
  server().call("DELETE", held_as(name, granted));
  const auto stale = server().call("PUT", record + token, text.dump());
  EXPECT_EQ(stale.status, 409u);
  EXPECT_EQ(stale.code(), "stale_token");
  EXPECT_TRUE(server().call("DELETE", record).json()["existed"]);
}

TEST(HttpRecords, AreWaitedFor) {
  const auto name = fresh_name(), record = "/v1/records/" + name;
  server().call("PUT", record, R"({"state": "running"})");
  EXPECT_EQ(server().call("GET", record + "?wait=100ms").status, 408u);
  Wire waiting(server().http_port());
  waiting.send(request("GET", record + "?wait=1m"));
  server().call("PUT", record, R"({"state": "failed", "code": 3})");
  EXPECT_EQ(waiting.response().json()["code"], 3);
}

// The first response is lost together with its server.
TEST(HttpKeys, ApplyARequestOnceAtAnyServer) {
  Servers three(3);
  const auto leader = three.leader(), other = (leader + 1) % 3;
  const auto key = keyed("acquire", three, leader);
  const auto first = three.call("POST", lock_path("a"), R"({"lease": "50s"})", key, leader);
  ASSERT_EQ(first.status, 200u) << first.body;
  // The lease ages until it differs from a new one. The write puts that time into the log.
  const auto left_ms = [&] {
    return three.call("GET", lock_path("a"), "", {}, leader).json()["holders"][0]["left_ms"].get<int>();
  };
  while (left_ms() >= first.json()["left_ms"].get<int>() - 20) continue;
  ASSERT_EQ(three.call("POST", lock_path("b"), R"({"lease": "50s"})", {}, leader).status, 200u);
  three.kill(leader);
  const auto again = three.call("POST", lock_path("a"), R"({"lease": "50s"})", key, other);
  ASSERT_EQ(again.status, 200u) << again.body;
  EXPECT_EQ(again.json()["token"], first.json()["token"]);
  EXPECT_EQ(again.json()["entries"], 1);
  // The remaining lease is that of the first grant.
  EXPECT_LT(again.json()["left_ms"], first.json()["left_ms"]);
  auto second_key = key;
  second_key["Idempotency-Key"] = "release";
  for (int i = 0; i < 2; ++i)
    EXPECT_EQ(three.call("DELETE", held_as("a", first), "", second_key, other).status, 200u) << i;
  EXPECT_EQ(three.call("GET", lock_path("a"), "", {}, other).json()["holder_count"], 0);
}

TEST(HttpKeys, LetARequestBeWaitedForAgainAfterItsConnectionIsLost) {
  const auto name = fresh_name();
  const auto first = server().call("POST", lock_path(name));
  const auto key = keyed("wait");
  {
    Wire waiting(server().http_port());
    waiting.send(request("POST", lock_path(name), R"({"wait": "1m"})", key));
    while (server().call("GET", lock_path(name)).json()["waiters"] != 1) std::this_thread::yield();
  }
  Wire waiting(server().http_port());
  waiting.send(request("POST", lock_path(name), R"({"wait": "1m"})", key));
  server().call("DELETE", held_as(name, first));
  EXPECT_EQ(waiting.response().status, 200u);
  EXPECT_EQ(server().call("GET", lock_path(name)).json()["waiters"], 0);
}

TEST(HttpKeys, AreScopedToOneMethodAndPath) {
  const auto key = keyed("one for all");
  const auto first = server().call("POST", lock_path(fresh_name()), "", key);
  const auto second = server().call("POST", lock_path(fresh_name()), "", key);
  EXPECT_LT(first.json()["token"], second.json()["token"]) << second.body;
  EXPECT_EQ(server().call("DELETE", "/v1/records/" + fresh_name(), "", key).json()["existed"], false);
}

TEST(HttpSessions, CanBeRenewedUntilTheyAreClosed) {
  const auto opened = server().call("POST", "/v1/sessions", R"({"lease": "20s"})");
  ASSERT_EQ(opened.status, 200u) << opened.body;
  const auto path = "/v1/sessions/" + std::to_string(opened.json()["session"].get<std::uint64_t>());
  EXPECT_GT(server().call("PUT", path).json()["left_ms"], 10'000);
  EXPECT_EQ(server().call("DELETE", path).status, 200u);
  const auto over = server().call("PUT", path);
  EXPECT_EQ(over.status, 410u);
  EXPECT_EQ(over.code(), "session_expired");
}

TEST(HttpSessions, ThatAreFullRefuseNewRequests) {
  auto key = keyed("");
  const auto name = fresh_name();
  Response last;
  for (int i = 0; i <= 64; ++i) {
    key["Idempotency-Key"] = std::to_string(i);
    last = server().call("DELETE", "/v1/records/" + name, "", key);
  }
  EXPECT_EQ(last.status, 409u);
  EXPECT_EQ(last.code(), "session_full");
  // An earlier request can still be repeated.
  key["Idempotency-Key"] = "0";
  EXPECT_EQ(server().call("DELETE", "/v1/records/" + name, "", key).status, 200u);
}

// The larger number of requests also fills the session's table of fingerprints.
TEST(HttpSessions, ThatAreFullCanStillRelease) {
  for (const int requests : {64, 256}) {
    auto key = keyed("");
    const auto call = [&](const char* method, const std::string& target, const std::string& its_key) {
      key["Idempotency-Key"] = its_key;
      return server().call(method, target, "", key);
    };
    const auto single = fresh_name(), nested = fresh_name(), owned = fresh_name(), foreign = fresh_name();
    call("POST", lock_path(nested), "outer");
    call("POST", lock_path(owned) + "?owner=me", "take");
    const std::pair<std::string, std::string> holds[] = {
        {single, held_as(single, call("POST", lock_path(single), "take"))},
        {nested, held_as(nested, call("POST", lock_path(nested), "inner"))},
        {foreign, held_as(foreign, server().call("POST", lock_path(foreign)))},
        {owned, lock_path(owned) + "?owner=me"}};
    for (int i = 0; i < requests; ++i) call("DELETE", "/v1/records/" + single, std::to_string(i));
    ASSERT_EQ(call("POST", lock_path(fresh_name()), "take").code(), "session_full");
    for (const auto& [name, hold] : holds) {
      ASSERT_EQ(call("DELETE", hold, "release").status, 200u) << hold;
      // A late copy leaves the next hold alone.
      const auto next = server().call("POST", lock_path(name) + "?owner=me");
      ASSERT_EQ(next.status, 200u) << hold;
      EXPECT_EQ(call("DELETE", hold, "release").code(), "session_full") << hold;
      EXPECT_EQ(server().call("GET", held_as(name, next)).status, 200u) << hold;
    }
  }
}

TEST(HttpStop, AnswersAndWithdrawsTheWaiters) {
  Servers three(3);
  for (const bool stops_leader : {false, true}) {
    const int stopped = (three.leader() + (stops_leader ? 0 : 1)) % 3, other = (stopped + 1) % 3;
    const auto name = fresh_name();
    const auto granted = three.call("POST", lock_path(name), "", {}, other);
    auto session = keyed("", three, other);
    session.erase("Idempotency-Key");
    Wire alone(three.http_port(stopped)), in_session(three.http_port(stopped));
    alone.send(request("POST", lock_path(name) + "?wait=1h"));
    in_session.send(request("POST", lock_path(name) + "?wait=1h", "", session));
    await_waiters(three, name, 2, other);
    three.program(stopped).signal(SIGTERM);
    for (auto* wire : {&alone, &in_session}) {
      auto response = wire->response();
      ASSERT_EQ(response.status, 503u) << response.body;
      EXPECT_THAT(response.body, HasSubstr("stopping"));
      EXPECT_EQ(response.headers["connection"], "close");
    }
    EXPECT_EQ(three.call("DELETE", held_as(name, granted), "", {}, other).status, 200u);
    EXPECT_EQ(three.call("POST", lock_path(name), "", {}, other).status, 200u);
    EXPECT_EQ(three.program(stopped).exit_code(), 0);
    three.start(stopped);
  }
}

TEST(HttpStop, LetsAWaiterWithAKeyContinueAtAnotherServer) {
  Servers three(3);
  const auto granted = three.call("POST", lock_path("a"));
  const auto waiting = request("POST", lock_path("a") + "?wait=1h", "", keyed("k", three));
  Wire first(three.http_port(0)), retry(three.http_port(1));
  first.send(waiting);
  await_waiters(three, "a", 1, 1);
  three.program(0).signal(SIGTERM);
  ASSERT_EQ(first.response().status, 504u);
  retry.send(waiting);
  EXPECT_EQ(three.call("DELETE", held_as("a", granted), "", {}, 1).status, 200u);
  EXPECT_EQ(retry.response().status, 200u);
}

TEST(HttpStop, CompletesARequestThatHasBegunButWaitsForNoneForever) {
  Servers one;
  const auto text = request("POST", lock_path("a"), "{}", {{"Expect", "100-continue"}});
  Wire slow(one.http_port()), silent(one.http_port()), idle(one.http_port());
  for (auto* wire : {&slow, &silent}) {
    wire->send(text.substr(0, text.size() - 2));
    ASSERT_EQ(wire->response().status, 100u);
  }
  idle.send(request("GET", "/health"));
  ASSERT_EQ(idle.response().status, 200u);
  one.program().signal(SIGTERM);
  EXPECT_EQ(idle.rest(), "");
  slow.send("{}");
  EXPECT_EQ(slow.response().status, 200u);
  EXPECT_EQ(one.program().exit_code(), 0);
}

// Two of three servers are down. A waiter may have been granted the lock, but a read has no effect.
TEST(HttpOutcomes, ThatAreUnknownAreReportedAsUnknown) {
  Servers three(3);
  const auto leader = three.leader();
  three.call("POST", lock_path("a"), "", {}, leader);
  Wire waiting(three.http_port(leader));
  waiting.send(request("POST", lock_path("a"), R"({"wait": "3s"})"));
  while (three.call("GET", lock_path("a"), "", {}, leader).json()["waiters"] != 1) std::this_thread::yield();
  three.kill((leader + 1) % 3);
  three.kill((leader + 2) % 3);
  const auto unknown = waiting.response();
  EXPECT_EQ(unknown.status, 504u) << unknown.body;
  EXPECT_EQ(unknown.code(), "unknown");
  EXPECT_EQ(three.call("GET", lock_path("a"), "", {}, leader).code(), "unavailable");
}

TEST(HttpLocks, TellAConflictingCallerTheOwnerAndTheNote) {
  const auto path = lock_path(fresh_name());
  const std::string request = R"({"owner": "web-7", "note": "10.0.0.7:80"})";
  EXPECT_FALSE(server().call("POST", path, request).json().contains("ignored"));
  for (const auto* body : {"{}", R"({"wait": "50ms"})"}) {
    const auto conflict = server().call("POST", path, body).json();
    EXPECT_EQ(conflict["owner"], "web-7") << body;
    EXPECT_EQ(conflict["note"], "10.0.0.7:80") << body;
    EXPECT_THAT(conflict.value("holder", ""), HasSubstr("web-7"));
  }
  EXPECT_EQ(server().call("POST", path, request).json()["ignored"], nlohmann::json::array({"note"}));
}

TEST(HttpLocks, AreRenewedByTheirOwnLeaseAndByAtLeastAMinute) {
  for (const auto& [lease, least] : {std::pair("10m", 590'000), std::pair("10s", 55'000)}) {
    const auto name = fresh_name();
    const auto granted = server().call("POST", lock_path(name) + "?owner=me&lease=" + lease);
    for (const auto& hold : {held_as(name, granted), lock_path(name) + "?owner=me"}) {
      const auto left = [&](const char* method) {
        return server().call(method, hold).json().value("left_ms", 0);
      };
      const auto first = left("GET");
      auto before = first;
      while (before > first - 1500) before = left("GET");
      EXPECT_GT(left("PUT"), std::max(before, least)) << lease << " " << hold;
    }
  }
}

}  // namespace
}  // namespace http_test

// The web console while servers are down.
#include <csignal>
#include <utility>

#include "tests/net/http/console_fixture.hpp"

namespace http_test {
namespace {

using nlohmann::json;

TEST_F(Console, ListsTheOtherNamesWhileAGroupIsDown) {
  start(3, {});
  auto& browser = open("#/servers");
  ASSERT_TRUE(browser.shows("#body", "Feature level7"));
  send("PATCH", "/v1/pools/rigs", {{"action", "add"}, {"members", {"rig1"}}});
  for (const std::string name : {"garden", "zoo"}) send("POST", "/v1/locks/" + name, {{"lease", "10m"}});
  const int follower = (leader_ + 1) % 3;
  const base::GroupId group(1);
  administer(lock::ChangeMap{lock::SetPlacementPolicy{true, 1}});
  administer(lock::AddGroup{});
  administer(
      lock::ChangeMap{lock::PlaceReplicas{group, {base::NodeId(static_cast<std::uint64_t>(follower) + 1)}}});
  administer(lock::MoveNames{lock::beginning_with("z"), group});
  const auto only_server = std::to_string(follower + 1);
  ASSERT_TRUE(
      browser.becomes_true("document.querySelector(`[data-key='Raft groups'] [data-key='1'] "
                           "[data-key=Servers]`).textContent == " +
                           only_server));
  servers_->kill(follower);
  EXPECT_TRUE(browser.shows("#health", "1 of 2 groups unavailable"));
  browser.visit("#/locks");
  EXPECT_TRUE(browser.shows("#body", "This list is incomplete: group 1 is unavailable"));
  EXPECT_EQ(each("td .name"), json::array({"garden"}));
  browser.visit("#/pools/rigs");
  EXPECT_TRUE(browser.shows("#body", "rig1"));
}

TEST_F(Console, ExplainsLostServers) {
  start(3, {"--consoles", "http://one.invalid"});
  const int first_leader = std::exchange(leader_, (leader_ + 1) % 3);
  auto& browser = open("#/servers");
  ASSERT_TRUE(browser.shows("#health", "Healthy"));
  servers_->kill(first_leader);
  const auto id = std::to_string(first_leader + 1);
  EXPECT_TRUE(browser.shows("#health", "1 of 3 servers not responding"));
  browser.visit("#/servers");
  EXPECT_TRUE(browser.shows("tr[data-key='" + id + "'] [data-key=Lag]", "unknown"));
  browser.visit("#/servers/" + id);
  EXPECT_TRUE(browser.shows("#body dl", "Log indexunknownLagunknown"));

  servers_->kill((leader_ + 1) % 3);
  EXPECT_TRUE(browser.shows("#health", "No majority"));
  browser.visit("#/jobs");
  EXPECT_TRUE(browser.shows("#body", "no locks are granted until a majority runs again"));
  // The server cannot tell whether the other two are dead or serve clients without it.
  EXPECT_EQ(each("#elsewhere a", "checkVisibility()"), json({false}));
  browser.evaluate("document.querySelector('#elsewhere summary').click()");
  EXPECT_TRUE(browser.becomes_true("document.querySelector('#elsewhere a').checkVisibility()"));
  browser.evaluate("showHeader()");
  EXPECT_EQ(each("#elsewhere details", "open"), json({true}));
}

TEST_F(Console, MarksItsRowsAsOldWhileItsServerIsFrozen) {
  start(1, {});
  send("POST", "/v1/locks/garden", {{"lease", "10m"}});
  auto& browser = open("#/locks");
  ASSERT_TRUE(browser.shows("#body", "garden"));
  ASSERT_TRUE(browser.shows("#health", "Healthy"));
  servers_->program().signal(SIGSTOP);
  ASSERT_TRUE(browser.shows("#health", "No response since"));
  // The request has not reached its timeout.
  EXPECT_LT(browser.evaluate("serverTime() - cluster.lostSince"), 10'000);
  EXPECT_TRUE(browser.shows("#freshness", "Not up to date"));
  EXPECT_EQ(each(".old td .name"), json({"garden"}));
  // Health alone does not make the rows current.
  EXPECT_EQ(browser.evaluate("{ const since = cluster.lostSince; cluster.lostSince = null; showHeader();"
                             "cluster.lostSince = since; document.querySelector('.old') !== null }"),
            true);
  servers_->program().signal(SIGCONT);
  EXPECT_TRUE(browser.becomes_true("!document.querySelector('.old, #freshness .notice')"));
}

TEST_F(Console, OffersTheConsolesOfTheCurrentMembers) {
  servers_ = std::make_unique<Servers>(3);
  leader_ = servers_->leader();
  const int stays = (leader_ + 1) % 3, leaves = (leader_ + 2) % 3;
  const auto url_of = [&](int server) {
    return "http://" + testing_net::own_loopback_address() + ":" +
           std::to_string(servers_->http_port(server));
  };
  url_ = url_of(leader_);
  browser_ = std::make_unique<Browser>(url_ + "/#/jobs");
  ASSERT_TRUE(browser_->becomes_true("cluster.consoles.length === 3"));
  run(lockctl("-q members remove " + std::to_string(leaves + 1)));
  ASSERT_TRUE(browser_->becomes_true("cluster.consoles.length === 2"));
  servers_->kill(stays);
  ASSERT_TRUE(browser_->shows("#elsewhere", "Open this page"));
  EXPECT_EQ(each("#elsewhere a", "href"), json::array({url_of(stays) + "/#/jobs"}));
}

TEST_F(Console, OffersTheOtherConsolesWhenItsServerDies) {
  start(1, {"--consoles", "http://one.invalid:7180,http://two.invalid/lockd/"});
  auto& browser = open("#/jobs");
  ASSERT_TRUE(browser.shows("#health", "Healthy"));
  EXPECT_EQ(each("#elsewhere a"), json::array());
  browser.visit("#/servers");
  EXPECT_EQ(each("#body h2"), json::array({"Servers"}));
  servers_->kill(leader_);
  EXPECT_TRUE(browser.shows("#health", "No response since"));
  ASSERT_TRUE(browser.shows("#elsewhere", "another server"));
  EXPECT_EQ(each("#elsewhere a", "href"),
            json::array({"http://one.invalid:7180/#/servers", "http://two.invalid/lockd/#/servers"}));
}

}  // namespace
}  // namespace http_test

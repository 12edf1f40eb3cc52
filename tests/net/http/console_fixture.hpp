// A cluster, and a browser that shows its web console.
#pragma once

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "net/client/client_driver.hpp"
#include "tests/net/http/browser.hpp"
#include "tests/net/http/fixture.hpp"

namespace http_test {

// A valid name, which is special in HTML, in a URL and in a shell.
inline const std::string kMarkupName = "<img/src>'$(id)\"&?#%+";
inline const std::string kEscapedName = "%3Cimg%2Fsrc%3E%27%24%28id%29%22%26%3F%23%25%2B";
inline const std::string kMarkupText = "<img src=//elsewhere.invalid/x>";

class Console : public testing::Test {
 protected:
  void SetUp() override {
    if (Browser::program().empty()) GTEST_SKIP() << "the browser is not installed";
  }
  // Every test also checks that the page loads nothing from elsewhere and throws no exception.
  void TearDown() override {
    if (!browser_) return;
    browser_->evaluate("0");
    EXPECT_THAT(browser_->requested_urls(),
                testing::Each(testing::AnyOf(testing::StartsWith(url_), testing::StartsWith("data:"))));
    EXPECT_THAT(browser_->errors(), testing::IsEmpty());
  }

  void start(int count, std::vector<std::string> flags) {
    flags.insert(flags.end(), {"--http-public-url", "http://ops.example/lockd"});
    servers_ = std::make_unique<Servers>(count, count, flags);
    leader_ = servers_->leader();
  }
  Browser& open(const std::string& fragment) {
    url_ = "http://" + testing_net::own_loopback_address() + ":" +
           std::to_string(servers_->http_port(leader_)) + "/lockd";
    browser_ = std::make_unique<Browser>(url_ + fragment);
    return *browser_;
  }
  nlohmann::json send(const std::string& method, const std::string& path,
                      const nlohmann::json& body = nlohmann::json::object()) {
    const auto response = servers_->call(method, path, body.dump());
    EXPECT_EQ(response.status, 200u) << path << ": " << response.body;
    return response.json();
  }
  void administer(lock::Admin request) {
    boost::asio::io_context io(1);
    client::Config config;
    config.endpoints = {servers_->endpoints().substr(0, servers_->endpoints().find(','))};
    net::ClientDriver driver(io, config);
    driver.begin(std::move(request), std::chrono::seconds(20), [&](const client::Finished& finished) {
      const auto* reply = base::get_if<lock::Reply>(&finished.outcome);
      EXPECT_TRUE(reply && !base::holds_alternative<lock::Refused>(*reply));
      io.stop();
    });
    io.run();
  }
  nlohmann::json each(const std::string& selector, const std::string& property = "textContent") {
    return browser_->evaluate("[...document.querySelectorAll('" + selector + "')].map((e) => e." + property +
                              ")");
  }
  // Presses Tab until the element with this text has the focus, and then Enter.
  void choose(const std::string& text) {
    for (int presses = 0; browser_->evaluate("document.activeElement.textContent") != text; ++presses) {
      ASSERT_LT(presses, 80) << "the keyboard does not reach " << text;
      browser_->press("Tab");
    }
    browser_->press("Enter");
  }

  void resize(int width) {
    browser_->call("Emulation.setDeviceMetricsOverride",
                   {{"width", width}, {"height", 640}, {"deviceScaleFactor", 1}, {"mobile", false}});
    ASSERT_TRUE(browser_->becomes_true("innerWidth === " + std::to_string(width)));
  }
  // Returns a shell command that runs lockctl with these arguments.
  std::string lockctl(const std::string& arguments) const {
    return LOCKD_BINARY_DIR "/lockctl --endpoints " + servers_->endpoints() + " " + arguments;
  }
  // Returns the arguments of a lockctl command as a shell reads them, each on a line.
  static std::string arguments_of(const std::string& command) {
    return run("lockctl() { printf '%s\\n' \"$@\"; }; " + command);
  }

  // The requests of the page reach the server, but `reply` decides what the page receives for a PUT. It is a
  // JavaScript function that gets a function which sends the request.
  void intercept_writes(const std::string& reply) {
    browser_->evaluate(
        "window.realFetch ||= fetch; window.fetch = (url, options) => options.method === 'PUT' ? (" + reply +
        ")(() => realFetch(url, options)) : realFetch(url, options)");
  }
  void edit_key(const std::string& key, const std::string& addition) {
    browser_->visit("#/keys/" + key);
    choose("Edit…");
    browser_->press(addition);
  }
  void run_once(const std::string& name, const std::string& every, int code) {
    const auto token = send("POST", "/v1/once/" + name, {{"every", every}})["token"];
    send("PUT", "/v1/once/" + name, {{"token", token}, {"code", code}});
  }

  std::unique_ptr<Servers> servers_;
  int leader_ = 0;
  std::string url_;
  std::unique_ptr<Browser> browser_;
};

}  // namespace http_test

// Headless Chromium, driven by its DevTools protocol over a pair of pipes.
#include <fcntl.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>
#include <unistd.h>

#include "tests/net/http/browser_engine.hpp"

namespace http_test {
namespace {

using nlohmann::json;

class Chromium final : public BrowserEngine {
 public:
  Chromium(const std::string& program, BrowserEvents& events) : events_(events) {
    launch(program);
    const auto page = call("Target.createTarget", {{"url", "about:blank"}}).value("targetId", "");
    session_ = call("Target.attachToTarget", {{"targetId", page}, {"flatten", true}}).value("sessionId", "");
    EXPECT_NE(session_, "");
    for (const auto* method : {"Network.enable", "Runtime.enable", "Log.enable"})
      call(method, json::object());
    // The tests' servers have certificates of a CA that Chromium does not know.
    call("Security.setIgnoreCertificateErrors", {{"ignore", true}});
  }
  ~Chromium() override {
    ::close(commands_);
    ::close(replies_);
  }

  json call(const std::string& method, const json& parameters) override {
    json command = {{"id", ++calls_}, {"method", method}, {"params", parameters}};
    if (!session_.empty()) command["sessionId"] = session_;
    const auto text = command.dump() + '\0';
    EXPECT_EQ(::write(commands_, text.data(), text.size()), static_cast<ssize_t>(text.size()));
    for (std::string message; !(message = read_message()).empty();) {
      const auto reply = json::parse(message);
      if (reply.value("id", 0) == calls_) return reply.value("result", json::object());
      note_event(reply);
    }
    ADD_FAILURE() << "Chromium did not reply to " << method;
    return json::object();
  }

 private:
  void launch(const std::string& program) {
    // Chromium uses these two descriptors.
    constexpr int kCommands = 3, kReplies = 4;
    int commands[2], replies[2];
    EXPECT_EQ(::pipe2(commands, O_CLOEXEC), 0);
    EXPECT_EQ(::pipe2(replies, O_CLOEXEC), 0);
    process_.start(
        {program, "--headless", "--no-sandbox", "--disable-gpu", "--disable-dev-shm-usage", "--disable-quic",
         "--disable-background-networking", "--disable-component-update", "--disable-sync", "--no-first-run",
         "--remote-debugging-pipe", "--user-data-dir=" + process_.profile().string()},
        {{kCommands, commands[0]}, {kReplies, replies[1]}});
    ::close(commands[0]);
    ::close(replies[1]);
    commands_ = commands[1];
    replies_ = replies[0];
  }

  std::string read_message() {
    std::size_t end = 0;
    while ((end = input_.find('\0')) == std::string::npos) {
      if (!read_from_browser(replies_, input_)) return {};
    }
    auto message = input_.substr(0, end);
    input_.erase(0, end + 1);
    return message;
  }

  void note_event(const json& event) {
    const auto method = event.value("method", "");
    if (method == "Network.requestWillBeSent")
      events_.requested_urls.push_back(event.value("/params/request/url"_json_pointer, ""));
    if (method == "Runtime.exceptionThrown" ||
        event.value("/params/entry/source"_json_pointer, "") == "security")
      events_.errors.push_back(event.dump());
  }

  BrowserEvents& events_;
  BrowserProcess process_;
  int commands_ = -1;
  int replies_ = -1;
  std::string input_;
  std::string session_;
  int calls_ = 0;
};

}  // namespace

std::unique_ptr<BrowserEngine> start_chromium(const std::string& program, BrowserEvents& events) {
  return std::make_unique<Chromium>(program, events);
}

}  // namespace http_test

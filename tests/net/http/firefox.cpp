// Headless Firefox. It has no DevTools protocol, so the tests' commands are translated to WebDriver BiDi.
#include <arpa/inet.h>
#include <fstream>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>
#include <sys/socket.h>
#include <thread>
#include <unistd.h>

#include "tests/net/http/browser_engine.hpp"
#include "tests/net/loopback.hpp"

namespace http_test {
namespace {

using nlohmann::json;

// A client that needs only unfragmented text messages (RFC 6455 §5.2).
class WebSocket {
 public:
  explicit WebSocket(std::uint16_t port) : fd_(::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0)) {
    const sockaddr_in address{
        .sin_family = AF_INET, .sin_port = htons(port), .sin_addr = {htonl(INADDR_LOOPBACK)}, .sin_zero = {}};
    EXPECT_EQ(::connect(fd_, reinterpret_cast<const sockaddr*>(&address), sizeof address), 0);
    write("GET /session HTTP/1.1\r\nHost: 127.0.0.1:" + std::to_string(port) +
          "\r\nUpgrade: websocket\r\nConnection: Upgrade\r\nSec-WebSocket-Version: 13\r\n"
          "Sec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r\n\r\n");
    while (!input_.ends_with("\r\n\r\n") && read_from_browser(fd_, input_)) {
    }
    EXPECT_TRUE(input_.starts_with("HTTP/1.1 101")) << input_;
    input_.clear();
  }
  ~WebSocket() { ::close(fd_); }
  WebSocket(const WebSocket&) = delete;
  WebSocket& operator=(const WebSocket&) = delete;

  void send(const std::string& text) const {
    // Firefox refuses a mask of zeros.
    constexpr char kMask = 1;
    const auto size = text.size();
    const int length_bytes = size < 126 ? 0 : size < 65536 ? 2 : 8;
    std::string frame = "\x81";
    frame += static_cast<char>(0x80 | (length_bytes == 0 ? size : length_bytes == 2 ? 126 : 127));
    for (int i = length_bytes - 1; i >= 0; --i) frame += static_cast<char>(size >> (8 * i));
    frame.append(4, kMask);
    for (const char c : text) frame += static_cast<char>(c ^ kMask);
    write(frame);
  }

  // Returns an empty string after a timeout.
  std::string receive() {
    const auto length = read_number(2) & 0x7f;
    return take(length < 126 ? length : read_number(length == 126 ? 2 : 8));
  }

 private:
  void write(const std::string& bytes) const {
    EXPECT_EQ(::send(fd_, bytes.data(), bytes.size(), MSG_NOSIGNAL), static_cast<ssize_t>(bytes.size()));
  }
  std::string take(std::size_t size) {
    while (input_.size() < size) {
      if (!read_from_browser(fd_, input_)) return {};
    }
    auto taken = input_.substr(0, size);
    input_.erase(0, size);
    return taken;
  }
  std::size_t read_number(std::size_t size) {
    std::size_t number = 0;
    for (const char byte : take(size)) number = number << 8 | static_cast<unsigned char>(byte);
    return number;
  }

  int fd_;
  std::string input_;
};

// Returns the port of the remote agent, or 0 after a timeout.
std::uint16_t launch_firefox(const std::string& program, BrowserProcess& process) {
  // Firefox sends its own requests to a proxy that does not exist. Those for loopback addresses bypass it.
  const json proxy = testing_net::own_loopback_address();
  const json preferences = {{"network.proxy.type", 1},
                            {"network.proxy.http", proxy},
                            {"network.proxy.http_port", 2},
                            {"network.proxy.ssl", proxy},
                            {"network.proxy.ssl_port", 2},
                            {"network.proxy.failover_direct", false},
                            {"network.proxy.allow_bypass", false},
                            {"network.dns.disabled", true}};
  std::ofstream file(process.profile() / "user.js");
  for (const auto& [name, value] : preferences.items())
    file << "user_pref(\"" << name << "\", " << value << ");\n";
  file.close();
  process.start({program, "--headless", "--no-remote", "--profile", process.profile().string(),
                 "--remote-debugging-port", "0", "--remote-allow-system-access", "about:blank"});
  const auto end = std::chrono::steady_clock::now() + 2 * kBrowserTimeout;
  while (std::chrono::steady_clock::now() < end) {
    const auto agent =
        json::parse(std::ifstream(process.profile() / "WebDriverBiDiServer.json"), nullptr, false);
    if (agent.is_object()) return agent.at("ws_port");
    std::this_thread::sleep_for(std::chrono::milliseconds(10));
  }
  return 0;
}

// Converts a value of a script, which BiDi sends with its type.
json plain_value(const json& remote) {
  auto value = remote.value("value", json());
  if (remote.value("type", "") == "array") {
    for (auto& element : value) element = plain_value(element);
  }
  if (remote.value("type", "") != "object") return value;
  auto object = json::object();
  for (const auto& member : value) object[member.at(0).get<std::string>()] = plain_value(member.at(1));
  return object;
}

class Firefox final : public BrowserEngine {
 public:
  Firefox(const std::string& program, BrowserEvents& events)
      : events_(events), socket_(launch_firefox(program, process_)) {
    send("session.new", {{"capabilities", {{"alwaysMatch", {{"acceptInsecureCerts", true}}}}}});
    tab_ = send("browsingContext.create", {{"type", "tab"}}).value("context", "");
    send("session.subscribe",
         {{"events", {"network.beforeRequestSent", "log.entryAdded"}}, {"contexts", {tab_}}});
    send("script.addPreloadScript", {{"functionDeclaration",
                                      "() => addEventListener('securitypolicyviolation', (e) => { throw new "
                                      "Error(e.violatedDirective); })"}});
  }

  json call(const std::string& method, const json& parameters) override {
    if (method == "Runtime.evaluate")
      return {{"result", {{"value", evaluate(tab_, parameters.at("expression"))}}}};
    if (method == "Page.navigate")
      return send_to_tab("browsingContext.navigate",
                         {{"url", parameters.at("url")}, {"wait", "interactive"}});
    if (method == "Page.captureScreenshot")
      return send_to_tab("browsingContext.captureScreenshot", json::object());
    if (method == "Network.getCookies") return send("storage.getCookies", json::object());
    if (method == "Input.dispatchKeyEvent") return dispatch_key(parameters);
    if (method == "Input.dispatchMouseEvent") return dispatch_mouse(parameters);
    if (method == "Emulation.setEmulatedMedia")
      return prefer_scheme(parameters.at("features").at(0).at("value"));
    if (method == "Emulation.setDeviceMetricsOverride") {
      const json size = {{"width", parameters.at("width")}, {"height", parameters.at("height")}};
      return send_to_tab("browsingContext.setViewport", {{"viewport", size}});
    }
    ADD_FAILURE() << method << " has no translation for Firefox";
    return json::object();
  }

 private:
  // Returns the whole reply, which may be an error.
  json exchange(const std::string& method, const json& parameters) {
    socket_.send(json({{"id", ++calls_}, {"method", method}, {"params", parameters}}).dump());
    for (std::string message; !(message = socket_.receive()).empty();) {
      auto reply = json::parse(message);
      if (reply.value("id", json()) == calls_) return reply;
      note_event(reply);
    }
    ADD_FAILURE() << "Firefox did not reply to " << method;
    return json::object();
  }
  json send(const std::string& method, const json& parameters) {
    const auto reply = exchange(method, parameters);
    EXPECT_TRUE(reply.contains("result")) << method << ": " << reply;
    return reply.value("result", json::object());
  }
  json send_to_tab(const std::string& method, json parameters) {
    parameters["context"] = tab_;
    return send(method, parameters);
  }

  void note_event(const json& event) {
    if (event.value("method", "") == "network.beforeRequestSent")
      events_.requested_urls.push_back(event.value("/params/request/url"_json_pointer, ""));
    if (event.value("/params/type"_json_pointer, "") == "javascript") events_.errors.push_back(event.dump());
  }

  // The result is null if the expression throws, or if the page is being replaced.
  json evaluate(const json& context, const json& expression) {
    const auto reply =
        exchange("script.evaluate",
                 {{"expression", expression}, {"target", {{"context", context}}}, {"awaitPromise", false}});
    return plain_value(reply.value("/result/result"_json_pointer, json::object()));
  }

  json perform(const std::string& device, const json& actions) {
    const json source = {{"type", device}, {"id", device}, {"actions", actions}};
    return send_to_tab("input.performActions", {{"actions", json::array({source})}});
  }
  json dispatch_key(const json& event) {
    const json codes = {{"Tab", "\uE004"}, {"Enter", "\uE006"}, {"Escape", "\uE00C"}};
    const std::string key = event.at("key");
    return perform("key", json::array({{{"type", event.at("type")}, {"value", codes.value(key, key)}}}));
  }
  json dispatch_mouse(const json& event) {
    auto actions = json::array({{{"type", "pointerMove"}, {"x", event.at("x")}, {"y", event.at("y")}}});
    if (event.at("type") != "mouseMoved")
      actions.push_back(
          {{"type", event.at("type") == "mousePressed" ? "pointerDown" : "pointerUp"}, {"button", 0}});
    return perform("pointer", actions);
  }

  // Only a script of the browser's own window can change a preference.
  json prefer_scheme(const json& scheme) {
    const auto window = send("browsingContext.getTree", {{"moz:scope", "chrome"}}).at("contexts").at(0);
    return evaluate(
        window.at("context"),
        std::string("Services.prefs.setIntPref('layout.css.prefers-color-scheme.content-override', ") +
            (scheme == "dark" ? "0)" : "1)"));
  }

  BrowserEvents& events_;
  BrowserProcess process_;
  WebSocket socket_;
  std::string tab_;
  int calls_ = 0;
};

}  // namespace

std::unique_ptr<BrowserEngine> start_firefox(const std::string& program, BrowserEvents& events) {
  return std::make_unique<Firefox>(program, events);
}

}  // namespace http_test

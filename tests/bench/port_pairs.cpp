// Measures lock-unlock pairs of Redis or HTTP clients, which all run on one thread.
//   port_pairs redis|http ADDRESS,… WORKLOAD CLIENTS WARMUP_SECONDS SECONDS [SERVER_PID...]
// Each client has one connection. WORKLOAD is uncontended, contended or read, as in `lockctl bench`. A client
// that finds the lock held retries after 20 ms.
#include <array>
#include <boost/asio/connect.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/write.hpp>
#include <functional>
#include <memory>
#include <optional>
#include <sstream>
#include <string>
#include <vector>

#include "tests/bench/window.hpp"

namespace {

using bench::Clock;
using boost::asio::ip::tcp;
using namespace std::chrono_literals;

[[noreturn]] void fail(const std::string& why) {
  errx(1, "%s", why.c_str());
}

// The requests of one client. A reply that is not expected ends the program.
class Protocol {
 public:
  virtual ~Protocol() = default;
  virtual bool is_complete(const std::string& reply) const = 0;
  virtual std::string acquire() const = 0;
  // Returns the request that releases the lock, or nullopt if the reply to acquire() reports it as held.
  virtual std::optional<std::string> release_after(const std::string& reply) const = 0;
  virtual std::string read() const = 0;
  virtual bool is_released(const std::string& reply) const = 0;
  virtual bool is_free(const std::string& reply) const = 0;
};

// `SET NX PX` and the usual script.
class Redis : public Protocol {
 public:
  Redis(const std::string& name, const std::string& holder)
      : acquire_(command({"SET", name, holder, "NX", "PX", "30000"})),
        release_(command({"EVAL", kRelease, "1", name, holder})),
        read_(command({"EXISTS", name})) {}

  bool is_complete(const std::string& reply) const override { return reply.ends_with("\r\n"); }
  std::string acquire() const override { return acquire_; }
  std::optional<std::string> release_after(const std::string& reply) const override {
    if (reply == "$-1\r\n") return std::nullopt;
    if (reply != "+OK\r\n") fail("the reply to SET was " + reply);
    return release_;
  }
  std::string read() const override { return read_; }
  bool is_released(const std::string& reply) const override { return reply == ":1\r\n"; }
  bool is_free(const std::string& reply) const override { return reply == ":0\r\n"; }

 private:
  static constexpr const char* kRelease =
      "if redis.call('get',KEYS[1]) == ARGV[1] then return redis.call('del',KEYS[1]) else return 0 end";

  static std::string command(const std::vector<std::string>& arguments) {
    std::string out = "*" + std::to_string(arguments.size()) + "\r\n";
    for (const auto& argument : arguments)
      out += "$" + std::to_string(argument.size()) + "\r\n" + argument + "\r\n";
    return out;
  }

  std::string acquire_, release_, read_;
};

// POST and DELETE without a session.
class Http : public Protocol {
 public:
  explicit Http(const std::string& name) : path_("/v1/locks/" + name) {}

  // Each body is one line of JSON.
  bool is_complete(const std::string& reply) const override { return reply.ends_with("}\n"); }
  std::string acquire() const override {
    return "POST " + path_ + kRest + "Content-Length: 15\r\n\r\n" + R"({"lease":"30s"})";
  }
  std::optional<std::string> release_after(const std::string& reply) const override {
    if (reply.starts_with("HTTP/1.1 409")) return std::nullopt;
    constexpr std::string_view kField = R"("token":)";
    const auto field = reply.find(kField);
    if (!is_ok(reply) || field == std::string::npos) fail("the response to POST was " + reply);
    const auto token = std::stoull(reply.substr(field + kField.size()));
    return "DELETE " + path_ + "?token=" + std::to_string(token) + kRest + "\r\n";
  }
  std::string read() const override { return "GET " + path_ + kRest + "\r\n"; }
  bool is_released(const std::string& reply) const override { return is_ok(reply); }
  bool is_free(const std::string& reply) const override { return is_ok(reply); }

 private:
  static constexpr const char* kRest =
      " HTTP/1.1\r\nHost: localhost\r\nUser-Agent: port_pairs\r\nAccept: */*\r\n";
  static bool is_ok(const std::string& reply) { return reply.starts_with("HTTP/1.1 200"); }

  std::string path_;
};

class Client {
 public:
  Client(boost::asio::io_context& io, const std::string& address, std::string workload,
         std::unique_ptr<Protocol> protocol)
      : socket_(io), pause_(io), workload_(std::move(workload)), protocol_(std::move(protocol)) {
    const auto colon = address.rfind(':');
    boost::asio::connect(socket_,
                         tcp::resolver(io).resolve(address.substr(0, colon), address.substr(colon + 1)));
    socket_.set_option(tcp::no_delay(true));
  }

  void run(bench::Window& window) {
    window_ = &window;
    began_ = Clock::now();
    workload_ == "read" ? read() : acquire();
  }

 private:
  void acquire() {
    if (window_->is_closed()) return;
    send(protocol_->acquire(), [this] {
      if (const auto release = protocol_->release_after(reply_))
        return send(*release, [this] { finish(protocol_->is_released(reply_)); });
      if (workload_ != "contended") fail("a client's own lock was held");
      pause_.expires_after(20ms);
      pause_.async_wait([this](const boost::system::error_code&) { acquire(); });
    });
  }
  void read() {
    if (!window_->is_closed()) send(protocol_->read(), [this] { finish(protocol_->is_free(reply_)); });
  }
  void finish(bool is_expected) {
    if (!is_expected) fail("unexpected reply " + reply_);
    window_->record(began_);
    run(*window_);
  }

  // A request is small, and the previous one has its reply, so the write does not block.
  void send(const std::string& request, std::function<void()> on_reply) {
    boost::asio::write(socket_, boost::asio::buffer(request));
    reply_.clear();
    receive(std::move(on_reply));
  }
  void receive(std::function<void()> on_reply) {
    socket_.async_read_some(
        boost::asio::buffer(input_),
        [this, then = std::move(on_reply)](const boost::system::error_code& error, std::size_t bytes) {
          if (error) fail(error.message());
          reply_.append(input_.data(), bytes);
          protocol_->is_complete(reply_) ? then() : receive(then);
        });
  }

  tcp::socket socket_;
  boost::asio::steady_timer pause_;
  std::string workload_;
  std::unique_ptr<Protocol> protocol_;
  std::array<char, 1024> input_{};
  std::string reply_;
  bench::Window* window_ = nullptr;
  Clock::time_point began_;
};

std::unique_ptr<Protocol> protocol_of(const std::string& name, const std::string& workload,
                                      std::size_t client) {
  const auto lock = "lock-" + std::to_string(workload == "contended" ? 0 : client);
  if (name == "redis") return std::make_unique<Redis>(lock, std::to_string(client));
  if (name != "http") fail("unknown protocol '" + name + "'");
  return std::make_unique<Http>(lock);
}

}  // namespace

int main(int count, char** arguments) try {
  if (count < 7)
    fail("usage: port_pairs redis|http ADDRESS,… WORKLOAD CLIENTS WARMUP_SECONDS SECONDS [SERVER_PID...]");
  std::vector<std::string> addresses;
  std::istringstream list(arguments[2]);
  for (std::string address; std::getline(list, address, ',');) addresses.push_back(address);
  if (addresses.empty()) fail("no address is given");
  const std::string workload = arguments[3];
  if (workload != "uncontended" && workload != "contended" && workload != "read")
    fail("unknown workload '" + workload + "'");
  std::vector<pid_t> servers;
  for (int i = 7; i < count; ++i)
    servers.push_back(static_cast<pid_t>(bench::number_in(arguments[i], 1, 1 << 22)));

  boost::asio::io_context io;
  std::vector<std::unique_ptr<Client>> clients(
      static_cast<std::size_t>(bench::number_in(arguments[4], 1, 4096)));
  for (std::size_t i = 0; i < clients.size(); ++i)
    clients[i] = std::make_unique<Client>(io, addresses[i % addresses.size()], workload,
                                          protocol_of(arguments[1], workload, i));
  bench::Window window(arguments[5], arguments[6], servers);
  for (const auto& client : clients) client->run(window);
  io.run_for(std::chrono::duration_cast<Clock::duration>(window.planned() + 30s));
  if (!io.stopped()) fail("a request had no reply 30 s after the planned end");
  window.print();
} catch (const boost::system::system_error& error) {
  fail(error.what());
}

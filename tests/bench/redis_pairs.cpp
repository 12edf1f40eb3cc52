// Measures lock-unlock pairs of Redis clients that use `SET NX PX` and the usual script.
//   redis_pairs ADDRESS,… WORKLOAD CLIENTS WARMUP_SECONDS SECONDS [SERVER_PID...]
// Each client has one connection. WORKLOAD is uncontended, contended or read, as in `lockctl bench`. A client
// that finds the lock held retries after 20 ms.
#include <boost/asio/connect.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/read_until.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/write.hpp>
#include <memory>
#include <sstream>
#include <string>
#include <vector>

#include "tests/bench/window.hpp"

namespace {

using bench::Clock;
using boost::asio::ip::tcp;
using namespace std::chrono_literals;

constexpr const char* kRelease =
    "if redis.call('get',KEYS[1]) == ARGV[1] then return redis.call('del',KEYS[1]) else return 0 end";

std::string command(const std::vector<std::string>& arguments) {
  std::string out = "*" + std::to_string(arguments.size()) + "\r\n";
  for (const auto& argument : arguments)
    out += "$" + std::to_string(argument.size()) + "\r\n" + argument + "\r\n";
  return out;
}

[[noreturn]] void fail(const std::string& why) {
  errx(1, "%s", why.c_str());
}

class Client {
 public:
  Client(boost::asio::io_context& io, const std::string& address, const std::string& workload,
         std::size_t number)
      : socket_(io), pause_(io), may_be_held_(workload == "contended") {
    const auto colon = address.rfind(':');
    boost::asio::connect(socket_,
                         tcp::resolver(io).resolve(address.substr(0, colon), address.substr(colon + 1)));
    socket_.set_option(tcp::no_delay(true));
    const auto key = "lock:" + std::to_string(workload == "contended" ? 0 : number),
               me = std::to_string(number);
    take_ = command({"SET", key, me, "NX", "PX", "30000"});
    release_ = command({"EVAL", kRelease, "1", key, me});
    if (workload == "read") read_ = command({"EXISTS", key});
  }

  void run(bench::Window& window) {
    window_ = &window;
    began_ = Clock::now();
    read_.empty() ? take() : read();
  }

 private:
  void take() {
    if (window_->is_closed()) return;
    send(take_, [this](const std::string& reply) {
      if (reply == "+OK") return release();
      if (reply != "$-1" || !may_be_held_) fail("the reply to SET was " + reply);
      pause_.expires_after(20ms);
      pause_.async_wait([this](const boost::system::error_code&) { take(); });
    });
  }
  void release() { finish_with(release_, ":1"); }
  void read() {
    if (!window_->is_closed()) finish_with(read_, ":0");
  }

  // Sends the last request of an operation, and then begins the next operation.
  void finish_with(const std::string& request, const char* expected) {
    send(request, [this, expected](const std::string& reply) {
      if (reply != expected) fail("a reply was " + reply + " instead of " + expected);
      window_->record(began_);
      run(*window_);
    });
  }

  template <class Then>
  void send(const std::string& what, Then then) {
    boost::asio::async_write(socket_, boost::asio::buffer(what),
                             [](const boost::system::error_code& error, std::size_t) {
                               if (error) fail(error.message());
                             });
    boost::asio::async_read_until(socket_, boost::asio::dynamic_buffer(input_), "\r\n",
                                  [this, then](const boost::system::error_code& error, std::size_t bytes) {
                                    if (error) fail(error.message());
                                    const auto reply = input_.substr(0, bytes - 2);
                                    input_.erase(0, bytes);
                                    then(reply);
                                  });
  }

  tcp::socket socket_;
  boost::asio::steady_timer pause_;
  bool may_be_held_;
  std::string take_, release_, read_, input_;
  bench::Window* window_ = nullptr;
  Clock::time_point began_;
};

}  // namespace

int main(int count, char** arguments) try {
  if (count < 6) fail("usage: redis_pairs ADDRESS,… WORKLOAD CLIENTS WARMUP_SECONDS SECONDS [SERVER_PID...]");
  std::vector<std::string> addresses;
  std::istringstream list(arguments[1]);
  for (std::string address; std::getline(list, address, ',');) addresses.push_back(address);
  if (addresses.empty()) fail("no address is given");
  const std::string workload = arguments[2];
  if (workload != "uncontended" && workload != "contended" && workload != "read")
    fail("unknown workload '" + workload + "'");
  std::vector<pid_t> servers;
  for (int i = 6; i < count; ++i)
    servers.push_back(static_cast<pid_t>(bench::number_in(arguments[i], 1, 1 << 22)));

  boost::asio::io_context io;
  std::vector<std::unique_ptr<Client>> clients(
      static_cast<std::size_t>(bench::number_in(arguments[3], 1, 4096)));
  for (std::size_t i = 0; i < clients.size(); ++i)
    clients[i] = std::make_unique<Client>(io, addresses[i % addresses.size()], workload, i);
  bench::Window window(arguments[4], arguments[5], servers);
  for (const auto& client : clients) client->run(window);
  io.run_for(std::chrono::duration_cast<Clock::duration>(window.planned() + 30s));
  if (!io.stopped()) fail("a request had no reply 30 s after the planned end");
  window.print();
} catch (const boost::system::system_error& error) {
  fail(error.what());
}

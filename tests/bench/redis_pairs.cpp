// Measures lock-unlock pairs per second of Redis clients that use `SET NX PX` and the usual script.
//   redis_pairs ADDRESS,… CLIENTS LOCKS SECONDS
// Each client has one connection. With fewer locks than clients they contend, and a refused client retries
// after 20 ms.
#include <boost/asio/connect.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/read_until.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/write.hpp>
#include <cstdio>
#include <cstdlib>
#include <memory>
#include <string>
#include <vector>

namespace {

using boost::asio::ip::tcp;
using Clock = std::chrono::steady_clock;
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
  std::fprintf(stderr, "redis_pairs: %s\n", why.c_str());
  std::exit(1);
}

class Client {
 public:
  Client(boost::asio::io_context& io, const std::string& address, std::size_t number, std::size_t locks,
         Clock::time_point until)
      : socket_(io), pause_(io), until_(until) {
    const auto colon = address.rfind(':');
    boost::asio::connect(socket_,
                         tcp::resolver(io).resolve(address.substr(0, colon), address.substr(colon + 1)));
    socket_.set_option(tcp::no_delay(true));
    const auto key = "lock:" + std::to_string(number % locks), me = std::to_string(number);
    take_ = command({"SET", key, me, "NX", "PX", "30000"});
    release_ = command({"EVAL", kRelease, "1", key, me});
  }

  void take() {
    if (Clock::now() >= until_) return;
    send(take_, [this](const std::string& reply) {
      if (reply == "+OK") return release();
      if (reply != "$-1") fail("a lock was answered " + reply);
      pause_.expires_after(20ms);
      pause_.async_wait([this](const boost::system::error_code&) { take(); });
    });
  }
  std::size_t pairs() const { return pairs_; }

 private:
  void release() {
    send(release_, [this](const std::string& reply) {
      if (reply != ":1") fail("a release was answered " + reply);
      ++pairs_;
      take();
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
  Clock::time_point until_;
  std::string take_, release_, input_;
  std::size_t pairs_ = 0;
};

}  // namespace

int main(int count, char** arguments) {
  if (count != 5) fail("redis_pairs ADDRESS,… CLIENTS LOCKS SECONDS");
  std::vector<std::string> addresses{""};
  for (const char* c = arguments[1]; *c != '\0'; ++c) {
    if (*c == ',') {
      addresses.emplace_back();
    } else {
      addresses.back() += *c;
    }
  }
  const auto clients = std::strtoul(arguments[2], nullptr, 10),
             locks = std::strtoul(arguments[3], nullptr, 10);
  const auto seconds = std::strtod(arguments[4], nullptr);
  if (clients == 0 || locks == 0 || !(seconds > 0)) fail("clients, locks and seconds are more than 0");
  boost::asio::io_context io;
  const auto until =
      Clock::now() + std::chrono::duration_cast<Clock::duration>(std::chrono::duration<double>(seconds));
  std::vector<std::unique_ptr<Client>> all;
  for (std::size_t i = 0; i < clients; ++i)
    all.push_back(std::make_unique<Client>(io, addresses[i % addresses.size()], i, locks, until));
  const auto begin = Clock::now();
  for (const auto& client : all) client->take();
  io.run();
  std::size_t pairs = 0;
  for (const auto& client : all) pairs += client->pairs();
  std::printf("%.0f\n",
              static_cast<double>(pairs) / std::chrono::duration<double>(Clock::now() - begin).count());
}

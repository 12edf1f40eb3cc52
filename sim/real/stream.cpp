#include "sim/real/stream.hpp"

#include <array>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/write.hpp>
#include <random>
#include <stdexcept>
#include <utility>

namespace real {

namespace {

using boost::asio::ip::tcp;
using Error = boost::system::error_code;

tcp::endpoint loopback(std::uint16_t port) {
  return {boost::asio::ip::address_v4::loopback(), port};
}

}  // namespace

// A socket outlives its stream while an operation is pending, but then calls no handler.
class Stream::Socket : public std::enable_shared_from_this<Socket> {
 public:
  Socket(boost::asio::io_context& io, Handlers handlers) : socket_(io), handlers_(std::move(handlers)) {}

  void take_over(int fd) {
    socket_.assign(tcp::v4(), fd);
    begin();
  }
  void connect(std::uint16_t port) {
    socket_.async_connect(loopback(port), [self = shared_from_this()](const Error& error) {
      if (self->is_over_) return;
      if (error) return self->end();
      self->begin();
    });
  }
  void write(std::string_view bytes) {
    unsent_ += bytes;
    if (is_open_) flush();
  }
  void close() {
    is_over_ = true;
    Error ignored;
    socket_.close(ignored);
  }

 private:
  void begin() {
    Error ignored;
    socket_.set_option(tcp::no_delay(true), ignored);
    is_open_ = true;
    read();
    flush();
  }
  void read() {
    socket_.async_read_some(boost::asio::buffer(chunk_),
                            [self = shared_from_this()](const Error& error, std::size_t size) {
                              if (self->is_over_) return;
                              if (error) return self->end();
                              self->handlers_.data(std::string(self->chunk_.data(), size));
                              if (!self->is_over_) self->read();
                            });
  }
  // A write error is reported by the next read.
  void flush() {
    if (!sending_.empty() || unsent_.empty()) return;
    sending_.swap(unsent_);
    boost::asio::async_write(socket_, boost::asio::buffer(sending_),
                             [self = shared_from_this()](const Error& error, std::size_t) {
                               self->sending_.clear();
                               if (!error && !self->is_over_) self->flush();
                             });
  }
  void end() {
    close();
    handlers_.closed();
  }

  tcp::socket socket_;
  Handlers handlers_;
  std::array<char, 65'536> chunk_;
  std::string unsent_;
  std::string sending_;
  bool is_open_ = false;
  bool is_over_ = false;
};

Stream::Stream(boost::asio::io_context& io, Accepted socket, Handlers handlers)
    : socket_(std::make_shared<Socket>(io, std::move(handlers))) {
  socket_->take_over(socket.fd);
}

Stream::Stream(boost::asio::io_context& io, Port port, Handlers handlers)
    : socket_(std::make_shared<Socket>(io, std::move(handlers))) {
  socket_->connect(port.number);
}

Stream::~Stream() {
  socket_->close();
}

void Stream::write(std::string_view bytes) {
  socket_->write(bytes);
}

class Listener::Acceptor : public std::enable_shared_from_this<Acceptor> {
 public:
  Acceptor(boost::asio::io_context& io, std::function<void(Stream::Accepted)> accepted)
      : acceptor_(io, loopback(0)), accepted_(std::move(accepted)) {}

  std::uint16_t port() const { return acceptor_.local_endpoint().port(); }
  void accept() {
    acceptor_.async_accept([self = shared_from_this()](const Error& error, tcp::socket socket) {
      if (!self->acceptor_.is_open()) return;
      if (!error) self->accepted_({socket.release()});
      self->accept();
    });
  }
  void close() {
    Error ignored;
    acceptor_.close(ignored);
  }

 private:
  tcp::acceptor acceptor_;
  std::function<void(Stream::Accepted)> accepted_;
};

Listener::Listener(boost::asio::io_context& io, std::function<void(Stream::Accepted)> accepted)
    : acceptor_(std::make_shared<Acceptor>(io, std::move(accepted))), port_(acceptor_->port()) {
  acceptor_->accept();
}

Listener::~Listener() {
  acceptor_->close();
}

std::uint16_t free_port() {
  std::random_device random;
  std::uniform_int_distribution<int> any(20'000, 31'999);
  boost::asio::io_context io;
  for (int tries = 0; tries < 1000; ++tries) {
    const auto port = static_cast<std::uint16_t>(any(random));
    tcp::acceptor acceptor(io, tcp::v4());
    Error error;
    acceptor.bind(loopback(port), error);
    if (!error) return port;
  }
  throw std::runtime_error("no free port on 127.0.0.1 between 20000 and 31999");
}

}  // namespace real

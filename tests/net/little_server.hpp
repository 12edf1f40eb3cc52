// A fake server for tests of clients. It replies to each request with the results of a function.
#pragma once

#include <array>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/write.hpp>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "core/wire/codec.hpp"
#include "core/wire/frame.hpp"

namespace testing_net {

class LittleServer {
 public:
  using Answer = std::function<std::vector<lock::Reply>(const lock::Request&)>;

  LittleServer(boost::asio::io_context& io, Answer answer)
      : acceptor_(io, Tcp::endpoint(boost::asio::ip::address_v4::loopback(), 0)), answer_(std::move(answer)) {
    accept();
  }
  std::string endpoint() const { return "127.0.0.1:" + std::to_string(acceptor_.local_endpoint().port()); }
  std::size_t accepted() const { return peers_.size(); }
  const std::vector<wire::FrameType>& frames() const { return frames_; }
  void greet(bool yes) { greets_ = yes; }
  void belong_to(std::uint64_t cluster, std::vector<std::string> members,
                 base::Level newest = base::kLevelBaseline) {
    wire::ServerHello hello;
    hello.cluster = base::ClusterId(cluster);
    hello.newest = newest;
    hello.members = std::move(members);
    hello_ = wire::encode(hello);
  }
  void drop_all() {
    for (const auto& peer : peers_) peer->socket.close();
  }

 private:
  using Tcp = boost::asio::ip::tcp;

  struct Peer {
    explicit Peer(Tcp::socket s) : socket(std::move(s)) {}
    Tcp::socket socket;
    wire::FrameReader reader;
    std::array<char, 4096> input{};
  };

  void accept() {
    acceptor_.async_accept([this](const boost::system::error_code& error, Tcp::socket socket) {
      if (error) return;
      peers_.push_back(std::make_shared<Peer>(std::move(socket)));
      read(peers_.back());
      accept();
    });
  }
  void read(const std::shared_ptr<Peer>& peer) {
    peer->socket.async_read_some(boost::asio::buffer(peer->input),
                                 [this, peer](const boost::system::error_code& error, std::size_t bytes) {
                                   if (error) return;
                                   peer->reader.feed({peer->input.data(), bytes});
                                   while (auto frame = peer->reader.next().value()) on_frame(*peer, *frame);
                                   if (peer->socket.is_open()) read(peer);
                                 });
  }
  void on_frame(Peer& peer, const wire::Frame& frame) {
    frames_.push_back(frame.type);
    std::string out;
    if (frame.type == wire::FrameType::client_hello && greets_) {
      out = wire::encode_frame(wire::FrameType::server_hello, hello_);
    }
    if (frame.type == wire::FrameType::request) {
      const auto request = wire::decode_request(frame.payload, frame.level).value();
      for (const auto& reply : answer_(request.request)) {
        out +=
            wire::encode_frame(wire::FrameType::reply, wire::encode(wire::ServerReply{request.call, reply}));
      }
    }
    boost::system::error_code ignored;
    boost::asio::write(peer.socket, boost::asio::buffer(out), ignored);
  }

  Tcp::acceptor acceptor_;
  Answer answer_;
  std::vector<std::shared_ptr<Peer>> peers_;
  std::vector<wire::FrameType> frames_;
  bool greets_ = true;
  std::string hello_ = wire::encode(
      wire::ServerHello{.cluster = {}, .node = {}, .newest = base::kLevelBaseline, .version = ""});
};

}  // namespace testing_net

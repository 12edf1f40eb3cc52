// A DNS server whose records a test sets.
#pragma once

#include <array>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/address.hpp>
#include <boost/asio/ip/udp.hpp>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace testing_net {

class NameServer {
 public:
  // Port 0 selects any free port.
  NameServer(boost::asio::io_context& io, const std::string& address, std::uint16_t port = 0)
      : socket_(io, {boost::asio::ip::make_address(address), port}) {
    receive();
  }

  std::uint16_t port() const { return socket_.local_endpoint().port(); }
  // All other names get NXDOMAIN.
  void set(const std::string& name, const std::vector<std::string>& addresses) {
    names_[name].clear();
    for (const auto& address : addresses) names_[name].push_back(boost::asio::ip::make_address(address));
  }
  // Queries for this name get no reply from now on.
  void silence(const std::string& name) { silent_.insert(name); }
  // Queries for this name get SERVFAIL from now on.
  void fail(const std::string& name) { failing_.insert(name); }
  // Returns the number of queries for a name.
  std::size_t queries(const std::string& name) const {
    const auto found = queries_.find(name);
    return found == queries_.end() ? 0 : found->second;
  }

 private:
  static constexpr std::size_t kHeader = 12;
  static constexpr std::uint16_t kTypeA = 1, kTypeAaaa = 28;

  void receive() {
    socket_.async_receive_from(boost::asio::buffer(input_), from_,
                               [this](const boost::system::error_code& error, std::size_t bytes) {
                                 if (error) return;
                                 answer({input_.data(), bytes});
                                 receive();
                               });
  }

  // RFC 1035 §4.1: a reply has a header, the question and one record for each address.
  void answer(std::string_view question) {
    std::string name;
    std::size_t at = kHeader;
    while (question.at(at) != 0) {
      const std::size_t length = static_cast<std::uint8_t>(question[at]);
      name += (name.empty() ? "" : ".") + std::string(question.substr(at + 1, length));
      at += length + 1;
    }
    const std::uint16_t type = static_cast<std::uint8_t>(question.at(at + 2));
    at += 5;
    ++queries_[name];
    if (silent_.contains(name)) return;

    std::string records;
    std::uint16_t count = 0;
    const auto known = names_.find(name);
    if (known != names_.end()) {
      for (const auto& address : known->second) {
        if (address.is_v6() != (type == kTypeAaaa)) continue;
        ++count;
        // The record has a pointer to the name, the class IN and a TTL of 1 s.
        records += std::string("\xc0\x0c", 2) + number(type) + number(1) + number(0) + number(1);
        const auto append = [&](const auto& bytes) {
          records +=
              number(static_cast<std::uint16_t>(bytes.size())) + std::string(bytes.begin(), bytes.end());
        };
        address.is_v6() ? append(address.to_v6().to_bytes()) : append(address.to_v4().to_bytes());
      }
    }
    constexpr std::uint16_t kFound = 0x8180, kServerFailure = 0x8182, kNoSuchName = 0x8183;
    const auto flags = failing_.contains(name) ? kServerFailure
                       : known == names_.end() ? kNoSuchName
                                               : kFound;
    const auto reply = std::string(question.substr(0, 2)) + number(flags) + number(1) + number(count) +
                       number(0) + number(0) + std::string(question.substr(kHeader, at - kHeader)) + records;
    boost::system::error_code ignored;
    socket_.send_to(boost::asio::buffer(reply), from_, 0, ignored);
  }

  static std::string number(std::uint16_t value) {
    return {static_cast<char>(value >> 8), static_cast<char>(value & 255)};
  }

  boost::asio::ip::udp::socket socket_;
  boost::asio::ip::udp::endpoint from_;
  std::array<char, 1500> input_{};
  std::map<std::string, std::vector<boost::asio::ip::address>> names_;
  std::set<std::string> silent_, failing_;
  std::map<std::string, std::size_t> queries_;
};

}  // namespace testing_net

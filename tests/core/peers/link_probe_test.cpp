// The probe for links that lose large messages.
#include "core/peers/link_probe.hpp"

#include <gmock/gmock.h>

#include "tests/core/holder/fakes.hpp"

namespace peers {
namespace {

using namespace std::chrono_literals;
using Addresses = std::vector<std::string>;

// An address is the number of bytes that its link carries in one message. With 0, no hello arrives.
class NarrowLinks : public Transport {
 public:
  holder::FakeLoop& loop() override { return loop_; }
  void log(Severity, const std::string&) override {}
  bool has_certificate() const override { return false; }
  base::Result<std::string> parse_address(const std::string& address) const override { return address; }
  std::unique_ptr<Connection> connect(const std::string&, bool, ConnectionHandlers) override {
    return nullptr;
  }
  std::unique_ptr<Handle> probe_address(const std::string&, base::Duration,
                                        std::function<void(bool)>) override {
    return nullptr;
  }
  std::unique_ptr<ClientConnection> connect_as_client(const std::string& address, bool, base::Duration,
                                                      ClientHandlers handlers) override {
    ++connections;
    return std::make_unique<Link>(loop_, std::stoul(address), std::move(handlers));
  }

  int connections = 0;

 private:
  struct Link : ClientConnection {
    Link(holder::FakeLoop& loop, std::size_t its_bytes, ClientHandlers its_handlers)
        : timer(loop.make_timer()), bytes(its_bytes), handlers(std::move(its_handlers)) {
      if (bytes > 0) timer->start(1ms, [this] { handlers.hello({}); });
    }
    void send(const wire::ClientRequest& request) override {
      if (wire::encode(request).size() <= bytes)
        timer->start(1ms, [this] { handlers.reply(lock::Health{}); });
    }

    std::unique_ptr<client::Timer> timer;
    std::size_t bytes;
    ClientHandlers handlers;
  };

  holder::FakeLoop loop_;
};

struct LinkProbes : testing::Test {
  void start(const Addresses& addresses) {
    std::vector<VersionProbe::Target> targets;
    targets.reserve(addresses.size());
    for (const auto& address : addresses) targets.push_back({{}, {}, address});
    probe.start(targets, [this](const Addresses& lossy) { results.push_back(lossy); });
  }

  NarrowLinks links;
  LinkProbe probe{links};
  std::vector<Addresses> results;
};

TEST_F(LinkProbes, NameThePeersThatReceiveOnlySmallMessages) {
  start({"1400", "9000", "65000", "0"});
  links.loop().pass(5s);
  EXPECT_THAT(results, testing::ElementsAre(Addresses{"1400", "9000"}));
}

TEST_F(LinkProbes, EndWithTheLastReplyAndShareARound) {
  start({"65000", "64000"});
  start({"65000", "64000"});
  links.loop().pass(2ms);
  EXPECT_THAT(results, testing::ElementsAre(Addresses(), Addresses()));
  EXPECT_EQ(links.connections, 2);
}

}  // namespace
}  // namespace peers

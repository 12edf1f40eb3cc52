// The queues between a port's event loop and the server's.
#include "net/transport/channel.hpp"

#include <gmock/gmock.h>
#include <vector>

namespace net {
namespace {

class Channels : public testing::Test {
 protected:
  struct Side {
    boost::asio::io_context io;
    Turn turn{io};
    std::shared_ptr<Channel> end;
    std::vector<std::string> received;

    void start(std::shared_ptr<Channel> channel) {
      end = std::move(channel);
      end->start(io, turn,
                 {[this](const wire::Frame& frame) { received.push_back(frame.payload.substr(0, 8)); },
                  [this] { received.emplace_back("closed"); }});
    }
    void send(const std::string& payload) const {
      end->send(wire::encode_frame(wire::FrameType::reply, payload));
    }
    void run() {
      io.restart();
      io.poll();
    }
  };

  Channels() {
    const auto ends = Channel::open();
    port_.start(ends.client);
    server_.start(ends.server);
  }

  Side port_, server_;
};

TEST_F(Channels, DeliverFramesOnlyAfterTheTurnOfTheirSender) {
  server_.turn.begin();
  server_.send("a");
  server_.send("b");
  port_.run();
  EXPECT_THAT(port_.received, testing::IsEmpty());
  server_.turn.end();
  server_.end.reset();
  port_.run();
  EXPECT_THAT(port_.received, testing::ElementsAre("a", "b", "closed"));
}

TEST_F(Channels, KeepRequestsWaitingUntilThePortHasTakenItsReplies) {
  server_.send(std::string(Channel::kWindowBytes, 'r'));
  server_.run();
  port_.send("request");
  port_.end->flush();
  server_.run();
  EXPECT_THAT(server_.received, testing::IsEmpty());
  port_.run();
  server_.run();
  EXPECT_THAT(port_.received, testing::ElementsAre("rrrrrrrr"));
  EXPECT_THAT(server_.received, testing::ElementsAre("request"));
}

TEST_F(Channels, CallNoHandlerAfterTheirOwnClose) {
  server_.send("a");
  server_.run();
  port_.end->close();
  port_.run();
  server_.run();
  EXPECT_THAT(port_.received, testing::IsEmpty());
  EXPECT_THAT(server_.received, testing::ElementsAre("closed"));
}

}  // namespace
}  // namespace net

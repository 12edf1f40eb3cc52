// Sends the messages in the leader's replicated outboxes to the other groups, in order, until they are
// acknowledged. It also delays each reply that depends on a message until the receiver has applied it.
#pragma once

#include <map>
#include <optional>
#include <vector>

#include "core/node/step/context.hpp"

namespace node {

class ShardOutbox {
 public:
  explicit ShardOutbox(Context& context) : context_(context) {}

  void on_elected();
  // The delayed replies become LeadershipLost.
  void on_stepped_down();
  // The outboxes for these groups have new messages. Only a leader calls this.
  void on_written(const std::vector<base::GroupId>& groups);
  // Returns the command that removes the delivered messages from the outbox, if there are new ones.
  std::optional<lock::AcknowledgeMessages> on_delivered(const MessagesDelivered& delivered);
  void send();

  // Replies now, or in the first release_replies() after the messages of `answer` were delivered.
  void respond_after_delivery(Ticket ticket, lock::Answer& answer);
  void release_replies();

  // Returns the time of the next retry, or base::kNever.
  Instant deadline() const;
  bool is_idle() const { return destinations_.empty() && delayed_.empty(); }
  std::size_t replies_owed() const { return delayed_.size(); }

 private:
  struct Destination {
    std::uint64_t delivered = 0;
    std::optional<Instant> retry_at;  // The messages count as in flight until then.
    bool is_current = false;          // `delivered` comes from the reply to the latest request.
  };
  struct DelayedReply {
    Ticket ticket;
    lock::Reply reply;
    std::vector<lock::SentMessage> messages;
  };

  // The outboxes may be out of date until an entry of this term is applied.
  bool may_send() const { return !destinations_.empty() && context_.is_current(); }
  bool are_delivered(const std::vector<lock::SentMessage>& messages) const;

  Context& context_;
  std::map<base::GroupId, Destination> destinations_;  // It has the groups whose outbox is not empty.
  std::vector<DelayedReply> delayed_;
};

}  // namespace node

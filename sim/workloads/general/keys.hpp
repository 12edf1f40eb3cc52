// Generates random requests for the key-value store: transactions, range reads and watches.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "sim/client/agent.hpp"

namespace sim {

// Every field of a request is set through a structured binding, so a new field does not compile until it is
// drawn here. The check `serializable` verifies the replies.
class KeyRequests {
 public:
  // `client` makes the written values unique. Most requests use the keys `prefix`0 to `prefix`(keys - 1).
  explicit KeyRequests(std::uint32_t client, std::string prefix = "general/", std::uint32_t keys = 5)
      : client_(client), prefix_(std::move(prefix)), keys_(keys) {}

  // Sends one request and waits for its outcome. A watch lasts for a short time and includes a transaction.
  Task send(Agent& agent);

 private:
  Task read(Agent& agent);
  Task transact(Agent& agent);
  Task watch(Agent& agent);

  std::string draw_key(RandomStream& random) const;
  lock::KeyRange draw_range(RandomStream& random) const;
  base::Bytes unique_value();
  base::Bytes draw_value(RandomStream& random);

  lock::Transaction draw_transaction(Agent& agent);
  lock::Transaction draw_single_condition(RandomStream& random);
  lock::KeyRead draw_revision_condition(RandomStream& random) const;
  lock::KeyIs draw_value_condition(RandomStream& random);
  lock::RangeRead draw_range_condition(RandomStream& random) const;
  lock::KeyWrite draw_write(Agent& agent, const std::string& key);
  void draw_fields(Agent& agent, lock::PutKey& put);
  void draw_fields(Agent& agent, lock::EraseKey& erase);
  void draw_fields(Agent& agent, lock::AddToKey& add);
  void add_bulk_writes(Agent& agent, lock::Transaction& transaction);
  void exceed_a_limit(RandomStream& random, lock::Transaction& transaction) const;

  std::uint32_t client_;
  std::string prefix_;
  std::uint32_t keys_;
  std::uint64_t written_ = 0;
  std::map<std::string, lock::KeyView> seen_;  // as the client last read them; conditions are based on these
  std::optional<lock::Revision> last_revision_;  // as the last read has reported it
};

}  // namespace sim

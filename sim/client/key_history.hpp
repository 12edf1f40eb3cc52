// Records the clients' requests for keys, with their complete replies.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "core/history/history.hpp"
#include "sim/engine/event_queue.hpp"

namespace sim {

bool is_for_keys(const lock::Query& query);

// A Transaction, a GetKeys or a Watch of keys.
struct KeyCall {
  client::Recorded recorded;
  lock::Consistency consistency = lock::Consistency::linearizable;
  lock::Sequence sequence = {};                            // of a transaction that has finished
  bool timed_out = false;                                  // It certainly had no effect.
  std::vector<std::pair<Time, lock::Reply>> notices = {};  // of a watch
};

// `number` identifies a request among those of all clients. Requests that are not for keys are ignored.
class KeyHistory {
 public:
  void begin(std::uint64_t number, std::uint64_t client, const client::Question& request, Time now,
             lock::Consistency consistency);
  void noticed(std::uint64_t number, const lock::Reply& reply, Time now);
  void finish(std::uint64_t number, const client::Finished& finished, Time now);

  const std::map<std::uint64_t, KeyCall>& calls() const { return calls_; }
  // Returns the JSON lines that `raftsim check` reads.
  std::string text() const;

 private:
  std::map<std::uint64_t, KeyCall> calls_;
};

}  // namespace sim

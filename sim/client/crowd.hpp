// The extra clients of an overload, which send more requests than the servers can handle. Their operations
// are not part of the history.
#pragma once

#include <cstdint>
#include <memory>
#include <vector>

#include "sim/client/agent.hpp"
#include "sim/client/history_recorder.hpp"

namespace sim {

// These are the number of clients, and the limit on each one's open requests.
constexpr std::uint32_t kCrowd = 4;
constexpr std::size_t kCrowdOpenMax = 128;

class Crowd {
 public:
  // `shared` belongs to the other clients. Its coverage also counts the crowd's requests.
  explicit Crowd(const Surroundings& shared);

  // Call it once, before the first overload. The clients get the places from `first` on.
  void build(RandomStreams& streams, Place first);
  const std::vector<std::unique_ptr<Agent>>& agents() const { return agents_; }

  // The whole crowd sends a request every `interval` on average, until each begin() has had its end().
  void begin(Duration interval);
  void end();
  bool is_active() const { return overloads_ > 0; }

 private:
  Coverage& counted_;
  Trace trace_;
  History history_;
  Coverage coverage_;
  Surroundings surroundings_;
  std::vector<std::unique_ptr<Agent>> agents_;
  Duration interval_{0};
  std::uint32_t overloads_ = 0;
};

}  // namespace sim

// Servers that somebody has bootstrapped alone by mistake: each is a cluster of its own, which grants every
// lock that it is asked for, and the clients' endpoints name it beside the servers of theirs.
#pragma once

#include <map>
#include <memory>
#include <utility>
#include <vector>

#include "sim/engine/coverage.hpp"
#include "sim/engine/random_streams.hpp"
#include "sim/machine/server.hpp"

namespace sim {

class Strays : Onlooker {
 public:
  Strays(Queue& queue, Network& network, Coverage& coverage, Identify identify, const node::Config& config)
      : queue_(queue),
        network_(network),
        coverage_(coverage),
        identify_(std::move(identify)),
        config_(config) {}
  // Once, before the first begins.
  void draw_from(RandomStream& random) { random_ = &random; }

  // Where no other server lives.
  void begin(Place place);
  void end(Place place);
  // Whether one lives there, or did.
  bool has_been_at(Place place) const { return all_.contains(place); }
  bool is_up(Place place) const;
  bool any_up() const;
  // By chance.
  Place any_of(const std::vector<Place>& places) { return places[random_->below(places.size())]; }
  // An event for the machine of one.
  void take(const Event& event);

 private:
  void noted(Place, host::GroupId, const node::Note& note) override;
  void sent(Place, host::NodeId, const std::string&) override {}
  void received(Place, host::NodeId, const wire::Frame&) override {}
  void asked(Place, ConnectionNumber, const wire::Frame&, const lock::Identity&) override {}
  void answered(Place, ConnectionNumber, const std::string&) override {}

  Queue& queue_;
  Network& network_;
  Coverage& coverage_;
  Identify identify_;
  node::Config config_;
  DiskFaults faultless_;
  RandomStream* random_ = nullptr;
  std::map<Place, std::unique_ptr<Server>> all_;
};

}  // namespace sim

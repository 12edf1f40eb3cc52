// Chooses the link for a request in a cluster with several groups, from the locations that servers have
// reported and the direct connections to those servers.
#pragma once

#include <string_view>
#include <vector>

#include "core/client/direct_connections.hpp"
#include "core/client/link.hpp"
#include "core/client/range_cache.hpp"
#include "core/client/window.hpp"

namespace client {

class Routes {
 public:
  Routes(const Config& config, Duration probe_after);

  RangeCache& ranges() { return ranges_; }
  const RangeCache& ranges() const { return ranges_; }
  DirectConnections& direct() { return direct_; }
  const DirectConnections& direct() const { return direct_; }

  // Records where a request was forwarded to, and may open a direct connection there.
  void note(Instant now, const lock::Location& location, Link& first, Effects& effects);
  // Returns an empty text if the server that has the question's name is unknown.
  std::string_view server_for(const Question& question) const;
  // These return 0 for the first link. Every unanswered operation before `sequence` has been sent.
  LinkId link_for(const Window& window, lock::Sequence sequence, const lock::Operation& operation) const;
  LinkId link_for(const lock::Query& query, lock::Consistency consistency) const;

 private:
  bool has_one_endpoint_;
  RangeCache ranges_;
  DirectConnections direct_;
};

}  // namespace client

// Handles a request whose keys are in several groups.
#pragma once

#include <optional>
#include <string>

#include "core/host/routing/routed_call.hpp"

namespace host {

class SplitKeys {
 public:
  explicit SplitKeys(RoutedCall& call) : call_(call) {}

  // `group` owns the request's first key, but not `missing`. A listing continues group by group, and a
  // transaction is refused. If a move is the cause, the client has to retry instead.
  void on_missing(GroupId group, const lock::Elsewhere& missing);
  // Returns false if the page is empty and the listing has gone on to the next range.
  bool complete(lock::Keys& page);

 private:
  bool is_requested_boundary(const std::string& missing) const;

  RoutedCall& call_;
  std::optional<std::string> listing_end_;  // It is set while the request covers only a part of its range.
};

}  // namespace host

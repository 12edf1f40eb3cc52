// Takes one call to the group that owns its names or its session, and follows them if they move. It exists
// only for a call that needs it (calls/call_table.hpp).
#pragma once

#include <optional>

#include "core/host/routing/remote_sessions.hpp"
#include "core/host/routing/scatter_gather.hpp"
#include "core/host/routing/split_keys.hpp"

namespace host {

class Router final : public CallHandler {
 public:
  Router(const LocalGroups& groups, CallTable& calls, Call& call)
      : call_(groups, calls, call), sessions_(call_), split_keys_(call_) {}

  static std::unique_ptr<CallHandler> make(const LocalGroups& groups, CallTable& calls, Call& call) {
    return std::make_unique<Router>(groups, calls, call);
  }

  void start() override;
  void on_reply(const ReplySource& source, lock::Reply reply) override;

 private:
  void route();
  GroupId choose_group() const;
  void run_group_operation();
  void follow_redirect(GroupId from, const lock::Elsewhere& elsewhere);

  RoutedCall call_;
  RemoteSessions sessions_;
  SplitKeys split_keys_;
  std::optional<ScatterGather> scatter_gather_;
};

}  // namespace host

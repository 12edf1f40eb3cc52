// What a client of the general workload has learned from replies. Its next requests refer to these values.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/client/types.hpp"
#include "sim/engine/event_queue.hpp"

namespace sim::general {

// A grant that the client has not yet tried to end. Its session may have ended.
struct OwnGrant {
  std::vector<std::string> names;
  lock::Token token;
  lock::SessionId session;
  lock::Sequence sequence;
  bool is_detached = false;
  bool is_run = false;
  bool has_max_hold = false;
  std::optional<Time> due = {};  // when the client ends it
};

class Memory {
 public:
  // `sender` is the session that sent the request, if it was granted.
  void on_outcome(const client::Question& request, const client::Finished& finished, lock::SessionId sender);
  void see_token(const std::string& name, lock::Token token);

  lock::SessionId session;  // 0 if there is none
  std::vector<OwnGrant> grants;
  std::map<std::string, std::vector<lock::Token>> tokens;        // the last few, oldest first
  std::map<std::string, std::vector<lock::Revision>> revisions;  // likewise
  // These requests continue earlier ones.
  std::optional<lock::List> next_page;
  std::optional<lock::GetAudit> next_audit;
  std::optional<lock::GetBackup> next_chunk;
  std::map<std::string, lock::Watch> next_watches;  // by name
  std::uint32_t other_groups = 0;

 private:
  void on_operation(const lock::Operation& operation, const client::Finished& finished,
                    lock::SessionId sender);
  void on_query(const lock::Query& query, const lock::Reply& reply);
  void see(const lock::NameView& view);
};

}  // namespace sim::general

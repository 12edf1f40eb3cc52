// Records when the servers have granted and ended each hold.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <utility>

#include "core/api/request.hpp"
#include "sim/engine/event_queue.hpp"

namespace sim {

class HoldLog {
 public:
  struct End {
    Time at;
    lock::Token last_grant;  // of the name, when the hold ended
  };
  using Holds = std::map<lock::Token, Time>;  // with the times of their grants

  // The events of one name must come in the order of the servers' log.
  void on_grant(const std::string& name, lock::Token token, Time now);
  void on_end(const std::string& name, lock::Token token, Time now);

  // Returns nullopt unless the hold has ended.
  std::optional<End> end_of(const std::string& name, lock::Token token) const;
  // Returns the holds of the name that have not ended.
  Holds current(const std::string& name) const;

 private:
  struct Name {
    lock::Token last_grant;
    Holds current;
  };

  std::map<std::string, Name> names_;
  std::map<std::pair<std::string, lock::Token>, End> ends_;
};

}  // namespace sim

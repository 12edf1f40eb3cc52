// The rows that a table is expected to have, by name, while the names move between Raft groups.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "core/state/machine.hpp"

namespace check {

// One command and its effects. A null `command` is the passage of time before the first command of an entry.
struct Transition {
  const lock::Command* command;
  const lock::Applied& applied;
  const lock::Machine& before;
  const lock::Machine& after;

  // Returns null unless the command is a request of a session.
  const lock::Sequenced* request() const { return base::get_if<lock::Sequenced>(command); }
  // Returns the request's operation if it has this type and this is no retry, and otherwise null.
  template <class Operation>
  const Operation* executed() const {
    const auto session = request() ? before.sessions().find(request()->session) : before.sessions().end();
    if (session == before.sessions().end() || session->second.outcomes.contains(request()->sequence) ||
        session->second.waiting.contains(request()->sequence))
      return nullptr;
    return base::get_if<Operation>(&request()->operation);
  }
  // Returns the command's reply if it has this type, and otherwise null.
  template <class Reply>
  const Reply* reply() const {
    for (const auto& answer : applied.answers) {
      if (answer.command) return base::get_if<Reply>(&answer.reply);
    }
    return nullptr;
  }
};

// Counts how often a model has reached its rare branches, by the name of a counter of the simulator.
using Reached = std::map<std::string, std::uint64_t>;

template <class Value>
struct MovingRows {
  struct Row {
    Value value;
    std::optional<base::GroupId> group;  // nullopt while the name is in transit
  };

  Value* find(const std::string& name) {
    const auto at = rows.find(name);
    return at == rows.end() ? nullptr : &at->second.value;
  }

  // Compares the rows of one group with its table. `differs(expected, actual)` returns null or a predicate
  // for the message. `arrivals` counts the rows that the group has imported.
  std::optional<std::string> compare(const lock::Machine& machine, const auto& table, const auto& differs,
                                     std::uint64_t& arrivals) {
    for (const auto& [name, actual] : table) {
      if (!rows.contains(name)) return name + " should not exist";
      if (machine.shards().other_owner(name)) return name + " is in a group that does not own it";
    }
    for (auto& [name, row] : rows) {
      const bool is_owned = !machine.shards().other_owner(name);
      const auto actual = table.find(name);
      if (row.group != machine.group() && (actual != table.end() || (is_owned && !row.group))) {
        row.group = machine.group();
        ++arrivals;
      }
      if (row.group != machine.group()) continue;
      if (!is_owned) {
        row.group.reset();
      } else if (actual == table.end()) {
        return name + " was lost";
      } else if (const char* difference = differs(row.value, actual->second)) {
        return name + " " + difference;
      }
    }
    return std::nullopt;
  }

  std::map<std::string, Row> rows;
};

}  // namespace check

// Builds the recovered state of servers, and names the checker's verdict.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "core/raft/types.hpp"
#include "sim/invariants/raft_rules.hpp"

namespace check {

inline raft::Entry entry(std::uint64_t index, std::uint64_t term, std::uint64_t stamp_ms = 0,
                         const std::string& text = "") {
  return {{raft::Index(index), raft::Term(term)}, base::LogTime{stamp_ms}, raft::Command{base::Bytes(text)}};
}

inline raft::Recovered disk(std::uint64_t term, std::vector<raft::Entry> entries,
                            std::optional<base::NodeId> vote = std::nullopt) {
  return {{raft::Term(term), vote}, {{}, {}, raft::bootstrap(3)}, std::move(entries), {}};
}

inline std::string broken(const std::optional<Violation>& violation) {
  return violation ? violation->check : "nothing";
}

}  // namespace check

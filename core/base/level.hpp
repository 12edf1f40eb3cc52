// Levels number what the servers of a cluster have to agree on.
#pragma once

#include "core/base/id.hpp"

namespace base {

struct LevelKind;
// What a log entry does when it is applied, which commands, fields and messages there are, and the default
// bounds. A program knows every level up to its newest. A cluster runs at one, which is replicated state
// (raft::Configuration::level) and rises once every member knows the next.
using Level = Id<LevelKind>;

// 83c91c0. A released level never changes, to the byte of its snapshots.
inline constexpr Level kLevelFirst{1};
// c2c429b.
inline constexpr Level kLevelSecond{2};
// Of the next release: what is new shares it until then.
inline constexpr Level kLevelThird{3};
inline constexpr Level kLevelNewest = kLevelThird;

}  // namespace base

// A level is the version of everything that the servers of a cluster must agree on.
#pragma once

#include "core/base/id.hpp"

namespace base {

struct LevelKind;
// A level defines the effect of each log entry, the commands, fields and messages, and the default limits. A
// cluster runs at one level, which is replicated state (raft::Configuration::level) and rises once every
// member supports the next. A program replays stored entries of every level up to its newest.
using Level = Id<LevelKind>;

// Version 0.1.0 (83c91c0) has this level. A released level never changes, nor does a byte of its snapshots.
inline constexpr Level kLevelFirst{1};
// Version 0.2.0 (c2c429b) has this level.
inline constexpr Level kLevelSecond{2};
// Version 0.3.0 (c1d0e16) has this level.
inline constexpr Level kLevelThird{3};
// Version 0.4.0 (6609a03) has this level.
inline constexpr Level kLevelFourth{4};
// Versions 0.5.0 (a92921a) and 0.6.0 (16838aa) have this level.
inline constexpr Level kLevelFifth{5};
// Version 0.7.0 (ec27239) has this level.
inline constexpr Level kLevelSixth{6};
// Version 0.8.0 has this level.
inline constexpr Level kLevelSeventh{7};
inline constexpr Level kLevelNewest = kLevelSeventh;

// Every client and server that this program talks to supports this level. A leader raises a lower level to it
// with its first entry.
inline constexpr Level kLevelBaseline = kLevelSixth;

}  // namespace base

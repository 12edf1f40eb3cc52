// Names go to a group from all that have some of them.
#pragma once

#include <set>

#include "core/host/calls/dispatcher.hpp"

namespace host {

// Whether groups are asked, too, that the first ones have handed some of the names on to.
enum class Reach : std::uint8_t { these_groups, wherever_they_are };

// `then` is told lock::NamesMoved, or what has stopped it; some names may have moved by then. `from` is not
// empty.
void move_names(Dispatcher& dispatcher, lock::MoveNames move, const std::set<GroupId>& from, Reach reach,
                Dispatcher::Then then);

}  // namespace host

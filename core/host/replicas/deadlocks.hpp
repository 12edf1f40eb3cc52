// Circles of waiting over names of several groups. A group refuses who would wait for himself, as far as its
// own names tell. Of the rest the leaders tell one server, which brings the names together.
#pragma once

#include <set>
#include <string>
#include <utility>
#include <vector>

#include "core/state/machine.hpp"
#include "core/wire/peer/report.hpp"

namespace host {

using Waiters = std::set<std::pair<lock::SessionId, lock::Sequence>>;

// `before`: who waited when this was last asked, since most waiting is over soon; who waits now takes their
// place.
wire::Waits waits_in(const lock::Machine& machine, Waiters& before);
// Up to a bound.
void add_waits(wire::Waits& all, const wire::Waits& more);

// These may be waited for in a circle: once they live in one group, that one finds out.
std::vector<std::string> names_in_circles(wire::Waits all);

}  // namespace host

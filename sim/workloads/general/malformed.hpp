// Turns a valid request into an invalid one.
#pragma once

#include "core/client/types.hpp"
#include "sim/engine/random_streams.hpp"

namespace sim::general {

// Gives one field an invalid value. Returns whether the servers must refuse the request, even with the widest
// limits; some requests may instead reply that the name does not exist.
bool spoil(client::Question& request, RandomStream& random);

}  // namespace sim::general

// lockctl dev, the parent of the verbs for the local cluster.
#pragma once

#include "cli/lockctl/args/verb.hpp"

namespace lockctl {

Verb dev_verb();

}  // namespace lockctl

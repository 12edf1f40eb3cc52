// Reads a command line of lockctl for raftsim, without running it.
#pragma once

#include <string>
#include <vector>

#include "core/base/result.hpp"
#include "core/holder/verbs/options.hpp"

namespace lockctl {

struct ReadCall {
  holder::Settings settings;
  holder::Call call;
};

// `arguments` follow the program's name. They are read as on a machine in the time zone `zone` that has no
// variables and no configuration file. Fails for a usage error, for a form that holder::Call lacks, and for
// an option that names a file or a server. No other thread may use the environment meanwhile.
base::Result<ReadCall> read_call(const std::vector<std::string>& arguments, const std::string& zone);

}  // namespace lockctl

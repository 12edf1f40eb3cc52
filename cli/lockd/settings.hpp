// Captures the value of every setting, so that a reload can detect changes.
#pragma once

#include <map>
#include <string>

namespace CLI {
class App;
}

namespace lockd {

// The keys are long flags without dashes, wherever the value was set. Requires that `app` has parsed.
std::map<std::string, std::string> settings_of(const CLI::App& app);

}  // namespace lockd

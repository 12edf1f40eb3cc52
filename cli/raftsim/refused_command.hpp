// Replaces the earlier results that a command line names, although the parser has refused that line.
#pragma once

#include <string>

namespace CLI {
class App;
}

namespace raftsim {

// `verb` has the values that were read before the error.
void publish_usage_error(const CLI::App& verb, const std::string& message);

}  // namespace raftsim

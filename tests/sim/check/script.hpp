// Writes histories in a compact notation, one operation per line:
//
//   CLIENT NAME OPERATION START END ARGUMENTS [-> RESULTS] [| FIELDS]
//
// Times are milliseconds, and END is ? if the outcome is unknown. Each argument, result and field is
// KEY=VALUE, KEY (true) or !KEY (false), with the keys of the JSON format. Client 1 has session 1 at level 2.
// Client L1 is lockctl 0.2.0, which records no level, and client O1 is lockctl 0.1.0, which records no
// session either.
#pragma once

#include <string>
#include <string_view>

namespace check::test {

// Returns the JSON lines of the script. A line that starts with + or - is included only if that is `variant`.
std::string script_to_json(std::string_view script, char variant = '+');

}  // namespace check::test

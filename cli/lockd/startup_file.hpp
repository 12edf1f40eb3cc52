// The file `startup`, which holds a startup::Record while a data directory has no store.
#pragma once

#include <optional>
#include <string>

#include "cli/lockd/failed.hpp"
#include "core/startup/record.hpp"

namespace lockd {

// Returns an empty record if the file is missing.
base::Variant<startup::Record, Failed> read_startup_file(const std::string& directory);
std::optional<store::Failure> write_startup_file(const std::string& directory, const startup::Record& record);
// Call it before the server uses its store: if the store were lost later, the file would claim its id again.
std::optional<Failed> remove_startup_file(const std::string& directory);

}  // namespace lockd

// The first start with --members: asks the other servers before a store is created.
#pragma once

#include <optional>

#include "cli/lockd/failed.hpp"
#include "cli/lockd/options.hpp"
#include "core/base/variant.hpp"
#include "net/process/run_server.hpp"

namespace lockd {

// Requires --members. The epoch is 0.
startup::Settings startup_settings(const Options& options);

// Returns true if the data directory has no store, or an outdated one.
bool needs_new_store(const std::string& data);
// For --members and a data directory that needs a new store. It sets an outdated store aside first. Returns
// null if a signal has stopped the server.
base::Variant<std::unique_ptr<store::Store>, Failed> found_or_join(const net::Log& log,
                                                                   const Options& options,
                                                                   const net::ServeOptions& serving);

// For a damaged store: returns a sentence, with the full stop before it, that says whether the precondition
// of base::kReplaceStoreAdvice holds. Returns an empty text without --members.
std::string describe_listed_leader(const net::Log& log, const Options& options,
                                   const net::Security& security);

}  // namespace lockd

// The first start with --members or --bootstrap: asks the other servers before a store is created.
#pragma once

#include <optional>

#include "cli/lockd/failed.hpp"
#include "cli/lockd/options.hpp"
#include "core/base/variant.hpp"
#include "net/process/run_server.hpp"

namespace lockd {

// For --members and a data directory without a store. Returns null if a signal has stopped the server.
base::Variant<std::unique_ptr<store::Store>, Failed> found_or_join(const net::Log& log,
                                                                   const Options& options,
                                                                   const net::ServeOptions& serving);

// For --bootstrap and a data directory without a store: fails if this member has had one.
std::optional<Failed> check_never_started(const net::Log& log, const Options& options,
                                          const net::Security& security);

}  // namespace lockd

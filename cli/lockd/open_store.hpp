// Opens or creates a server's store, and waits while the disk is full.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>

#include "core/base/variant.hpp"
#include "core/store/store.hpp"
#include "net/log/log.hpp"

namespace lockd {

using Opened = base::Variant<std::unique_ptr<store::Store>, store::Failure>;

// Repeats `write` while it fails for lack of space. The service manager sees a running server meanwhile.
std::optional<store::Failure> write_once_there_is_space(
    const net::Log& log, const std::function<std::optional<store::Failure>()>& write);
// Does the same for the store of a member that the cluster already counts on.
Opened create_once_there_is_space(const net::Log& log, const std::string& folder,
                                  const store::Identity& identity, const raft::Configuration& initial = {},
                                  std::span<const raft::Write> first_writes = {});

Opened open_store(const net::Log& log, const std::string& folder);

}  // namespace lockd

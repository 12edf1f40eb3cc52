// Which store a server runs on: the one that is there, or, bootstrapping, a new one.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <span>

#include "cli/lockd/options.hpp"
#include "core/base/variant.hpp"
#include "core/store/store.hpp"
#include "net/log/log.hpp"

namespace lockd {

// What the store of a bootstrapped server is made with: the same for the same words on every machine, but for
// the server; the cluster's id differs where its name or any member does.
struct Founding {
  store::Identity identity;
  raft::Configuration members;
};
Founding founding_of(const Bootstrap& bootstrap);

using Opened = base::Variant<std::unique_ptr<store::Store>, store::Failure>;

// Repeats `write` while it fails for lack of space. The service manager sees a running server meanwhile.
std::optional<store::Failure> write_once_there_is_space(
    const net::Log& log, const std::function<std::optional<store::Failure>()>& write);
// Does the same for the store of a member that the cluster already counts on.
Opened create_once_there_is_space(const net::Log& log, const std::string& folder,
                                  const store::Identity& identity, const raft::Configuration& initial = {},
                                  std::span<const raft::Write> first_writes = {});

Opened open_store(const net::Log& log, const Options& options);

}  // namespace lockd

// Helpers for the `lockctl kv` subcommands.
#pragma once

#include <functional>
#include <string>

#include "cli/lockctl/args/global.hpp"
#include "cli/lockctl/cluster/one_shot.hpp"
#include "core/api/keys.hpp"

namespace lockctl {

// Returns the key with its namespace prefix. Throws UsageError.
std::string read_key(const std::string& key, const Global& global);

// Reads the keys of `query` page by page. Returns the exit code.
int for_each_key(const Global& global, const char* doing, lock::GetKeys query, lock::Consistency consistency,
                 const std::function<void(const lock::KeyView&)>& on_key);

// Stores the reply to a query in `into`. Returns the exit code.
template <class Reply>
int read_reply(const Global& global, const OneShot& request, Reply& into) {
  return request_once(global, request, [&](const lock::Reply& reply) -> int {
    const auto* expected = base::get_if<Reply>(&reply);
    if (expected == nullptr) return unexpected(reply);
    into = *expected;
    return cli::kYes;
  });
}

// Sends the transaction and prints nothing about a conflict. `committed` and `conflict` return the exit code.
int transact(const Global& global, const std::string& doing, lock::Transaction transaction,
             const std::function<int(const lock::Committed&)>& committed,
             const std::function<int(const lock::Conflict&)>& conflict);

}  // namespace lockctl

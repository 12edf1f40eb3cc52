// The socket of the lease renewer of `acquire --while-pid`. Its name describes the entry to other lockctl
// processes on this machine, and a `release` dismisses the renewer through it.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "cli/lockctl/process/abstract_sockets.hpp"
#include "core/api/request.hpp"

namespace lockctl {

struct RenewerSocket {
  // Returns those that listen now.
  static std::vector<RenewerSocket> list();
  static RenewerSocket of(base::ClusterId cluster, const std::vector<std::string>& endpoints,
                          lock::Token token, const lock::DetachedEntry& entry,
                          const std::vector<std::string>& names, pid_t script);

  SocketName name() const;
  bool is_from(base::ClusterId id) const;
  // The order of the endpoints does not matter.
  bool renews_at(const std::vector<std::string>& endpoints) const;
  bool has_entry(const lock::DetachedEntry& id) const;
  // Returns true for each name of the hold, and rarely for another.
  bool may_have(const std::string& lock_name) const;

  // Ends the renewals and the protection of the script, whose next command then no longer finds the hold.
  // Returns false if the renewer is stopping the script. It then ends the entry itself, after the script.
  bool dismiss() const;

  lock::Token token;
  // The name of a socket is short, so these are hashes, and `name_bits` is a Bloom filter.
  std::uint64_t cluster_hash = 0, endpoints_hash = 0, entry_hash = 0, name_bits = 0;
  std::uint64_t script = 0;  // the pid for which it renews
};

// Returns true if the peer has sent the message of dismiss(). Closing the connection confirms it.
bool is_dismissal(int connection);
void refuse_dismissal(int connection);

}  // namespace lockctl

#include "cli/lockctl/cluster/dev_fault.hpp"

#include <algorithm>

#include "cli/common/join.hpp"
#include "core/base/duration.hpp"

namespace lockctl {

bool is_server_party(const DevParty& party) {
  return !party.empty() && party.front() >= '0' && party.front() <= '9';
}

bool includes_party(const std::vector<DevParty>& parties, const DevParty& party) {
  const char* group = is_server_party(party) ? kAllServers : kAllClients;
  return std::ranges::any_of(parties, [&](const DevParty& one) { return one == party || one == group; });
}

bool DevFault::affects(const DevParty& from, const DevParty& to) const {
  const auto joins = [&](const DevParty& target, const DevParty& other) {
    if (!includes_party(targets, target)) return false;
    if (!others.empty()) return includes_party(others, other);
    return is_server_party(other) && (!is_cut() || std::ranges::count(targets, other) == 0);
  };
  return from != to && ((direction != Direction::in && joins(from, to)) ||
                        (direction != Direction::out && joins(to, from)));
}

bool DevFault::replaces(const DevFault& earlier) const {
  return is_cut() == earlier.is_cut() && targets == earlier.targets && others == earlier.others &&
         direction == earlier.direction;
}

std::string DevFault::describe() const {
  std::string text = kDevFaultKinds[static_cast<std::size_t>(kind)];
  if (kind == Kind::delay) text += " of " + base::format_duration(delay);
  if (jitter > base::Duration(0)) text += " with a jitter of " + base::format_duration(jitter);
  return text + " " + describe_links();
}

std::string DevFault::describe_links() const {
  const auto near = cli::join(targets, ",");
  if (near == kAllServers && others.empty()) return "between all servers";
  const auto far = !others.empty()                                 ? cli::join(others, ",")
                   : std::ranges::any_of(targets, is_server_party) ? "the other servers"
                                                                   : "the servers";
  if (direction == Direction::both) return "between " + near + " and " + far;
  return direction == Direction::out ? "from " + near + " to " + far : "from " + far + " to " + near;
}

}  // namespace lockctl

#include "cli/lockctl/run/pool.hpp"

#include <fnmatch.h>

#include "cli/lockctl/cluster/endpoints.hpp"

namespace lockctl {
namespace {

bool is_member(const lock::NameView& view, const std::string& pattern) {
  return view.record && !view.record->once &&
         ::fnmatch(pattern.c_str(), view.name.c_str(), FNM_PATHNAME) == 0;
}

}  // namespace

base::Variant<LockOptions, NoPool, lock::Refused> find_pool(ClusterClient& cluster, const Global& global,
                                                            const LockOptions& options) {
  const auto pattern = global.full_name(options.pattern);
  const auto mode = options.locks.front().mode;
  LockOptions found = options;
  found.locks.clear();
  lock::List query{pattern.substr(0, pattern.find_first_of("*?[")), ""};
  for (bool more = true; more;) {
    const auto finished = cluster.ask(lock::Query(query), global.timeout);
    const auto* reply = base::get_if<lock::Reply>(&finished.outcome);
    const auto* page = reply ? base::get_if<lock::Listing>(reply) : nullptr;
    if (const auto* refused = reply ? base::get_if<lock::Refused>(reply) : nullptr) return *refused;
    if (!page) return NoPool{false, why_not_reached(cluster.endpoints(), global.timeout)};
    for (const auto& view : page->names) {
      if (is_member(view, pattern)) found.locks.push_back({global.short_name(view.name), mode});
    }
    more = page->more && !page->names.empty();
    if (more) query.after = page->names.back().name;
  }
  const auto count = found.locks.size();
  const auto most = lock::Limits().names_per_pool;
  if (count < options.any) {
    return NoPool{true, "too few matching names have a status record (found " + std::to_string(count) +
                            "); add one with `lockctl status NAME --set ready -t 365d`, or use `lockctl pool "
                            "add` and --pool"};
  }
  if (count > most)
    return NoPool{true, std::to_string(count) + " names match, but a pool is limited to " +
                            std::to_string(most) + "; use a narrower pattern"};
  if (count == options.any) found.any = 0;
  found.name = found.locks.front().name;
  return found;
}

}  // namespace lockctl

#include "core/client/routes.hpp"

#include <algorithm>
#include <iterator>

#include "core/api/footprint.hpp"

namespace client {

Routes::Routes(const Config& config, Duration probe_after)
    : has_one_endpoint_(config.endpoints.size() == 1),
      ranges_(config.tuning.cached_ranges),
      direct_(config, probe_after) {
  for (const auto& location : config.locations) ranges_.note(location);
}

// A client with one endpoint reaches no other server.
void Routes::note(Instant now, const lock::Location& location, Link& first, Effects& effects) {
  if (has_one_endpoint_) return;
  ranges_.note(location);
  if (location.server != first.endpoint() && direct_.is_worth_opening(now, location.server))
    direct_.open(now, location.server, first.new_id(), effects);
}

std::string_view Routes::server_for(const Question& question) const {
  if (ranges_.empty()) return {};
  std::string name;
  if (const auto* operation = base::get_if<lock::Operation>(&question)) name = lock::name_in(*operation);
  if (const auto* query = base::get_if<lock::Query>(&question)) name = lock::name_in(*query);
  return ranges_.server_of(name);
}

// Operations on one name keep their order: each takes the link of the last unanswered one before it.
LinkId Routes::link_for(const Window& window, lock::Sequence sequence,
                        const lock::Operation& operation) const {
  if (direct_.empty()) return {};
  const auto names = lock::names_in(operation);
  const auto& unanswered = window.unanswered();
  for (auto at = std::make_reverse_iterator(unanswered.find(sequence)); at != unanswered.rend(); ++at) {
    const auto earlier_names = lock::names_in(at->second.operation);
    if (std::ranges::find_first_of(earlier_names, names) != earlier_names.end())
      return at->second.asked->direct;
  }
  return names.empty() ? LinkId() : direct_.to(ranges_.server_of(names.front()));
}

// A blocking query stays on the first link, where silence is noticed soonest. A stale read stays there
// because its purpose is to spare the leaders.
LinkId Routes::link_for(const lock::Query& query, lock::Consistency consistency) const {
  if (direct_.empty() || lock::traits_of(query).is_standing || consistency == lock::Consistency::stale)
    return {};
  return direct_.to(ranges_.server_of(lock::name_in(query)));
}

}  // namespace client

#include "core/holder/verbs/name_pattern.hpp"

#include <utility>

#include "core/api/limits.hpp"

namespace holder {
namespace {

Acquired unsent(Verdict verdict, std::string why) {
  Acquired acquired{verdict};
  acquired.explanation.push_back(std::move(why));
  return acquired;
}

// Returns an empty text if a request can have this many names.
std::string why_unusable(std::size_t count, std::uint32_t wanted) {
  const auto most = lock::Limits().names_per_pool;
  if (count < wanted) {
    return "too few matching names have a status record (found " + std::to_string(count) +
           "); add one with `lockctl status NAME --set ready -t 365d`, or use `lockctl pool add` and --pool";
  }
  if (count <= most) return {};
  return std::to_string(count) + " names match, but a pool is limited to " + std::to_string(most) +
         "; use a narrower pattern";
}

}  // namespace

Task<std::optional<Acquired>> resolve_pattern(Process& process, const Settings& settings,
                                              LockOptions& options) {
  const auto pattern = settings.full_name(options.pattern);
  std::vector<lock::Wanted> found;
  lock::List list{pattern.substr(0, pattern.find_first_of("*?[")), ""};
  for (bool more = true; more;) {
    const client::Question query = lock::Query(list);
    const auto outcome = co_await process.ask(query, settings.timeout);
    if (reply_as<lock::Refused>(outcome)) co_return Acquired{Verdict::refused, outcome};
    const auto* page = reply_as<lock::Listing>(outcome);
    if (page == nullptr) co_return unsent(Verdict::not_reached, process.why_not_reached(settings.timeout));
    for (const auto& view : page->names) {
      if (view.record && !view.record->once && process.matches(pattern, view.name))
        found.push_back({settings.short_name(view.name), options.locks.front().mode});
    }
    more = page->more && !page->names.empty();
    if (more) list.after = page->names.back().name;
  }
  if (const auto why = why_unusable(found.size(), options.any); !why.empty())
    co_return unsent(Verdict::refused, "cannot acquire " + options.title() + ": " + why);
  if (found.size() == options.any) options.any = 0;
  options.name = found.front().name;
  options.locks = std::move(found);
  co_return std::nullopt;
}

}  // namespace holder

#include "core/node/reads/watch.hpp"

#include <algorithm>
#include <utility>

#include "core/api/memory.hpp"
#include "core/base/check.hpp"

namespace node {
namespace {

// About what a change takes on the wire beside its texts.
constexpr std::size_t kChangeOverhead = 48;

std::size_t size_of(const lock::Change& change) {
  return kChangeOverhead + change.name.size() + change.what.size() + change.who.size() +
         change.detail.size() + change.events.size();
}

bool covers(std::string_view watched, std::string_view name) {
  if (watched.empty()) return !lock::is_scoped(name);
  if (watched == lock::kKeyScope) return lock::is_scoped(name);
  return watched.back() == '/' ? name.starts_with(watched) : name == watched;
}

}  // namespace

lock::Checked<> Watches::check(const lock::Watch& watch) {
  std::string_view name = watch.name;
  if (name.empty() || name == lock::kKeyScope) return base::Done{};
  if (lock::is_scoped(name)) {
    if (name.size() <= lock::kKeyScope.size() + lock::kKeyBytesMax) return base::Done{};
    return refusal(lock::Code::key_too_long, lock::kKeyBytesMax);
  }
  if (name.back() == '/') name.remove_suffix(1);
  return lock::check_name(name);
}

void Watches::begin(std::uint64_t index) {
  CHECK(size() == 0);
  past_.begin(index);
  told_ = index;
}

std::optional<lock::Changes> Watches::stand(Ticket ticket, const lock::Watch& watch, bool has_all) {
  // Another server may have told it more than has arrived here. Where nothing can be missing it was told by
  // another cluster, or by this one before a forced recovery.
  const bool is_of_another = has_all && watch.since > past_.through();
  const auto told = is_of_another ? past_.through() : std::max(past_.through(), watch.since.value_or(0));
  if (watch.for_pub_sub) {
    // The next tell() sends the backlog.
    const bool resumes = watch.since && !is_of_another && has_all_since(watch.name, *watch.since);
    const auto from = resumes ? *watch.since : past_.through();
    feeds_.emplace(ticket, Feed{watch, from, from});
    return resumes ? std::optional(lock::Changes{from, {}}) : std::nullopt;
  }
  const bool stands = standing_[watch.name].emplace(ticket, told).second;
  CHECK(stands);
  ++size_;
  return watch.since && !is_of_another ? missed(watch.name, *watch.since) : std::nullopt;
}

void Watches::leave(Ticket ticket, const std::string& name) {
  if (feeds_.erase(ticket) != 0) return;
  const auto at = standing_.find(name);
  CHECK(at != standing_.end() && at->second.erase(ticket) == 1);
  --size_;
  if (at->second.empty()) standing_.erase(at);
}

std::vector<Ticket> Watches::bounce() {
  std::vector<Ticket> tickets;
  for (const auto& [name, standing] : std::exchange(standing_, {})) {
    for (const auto& [ticket, told] : standing) tickets.push_back(ticket);
  }
  for (const auto& [ticket, feed] : std::exchange(feeds_, {})) tickets.push_back(ticket);
  size_ = 0;
  return tickets;
}

bool Watches::has_all_since(std::string_view watched, std::uint64_t since) const {
  return past_.reaches(since) && !past_.has_moved(lock::watched_names(watched), since);
}

std::optional<Watches::Told> Watches::next_message(Ticket ticket, Feed& feed) const {
  if (feed.scanned >= past_.through()) return std::nullopt;
  const auto since = std::exchange(feed.scanned, past_.through());
  Told told{ticket, feed.watch.name, lock::Changes{past_.through(), {}}};
  auto& [through, changes, positions] = *told.changes;
  const bool has_all = has_all_since(told.name, since);
  std::size_t bytes = 0;
  for (auto at = past_.behind(since); has_all && at != past_.end() && !told.is_partial; ++at) {
    if (!covers(told.name, *name_in(at->event))) continue;
    auto change = to_change(at->index, at->event, false);
    bytes += size_of(change);
    // A position cannot lie inside an entry.
    told.is_partial = bytes > message_bytes_ && !changes.empty() && changes.back().index < at->index;
    told.is_partial ? void(through = at->index - 1) : changes.push_back(std::move(change));
  }
  // A server that merges several groups might never get all their first parts together.
  if (!has_all || (told.is_partial && feed.watch.accepts_part)) {
    feed.sent = past_.through();
    return Told{ticket, feed.watch.name, std::nullopt};
  }
  // An empty message keeps the client's position within the event buffer.
  if (changes.empty() && past_.reaches(feed.sent)) return std::nullopt;
  feed.sent = through;
  return told;
}

std::optional<lock::Changes> Watches::missed(std::string_view watched, std::uint64_t since) const {
  if (!has_all_since(watched, since)) return std::nullopt;
  lock::Changes missed{std::max(past_.through(), since), {}};
  std::size_t bytes = 0;
  for (auto at = past_.behind(since); at != past_.end(); ++at) {
    if (!covers(watched, *name_in(at->event))) continue;
    bytes += size_of(missed.changes.emplace_back(to_change(at->index, at->event)));
    if (bytes > message_bytes_) return std::nullopt;
  }
  return missed;
}

// What has happened since, to each of what stands; one pass over it, however many watch.
std::map<std::string_view, Watches::Gathered> Watches::gather(std::uint64_t since) const {
  std::map<std::string_view, Gathered> found;
  if (!past_.reaches(since)) {
    for (const auto& [name, standing] : standing_) found[name].changes.reset();
    return found;
  }
  for (auto at = standing_.begin(); past_.has_moved_any(since) && at != standing_.end(); ++at) {
    if (past_.has_moved(lock::watched_names(at->first), since)) found[at->first].changes.reset();
  }
  const auto tell = [&](std::string_view watched, const Past::Happened& happened) {
    const auto at = standing_.find(watched);
    if (at == standing_.end()) return;
    auto& [changes, bytes] = found[at->first];
    if (!changes) return;
    bytes += size_of(changes->changes.emplace_back(to_change(happened.index, happened.event)));
    if (bytes > message_bytes_) changes.reset();
  };
  for (auto at = past_.behind(since); at != past_.end(); ++at) {
    const std::string_view name = *name_in(at->event);
    tell(name, *at);
    tell(lock::is_scoped(name) ? lock::kKeyScope : std::string_view(), *at);
    for (auto slash = name.find('/'); slash != name.npos; slash = name.find('/', slash + 1)) {
      // A key may end in a slash.
      if (slash + 1 < name.size()) tell(name.substr(0, slash + 1), *at);
    }
  }
  for (auto& [name, gathered] : found) {
    if (gathered.changes) gathered.changes->through = past_.through();
  }
  return found;
}

std::vector<Watches::Told> Watches::tell(const std::function<bool(Ticket, std::size_t bytes)>& may_tell) {
  std::vector<Told> out;
  const auto postpones = [&](Ticket ticket, const std::optional<lock::Changes>& changes) {
    if (!may_tell || !changes || may_tell(ticket, lock::memory_of(*changes))) return false;
    out.push_back({ticket, {}, {}, false, true});
    return true;
  };
  const auto from = std::exchange(told_, past_.through());
  for (auto& [ticket, feed] : feeds_) {
    auto told = next_message(ticket, feed);
    if (told && !postpones(ticket, told->changes)) out.push_back(std::move(*told));
  }
  if (standing_.empty()) return out;
  for (const auto& [name, gathered] : gather(from)) {
    // Whoever stood before shares one message; whoever came since has been told the beginning already.
    for (const auto& [ticket, told] : standing_.find(name)->second) {
      const auto own = told <= from ? std::nullopt : missed(name, told);
      const auto& changes = told <= from ? gathered.changes : own;
      if ((changes && changes->changes.empty()) || postpones(ticket, changes)) continue;
      out.push_back({ticket, std::string(name), changes});
    }
  }
  return out;
}

}  // namespace node

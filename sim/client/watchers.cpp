#include "sim/client/watchers.hpp"

namespace sim {

namespace {

std::string describe(const lock::Change& change) {
  auto text = change.what + " " + change.name;
  if (change.token != lock::Token()) text += " token=" + std::to_string(change.token.value);
  if (change.revision != lock::Revision()) text += " revision=" + std::to_string(change.revision.value);
  return text + (change.detail.empty() ? "" : " (" + change.detail + ")");
}

bool is_watched(const std::string& watched, const std::string& name) {
  if (lock::is_scoped(watched) != lock::is_scoped(name)) return false;
  const bool is_prefix = watched.empty() || watched == lock::kKeyScope || watched.ends_with('/');
  return is_prefix ? name.starts_with(watched) : name == watched;
}

}  // namespace

Watchers::Number Watchers::begin(const lock::Watch& request) {
  const Number watch = watched_.size();
  watched_.push_back(request.name);
  if (request.since) open(watch, *request.since);
  for (const auto& [group, position] : request.positions) open(watch, position);
  return watch;
}

void Watchers::open(Number watch, std::uint64_t after) {
  open_[watch][lock::group_at(after)] = ranges_.size();
  ranges_.push_back({watch, after, after, {}});
}

void Watchers::received(Number watch, const lock::Reply& reply) {
  if (const auto* reset = base::get_if<lock::Reset>(&reply)) {
    open_.erase(watch);
    if (reset->positions.empty()) open(watch, reset->through);
    for (const auto& [group, position] : reset->positions) open(watch, position);
    return;
  }
  const auto* changes = base::get_if<lock::Changes>(&reply);
  if (!changes || !open_.contains(watch)) return;
  const auto through = changes->positions.empty() ? changes->through : changes->positions.begin()->second;
  const auto current = open_.at(watch).find(lock::group_at(through));
  if (current == open_.at(watch).end()) {
    error_ = error_.value_or("a watch resumes at index " + std::to_string(through) +
                             " in a log that it did not start in");
    return;
  }
  auto& range = ranges_[current->second];
  range.through = through;
  for (const auto& change : changes->changes) {
    const auto text = describe(change);
    if (!error_ && !is_watched(watched_[watch], change.name))
      error_ = "a watch of '" + watched_[watch] + "' received a change of another name: " + text;
    all_[change.index].emplace(text, change.name);
    range.received.insert(std::to_string(change.index) + " " + text);
  }
}

std::optional<std::string> Watchers::missed() const {
  if (error_) return error_;
  for (const auto& range : ranges_) {
    const auto& watched = watched_[range.watch];
    for (auto at = all_.upper_bound(range.after); at != all_.end() && at->first <= range.through; ++at) {
      for (const auto& [text, name] : at->second) {
        if (!is_watched(watched, name)) continue;
        if (range.received.contains(std::to_string(at->first) + " " + text)) continue;
        return "a watch received the events up to index " + std::to_string(range.through) +
               " but missed index " + std::to_string(at->first) + ": " + text + "; another watch received it";
      }
    }
  }
  return std::nullopt;
}

}  // namespace sim

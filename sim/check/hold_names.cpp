#include "sim/check/hold_names.hpp"

#include <algorithm>

#include "sim/check/models/callers.hpp"
#include "sim/check/util/timestamps.hpp"

namespace check {

Groups groups_of(const History& history) {
  Groups groups;
  for (const auto& line : history) {
    if (line.group) groups[{line.client, *line.group, line.start}].push_back(&line);
  }
  return groups;
}

HoldNames::HoldNames(const History& history) : history_(history), groups_(groups_of(history)) {
  find_holds();
  find_entries();
  for (const auto& [token, hold] : holds_) {
    for (const auto name : hold.names) tokens_[name].push_back(token);
  }
  for (std::uint32_t i = 0; i < history.size(); ++i) {
    const Operation& operation = history[i];
    const bool may_be_nested = operation.asker || is_from_lockctl(operation);
    if (holds_alternative<Acquire>(operation.op) && !operation.ret && may_be_nested) add_unknown_entry(i);
  }
}

// Returns the names that the request was or may have been granted.
HoldNames::Names HoldNames::names_of(const Operation& request) const {
  if (!request.group) return {request.key};
  Names names;
  for (const auto* line : groups_.at({request.client, *request.group, request.start})) {
    if (!outcome<NotGranted>(*line)) names.insert(line->key);
  }
  return names;
}

void HoldNames::find_holds() {
  std::map<std::string_view, Names> unknown;  // the names that unknown requests combine with each name
  for (const auto& line : history_) {
    if (!line.group || !holds_alternative<Acquire>(line.op)) continue;
    if (!line.ret) unknown[line.key].merge(names_of(line));
    if (const auto token = new_token(line))
      holds_.try_emplace(*token, Hold{{}, {}, kNever}).first->second.names.insert(line.key);
  }
  if (unknown.empty()) return;
  std::set<Token> given;
  for (const auto& line : history_) {
    if (const auto token = new_token(line)) given.insert(*token);
  }
  // A hold without a known grant may have the names of any unknown request.
  for (const auto& line : history_) {
    const auto token = is_reentry(line) ? granted_token(line) : token_in<Release, Break>(line.op);
    const auto others = unknown.find(line.key);
    if (!token || has_failed(line) || given.contains(*token) || others == unknown.end()) continue;
    auto& hold = holds_.try_emplace(*token, Hold{{}, {}, kNever, true}).first->second;
    hold.names.insert(others->second.begin(), others->second.end());
  }
}

void HoldNames::find_entries() {
  std::set<Token> reentered;
  for (std::uint32_t i = 0; i < history_.size(); ++i) {
    const Operation& line = history_[i];
    const auto granted = granted_token(line);
    const auto token = granted ? granted : token_in<Release, Leave>(line.op);
    const auto found = token ? holds_.find(*token) : holds_.end();
    if (found == holds_.end()) continue;
    Hold& hold = found->second;
    if (granted) hold.entries.push_back(&line);
    if (!granted && line.ret && !has_failed(line)) hold.released_by = std::min(hold.released_by, *line.end);
    if (!is_reentry(line)) continue;
    reentered.insert(*token);
    const auto names = names_of(line);
    if (line.key != *names.begin()) continue;
    for (const auto name : hold.names) {
      if (names.contains(name)) continue;
      omitted_[i].insert(name);
      hold.divided = true;
    }
  }
  for (const auto token : reentered) holds_.at(token).released_by = kNever;
}

void HoldNames::add_unknown_entry(std::uint32_t number) {
  const Operation& line = history_[number];
  const auto tokens = tokens_.find(line.key);
  if (tokens == tokens_.end()) return;
  const bool is_of_pool = get<Acquire>(line.op).any > 0;
  const auto names = is_of_pool ? Names{line.key} : names_of(line);
  if (line.key != *names.begin()) return;
  for (const auto token : tokens->second) {
    Hold& hold = holds_.at(token);
    if (hold.released_by < line.start || !std::ranges::includes(hold.names, names)) continue;
    const auto allows_reentry = [&](const Operation* entry) {
      return may_reacquire({&line}, {entry}, token);
    };
    if (std::ranges::none_of(hold.entries, allows_reentry)) continue;
    for (const auto name : hold.names) {
      if (names.contains(name)) continue;
      omitted_[number].insert(name);
      hold.divided = true;
    }
  }
}

bool HoldNames::is_divided(Token token) const {
  const auto hold = holds_.find(token);
  return hold != holds_.end() && hold->second.divided;
}

// A reply about a hold under one of its names applies to all of them, unless the hold is divided.
std::vector<HoldNames::Copy> HoldNames::copies() const {
  std::vector<Copy> copies;
  for (std::uint32_t i = 0; i < history_.size(); ++i) {
    const Operation& line = history_[i];
    if (const auto omitted = omitted_.find(i); omitted != omitted_.end()) {
      for (const auto name : omitted->second) copies.push_back({i, name, true});
    }
    const auto token = token_in<Release, Renew, CheckHold, Break, OnceFinish, Expire>(line.op);
    const auto hold = token ? holds_.find(*token) : holds_.end();
    if (hold == holds_.end() || !hold->second.names.contains(line.key)) continue;
    const bool indirect = hold->second.divided && !holds_alternative<Expire>(line.op);
    // A late FinishOnce confirms a break for all names.
    const bool may_end = holds_alternative<OnceFinish>(line.op) || (ended_by(line) && !has_failed(line));
    if (indirect && !may_end) continue;
    for (const auto name : hold->second.names) {
      if (line.key != name) copies.push_back({i, name, indirect});
    }
  }
  return copies;
}

}  // namespace check

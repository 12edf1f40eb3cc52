#include "sim/invariants/key_model.hpp"

#include <algorithm>

namespace check {

namespace {

lock::Change key_change(const std::string& name, const char* what, lock::Revision revision,
                        std::string_view who = {}, std::string_view value = {}, std::string events = {}) {
  return {0, name, what, {}, std::string(who), std::string(value), {}, revision, std::move(events)};
}

// Returns the events of keys as a watch reports them, without an index.
std::vector<lock::Change> key_changes_in(const lock::Applied& applied) {
  std::vector<lock::Change> changes;
  for (const auto& event : applied.events) {
    if (const auto* written = base::get_if<lock::KeyWritten>(&event)) {
      changes.push_back(key_change(written->name, "written", written->revision, written->who.view(),
                                   written->value.view(), written->events));
    } else if (const auto* erased = base::get_if<lock::KeyErased>(&event)) {
      const char* what = erased->reason == lock::KeyErased::Reason::erased ? "erased" : "expired";
      changes.push_back(
          key_change(erased->name, what, erased->revision, erased->who.view(), {}, erased->events));
    }
  }
  return changes;
}

// The model predicts neither the order of expirations nor the client that they name.
std::vector<lock::Change> comparable_changes(std::vector<lock::Change> changes) {
  if (changes.empty() || changes.front().what != "expired") return changes;
  for (auto& change : changes) change.who.clear();
  std::ranges::stable_sort(changes, {}, &lock::Change::name);
  return changes;
}

bool has_key(const std::vector<lock::KeyRange>& scoped_ranges, const std::string& key) {
  const auto name = lock::scoped(key);
  return std::ranges::any_of(scoped_ranges, [&](const auto& range) { return is_within(range, name); });
}

// A move leaves copies of keys in its source and its destination, where no request can reach them.
bool is_copy(const lock::Machine& machine, const std::string& key) {
  return machine.shards().has_transfers() && machine.shards().other_owner(lock::scoped(key));
}

const lock::Reply& reply_to_command(const lock::Applied& applied) {
  return std::ranges::find_if(applied.answers, [](const auto& answer) { return answer.command.has_value(); })
      ->reply;
}

}  // namespace

void KeyModel::adopt(KeyPast::Time now, std::uint64_t index, const lock::Machine& machine) {
  const auto group = machine.group();
  groups_.try_emplace(group);
  past_.reply_limits.emplace(machine.limits().listed, machine.limits().listed_bytes);
  Effect effect;
  for (const auto& [key, state] : machine.keys()) {
    if (is_copy(machine, key)) continue;
    const auto& [value, revision, created, writes, end, session] = state;
    set(group, key, KeyRow{value, revision, created, writes, end, session, group, machine.stamp()}, effect);
  }
  if (!effect.writes.empty()) record(now, group, {index}, std::move(effect.writes));
}

std::optional<std::string> KeyModel::follow(const Step& step) {
  const auto group = step.after.group();
  auto& stamps = past_.logs[group].stamps;
  if (stamps.empty() || stamps.back().second != step.after.stamp())
    stamps.emplace_back(step.now, step.after.stamp());
  past_.reply_limits.emplace(step.after.limits().listed, step.after.limits().listed_bytes);

  if (step.after.map().has_split_keys && !past_.boundaries) past_.boundaries.emplace();
  for (const auto& range : step.applied.left) {
    for (const auto& bound : {range.first, range.end}) {
      if (past_.boundaries && lock::is_scoped(bound))
        past_.boundaries->insert(bound.substr(lock::kKeyScope.size()));
    }
  }

  auto actual = key_changes_in(step.applied);
  Effect effect;
  move(step, effect);
  if (auto error = expire(step, effect)) return error;
  const auto* request = step.command ? base::get_if<lock::Sequenced>(step.command) : nullptr;
  if (request && base::holds_alternative<lock::Transaction>(request->operation)) {
    if (auto error = execute(step, *request, actual, effect))
      return key_text(base::get<lock::Transaction>(request->operation)) + " " + *error;
  }
  if (comparable_changes(actual) != comparable_changes(effect.changes))
    return "the changes of keys are " + key_text(actual) + "; expected " + key_text(effect.changes);
  for (const auto& [key, row] : effect.writes) {
    if (auto error = compare(step.after, key)) return error;
  }
  auto moved = step.applied.left;
  moved.insert(moved.end(), step.applied.came.begin(), step.applied.came.end());
  if (step.after.keys().size() != groups_[group].size()) {
    if (auto error = compare_all(step.after)) return error;
  }
  if (effect.writes.empty() && moved.empty()) return std::nullopt;
  for (auto& change : actual) change.index = lock::position_in(group, step.index);
  record(step.now, group, {step.index, 0, std::move(actual), std::move(moved)}, std::move(effect.writes));
  return std::nullopt;
}

// A key keeps the rest of its TTL, which does not run while the key is in transit.
void KeyModel::move(const Step& step, Effect& effect) {
  const auto group = step.after.group();
  const auto now = step.after.stamp();
  auto& rows = groups_[group];
  for (auto next = rows.begin(); !step.applied.left.empty() && next != rows.end();) {
    const auto at = next++;
    if (!has_key(step.applied.left, at->first)) continue;
    at->second.stamp = now;
    in_transit_.insert(rows.extract(at));
  }
  for (auto next = in_transit_.begin(); !step.applied.came.empty() && next != in_transit_.end();) {
    const auto at = next++;
    if (!has_key(step.applied.came, at->first)) continue;
    auto row = at->second;
    if (row.end) row.end = lock::LogTime{now.ms + (row.end->ms - row.stamp.ms)};
    row.group = group;
    row.stamp = now;
    // The TTL of a key that was copied in advance has run by this group's clock since then, and may be over.
    // A key that ends with a session is never copied.
    const auto copy = step.after.keys().find(at->first);
    const bool may_be_copied = row.end && !row.session && step.after.shards().has_transfers();
    const bool is_present = copy != step.after.keys().end();
    if (may_be_copied && is_present && copy->second.end) row.end = copy->second.end;
    set(group, at->first, may_be_copied && !is_present ? std::nullopt : std::optional(std::move(row)),
        effect);
    in_transit_.erase(at);
  }
}

std::optional<std::string> KeyModel::expire(const Step& step, Effect& effect) {
  const auto group = step.after.group();
  std::set<lock::SessionId> ended;
  for (const auto& event : step.applied.events) {
    const auto* end = base::get_if<lock::SessionEnded>(&event);
    if (!end) continue;
    ended.insert(end->session);
    if (!step.after.shards().is_remote(end->session)) open_sessions_.erase(end->session);
  }
  if (step.command) {
    if (const auto* opened = base::get_if<lock::SessionOpened>(&reply_to_command(step.applied)))
      open_sessions_.insert(opened->session);
    if (ended.empty()) return std::nullopt;
  }
  auto& rows = groups_[group];
  for (auto next = rows.begin(); next != rows.end();) {
    const auto& [key, row] = *next++;
    const bool is_due = row.end && *row.end <= step.after.stamp();
    if (!is_due && !ended.contains(row.session)) continue;
    if (!is_due && open_sessions_.contains(row.session) && !step.after.shards().has_ended(row.session)) {
      return "the key " + key_text({view_of(key, row, step.after.stamp())}) +
             " is erased although its session is open in its own group";
    }
    effect.changes.push_back(key_change(lock::scoped(key), "expired", row.revision));
    set(group, std::string(key), std::nullopt, effect);
  }
  return std::nullopt;
}

std::optional<std::string> KeyModel::execute(const Step& step, const lock::Sequenced& request,
                                             const std::vector<lock::Change>& actual, Effect& effect) {
  const auto& reply = reply_to_command(step.applied);
  const auto* refused = base::get_if<lock::Refused>(&reply);
  const bool is_executed = refused ? is_predictable(refused->code)
                                   : base::holds_alternative<lock::Committed>(reply) ||
                                         base::holds_alternative<lock::Conflict>(reply);
  if (!is_executed) return std::nullopt;
  const auto& transaction = base::get<lock::Transaction>(request.operation);
  const auto [execution, is_new] = past_.executions.try_emplace(
      {request.sequence, request.session}, KeyPast::Execution{step.now, transaction, reply});
  if (!is_new && execution->second.reply != reply)
    return "returns " + key_text(reply) + " when it is repeated; it returned " +
           key_text(execution->second.reply);
  if (!is_new || step.is_retry) return std::nullopt;

  const auto group = step.after.group();
  if (!refused && !owns_keys_of(step.after, transaction))
    return "runs in a group that does not own all of its keys";
  const auto& rows = groups_[group];
  auto prediction = predict(rows, transaction, context_of(step, request));
  const auto transients = std::min(prediction.transient.size(), actual.size());
  const auto* committed = base::get_if<lock::Committed>(&reply);
  if (auto* expected = base::get_if<lock::Committed>(&prediction.reply); expected && committed)
    expected->skipped = committed->skipped;
  const auto error = assign_revisions(
      {actual.begin() + static_cast<std::ptrdiff_t>(transients), actual.end()}, step.after, prediction);
  if (!is_same_outcome(reply, prediction.reply))
    return "returns " + key_text(reply) + "; expected " + key_text(prediction.reply);
  if (error) return error;
  const auto who = step.after.sessions().at(request.session).who.view();
  const auto events = [&](const std::string& key) {
    return events_of(*std::ranges::find(transaction.writes, key, lock::key_of));
  };
  for (std::size_t i = 0; i < prediction.transient.size(); ++i) {
    const auto& key = prediction.transient[i];
    if (i < transients) highest_[key] = actual[i].revision;
    effect.changes.push_back(key_change(lock::scoped(key), "erased", highest_[key], who, {}, events(key)));
    set(group, key, std::nullopt, effect);
  }
  for (auto& [key, row] : prediction.writes) {
    effect.changes.push_back(
        row ? key_change(lock::scoped(key), "written", row->revision, who, row->value.view(), events(key))
            : key_change(lock::scoped(key), "erased", rows.at(key).revision, who, {}, events(key)));
    set(group, key, std::move(row), effect);
  }
  return std::nullopt;
}

bool KeyModel::owns_keys_of(const lock::Machine& machine, const lock::Transaction& transaction) const {
  const auto is_owned = [&](const std::string& key) {
    return !machine.shards().other_owner(lock::scoped(key));
  };
  const auto has_none_of = [&](const KeyRows& rows) {
    return std::ranges::none_of(transaction.ranges, [&](const lock::RangeRead& read) {
      const auto first = rows.lower_bound(read.range.first);
      return first != rows.end() && is_within(read.range, first->first);
    });
  };
  const auto is_clear = [&](const auto& group) {
    return group.first == machine.group() || has_none_of(group.second);
  };
  return std::ranges::all_of(transaction.writes, is_owned, lock::key_of) &&
         std::ranges::all_of(transaction.keys, is_owned, &lock::KeyRead::key) &&
         std::ranges::all_of(transaction.values, is_owned, &lock::KeyIs::key) && has_none_of(in_transit_) &&
         std::ranges::all_of(groups_, is_clear);
}

// A transaction changes neither sessions nor status records, so the state after it shows them as it found
// them.
KeyContext KeyModel::context_of(const Step& step, const lock::Sequenced& request) const {
  const auto& machine = step.after;
  const auto& rows = groups_.at(machine.group());
  std::uint64_t bytes = machine.state().records.bytes();
  for (const auto& [key, row] : rows) bytes += key.size() + row.value.size();
  std::uint64_t count = machine.records().size() + rows.size();
  for (const auto& [key, state] : machine.keys()) {
    if (!machine.shards().has_transfers()) break;
    count += is_copy(machine, key) ? 1 : 0;
    bytes += is_copy(machine, key) ? key.size() + state.value.size() : 0;
  }
  const auto free_of = [](std::uint64_t limit, std::uint64_t used) {
    return static_cast<std::int64_t>(std::min<std::uint64_t>(limit, std::uint64_t{1} << 62)) -
           static_cast<std::int64_t>(used);
  };
  const auto may_bind = [&machine, &request](lock::SessionId id) {
    const auto session = machine.sessions().find(id);
    if (session == machine.sessions().end()) return false;
    const auto owner = session->second.by.view();
    return owner.empty() || owner == machine.sessions().at(request.session).by.view();
  };
  // The servers may have forgotten what was erased, and then report a conflict to be safe.
  const auto was_written_after = [this, &step](const std::string& key, lock::Revision revision) {
    const auto highest = highest_.find(key);
    const auto* conflict = base::get_if<lock::Conflict>(&reply_to_command(step.applied));
    return (highest != highest_.end() && highest->second > revision) ||
           (conflict && *conflict == lock::Conflict{key, {}});
  };
  return {machine.group(),
          machine.stamp(),
          free_of(machine.limits().records, count),
          free_of(machine.limits().record_bytes, bytes),
          may_bind,
          was_written_after};
}

// Status records share the counter of revisions, so the model takes each revision from the event. It must be
// higher than all that the key, and any key in the group, has had.
std::optional<std::string> KeyModel::assign_revisions(const std::vector<lock::Change>& actual,
                                                      const lock::Machine& machine,
                                                      KeyPrediction& prediction) {
  auto last = highest_in_group_[machine.group()];
  std::optional<std::string> error;
  for (std::size_t i = 0; i < std::min(prediction.writes.size(), actual.size()); ++i) {
    auto& [key, row] = prediction.writes[i];
    if (!row) continue;
    last = std::max(last, highest_[key]);
    if (actual[i].revision <= last && !error)
      error = "causes " + key_text({actual[i]}) + " after revision " + std::to_string(last.value);
    auto& committed = base::get<lock::Committed>(prediction.reply);
    if (committed.revision && actual[i].revision.value != committed.revision.value + committed.skipped + 1)
      error = "causes " + key_text({actual[i]}) + ", which its reply does not imply";
    last = row->revision = actual[i].revision;
    if (row->writes == 1) row->created = last;
    committed.revision = last;
  }
  return error;
}

void KeyModel::set(base::GroupId group, const std::string& key, std::optional<KeyRow> row, Effect& effect) {
  if (row) {
    groups_[group][key] = *row;
    highest_[key] = row->revision;
    highest_in_group_[group] = std::max(highest_in_group_[group], row->revision);
  } else {
    groups_[group].erase(key);
  }
  effect.writes.emplace_back(key, std::move(row));
}

void KeyModel::record(KeyPast::Time now, base::GroupId group, KeyPast::Entry entry, Writes writes) {
  entry.version = past_.reached.size();
  past_.reached.push_back(now);
  for (auto& [key, row] : writes) past_.rows[key].emplace_back(entry.version, std::move(row));
  past_.logs[group].entries.push_back(std::move(entry));
}

std::optional<std::string> KeyModel::compare(const lock::Machine& machine, const std::string& key) const {
  const auto& rows = groups_.at(machine.group());
  const auto found = machine.keys({{key, key + '\0'}}, machine.stamp()).keys;
  std::vector<lock::KeyView> expected;
  if (const auto row = rows.find(key); row != rows.end())
    expected.push_back(view_of(key, row->second, machine.stamp()));
  if (found == expected) return std::nullopt;
  return "the state has " + key_text(found) + "; expected " + key_text(expected);
}

std::optional<std::string> KeyModel::compare_all(const lock::Machine& machine) const {
  const auto& rows = groups_.at(machine.group());
  for (const auto& [key, row] : rows) {
    if (auto error = compare(machine, key)) return error;
  }
  for (const auto& [key, state] : machine.keys()) {
    if (!rows.contains(key) && !is_copy(machine, key)) return compare(machine, key);
  }
  return std::nullopt;
}

}  // namespace check

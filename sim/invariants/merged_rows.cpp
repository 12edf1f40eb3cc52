#include "sim/invariants/merged_rows.hpp"

#include <algorithm>
#include <set>

#include "core/state/types/group_message.hpp"
#include "sim/invariants/row_image.hpp"

namespace check {
namespace {

std::string text_of_key(const std::string& name) {
  return name;
}
template <class Kind>
std::string text_of_key(base::Id<Kind> id) {
  return std::to_string(id.value);
}

// Returns a name whose owner has the row.
std::string first_name_of(lock::Token, const lock::Hold& hold) {
  return hold.locks.front().name;
}
std::string first_name_of(lock::Token, const lock::Block& block) {
  return block.names.front();
}
std::string first_name_of(const std::string& name, const auto&) {
  return name;
}

// A merge may take the names of one hold from different states. It then keeps a part of the hold.
bool is_adapted(const lock::Hold& merged, const lock::Hold& source) {
  return merged.locks.size() < source.locks.size();
}
bool is_adapted(const lock::Block& merged, const lock::Block& source) {
  return merged.names.size() < source.names.size();
}
bool is_adapted(const auto&, const auto&) {
  return false;
}

class MergeSources {
 public:
  MergeSources(const std::vector<lock::Machine>& states, const lock::Machine& merged, Merge merge)
      : states_(states), merged_(merged), merge_(merge) {
    for (const auto& state : states) {
      if (state.placement() == nullptr) continue;
      for (const auto& [to, outbox] : state.placement()->outboxes) {
        for (const auto& message : outbox.waiting) {
          const auto* exported = base::get_if<lock::RangeExported>(&message->what);
          if (exported != nullptr && std::ranges::count(exports_, exported) == 0)
            exports_.push_back(exported);
        }
      }
    }
  }

  // `table` and `exported` select the same table of a machine and of a message.
  void find_changed(const char* kind, auto table, auto exported) {
    for (const auto& [key, row] : (merged_.*table)()) {
      const auto is_source = [&, &id = key, &copy = row](const auto& rows, lock::LogTime now, const auto&) {
        const auto source = rows.find(id);
        return source != rows.end() && is_copy(copy, source->second, now);
      };
      if (!any_source(table, exported, is_source)) fail(kind + (" " + text_of_key(key)) + " has changed");
    }
  }

  void find_missing(const char* kind, auto table, auto exported) {
    std::set<std::string> excused;
    for (const auto& state : states_) {
      for (const auto& [key, row] : (state.*table)()) {
        if ((merged_.*table)().contains(key) || !excused.insert(text_of_key(key)).second) continue;
        const auto lacks_it = [&id = key, name = first_name_of(key, row)](const auto& rows, lock::LogTime,
                                                                          const auto& owns) {
          return owns(name) && !rows.contains(id);
        };
        if (!any_source(table, exported, lacks_it)) fail(kind + (" " + text_of_key(key)) + " is missing");
      }
    }
  }

  void find_changed_waiters() {
    for (const auto& [id, session] : merged_.sessions()) {
      for (const auto& waiter : session.waiting) {
        const auto is_source = [&, &of = id](const auto& sessions, lock::LogTime now, const auto&) {
          const auto source = sessions.find(of);
          return source != sessions.end() && source->second.waiting.contains(waiter.first) &&
                 is_copy(waiter.second, source->second.waiting.at(waiter.first), now);
        };
        if (!any_source(&lock::Machine::sessions, &lock::ExportedState::sessions, is_source))
          fail("a waiter of session " + text_of_key(id) + " has changed");
      }
    }
  }

  const std::optional<std::string>& error() const { return error_; }

 private:
  // `test` gets a table, its time, and a function that returns whether its source owns a name.
  bool any_source(auto table, auto exported, const auto& test) const {
    const auto in_state = [&](const lock::Machine& state) {
      const auto owns = [&](const std::string& name) { return !state.shards().other_owner(name); };
      return test((state.*table)(), state.stamp(), owns);
    };
    const auto in_message = [&](const lock::RangeExported* message) {
      const auto owns = [&](const std::string& name) {
        return std::ranges::any_of(message->names,
                                   [&](const auto& range) { return lock::contains(range, name); });
      };
      return test(message->part.*exported, message->part.stamp, owns);
    };
    return std::ranges::any_of(states_, in_state) || std::ranges::any_of(exports_, in_message);
  }

  bool is_copy(const auto& row, const auto& source, lock::LogTime now) const {
    if (is_adapted(row, source)) return true;
    const auto level = merged_.level();
    const auto image = image_of(row, {level, merged_.stamp()});
    return image.is_copy_of(image_of(source, {level, now, merge_ != Merge::recovery}));
  }

  void fail(const std::string& what) {
    if (!error_) error_ = what;
  }

  const std::vector<lock::Machine>& states_;
  const lock::Machine& merged_;
  Merge merge_;
  std::vector<const lock::RangeExported*> exports_;
  std::optional<std::string> error_;
};

}  // namespace

std::optional<std::string> find_changed_row(const std::vector<lock::Machine>& states,
                                            const lock::Machine& merged, Merge merge) {
  using lock::ExportedState;
  using lock::Machine;
  MergeSources sources(states, merged, merge);
  const auto compare = [&](const char* kind, auto table, auto exported) {
    sources.find_changed(kind, table, exported);
    sources.find_missing(kind, table, exported);
  };
  compare("the hold with token", &Machine::holds, &ExportedState::holds);
  compare("the block with token", &Machine::blocks, &ExportedState::blocks);
  compare("the job", &Machine::jobs, &ExportedState::jobs);
  compare("the member", &Machine::pool_members, &ExportedState::members);
  // find_lost_row() looks for missing records and keys.
  sources.find_changed("the record of", &Machine::records, &ExportedState::records);
  const lock::KeyStore::Rows& (Machine::*keys)() const = &Machine::keys;
  sources.find_changed("the key", keys, &ExportedState::keys);
  sources.find_changed("session", &Machine::sessions, &ExportedState::sessions);
  sources.find_changed_waiters();
  return sources.error();
}

}  // namespace check

#include "core/host/replicas/deadlocks.hpp"

#include <algorithm>
#include <array>
#include <map>
#include <tuple>

#include "core/api/modes.hpp"
#include "core/state/types/hasher.hpp"

namespace host {
namespace {

using lock::SessionId;
using Wait = wire::Waits::Wait;

// In the graph, an owner is a session that has started all requests of that owner. Every group derives the
// same id. A collision can only bring unrelated names into one group, whose own search is exact.
SessionId node_of_owner(const base::Bytes& account, const base::Bytes& owner) {
  constexpr std::uint64_t kFirstId = std::uint64_t{1} << 51;
  lock::Hasher hasher(base::kLevelSixth);
  hasher(account, owner);
  return SessionId(kFirstId + hasher.value() % kFirstId);
}

// Collects the edges of one wait queue. Of the earlier waiters, only those at the front count: a later one
// gets there unless these are stuck.
class QueueEdges {
 public:
  QueueEdges(const lock::Machine& machine, wire::Waits& found, std::size_t waits_max)
      : machine_(machine), found_(found), waits_max_(waits_max) {}

  void add(const std::string& name, const lock::LockState& lock, const lock::WaitQueue::Waiter& waiter) {
    const auto& request = machine_.state().sessions.request_of(waiter);
    const auto spare =
        request.any() == 0 ? 0 : static_cast<std::uint32_t>(request.locks.size()) - request.any();
    const auto* counted = base::get_if<lock::Counted>(&waiter.mode);
    const auto add_edge = [&](SessionId on, bool takes_permit) {
      if (found_.waits.size() >= waits_max_) return;
      found_.waits.push_back(
          {waiter.owner, on, name, waiter.sequence, takes_permit ? counted->limit : 0, spare});
      note_party(on);
    };
    note_party(waiter.owner);
    if (is_owner(request.terms.owner)) {
      auto& ancestors = found_.parties[waiter.owner].ancestors;
      const auto owner = node_of_owner(machine_.state().sessions.at(waiter.session).by, request.terms.owner);
      if (std::ranges::count(ancestors, owner) == 0) ancestors.push_back(owner);
    }
    for (const auto& holding : lock.holders) {
      const bool conflicts = !lock::go_together(holding.mode, waiter.mode);
      if ((!conflicts && counted == nullptr) || found_.waits.size() >= waits_max_) break;
      const auto& hold = machine_.holds().at(holding.token);
      if (hold.is_detached()) found_.owners.emplace(holding.token, hold.entries.front().session);
      // A hold takes one permit, however many entries it has.
      for (std::size_t i = 0; i < (conflicts ? hold.entries.size() : 1); ++i) {
        const lock::HoldEntry& entry = hold.entries[i];
        add_edge(entry.session, !conflicts);
        if (is_owner(entry.terms.owner)) add_edge(node_of_owner(hold.by, entry.terms.owner), !conflicts);
      }
    }
    for (const auto* first : first_of_mode_) {
      if (first != nullptr && !lock::go_together(first->mode, waiter.mode)) add_edge(first->owner, false);
    }
    if (counted == nullptr) return;
    for (const auto* earlier : counted_) add_edge(earlier->owner, true);
  }

  // Adds the owners of the waiters that later ones wait for.
  void list_front(std::set<SessionId>& owners) const {
    for (const auto* first : first_of_mode_) {
      if (first != nullptr) owners.insert(first->owner);
    }
    for (const auto* waiter : counted_) owners.insert(waiter->owner);
  }

  // Call it for every waiter in order, after add().
  void pass(const lock::LockState& lock, const lock::WaitQueue::Waiter& waiter) {
    auto& first = first_of_mode_.at(waiter.mode.index());
    if (first == nullptr) first = &waiter;
    const auto* counted = base::get_if<lock::Counted>(&waiter.mode);
    if (counted != nullptr && lock.holders.size() + counted_.size() < counted->limit)
      counted_.push_back(&waiter);
  }

 private:
  bool is_owner(const base::Bytes& owner) const {
    return owner.size() != 0 && machine_.state().head.rules().finds_deadlocks_of_owners;
  }

  void note_party(SessionId id) {
    const auto* session = machine_.state().sessions.find(id);
    if (session != nullptr && (!session->ancestors.empty() || !session->shown.empty()))
      found_.parties.try_emplace(id, wire::Waits::Party{session->ancestors, session->shown});
  }

  const lock::Machine& machine_;
  wire::Waits& found_;
  std::size_t waits_max_;
  std::array<const lock::WaitQueue::Waiter*, 3> first_of_mode_ = {};
  std::vector<const lock::WaitQueue::Waiter*> counted_;  // These have permits reserved.
};

// A node is stuck if at least `needed` of the nodes on which it depends are. The nodes are sessions, their
// requests, and the names of each request.
class StuckGraph {
 public:
  explicit StuckGraph(const wire::Waits& all) {
    for (const Wait& wait : all.waits) {
      const auto request = node({wait.from, wait.request, {}, Kind::request}, wait.spare + 1);
      const auto name = node({wait.from, wait.request, wait.name, Kind::name}, 1);
      const auto blockers =
          wait.permits == 0 ? name : node({wait.from, wait.request, wait.name, Kind::permits}, wait.permits);
      link(session(wait.from), request);
      link(request, name);
      if (blockers != name) link(name, blockers);
      // One session may hold several permits, so this edge may repeat.
      const auto on = session(wait.on);
      nodes_[blockers].depends_on.push_back(on);
    }
    // A command ends only after the commands that it has started.
    for (const auto& [id, party] : all.parties) {
      for (const SessionId ancestor : party.ancestors) link(session(ancestor), session(id));
      for (const lock::Token token : party.shown) {
        if (const auto owner = all.owners.find(token); owner != all.owners.end())
          link(session(owner->second), session(id));
      }
    }
    for (std::size_t i = 0; i < nodes_.size(); ++i) {
      for (const auto on : nodes_[i].depends_on) nodes_[on].dependents.push_back(i);
    }
  }

  // Removes the nodes that can continue, and then those that only wait behind a deadlock.
  std::vector<std::vector<std::string>> deadlocks() {
    prune(&Node::depends_on, &Node::dependents, [](const Node& node) { return node.needed; });
    prune(&Node::dependents, &Node::depends_on, [](const Node&) { return std::size_t{1}; });
    std::vector<std::vector<std::string>> all;
    for (std::size_t i = 0; i < nodes_.size(); ++i) {
      if (auto names = take_component(i); names.size() > 1) all.emplace_back(names.begin(), names.end());
    }
    return all;
  }

 private:
  enum class Kind : std::uint8_t { session, request, name, permits };
  using Key = std::tuple<SessionId, lock::Sequence, std::string_view, Kind>;
  using Edges = std::vector<std::size_t>;
  struct Node {
    std::string_view name;
    std::size_t needed = 1;
    Edges depends_on = {}, dependents = {};
    bool is_removed = false;
  };

  std::size_t node(const Key& key, std::size_t needed) {
    const auto [at, is_new] = index_.try_emplace(key, nodes_.size());
    if (is_new) nodes_.push_back({std::get<std::string_view>(key), needed});
    return at->second;
  }
  std::size_t session(SessionId id) { return node({id, {}, {}, Kind::session}, 1); }
  void link(std::size_t from, std::size_t on) {
    if (links_.emplace(from, on).second) nodes_[from].depends_on.push_back(on);
  }

  // Repeatedly removes the nodes that have fewer `counted` edges to remaining nodes than they need.
  void prune(Edges Node::*counted, Edges Node::*inverse, auto needed_by) {
    std::vector<std::size_t> left(nodes_.size()), removed;
    for (std::size_t i = 0; i < nodes_.size(); ++i) {
      for (const auto other : nodes_[i].*counted) left[i] += nodes_[other].is_removed ? 0 : 1;
    }
    const auto remove_if_short = [&](std::size_t i) {
      if (left[i] < needed_by(nodes_[i]) && !std::exchange(nodes_[i].is_removed, true)) removed.push_back(i);
    };
    for (std::size_t i = 0; i < nodes_.size(); ++i) remove_if_short(i);
    for (std::size_t next = 0; next < removed.size(); ++next) {
      for (const auto other : nodes_[removed[next]].*inverse) {
        --left[other];
        remove_if_short(other);
      }
    }
  }

  // Removes the nodes that are connected with this one, and returns their names.
  std::set<std::string_view> take_component(std::size_t first) {
    std::set<std::string_view> names;
    for (std::vector open{first}; !open.empty();) {
      Node& node = nodes_[open.back()];
      open.pop_back();
      if (std::exchange(node.is_removed, true)) continue;
      if (!node.name.empty()) names.insert(node.name);
      open.insert(open.end(), node.depends_on.begin(), node.depends_on.end());
      open.insert(open.end(), node.dependents.begin(), node.dependents.end());
    }
    return names;
  }

  std::map<Key, std::size_t> index_;
  std::set<std::pair<std::size_t, std::size_t>> links_;
  std::vector<Node> nodes_;
};

// Returns false if the session certainly holds nothing in any group, and no holder waits for it as a
// relative.
bool may_be_waited_for(const lock::State& state, SessionId id) {
  const auto& session = state.sessions.at(id);
  return !session.entries.empty() || !session.ancestors.empty() || !session.shown.empty() ||
         session.owner != id || !session.registrations.empty() || state.shards.is_remote(id) ||
         state.sessions.has_family(id) || std::ranges::any_of(session.waiting, [](const auto& one) {
           return one.second.terms.owner.size() != 0;
         });
}

}  // namespace

// A report is limited, so it omits the waiters that cannot be part of a cycle, and has the queues with the
// most edges last.
wire::Waits waits_in(const lock::Machine& machine, Waiters& before, std::size_t waits_max) {
  Waiters now;
  wire::Waits found;
  std::set<SessionId> at_front;
  std::vector<std::tuple<std::size_t, const std::string*, const lock::LockState*>> queues;
  for (const auto& [name, lock] : machine.locks()) {
    if (lock.queue.empty()) continue;
    QueueEdges edges(machine, found, waits_max);
    for (const auto& waiter : lock.queue) edges.pass(lock, waiter);
    edges.list_front(at_front);
    queues.emplace_back(lock.queue.size() * (lock.holders.size() + 1), &name.str(), &lock);
  }
  std::ranges::stable_sort(queues, {}, [](const auto& queue) { return std::get<0>(queue); });
  for (const auto& [cost, name, state] : queues) {
    const lock::LockState& lock = *state;
    QueueEdges edges(machine, found, waits_max);
    for (const auto& waiter : lock.queue) {
      now.emplace(waiter.session, waiter.sequence);
      if (before.contains({waiter.session, waiter.sequence}) && found.waits.size() < waits_max &&
          (at_front.contains(waiter.owner) || may_be_waited_for(machine.state(), waiter.session)))
        edges.add(*name, lock, waiter);
      edges.pass(lock, waiter);
    }
  }
  before = std::move(now);
  return found;
}

wire::Waits merge_waits(const std::vector<const wire::Waits*>& parts, std::size_t waits_max) {
  wire::Waits all;
  std::set<SessionId> sessions;
  auto unfinished = parts;
  for (std::size_t turn = 0; !unfinished.empty() && all.waits.size() < waits_max; ++turn) {
    std::erase_if(unfinished, [&](const auto* part) { return part->waits.size() <= turn; });
    for (const auto* part : unfinished) {
      const auto& wait = all.waits.emplace_back(part->waits[turn]);
      sessions.insert({wait.from, wait.on});
    }
  }
  for (const auto* part : parts) {
    for (const auto& party : part->parties) {
      if (sessions.contains(party.first)) all.parties.insert(party);
    }
    for (const auto& owner : part->owners) {
      if (sessions.contains(owner.second)) all.owners.insert(owner);
    }
  }
  return all;
}

std::vector<std::vector<std::string>> find_deadlocks(const wire::Waits& all) {
  return StuckGraph(all).deadlocks();
}

}  // namespace host

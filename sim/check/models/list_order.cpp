#include "sim/check/models/list_order.hpp"

#include <algorithm>
#include <map>
#include <optional>

#include "sim/check/history/drawing.hpp"
#include "sim/check/util/cycles.hpp"
#include "sim/check/util/text_table.hpp"

namespace check {

namespace {

struct ListAppend {
  std::uint32_t txn;
  bool
      follows_own;  // The transaction has appended to the list before, directly before this in List::appends.
  std::optional<std::size_t> position = {};  // in the longest read
};
struct ListRead {
  std::uint32_t txn;
  std::span<const Text> seen;
  // The range of the transaction's earlier appends in List::appends.
  std::uint32_t own_from;
  std::uint32_t own_to;
};
struct List {
  std::string_view key;
  TextTable elements = {};
  std::vector<ListAppend> appends = {};  // of each element
  std::vector<ListRead> reads = {};
  std::vector<std::uint32_t> writers = {};  // of the elements in the longest read
  std::uint32_t longest = 0;                // the transaction with that read
};

// Why one transaction precedes another.
enum Cause : std::uint32_t { kRealTime, kSeen, kNotSeen, kAppendOrder, kCauses };

class ListOrder {
 public:
  explicit ListOrder(std::span<const Item> items)
      : items_(items), has_happened_(items.size()), graph_(items.size()) {}

  Found check() {
    for (std::uint32_t txn = 0; txn < items_.size(); ++txn) {
      if (auto repeated = collect(txn)) return *std::move(repeated);
    }
    for (auto& list : lists_) {
      if (auto wrong = learn_order(list)) return *std::move(wrong);
      for (const auto& read : list.reads) {
        if (auto wrong = check_own_appends(list, read)) return *std::move(wrong);
      }
    }
    for (std::uint32_t list = 0; list < lists_.size(); ++list) add_edges(list);
    add_real_time();
    const auto cycle = short_cycle(graph_, static_cast<std::uint32_t>(items_.size()));
    return cycle.empty() ? Found(Ordered{}) : describe_cycle(cycle);
  }

 private:
  const Operation& operation(std::uint32_t txn) const { return *items_[txn].operation; }
  std::string name(std::uint32_t txn) const {
    return "client " + std::to_string(operation(txn).client) + "'s txn at " +
           moment_text(operation(txn).start);
  }
  Unorderable wrong_read(const List& list, std::uint32_t txn, const std::string& what) const {
    return {txn, {txn}, name(txn) + " reads key " + std::string(list.key) + " " + what};
  }
  static Unorderable with(Unorderable found, std::uint32_t txn) {
    if (std::ranges::count(found.core, txn) == 0) found.core.push_back(txn);
    return found;
  }

  std::optional<GaveUp> collect(std::uint32_t txn) {
    const auto* seen = outcome<ListsSeen>(operation(txn));
    has_happened_[txn] = seen != nullptr;
    std::size_t reads = 0;
    std::map<std::uint32_t, std::uint32_t> own_from;
    for (const auto& [key, appended] : get<ListTxn>(operation(txn).op).steps) {
      const auto [number, is_new] = keys_.add(key);
      if (is_new) lists_.push_back({key});
      List& list = lists_[number];
      const auto next = list.elements.size();
      const auto first = own_from.try_emplace(number, next).first->second;
      if (!appended) {
        if (seen) list.reads.push_back({txn, seen->lists[reads++].all, first, next});
      } else if (list.elements.add(*appended).second) {
        list.appends.push_back({txn, first < next});
      } else {
        return GaveUp{std::string(*appended) + " is appended to key " + key +
                      " twice; the model list-append needs unique elements"};
      }
    }
    return std::nullopt;
  }

  std::optional<Unorderable> learn_order(List& list) {
    if (list.reads.empty()) return std::nullopt;
    const auto& longest =
        *std::ranges::max_element(list.reads, {}, [](const ListRead& read) { return read.seen.size(); });
    list.longest = longest.txn;
    for (const auto& element : longest.seen) {
      const auto wrong = [&](const char* why) {
        return wrong_read(list, longest.txn, "with " + element + why);
      };
      const auto number = list.elements.find(element);
      if (number == TextTable::none) return wrong(", although no append of it can have succeeded");
      auto& append = list.appends[number];
      if (append.position) return wrong(" twice");
      if (append.follows_own && !list.appends[number - 1].position)
        return with(wrong(", but not after the element that was appended before it"), append.txn);
      append.position = list.writers.size();
      list.writers.push_back(append.txn);
      has_happened_[append.txn] = true;
    }
    for (const auto& read : list.reads) {
      const auto [its, other] = std::ranges::mismatch(read.seen, longest.seen);
      if (its == read.seen.end()) continue;
      return with(
          wrong_read(list, read.txn, "with " + *its + " where " + name(longest.txn) + " has " + *other),
          longest.txn);
    }
    return std::nullopt;
  }

  // A read must end with the earlier appends of its transaction, and cannot contain the later ones.
  std::optional<Unorderable> check_own_appends(const List& list, const ListRead& read) const {
    for (auto own = read.own_from; own < read.own_to; ++own) {
      const auto& position = list.appends[own].position;
      if (!position || *position + (read.own_to - own) != read.seen.size())
        return wrong_read(list, read.txn, "without its own appends at the end");
    }
    if (read.own_to == list.appends.size()) return std::nullopt;
    const auto& next = list.appends[read.own_to];
    if (next.txn != read.txn || !next.position || *next.position >= read.seen.size()) return std::nullopt;
    return wrong_read(list, read.txn, "with an element that it appends later");
  }

  void add_edge(std::uint32_t from, std::uint32_t to, Cause cause, std::uint32_t list = 0) {
    if (from != to) graph_[from].push_back({from, to, list * kCauses + cause});
  }
  std::uint32_t add_node() {
    graph_.emplace_back();
    return static_cast<std::uint32_t>(graph_.size() - 1);
  }

  void add_edges(std::uint32_t number) {
    const List& list = lists_[number];
    const auto& writers = list.writers;
    // The transactions that precede all appends that no read shows.
    std::vector<std::pair<std::uint32_t, Cause>> earlier;
    for (const auto& read : list.reads) {
      const auto foreign = read.seen.size() - (read.own_to - read.own_from);
      if (foreign > 0) add_edge(writers[foreign - 1], read.txn, kSeen, number);
      if (foreign < writers.size()) add_edge(read.txn, writers[foreign], kNotSeen, number);
      if (foreign == writers.size()) earlier.emplace_back(read.txn, kNotSeen);
    }
    for (std::size_t i = 1; i < writers.size(); ++i)
      add_edge(writers[i - 1], writers[i], kAppendOrder, number);
    if (!writers.empty()) earlier.emplace_back(writers.back(), kAppendOrder);
    std::vector<std::uint32_t> unseen;  // sorted
    for (const auto& append : list.appends) {
      if (!append.position && has_happened_[append.txn]) unseen.push_back(append.txn);
    }
    // An extra node avoids an edge for each pair. A transaction that is on both sides must bypass it, and two
    // of these already form a cycle.
    const auto between = add_node();
    for (const auto txn : unseen) add_edge(between, txn, kNotSeen);
    std::vector<std::uint32_t> bypassing;
    for (const auto& [txn, cause] : earlier) {
      if (!std::ranges::binary_search(unseen, txn)) {
        add_edge(txn, between, cause, number);
      } else if (bypassing.size() < 2 && std::ranges::count(bypassing, txn) == 0) {
        bypassing.push_back(txn);
        for (const auto later : unseen) add_edge(txn, later, cause, number);
      }
    }
  }

  // A chain of extra nodes, one for each return, stands for the passing of time.
  void add_real_time() {
    std::vector<std::pair<std::int64_t, std::uint32_t>> returns;
    for (std::uint32_t txn = 0; txn < items_.size(); ++txn) {
      if (operation(txn).end) returns.emplace_back(*operation(txn).end, txn);
    }
    std::ranges::sort(returns);
    const auto first = static_cast<std::uint32_t>(graph_.size());
    for (const auto& [end, txn] : returns) {
      const auto moment = add_node();
      add_edge(txn, moment, kRealTime);
      if (moment > first) add_edge(moment - 1, moment, kRealTime);
    }
    for (std::uint32_t txn = 0; txn < items_.size(); ++txn) {
      const auto before =
          std::ranges::lower_bound(returns, std::pair(operation(txn).start, 0u)) - returns.begin();
      if (before > 0) add_edge(first + static_cast<std::uint32_t>(before - 1), txn, kRealTime);
    }
  }

  Unorderable describe_cycle(std::vector<Edge> cycle) const {
    std::erase_if(cycle, [&](const Edge& edge) { return edge.from >= items_.size(); });
    Unorderable found{cycle.front().from, {}, "no serial order exists"};
    for (const auto& edge : cycle) found.core.push_back(edge.from);
    for (std::size_t i = 0; i < cycle.size(); ++i) {
      const auto cause = cycle[i].label % kCauses;
      const List& list = lists_[cycle[i].label / kCauses];
      const auto from = name(cycle[i].from), to = name(cycle[(i + 1) % cycle.size()].from);
      const auto key = " key " + std::string(list.key);
      found.reason += (i == 0 ? ": " : "; ") + from;
      if (cause == kRealTime) found.reason += " returned before " + to + " was called";
      if (cause == kSeen) found.reason += " appended to" + key + " what " + to + " read";
      if (cause == kNotSeen) found.reason += " read" + key + " without the append of " + to;
      if (cause != kAppendOrder) continue;
      found.reason += " appended to" + key + " before " + to + " did";
      found = with(std::move(found), list.longest);
    }
    return found;
  }

  std::span<const Item> items_;
  TextTable keys_;
  std::vector<List> lists_;
  // A transaction with an unknown outcome counts only if a read shows one of its appends.
  std::vector<bool> has_happened_;
  Graph graph_;  // The first nodes are the transactions.
};

}  // namespace

bool fits_lists(const Operation& operation) {
  const auto* txn = get_if<ListTxn>(&operation.op);
  return txn && (!operation.ret || is_outcome(*txn, *operation.ret));
}

Found order_lists(std::span<const Item> items) {
  return ListOrder(items).check();
}

}  // namespace check

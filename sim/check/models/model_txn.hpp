// The model of transactions on a key-value store.
//
// The state of a key is its value and the time from which that value may expire. An expiry is not an
// operation: it happens directly before a transaction that needs it.
#pragma once

#include <array>
#include <deque>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "sim/check/history/timeline.hpp"
#include "sim/check/util/text_table.hpp"
#include "sim/check/util/timestamps.hpp"
#include "sim/check/util/value_tree.hpp"

namespace check {

class TxnModel {
 public:
  using State = std::array<std::uint64_t, 1>;  // the root of the tree of all cells

  // Every key begins with `initial`. Unless that is nil, all items must satisfy fits_registers().
  TxnModel(std::span<const Item> items, Value initial);

  State initial() const { return {ValueTree::kEmpty}; }
  void step(const State& state, std::uint32_t item, std::int64_t now, std::vector<State>& out) const;
  // Returns whether the item reads a value that was overwritten and is never written again, or should already
  // have written.
  bool rules_out(const State& before, const State& after, std::uint32_t item) const;
  std::span<const Traits> traits() const { return traits_; }
  // Exceeds every budget once a transaction has had too many possible results.
  std::uint64_t bytes() const { return has_overflowed_ ? std::uint64_t{1} << 62 : tree_.bytes(); }

  static bool fits(const Operation& operation);
  // Returns whether the transaction only reads and writes values, without expiry.
  static bool fits_registers(const Operation& operation);

 private:
  enum class Act : std::uint8_t { read, differ, write, add };
  // `value` is first the number of the string, and later the number of that string as a value of the key.
  struct Step {
    Act act;
    std::uint32_t key;
    std::uint32_t value;
    std::int64_t by = 0;       // the increment of an addition, whose `value` is the sum
    std::uint32_t expiry = 0;  // of a write: an index into expiries_
    bool keeps_expiry = false;
    auto operator<=>(const Step&) const = default;
  };
  struct Cell {
    std::uint32_t value = 0;
    std::uint32_t expiry = 0;
    bool operator==(const Cell&) const = default;
  };
  static constexpr std::uint32_t kNil = 0;
  static constexpr std::uint32_t kUnread = 1;  // any value that is written but never read
  static constexpr std::uint32_t kAny = ~std::uint32_t{0};

  struct Content {
    std::uint32_t text = kAny;
    std::uint32_t writes = 0;
    // The earliest return and the latest call of the transactions that certainly read this value.
    std::int64_t first_read = kNever;
    std::int64_t last_read = kEver;
  };
  struct Key {
    Content nil = {kAny, 1};
    bool is_nil_read = false;
    bool is_denied = false;   // a comparison on the key has failed
    bool is_counted = false;  // a transaction adds to the key
    // The writers, sorted by call: the time of the call, and the earliest deadline of this or a later writer.
    std::vector<std::pair<std::int64_t, std::int64_t>> writers = {};
  };

  void add_steps(const Item& item);
  Step& add_step(Act act, std::string_view key, const Value* value);
  std::span<Step> steps_of(std::size_t item);
  std::span<const Step> steps_of(std::size_t item) const;
  void learn_reads(const Item& item, std::span<Step> steps);
  void learn_writes(std::span<Step> steps);
  void learn_writers(std::span<const Item> items);
  void compute_traits(std::span<const Item> items);
  bool may_matter(const Step& step) const;

  std::uint32_t number(std::uint32_t key, std::uint32_t text) const;
  Content& content(std::uint32_t key, std::uint32_t value) const;
  std::int64_t written_until(std::uint32_t item, const Step& write) const;
  bool is_read_after(std::uint32_t key, std::uint32_t value, std::int64_t time) const;
  bool is_lost(std::uint32_t key, std::uint32_t value, std::int64_t now) const;
  std::uint32_t sum(std::uint32_t key, std::uint32_t value, std::int64_t by) const;
  Cell cell(ValueTree::Root root, std::uint32_t key) const;
  std::optional<Cell> run(std::span<const Step> steps, Cell state) const;
  // Returns the number of results that the steps of one key may have, and stores them.
  std::size_t results_of(std::span<const Step> steps, Cell before, std::int64_t now,
                         std::array<Cell, 2>& results) const;

  Value initial_;
  std::vector<Step> steps_;        // the steps of all items, concatenated; those of one are sorted by key
  std::vector<std::size_t> ends_;  // the end of each item's steps
  std::vector<std::int64_t> returns_;
  std::vector<std::int64_t> expiries_ = {kNever};
  std::vector<Traits> traits_;
  TextTable key_names_;
  // The search discovers sums and numbers them. The numbers have no other meaning.
  mutable std::vector<Key> keys_;
  mutable TextTable texts_;
  mutable std::deque<std::string> sums_;
  mutable std::map<std::pair<std::uint32_t, std::uint32_t>, std::uint32_t> numbers_;  // by key and text
  mutable std::vector<Content> contents_{2};  // indexed by these numbers
  mutable ValueTree tree_{1};
  mutable bool has_overflowed_ = false;
};

}  // namespace check

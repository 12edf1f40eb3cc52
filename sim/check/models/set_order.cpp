#include "sim/check/models/set_order.hpp"

#include <algorithm>
#include <optional>

#include "sim/check/history/drawing.hpp"
#include "sim/check/util/text_table.hpp"
#include "sim/check/util/timestamps.hpp"

namespace check {

namespace {

class SetOrder {
 public:
  explicit SetOrder(std::span<const Item> items) : items_(items) {
    for (std::uint32_t i = 0; i < items.size(); ++i) {
      if (outcome<Elements>(operation(i))) reads_.push_back(i);
      const auto* add = get_if<Add>(&operation(i).op);
      if (!add) continue;
      const auto [number, is_new] = names_.add(add->value);
      if (is_new) elements_.push_back({i, i});
      auto& element = elements_[number];
      if (start(i) < start(element.first_called)) element.first_called = i;
      if (end(i) < end(element.first_returned)) element.first_returned = i;
    }
    std::ranges::stable_sort(reads_, {}, [&](std::uint32_t i) { return seen_by(i).size(); });
  }

  Found check() {
    for (std::size_t rank = 0; rank < reads_.size(); ++rank) {
      if (auto wrong = place_read(rank)) return *std::move(wrong);
    }
    for (std::uint32_t element = 0; element < elements_.size(); ++element) {
      if (auto wrong = elements_[element].last_rank ? std::nullopt : place_add(element))
        return *std::move(wrong);
    }
    return Ordered{};
  }

 private:
  struct Element {
    // The additions of the element. It entered the set between the first call and the first return.
    std::uint32_t first_called;
    std::uint32_t first_returned;
    std::optional<std::size_t> last_rank = {};  // of the reads that contain it
  };

  const Operation& operation(std::uint32_t i) const { return *items_[i].operation; }
  std::int64_t start(std::uint32_t i) const { return operation(i).start; }
  std::int64_t end(std::uint32_t i) const { return operation(i).end.value_or(kNever); }
  const std::vector<Text>& seen_by(std::uint32_t i) const { return outcome<Elements>(operation(i))->all; }
  std::string call(std::uint32_t i) const { return describe_call(operation(i)); }

  // Places the additions of the elements that are new in the read, and then the read.
  std::optional<Unorderable> place_read(std::size_t rank) {
    const auto read = reads_[rank];
    const auto wrong = [&](const Text& name, const char* why) {
      return Unorderable{read, {read}, call(read) + ", which contains " + name + why};
    };
    std::vector<std::uint32_t> added;
    for (const auto& name : seen_by(read)) {
      const auto number = names_.find(name);
      if (number == TextTable::none) return wrong(name, ", although no addition of it can have succeeded");
      auto& element = elements_[number];
      if (element.last_rank == rank) return wrong(name, " twice");
      if (end(read) < start(element.first_called)) return wrong(name, " before its addition was called");
      if (!element.last_rank) added.push_back(number);
      element.last_rank = rank;
    }
    if (rank > 0 && seen_by(read).size() - added.size() < seen_by(reads_[rank - 1]).size())
      return diverging(rank, names_.text(added.front()));
    // The smaller reads lack the new elements.
    if (!added.empty()) lacking_ = latest_read_, lacked_ = added.front();
    for (const auto element : added) {
      if (auto late = place_add(element)) return late;
    }
    if (lacking_ && end(read) < start(*lacking_)) {
      return Unorderable{
          *lacking_, {*lacking_, read}, lacks(*lacking_, lacked_) + ", although " + call(read) + " with it"};
    }
    for (const auto element : added) {
      const auto add = elements_[element].first_called;
      if (!latest_add_ || start(add) > start(*latest_add_)) latest_add_ = add, latest_add_seen_ = read;
    }
    if (!latest_read_ || start(read) > start(*latest_read_)) latest_read_ = read;
    return std::nullopt;
  }

  // Requires that the reads so far lack the element, which places it after them and after their elements.
  std::optional<Unorderable> place_add(std::uint32_t element) const {
    const auto add = elements_[element].first_returned;
    if (latest_read_ && end(add) < start(*latest_read_))
      return Unorderable{
          *latest_read_, {*latest_read_, add}, lacks(*latest_read_, element) + ", although " + call(add)};
    if (!latest_add_ || end(add) >= start(*latest_add_)) return std::nullopt;
    return Unorderable{latest_add_seen_,
                       {latest_add_seen_, *latest_add_, add},
                       lacks(latest_add_seen_, element) + " but contains " +
                           get<Add>(operation(*latest_add_).op).value + ", which was added later"};
  }

  std::string lacks(std::uint32_t read, std::uint32_t element) const {
    return call(read) + ", which lacks " + std::string(names_.text(element));
  }

  Unorderable diverging(std::size_t rank, std::string_view added) const {
    const auto read = reads_[rank], smaller = reads_[rank - 1];
    const auto lost = std::ranges::find_if(
        seen_by(smaller), [&](const Text& name) { return elements_[names_.find(name)].last_rank != rank; });
    return {read,
            {read, smaller},
            call(read) + " with " + std::string(added) + " and without " + *lost + ", but " + call(smaller) +
                " with " + *lost + " and without " + std::string(added)};
  }

  std::span<const Item> items_;
  TextTable names_;
  std::vector<Element> elements_;
  std::vector<std::uint32_t> reads_;  // by size
  // Of the operations that have been placed, those that were called last.
  std::optional<std::uint32_t> latest_read_;
  std::optional<std::uint32_t> latest_add_;
  std::uint32_t latest_add_seen_ = 0;  // the smallest read that contains its element
  // The last called of the reads that are smaller than the current one, and an element that it lacks.
  std::optional<std::uint32_t> lacking_;
  std::uint32_t lacked_ = 0;
};

}  // namespace

bool fits_set(const Operation& operation) {
  if (holds_alternative<Read>(operation.op)) return !operation.ret || outcome<Elements>(operation);
  return holds_alternative<Add>(operation.op) && (!operation.ret || outcome<Done>(operation));
}

Found order_set(std::span<const Item> items) {
  return SetOrder(items).check();
}

}  // namespace check

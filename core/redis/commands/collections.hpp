// The collections of Redis. A pipeline or a script runs many commands on one collection, so no change and no
// lookup of a single element visits the other elements.
#pragma once

#include <cstddef>
#include <deque>
#include <initializer_list>
#include <map>
#include <set>
#include <span>
#include <string>
#include <utility>
#include <vector>

namespace redis {

struct Footprint {
  std::size_t memory = 0;
  std::size_t stored = 0;  // the bytes of the encoding
};

template <class Items>
class Collection {
 public:
  using Item = Items::value_type;

  auto begin() const { return items_.begin(); }
  auto end() const { return items_.end(); }
  std::size_t size() const { return items_.size(); }
  bool empty() const { return items_.empty(); }
  // Returns the sum over the elements.
  const Footprint& footprint() const { return footprint_; }
  bool operator==(const Collection& other) const { return items_ == other.items_; }

 protected:
  void count(const Item& item);
  void discount(const Item& item);

  Items items_;

 private:
  Footprint footprint_;
};

// The elements of a tree by their position. The index is built on its first use, and is not copied.
template <class Item>
class RankIndex {
 public:
  RankIndex() = default;
  RankIndex(const RankIndex&) {}
  RankIndex(RankIndex&&) noexcept = default;
  RankIndex& operator=(const RankIndex&) = delete;
  RankIndex& operator=(RankIndex&&) noexcept = default;
  ~RankIndex() = default;

  template <class Items>
  const std::vector<const Item*>& of(const Items& items);
  void add(const Item& item);
  void remove(const Item& item);

 private:
  // Returns false if there is no index to update.
  bool begin_change();

  std::vector<const Item*> ranked_;  // empty until it is built
  std::size_t changes_since_use_ = 0;
};

class List : public Collection<std::deque<std::string>> {
 public:
  List() = default;
  List(std::initializer_list<std::string> items);

  const std::string& operator[](std::size_t position) const { return items_[position]; }
  void insert(std::size_t position, std::string item);
  void push(std::string item, bool to_left) { insert(to_left ? 0 : size(), std::move(item)); }
  void replace(std::size_t position, std::string item);
  // Requires an element.
  std::string pop(bool from_left);
  // Removes up to `most` elements that equal `item`, and returns their number.
  std::size_t remove(const std::string& item, std::size_t most, bool from_left);
};

class Hash : public Collection<std::map<std::string, std::string>> {
 public:
  Hash() = default;
  Hash(std::initializer_list<Item> items);

  // Returns nullptr if the field is absent.
  const std::string* find(const std::string& field) const;
  // Returns true if the field is new.
  bool set(std::string field, std::string text);
  bool erase(const std::string& field);
};

class Set : public Collection<std::set<std::string>> {
 public:
  Set() = default;
  Set(std::initializer_list<std::string> members);

  bool contains(const std::string& member) const { return items_.contains(member); }
  // Returns the members in byte order. The result is valid until the next change.
  std::span<const Item* const> ranked() const;
  // Both return true if the set has changed.
  bool insert(std::string member);
  bool erase(const std::string& member);

 private:
  mutable RankIndex<Item> index_;
};

// An element is a member with its score.
class SortedSet : public Collection<std::map<std::string, double>> {
 public:
  SortedSet() = default;
  SortedSet(std::initializer_list<Item> items);

  // Returns nullptr if the member is absent.
  const double* find(const std::string& member) const;
  // Returns the elements by score, and then in byte order. The result is valid until the next change.
  std::span<const Item* const> ranked() const;
  // Returns the position in ranked() of a member that exists.
  std::size_t rank_of(const std::string& member) const;
  // A zero loses its sign, as it does when it is stored.
  void set(std::string member, double score);
  bool erase(const std::string& member);

 private:
  mutable RankIndex<Item> index_;
};

// A score is stored as the shortest text that is read as the same number.
std::string encode_score(double score);

}  // namespace redis

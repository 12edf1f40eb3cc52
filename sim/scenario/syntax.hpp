// Declares the keys of a scenario and the values that they take. The readers get the keys, ranges and names
// that they accept from these declarations, and the JSON Schema is printed from them.
#pragma once

#include <cstdint>
#include <limits>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace sim::syntax {

struct Key;

struct Range {
  std::int64_t least = 0;
  std::int64_t greatest = 0;
};

// An immutable description of a JSON value. A default-constructed type says nothing about it.
class Type {
 public:
  struct Node;

  Type();
  explicit Type(Node node);

  // Adds keywords that only the schema needs, as the members of a JSON object. null removes a keyword.
  Type with(std::string keywords) const;
  // Adds a subschema under a keyword such as "items", or for the keys that match a pattern such as "^a". A
  // list such as "oneOf" gets one more element.
  Type with(std::string keyword, Type inner) const;
  // `values` are JSON texts, separated by commas.
  Type examples(const std::string& values) const;
  // Returns this type as a reference to a definition, which the schema has only once.
  Type defined_as(const char* name, const char* title = nullptr) const;

  // These search all alternatives of the type.
  Type member(std::string_view key) const;
  Type element() const;
  std::vector<std::string> key_names() const;
  std::vector<std::string> names() const;
  std::optional<Range> range() const;

  // Returns the JSON Schema of a file with this type.
  std::string schema() const;

 private:
  std::vector<const Node*> alternatives() const;

  std::shared_ptr<const Node> node_;
  friend class SchemaWriter;
};

inline constexpr bool kRequired = true;

struct Key {
  std::string name;
  Type type;
  std::string description;
  bool is_required = false;
};

// An object with no other keys.
Type object(std::vector<Key> keys);
// An object whose keys the user chooses.
Type map_of(const Type& value);
Type array_of(const Type& element, int size_min = 0);
Type pair_of(const Type& element);
Type tuple_of(const std::vector<Type>& elements);
Type one_of(const std::vector<Type>& alternatives);
Type integer(std::int64_t least, std::int64_t greatest = std::numeric_limits<std::int64_t>::max());
// One of these strings.
Type choice(std::vector<std::string> names);
Type text();
Type text_matching(const std::string& pattern);
Type boolean();
// A key that is either true or absent.
Type flag();

// A value, or a range from which it is drawn.
Type drawn(const Type& value);
Type duration();
Type durations();
Type signed_durations();
Type frequency();
Type probability();
Type probabilities();
// A count that is exact in every JSON implementation.
Type times();

// Returns the names of a table of pairs.
template <class Table>
std::vector<std::string> names_in(const Table& table) {
  std::vector<std::string> names;
  names.reserve(std::size(table));
  for (const auto& [name, value] : table) names.emplace_back(name);
  return names;
}

}  // namespace sim::syntax

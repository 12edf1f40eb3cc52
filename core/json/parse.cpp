#include "core/json/parse.hpp"

#include <algorithm>
#include <map>
#include <nlohmann/json.hpp>
#include <type_traits>
#include <utility>
#include <vector>

namespace bounded_json {
namespace {

// A SAX handler. The library's own builders are quadratic: the one with a callback, which could report a
// duplicate key, rescans an array after each object in it, and ordered_json searches all members for each
// key.
template <class Json>
class TreeBuilder {
 public:
  TreeBuilder(std::string_view text, DuplicateKeys duplicates, Json& root)
      : text_(text), duplicates_(duplicates), slot_(&root) {}

  bool null() { return add(nullptr); }
  bool boolean(bool value) { return add(value); }
  bool number_integer(typename Json::number_integer_t value) { return add(value); }
  bool number_unsigned(typename Json::number_unsigned_t value) { return add(value); }
  bool number_float(typename Json::number_float_t value, const std::string&) { return add(value); }
  bool string(std::string& value) { return add(std::move(value)); }
  bool binary(typename Json::binary_t&) { return false; }
  bool start_array(std::size_t) { return open(Json::array()); }
  bool start_object(std::size_t) { return open(Json::object()); }
  bool end_array() { return close(); }
  bool end_object() { return close(); }

  bool key(std::string& name) {
    auto& members = open_.back().value->template get_ref<typename Json::object_t&>();
    const auto count = members.size();
    if constexpr (std::is_same_v<Json, nlohmann::ordered_json>) {
      const auto [position, is_new] = open_.back().positions.emplace(name, count);
      if (is_new) members.emplace_back(name, nullptr);
      slot_ = &members.data()[position->second].second;
    } else {
      slot_ = &members[name];
    }
    if (members.size() > count || duplicates_ == DuplicateKeys::last_wins) return true;
    error_ = "duplicate key '" + name + "'";
    return false;
  }

  bool parse_error(std::size_t position, const std::string&, const typename Json::exception& error) {
    const auto line = std::ranges::count(text_.substr(0, position == 0 ? 0 : position - 1), '\n') + 1;
    error_ = dynamic_cast<const typename Json::out_of_range*>(&error)
                 ? "a number is out of range"
                 : "invalid JSON or UTF-8 at line " + std::to_string(line);
    return false;
  }

  const std::string& error() const { return error_; }

 private:
  struct Container {
    Json* value;
    std::map<std::string, std::size_t> positions = {};  // of the members of an ordered object
  };

  Json& place(Json value) {
    if (!open_.empty() && open_.back().value->is_array()) slot_ = &open_.back().value->emplace_back();
    return *slot_ = std::move(value);
  }
  bool add(Json value) {
    place(std::move(value));
    return true;
  }
  bool open(Json empty) {
    open_.push_back({&place(std::move(empty))});
    return true;
  }
  bool close() {
    open_.pop_back();
    return true;
  }

  std::string_view text_;
  DuplicateKeys duplicates_;
  Json* slot_;  // receives the next value, unless an array is open
  std::vector<Container> open_;
  std::string error_;
};

template <class Json>
base::Result<Json> parse_as(std::string_view text, std::size_t values_max, DuplicateKeys duplicates) {
  if (const auto exceeded = check_limits(text, values_max)) return base::Error{exceeded->message};
  Json root;
  TreeBuilder<Json> builder(text, duplicates, root);
  if (!Json::sax_parse(text, &builder)) return base::Error{builder.error()};
  return base::Result<Json>(std::move(root));
}

}  // namespace

base::Result<nlohmann::json> parse(std::string_view text, std::size_t values_max, DuplicateKeys duplicates) {
  return parse_as<nlohmann::json>(text, values_max, duplicates);
}

base::Result<nlohmann::ordered_json> parse_ordered(std::string_view text, std::size_t values_max) {
  return parse_as<nlohmann::ordered_json>(text, values_max, DuplicateKeys::last_wins);
}

}  // namespace bounded_json

#include "core/render/transaction_json.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "core/base/duration.hpp"
#include "core/json/parse.hpp"
#include "core/render/base64.hpp"

namespace render {
namespace {

using nlohmann::json;
using KeyOf = std::function<std::string(const std::string&)>;

// The first error ends parsing. read_transaction() catches it.
struct SyntaxError {
  std::string what;
};

// An element of the `if` or `then` list.
class Item {
 public:
  Item(const json& object, std::string place, const char* example)
      : object_(object), place_(std::move(place)) {
    if (!object_.is_object()) fail(std::string("must be an object, such as ") + example);
  }

  bool has(const std::string& name) const { return object_.contains(name); }
  std::string text(const std::string& name) const {
    if (!object_.at(name).is_string()) fail_field(name, "must be a string");
    return object_.at(name).get<std::string>();
  }
  // Reads `name`, or else decodes `name`_base64. Returns nullopt if the object has neither.
  std::optional<std::string> bytes(const std::string& name) const {
    if (has(name)) return text(name);
    const auto encoded = name + "_base64";
    if (!has(encoded)) return std::nullopt;
    auto bytes = from_base64(text(encoded));
    if (!bytes) fail_field(encoded, "must be valid base64");
    return bytes;
  }
  std::int64_t integer(const std::string& name) const {
    if (!object_.at(name).is_number_integer()) fail_field(name, "must be an integer");
    return object_.at(name).get<std::int64_t>();
  }
  bool boolean(const std::string& name) const {
    if (!object_.at(name).is_boolean()) fail_field(name, "must be true or false");
    return object_.at(name).get<bool>();
  }
  lock::Millis duration(const std::string& name) const {
    const auto length = base::parse_duration(text(name));
    if (!length) fail_field(name, "must be a duration: " + length.error());
    return std::chrono::duration_cast<lock::Millis>(length.value());
  }
  void only(std::initializer_list<std::string_view> names) const {
    for (const auto& [name, value] : object_.items()) {
      if (std::ranges::find(names, name) != names.end()) continue;
      std::string known;
      for (const auto& one : names) known += (known.empty() ? "" : ", ") + std::string(one);
      fail("has an unknown field '" + name + "'; the allowed fields are " + known);
    }
  }
  [[noreturn]] void fail(const std::string& what) const { throw SyntaxError{place_ + " " + what}; }

 private:
  [[noreturn]] void fail_field(const std::string& name, const std::string& what) const {
    throw SyntaxError{"'" + name + "' in " + place_ + " " + what};
  }

  const json& object_;
  std::string place_;
};

void read_condition(const Item& item, const KeyOf& key_of, lock::Transaction& transaction) {
  item.only({"key", "is", "is_base64", "index", "exists"});
  if (!item.has("key")) item.fail("needs the field 'key'");
  const auto key = key_of(item.text("key"));
  const auto is = item.bytes("is");
  if ((is ? 1 : 0) + (item.has("index") ? 1 : 0) + (item.has("exists") ? 1 : 0) != 1)
    item.fail("needs exactly one of 'is', 'index' and 'exists'");
  if (is) {
    transaction.values.push_back({key, base::Bytes(*is)});
  } else if (item.has("index")) {
    transaction.keys.push_back({key, lock::Revision(static_cast<std::uint64_t>(item.integer("index")))});
  } else if (item.boolean("exists")) {
    transaction.values.push_back({key, {}});
  } else {
    transaction.keys.push_back({key, lock::Revision(0)});
  }
}

lock::KeyWrite read_write(const Item& item, const KeyOf& key_of) {
  if (item.has("rm")) {
    item.only({"rm"});
    return lock::EraseKey{key_of(item.text("rm"))};
  }
  if (item.has("add")) {
    item.only({"add", "by"});
    return lock::AddToKey{key_of(item.text("add")), item.has("by") ? item.integer("by") : 1};
  }
  if (!item.has("put")) item.fail("needs one of 'put', 'add' and 'rm'");
  item.only({"put", "value", "value_base64", "ttl"});
  lock::PutKey put;
  put.key = key_of(item.text("put"));
  auto value = item.bytes("value");
  if (!value) item.fail("needs the field 'value'");
  put.value = base::Bytes(std::move(*value));
  if (item.has("ttl")) put.ttl = item.duration("ttl");
  return put;
}

template <class Read>
void read_list(const json& whole, const char* name, const char* example, const Read& read) {
  if (!whole.contains(name)) return;
  const auto& list = whole.at(name);
  if (!list.is_array())
    throw SyntaxError{std::string("'") + name + "' must be an array, such as [" + example + "]"};
  for (std::size_t i = 0; i < list.size(); ++i)
    read(Item(list[i], "entry " + std::to_string(i + 1) + " of '" + name + "'", example));
}

}  // namespace

base::Result<lock::Transaction> read_transaction(const std::string& text, const KeyOf& key) {
  const auto parsed =
      bounded_json::parse(text, bounded_json::kRequestValuesMax, bounded_json::DuplicateKeys::refused);
  if (!parsed) return parsed.failure();
  const auto& whole = parsed.value();
  try {
    if (!whole.is_object()) throw SyntaxError{"expected an object with 'then' and optionally 'if'"};
    for (const auto& [name, value] : whole.items()) {
      if (name != "if" && name != "then")
        throw SyntaxError{"unknown field '" + name + "'; the allowed fields are if, then"};
    }
    lock::Transaction transaction;
    read_list(whole, "if", R"({"key": "a", "is": "1"})",
              [&](const Item& item) { read_condition(item, key, transaction); });
    read_list(whole, "then", R"({"put": "a", "value": "1"})",
              [&](const Item& item) { transaction.writes.push_back(read_write(item, key)); });
    if (transaction == lock::Transaction()) throw SyntaxError{"'if' and 'then' are both empty"};
    return transaction;
  } catch (const SyntaxError& error) {
    return base::Error{error.what};
  }
}

}  // namespace render

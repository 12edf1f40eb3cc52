// Describes the encoding of types by walking their field lists (core/base/fields.hpp).
#pragma once

#include <map>
#include <memory>
#include <typeindex>

#include "core/api/request.hpp"
#include "core/raft/configuration.hpp"
#include "tests/reference/page.hpp"

namespace reference {

class Schema {
 public:
  explicit Schema(Page& page) : page_(page) {}

  // Fills the region `name` with a row for each alternative, and records the structs that they contain. Later
  // descriptions refer to the variant by `name`, so a nested variant must be described first.
  template <class V>
  void describe(const std::string& name) {
    variants_[typeid(V)] = name;
    fill_variant(name, alternatives(static_cast<V*>(nullptr)));
  }
  // Records a struct that is not part of any variant.
  template <class T>
  void add() {
    type_of(static_cast<T*>(nullptr));
  }
  // Fills a region with the structs that were recorded since the last call, except those that a variant
  // lists.
  void describe_structs(const std::string& region);

 private:
  struct Field {
    std::string type;
    base::Level since;
  };

  // The archive that collects the types of a struct's fields.
  struct Walker {
    Schema& schema;
    std::vector<Field> fields = {};
    base::Level level = base::kLevelFirst;

    void operator()(auto&&... values) { (add(values), ...); }
    void since(base::Level first, auto&... values) {
      level = first;
      (add(values), ...);
    }
    void ignorable_since(base::Level first, auto&... values) { since(first, values...); }
    template <class T>
    void add(T& value) {
      if constexpr (std::is_invocable_v<T>) {
        value();
      } else {
        fields.push_back({schema.type_of(&value), level});
      }
    }
  };

  static std::string name_of(const std::type_info& type);
  static std::string level_mark(base::Level since);
  // `names` is the text of the struct's FIELDS.
  static std::string text_of(const std::vector<Field>& fields, const std::string& names);
  static Table table_of(std::vector<Row> rows, bool has_replies);

  template <class T>
  std::string fields_of(T*) {
    if constexpr (std::is_empty_v<T>) {
      return "";
    } else {
      T value{};
      Walker walker{*this};
      value.fields(walker);
      return text_of(walker.fields, T::kFieldNames);
    }
  }
  template <class... Ts>
  std::string fields_of(base::Variant<Ts...>* variant) {
    return type_of(variant);
  }
  // These two have an encoding of their own, in core/wire.
  static std::string fields_of(lock::Refused*) { return "`code` uint, `arguments` list(bytes)"; }
  std::string fields_of(raft::Configuration*) {
    return "`members` list(" + type_of(static_cast<raft::Member*>(nullptr)) + "), `level_and_last_id` uint";
  }

  template <class... Ts>
  static std::string replies_of(lock::OneOf<Ts...>) {
    return join({name_of(typeid(Ts))...});
  }
  static std::string join(const Row& parts);

  template <class T>
  Row alternative() {
    constexpr base::Tag kTag = base::kTagOf<T>;
    Row row{code(alternative_name(typeid(T))), std::to_string(kTag.number) + level_mark(kTag.since),
            fields_of(static_cast<T*>(nullptr)), ""};
    if constexpr (requires { typename T::Replies; }) row.back() = replies_of(typename T::Replies());
    return row;
  }
  template <class... Ts>
  Table alternatives(base::Variant<Ts...>*) {
    return table_of({alternative<Ts>()...}, (requires { typename Ts::Replies; } && ...));
  }

  static std::string type_of(bool*) { return "bool"; }
  static std::string type_of(const base::Reserved*) { return "bool"; }
  static std::string type_of(std::uint8_t*) { return "u8"; }
  static std::string type_of(lock::Rights*) { return "u8"; }
  static std::string type_of(std::uint32_t*) { return "uint32"; }
  static std::string type_of(std::uint64_t*) { return "uint"; }
  static std::string type_of(std::int32_t*) { return "int32"; }
  static std::string type_of(std::int64_t*) { return "int"; }
  static std::string type_of(std::string*) { return "bytes"; }
  static std::string type_of(base::Bytes*) { return "bytes"; }
  static std::string type_of(lock::Millis*) { return "duration"; }
  static std::string type_of(base::LogTime*) { return "time"; }
  static std::string type_of(std::shared_ptr<const lock::GroupMessage>*) { return "GroupMessage"; }
  template <class Kind>
  static std::string type_of(base::Id<Kind>*) {
    return "uint";
  }
  template <class T>
  std::string type_of(std::optional<T>*) {
    return "optional(" + type_of(static_cast<T*>(nullptr)) + ")";
  }
  template <class T>
  std::string type_of(std::vector<T>*) {
    return "list(" + type_of(static_cast<T*>(nullptr)) + ")";
  }
  template <class K, class V, class Less>
  std::string type_of(std::map<K, V, Less>*) {
    return "map(" + join({type_of(static_cast<K*>(nullptr)), type_of(static_cast<V*>(nullptr))}) + ")";
  }
  template <class... Ts>
  std::string type_of(base::Variant<Ts...>*) {
    return variant_name(typeid(base::Variant<Ts...>));
  }
  template <class T>
  std::string type_of(T*) {
    if constexpr (std::is_enum_v<T>) {
      return "enum(" + std::to_string(static_cast<int>(max_value(static_cast<T>(1)))) + ")";
    } else {
      return record(name_of(typeid(T)), fields_of(static_cast<T*>(nullptr)));
    }
  }

  std::string alternative_name(const std::type_info& type) const;
  std::string variant_name(const std::type_info& type) const;
  // An alternative that an earlier variant has too refers to that variant for its fields.
  void fill_variant(const std::string& region, Table table);
  // Returns `name`.
  std::string record(const std::string& name, const std::string& fields);

  Page& page_;
  std::map<std::type_index, std::string> variants_;
  std::map<std::string, std::string>
      regions_;  // for the first cell of each alternative, where its fields are
  std::set<std::string> recorded_;
  std::vector<Row> structs_;
};

}  // namespace reference

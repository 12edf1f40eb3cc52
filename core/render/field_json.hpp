// The archive (core/base/fields.hpp) that renders a struct as a JSON object with one key per listed field.
//
// A key is the field's name, with `_ms` appended for a duration. An empty optional is null. A variant is the
// name of its alternative, whose own fields are added beside it. Key names are public, so a JsonRule keeps
// each one that differs from its field.
#pragma once

#include <initializer_list>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <vector>

#include "core/render/reply_json.hpp"

namespace render {

enum class Show { always, never, unless_default, null_if_default };

struct JsonRule {
  std::string_view field;
  Show show = Show::always;
  std::string_view key = {};  // replaces the field's name
};
using JsonRules = std::initializer_list<JsonRule>;

template <class T>
nlohmann::json json_of_fields(const T& value, JsonRules rules = {});

class JsonFields {
 public:
  template <class T>
  static void add_to(nlohmann::json& object, const T& value, JsonRules rules) {
    if constexpr (!std::is_empty_v<T>) {
      JsonFields archive(object, T::kFieldNames, rules);
      value.fields(archive);
    }
  }

  void operator()(const auto&... values) { (add(values), ...); }
  void since(base::Level, const auto&... values) { (add(values), ...); }
  void ignorable_since(base::Level, const auto&... values) { (add(values), ...); }

 private:
  JsonFields(nlohmann::json& object, std::string_view names, JsonRules rules)
      : object_(object), names_(names), rules_(rules) {}

  // Returns the rule of the next field, with its key filled in.
  JsonRule next_rule();

  template <class T>
  void add(const T& value) {
    if constexpr (std::is_invocable_v<T>) {
      value();
    } else {
      const JsonRule rule = next_rule();
      const bool is_blank =
          rule.show != Show::always && (rule.show == Show::never || base::is_default(value));
      if (is_blank && rule.show != Show::null_if_default) return;
      constexpr bool kIsDuration = std::is_convertible_v<T, std::optional<lock::Millis>>;
      object_[std::string(rule.key) + (kIsDuration ? "_ms" : "")] = is_blank ? nullptr : render(value);
    }
  }
  template <class... Ts>
  void add(const base::Variant<Ts...>& value) {
    object_[std::string(next_rule().key)] = base::tag_name(value);
    base::visit([this](const auto& alternative) { add_to(object_, alternative, {}); }, value);
  }

  static nlohmann::json render(const std::string& value) { return value; }
  static nlohmann::json render(const base::Bytes& value) { return value.view(); }
  static nlohmann::json render(lock::Millis value) { return value.count(); }
  static nlohmann::json render(lock::LogTime value) { return value.ms; }
  template <class Kind>
  static nlohmann::json render(base::Id<Kind> value) {
    return value.value;
  }
  template <class T>
  static nlohmann::json render(const std::optional<T>& value) {
    return value ? render(*value) : nullptr;
  }
  template <class T>
  static nlohmann::json render(const std::vector<T>& values) {
    auto array = nlohmann::json::array();
    for (const T& value : values) array.push_back(render(value));
    return array;
  }
  static nlohmann::json render(const lock::Labels& labels) { return labels; }
  template <class T>
  static nlohmann::json render(const T& value) {
    if constexpr (requires { json_of(value); }) {
      return json_of(value);
    } else if constexpr (std::is_class_v<T>) {
      return json_of_fields(value);
    } else {
      return value;
    }
  }

  nlohmann::json& object_;
  std::string_view names_;  // of the fields that are still to come
  JsonRules rules_;
};

// A nested struct is rendered by its json_of() in reply_json.hpp if it has one, and otherwise without rules.
template <class T>
nlohmann::json json_of_fields(const T& value, JsonRules rules) {
  auto object = nlohmann::json::object();
  JsonFields::add_to(object, value, rules);
  return object;
}

}  // namespace render

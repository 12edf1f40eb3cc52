#include "core/http/fields.hpp"

#include <nlohmann/json.hpp>

#include "core/base/bytes.hpp"
#include "core/base/duration.hpp"
#include "core/base/parse_integer.hpp"
#include "core/base/random.hpp"
#include "core/json/parse.hpp"

namespace http {

using nlohmann::json;

// Query parameters are strings, so a numeric string is accepted as a number.
struct Fields::Impl {
  json remaining = json::object();
  std::string first_error;

  void refuse(const std::string& why) {
    if (first_error.empty()) first_error = why;
  }
  // Returns null if the field is absent.
  json take(const std::string& name) {
    const auto found = remaining.find(name);
    if (found == remaining.end()) return {};
    json value = std::move(*found);
    remaining.erase(found);
    return value;
  }
  std::optional<std::int64_t> integer(const std::string& name) {
    const auto value = take(name);
    if (value.is_null()) return std::nullopt;
    if (value.is_number_integer() && !(value.is_number_unsigned() && value.get<std::uint64_t>() > INT64_MAX))
      return value.get<std::int64_t>();
    if (value.is_string()) {
      if (const auto number = base::parse_integer<std::int64_t>(value.get_ref<const std::string&>()))
        return number;
    }
    refuse("field '" + name + "' must be an integer");
    return std::nullopt;
  }
};

Fields::Fields(const Target& target, const std::string& body) : impl_(std::make_unique<Impl>()) {
  for (const auto& [name, value] : target.query) impl_->remaining[name] = value;
  if (body.find_first_not_of(" \t\r\n") == std::string::npos) return;
  auto given = bounded_json::parse(body, bounded_json::kRequestValuesMax);
  if (!given || !given->is_object()) {
    impl_->refuse("invalid request body: " + (given ? "" : given.error() + "; ") +
                  R"(expected a JSON object, such as {"lease": "60s"})");
    return;
  }
  for (auto& [name, value] : given->get_ref<json::object_t&>()) {
    if (impl_->remaining.contains(name))
      impl_->refuse("field '" + name + "' is in both the query and the body");
    impl_->remaining[name] = std::move(value);
  }
}

Fields::~Fields() = default;

std::uint64_t Fields::fingerprint() const {
  const auto dump = [](const json& value) {
    return value.dump(-1, ' ', false, json::error_handler_t::replace);
  };
  std::string all;
  base::Encoder out(all);
  for (const auto& [name, value] : impl_->remaining.items()) {
    if (value.is_null()) continue;
    out.text(name);
    out.text(value.is_string() ? value.get_ref<const std::string&>() : dump(value));
  }
  // Servers of every version must compute the same number, and a stream of base::Random never changes.
  return base::Random(0, all).next();
}

std::optional<std::string> Fields::text(const std::string& name) {
  const auto value = impl_->take(name);
  if (value.is_null()) return std::nullopt;
  if (value.is_string()) return value.get<std::string>();
  impl_->refuse("field '" + name + "' must be a string");
  return std::nullopt;
}

std::optional<std::vector<std::string>> Fields::texts(const std::string& name) {
  const auto value = impl_->take(name);
  if (value.is_null()) return std::nullopt;
  std::vector<std::string> texts;
  for (const auto& one : value) {
    if (one.is_string()) texts.push_back(one.get<std::string>());
  }
  if (!value.is_array() || texts.size() != value.size()) {
    impl_->refuse("field '" + name + "' must be an array of strings");
    return std::nullopt;
  }
  return texts;
}

std::optional<lock::Millis> Fields::duration(const std::string& name) {
  const auto given = text(name);
  if (!given) return std::nullopt;
  const auto duration = base::parse_duration(*given);
  if (duration) return std::chrono::ceil<lock::Millis>(duration.value());
  impl_->refuse("invalid field '" + name + "': " + duration.error());
  return std::nullopt;
}

std::optional<std::int64_t> Fields::integer(const std::string& name) {
  return impl_->integer(name);
}

std::optional<std::uint64_t> Fields::number(const std::string& name) {
  const auto value = impl_->integer(name);
  if (value && *value < 0) impl_->refuse("field '" + name + "' must not be negative");
  return value ? std::optional(static_cast<std::uint64_t>(*value)) : std::nullopt;
}

bool Fields::flag(const std::string& name) {
  const auto value = impl_->take(name);
  if (value.is_null()) return false;
  if (value.is_boolean()) return value.get<bool>();
  if (value == "true" || value == "false" || value == "") return value != "false";
  impl_->refuse("field '" + name + "' must be true or false");
  return false;
}

void Fields::refuse(const std::string& why) {
  impl_->refuse(why);
}

base::Status Fields::check() {
  if (!impl_->first_error.empty()) return base::Error{impl_->first_error};
  if (!impl_->remaining.empty())
    return base::Error{"unknown field '" + impl_->remaining.begin().key() + "'; see /openapi.json"};
  return base::Done{};
}

}  // namespace http

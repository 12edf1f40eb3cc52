// A struct lists its fields once, beside their declarations. The codec, the digest and JSON are archives that
// walk this list.
//
//   struct Release {
//     std::string name;
//     Token token;
//     std::optional<DetachedEntry> entry;
//     static constexpr base::Tag kTag{2, "release"};
//     FIELDS(name, token, SINCE(2, entry));
//   };
//
// The order of the list is the order of the bytes, so a new field goes to the end, in a group of the
// unreleased level. A struct without members needs no list. An enumeration has the values 1 to
// `max_value(T)`, which is a constexpr function beside it.
//
// An archive has `operator()(values...)`, `since(level, values...)` and `ignorable_since(level, values...)`.
// It passes every class that it does not encode itself to `visit_fields`.
#pragma once

#include <cstdint>
#include <type_traits>

#include "core/base/level.hpp"

#define FIELDS(...)                  \
  void fields(auto& archive) {       \
    archive(__VA_ARGS__);            \
  }                                  \
  void fields(auto& archive) const { \
    archive(__VA_ARGS__);            \
  }                                  \
  [[maybe_unused]] static constexpr const char* kFieldNames = #__VA_ARGS__

// Fields that exist from `level` on. A value other than the default cannot be written at a lower level.
#define SINCE(level, ...) [&] { archive.since(base::Level(level), __VA_ARGS__); }

// Fields that exist from `level` on and are dropped at a lower level, because a reader can do without them.
#define IGNORABLE_SINCE(level, ...) [&] { archive.ignorable_since(base::Level(level), __VA_ARGS__); }

// Like SINCE, but a digest omits the group while all its fields have their default values.
#define SPARSE_SINCE(level, ...) [&] { base::sparse_since(archive, base::Level(level), __VA_ARGS__); }

namespace base {

// Takes the place of a flag that a released level has and no program reads any more. It is written as true.
struct Reserved {
  void fields(auto& archive) const {
    bool ignored = true;
    archive(ignored);
  }
  static constexpr const char* kFieldNames = "ignored";
};

// Identifies an alternative of a variant.
struct Tag {
  // Precedes the alternative on the wire. A number is never changed or reused. 0: the type is never encoded.
  std::uint8_t number = 0;
  const char* name = "";      // appears in logs, histories and JSON
  Level since = kLevelFirst;  // the first level that has the alternative
};

// Specialized for an alternative that cannot have a member, such as a nested variant.
template <class T>
inline constexpr Tag kTagOf = T::kTag;

// Returns the name of the alternative that a variant holds.
template <template <class...> class Variant, class... Ts>
const char* tag_name(const Variant<Ts...>& variant) {
  static constexpr const char* kNames[] = {kTagOf<Ts>.name...};
  return kNames[variant.index()];
}

template <class T>
bool is_default(const T& value) {
  return value == T{};  // NOLINT(bugprone-invalid-enum-default-initialization): no such value is default
}

// Archives treat these alike, whatever their storage is.
template <class T>
concept Optional = requires(T value) {
  value.has_value();
};
template <class T>
concept List = requires(T value) {
  value.emplace_back();
};

// `value` is a struct or one of the groups above.
template <class Archive, class T>
void visit_fields(Archive& archive, T& value) {
  if constexpr (requires { value.fields(archive); }) {
    value.fields(archive);
  } else if constexpr (requires { value(); }) {
    value();
  } else if constexpr (!std::is_empty_v<T>) {
    // A struct without FIELDS ends up here. The archive's namespace may define this for a frozen layout.
    irregular_fields(archive, value);
  }
}

template <class Archive>
void sparse_since(Archive& archive, Level level, auto&... values) {
  if constexpr (requires { Archive::kIsDigest; }) {
    if ((is_default(values) && ...)) return;
  }
  archive.since(level, values...);
}

}  // namespace base

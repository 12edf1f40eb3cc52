// The archive (core/base/fields.hpp) that computes the digest of replicated state.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <vector>

#include "core/api/limits.hpp"
#include "core/api/placement.hpp"
#include "core/api/rights.hpp"
#include "core/base/bytes.hpp"
#include "core/base/fields.hpp"
#include "core/base/shared_string.hpp"
#include "core/base/variant.hpp"
#include "core/state/types/rules.hpp"

namespace lock {

// FNV-1a (Fowler, Noll, Vo), 64 bits. A string or container is preceded by its size, an optional by whether
// it has a value, and an alternative by its index (not its tag), so that no two states yield the same input.
// Fields of a level above the hasher's are left out. The digests of released levels must never change.
class Hasher {
 public:
  static constexpr bool kIsDigest = true;

  explicit Hasher(base::Level level) : level_(level) {}

  void operator()(const auto&... values) { (add(values), ...); }
  void since(base::Level level, const auto&... values) {
    if (level_ >= level) (add(values), ...);
  }
  void ignorable_since(base::Level level, const auto&... values) { since(level, values...); }

  base::Level level() const { return level_; }
  std::uint64_t value() const { return value_; }

 private:
  void byte(std::uint8_t v) { value_ = (value_ ^ v) * 0x100000001B3u; }
  void number(std::uint64_t v) {
    for (int shift = 0; shift < 64; shift += 8) byte(static_cast<std::uint8_t>(v >> shift));
  }

  void add(std::string_view v) {
    number(v.size());
    for (const char c : v) byte(static_cast<std::uint8_t>(c));
  }
  void add(const std::string& v) { add(std::string_view(v)); }
  void add(const base::SharedString& v) { add(v.str()); }
  void add(const base::Bytes& v) { add(v.view()); }
  void add(LogTime v) { number(v.ms); }
  void add(Millis v) { number(static_cast<std::uint64_t>(v.count())); }
  void add(const Refused& v) {
    !Rules::at(level_).keeps_refusal_codes ? add(released_text(v)) : (*this)(v.code, v.arguments);
  }
  void add(Rights v) { number(v.bits()); }
  template <class Kind>
  void add(base::Id<Kind> v) {
    number(v.value);
  }
  template <class... Ts>
  void add(const base::Variant<Ts...>& v) {
    number(v.index());
    base::visit([this](const auto& alternative) { this->add(alternative); }, v);
  }
  template <class T>
  void add(const T& v) {
    if constexpr (std::is_integral_v<T> || std::is_enum_v<T>) {
      number(static_cast<std::uint64_t>(v));
    } else if constexpr (base::Optional<T>) {
      number(v ? 1 : 0);
      if (v) add(*v);
    } else if constexpr (base::List<T>) {
      number(v.size());
      for (const auto& element : v) add(element);
    } else if constexpr (requires { v.begin()->second; }) {
      number(v.size());
      for (const auto& [key, element] : v) (*this)(key, element);
    } else {
      base::visit_fields(*this, v);
    }
  }

  // The released digests of these two types differ from their field lists.
  void add(const Setting& v) { add(v.value); }
  void add(const Placement& v) {
    (*this)(v.self, v.last, v.gone, v.places, v.received);
    for (const auto& [to, outbox] : v.outboxes) (*this)(to, outbox.last, outbox.waiting.size());
    (*this)(v.moves, v.knows_rules, v.map.version);
    since(base::kLevelThird, v.has_dense_lanes, v.has_torn_keys, v.transfers, v.ended_sessions,
          v.usage_elsewhere, v.is_retired, v.map.moves, v.map.has_split_keys, v.map.is_removing_groups);
    since(base::kLevelFourth, v.forgotten);
    for (const auto& [id, group] : v.map.groups) (*this)(id, group.wanted, group.leaving, group.version);
    for (const auto& [name, arrival] : v.map.directory.pieces()) (*this)(name, arrival);
  }

  base::Level level_;
  std::uint64_t value_ = 0xCBF29CE484222325u;
};

}  // namespace lock

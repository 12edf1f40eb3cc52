#include "core/api/memory.hpp"

#include <map>
#include <memory>
#include <type_traits>

#include "core/base/heap_bytes.hpp"
#include "core/base/shared_string.hpp"

namespace lock {
namespace {

// An archive that adds up the heap memory of all fields, so a new field or type is counted without a change.
class HeapCounter {
 public:
  void operator()(const auto&... values) { (add(values), ...); }
  void since(base::Level, const auto&... values) { (add(values), ...); }
  void ignorable_since(base::Level, const auto&... values) { (add(values), ...); }
  std::size_t bytes() const { return bytes_; }

 private:
  void add(const std::string& text) { bytes_ += base::heap_bytes(text); }
  void add(const base::SharedString& text) { bytes_ += std::string_view(text).size(); }
  void add(const base::Bytes& text) { bytes_ += text.size(); }
  void add(const Refused& refused) { add(refused.arguments); }
  // No client may send these.
  void add(const std::shared_ptr<const GroupMessage>&) {}
  template <class Key, class Value, class Less>
  void add(const std::map<Key, Value, Less>& map) {
    bytes_ += map.size() * (base::kMapNodeBytes + sizeof(Key) + sizeof(Value));
    for (const auto& [key, value] : map) (*this)(key, value);
  }
  template <class... Ts>
  void add(const base::Variant<Ts...>& variant) {
    base::visit([this](const auto& alternative) { this->add(alternative); }, variant);
  }
  template <class T>
  void add(const T& value) {
    if constexpr (requires { value(); }) {
      value();
    } else if constexpr (std::is_trivially_copyable_v<T>) {
      return;
    } else if constexpr (base::Optional<T>) {
      if (value) add(*value);
    } else if constexpr (base::List<T>) {
      for (const auto& element : value) {
        bytes_ += sizeof(element);
        add(element);
      }
    } else {
      base::visit_fields(*this, value);
    }
  }

  std::size_t bytes_ = 0;
};

std::size_t memory_of_any(const auto& value) {
  HeapCounter counter;
  counter(value);
  return sizeof(value) + counter.bytes();
}

}  // namespace

std::size_t memory_of(const Request& request) {
  return memory_of_any(request);
}

std::size_t memory_of(const Operation& operation) {
  return memory_of_any(operation);
}

std::size_t memory_of(const Query& query) {
  return memory_of_any(query);
}

std::size_t memory_of(const Reply& reply) {
  return memory_of_any(reply);
}

std::size_t memory_of(const Changes& changes) {
  return memory_of_any(changes);
}

}  // namespace lock

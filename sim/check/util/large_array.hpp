// Arrays with one element per operation. With a million operations, the page faults cost more than the check
// itself. Large arrays are therefore allocated from std::pmr::get_default_resource() in multiples of the huge
// page size, so that a program can supply huge pages (cli/common/huge_pages.hpp).
#pragma once

#include <cstddef>
#include <memory>
#include <memory_resource>
#include <vector>

namespace check {

template <class T>
class LargeAllocator {
 public:
  using value_type = T;

  LargeAllocator() = default;
  template <class U>
  LargeAllocator(const LargeAllocator<U>&) {}

  T* allocate(std::size_t count) {
    if (!is_large(count)) return std::allocator<T>().allocate(count);
    return static_cast<T*>(std::pmr::get_default_resource()->allocate(bytes(count), kPage));
  }
  void deallocate(T* at, std::size_t count) {
    if (!is_large(count)) return std::allocator<T>().deallocate(at, count);
    std::pmr::get_default_resource()->deallocate(at, bytes(count), kPage);
  }
  friend bool operator==(const LargeAllocator&, const LargeAllocator&) { return true; }

 private:
  static constexpr std::size_t kPage = std::size_t{2} << 20;

  static bool is_large(std::size_t count) { return count >= kPage / sizeof(T); }
  static std::size_t bytes(std::size_t count) { return (count * sizeof(T) + kPage - 1) / kPage * kPage; }
};

template <class T>
using LargeArray = std::vector<T, LargeAllocator<T>>;

}  // namespace check

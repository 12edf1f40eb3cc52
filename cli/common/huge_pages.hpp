// A memory resource for large arrays that asks the system for 2 MiB pages. Page faults are expensive on a
// virtual machine.
#pragma once

#include <cstddef>
#include <memory_resource>
#include <new>
#include <sys/mman.h>

namespace cli {

class HugePages final : public std::pmr::memory_resource {
 private:
  void* do_allocate(std::size_t bytes, std::size_t alignment) override {
    void* at = ::operator new(bytes, std::align_val_t(alignment));
#ifdef MADV_HUGEPAGE
    // If this fails, normal pages are used.
    madvise(at, bytes, MADV_HUGEPAGE);
#endif
    return at;
  }
  void do_deallocate(void* at, std::size_t, std::size_t alignment) override {
    ::operator delete(at, std::align_val_t(alignment));
  }
  bool do_is_equal(const std::pmr::memory_resource& other) const noexcept override {
    return this == &other;
  }
};

// Installs HugePages as the default resource. It can also free memory that std::pmr::new_delete_resource()
// allocated earlier.
inline void use_huge_pages() {
  static HugePages pages;
  std::pmr::set_default_resource(&pages);
}

}  // namespace cli

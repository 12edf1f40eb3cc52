#include "tests/cost/heap.hpp"

#include <cstdlib>
#include <malloc.h>
#include <new>

namespace {
std::uint64_t counted_allocations = 0;
std::uint64_t counted_bytes = 0;
}  // namespace

// The compiler must not see through these, or it reports free() of a pointer from operator new.
[[gnu::noinline]] void* operator new(std::size_t bytes) {
  ++counted_allocations;
  void* memory = std::malloc(bytes);
  if (memory == nullptr) throw std::bad_alloc();
  counted_bytes += malloc_usable_size(memory);
  return memory;
}

[[gnu::noinline]] void operator delete(void* memory) noexcept {
  counted_bytes -= malloc_usable_size(memory);
  std::free(memory);
}

[[gnu::noinline]] void operator delete(void* memory, std::size_t) noexcept {
  counted_bytes -= malloc_usable_size(memory);
  std::free(memory);
}

std::uint64_t heap::allocations() {
  return counted_allocations;
}

std::uint64_t heap::bytes_in_use() {
  return counted_bytes;
}

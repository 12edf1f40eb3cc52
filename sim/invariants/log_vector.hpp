// A vector with one element per log entry, which stores nothing for a prefix that no server ever had.
#pragma once

#include <cstdint>
#include <vector>

namespace check {

template <class T>
class LogVector {
 public:
  // The first `count` elements are never accessed. Call this while the vector is empty.
  void omit(std::uint64_t count) { omitted_ = count; }
  std::uint64_t omitted() const { return omitted_; }

  // These count the omitted elements too.
  std::uint64_t size() const { return size_; }
  void resize(std::uint64_t size) {
    size_ = size;
    stored_.resize(size > omitted_ ? size - omitted_ : 0);
  }
  T& operator[](std::uint64_t at) { return stored_.at(at - omitted_); }
  const T& operator[](std::uint64_t at) const { return stored_.at(at - omitted_); }
  void push_back(const T& element) {
    resize(size_ + 1);
    (*this)[size_ - 1] = element;
  }

 private:
  std::uint64_t omitted_ = 0;
  std::uint64_t size_ = 0;
  std::vector<T> stored_;
};

}  // namespace check

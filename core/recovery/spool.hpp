// Temporary storage for the parts of a backup that need not be in memory.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "core/base/result.hpp"

namespace node {

// A list of blocks. After a failure, put() does nothing and get() returns an empty block.
class Spool {
 public:
  virtual ~Spool() = default;
  // Returns the number of the new block.
  virtual std::size_t put(std::string_view block) = 0;
  virtual std::string get(std::size_t number) = 0;
  // Returns the first failure.
  virtual base::Status status() const = 0;
};

class MemorySpool final : public Spool {
 public:
  std::size_t put(std::string_view block) override {
    blocks_.emplace_back(block);
    return blocks_.size() - 1;
  }
  std::string get(std::size_t number) override { return blocks_.at(number); }
  base::Status status() const override { return base::Done{}; }

 private:
  std::vector<std::string> blocks_;
};

}  // namespace node

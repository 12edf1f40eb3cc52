// A spool in a temporary file. The file has no name, so no other user can open it and no crash leaves it
// behind.
#pragma once

#include <cstdint>
#include <vector>

#include "core/recovery/spool.hpp"

namespace cli {

// The first put() creates the file in $TMPDIR, or else in /var/tmp or /tmp. If it cannot, as in a container
// with a read-only file system, the blocks stay in memory.
class FileSpool final : public node::Spool {
 public:
  FileSpool() = default;
  FileSpool(const FileSpool&) = delete;
  FileSpool& operator=(const FileSpool&) = delete;
  ~FileSpool() override;

  std::size_t put(std::string_view block) override;
  std::string get(std::size_t number) override;
  base::Status status() const override;

 private:
  void create();

  std::string directory_;
  int fd_ = -1;
  node::MemorySpool memory_;
  int error_ = 0;                      // the first errno
  std::vector<std::int64_t> ends_{0};  // Block n lies between ends_[n] and ends_[n + 1].
};

}  // namespace cli

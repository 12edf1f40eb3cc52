// Disk space that a server sets aside, so that it can still record releases when a quota is exhausted.
// statvfs does not show most quotas, so only an allocation finds out whether there is space.
//
// The file has no name. Its space therefore returns when the process ends, and is there for the next start.
#pragma once

#include <string>
#include <utility>

namespace net {

class SpaceReserve {
 public:
  explicit SpaceReserve(std::string directory) : directory_(std::move(directory)) {}
  ~SpaceReserve() { release(); }
  SpaceReserve(const SpaceReserve&) = delete;
  SpaceReserve& operator=(const SpaceReserve&) = delete;

  // Takes the reserve, unless the file system is nearly full or cannot reserve space. Returns false if the
  // file system shows enough free space, but refuses it.
  bool refresh();
  void release();
  bool is_held() const { return descriptor_ >= 0; }

 private:
  std::string directory_;
  int descriptor_ = -1;
};

}  // namespace net

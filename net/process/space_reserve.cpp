#include "net/process/space_reserve.hpp"

#include <cerrno>
#include <cstdint>
#include <fcntl.h>
#include <unistd.h>

#include "core/store/files.hpp"

namespace net {
namespace {

constexpr std::uint64_t kReservedBytes = 16u << 20;
// This is more than release() frees, so that the reserve returns only after other space was freed.
constexpr std::uint64_t kBytesToTake = 24u << 20;
// With less free space, the store needs all of it, and statvfs warns in time.
constexpr std::uint64_t kPlentyBytes = 128u << 20;

}  // namespace

bool SpaceReserve::refresh() {
  const auto free = store::OsFiles().free_bytes(directory_);
  if (free < kPlentyBytes - (is_held() ? kReservedBytes : 0)) return release(), true;
  if (is_held()) return true;
  descriptor_ = ::open(directory_.c_str(), O_TMPFILE | O_WRONLY | O_CLOEXEC, 0600);
  if (is_held() && ::fallocate(descriptor_, 0, 0, kBytesToTake) == 0 &&
      ::ftruncate(descriptor_, kReservedBytes) == 0)
    return true;
  const int error = errno;
  release();
  return error != ENOSPC && error != EDQUOT;
}

void SpaceReserve::release() {
  if (is_held()) ::close(std::exchange(descriptor_, -1));
}

}  // namespace net

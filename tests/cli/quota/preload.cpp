// A library for LD_PRELOAD that enforces a disk quota, which a test cannot get from the kernel without root.
// The open files below $QUOTA_DIRECTORY may hold as many bytes as the file $QUOTA_FILE says. Like a user
// quota, it does not show in statvfs. If that file says "write" or "sync" instead, those calls fail with EIO.
#include <cerrno>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <map>
#include <string>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

namespace {

bool is_under_quota(const std::filesystem::path& descriptor) {
  const char* directory = std::getenv("QUOTA_DIRECTORY");
  std::error_code ignored;
  return directory != nullptr && read_symlink(descriptor, ignored).string().starts_with(directory);
}

off64_t bytes_used() {
  std::map<ino_t, off64_t> sizes;
  for (const auto& descriptor : std::filesystem::directory_iterator("/proc/self/fd")) {
    struct stat file {};
    if (is_under_quota(descriptor) && ::stat(descriptor.path().c_str(), &file) == 0)
      sizes[file.st_ino] = file.st_size;
  }
  off64_t sum = 0;
  for (const auto& [inode, size] : sizes) sum += size;
  return sum;
}

// Sets errno if it returns false.
bool may_grow_to(int descriptor, off64_t size) {
  const char* path = std::getenv("QUOTA_FILE");
  struct stat file {};
  off64_t quota = 0;
  if (path == nullptr || !(std::ifstream(path) >> quota) || ::fstat(descriptor, &file) != 0) return true;
  if (size <= file.st_size || !is_under_quota("/proc/self/fd/" + std::to_string(descriptor))) return true;
  if (bytes_used() + size - file.st_size <= quota) return true;
  errno = EDQUOT;
  return false;
}

// Sets errno if it returns true.
bool fails(const std::string& call, int descriptor) {
  const char* path = std::getenv("QUOTA_FILE");
  std::string failing;
  if (path == nullptr || !(std::ifstream(path) >> failing) || failing != call) return false;
  if (!is_under_quota("/proc/self/fd/" + std::to_string(descriptor))) return false;
  errno = EIO;
  return true;
}

}  // namespace

// The assembler names replace the functions of the C library without redeclaring them.
ssize_t write_at(int descriptor, const void* bytes, std::size_t count, off64_t offset) asm("pwrite64");
int allocate(int descriptor, int mode, off64_t offset, off64_t count) asm("fallocate");
int sync_data(int descriptor) asm("fdatasync");

ssize_t write_at(int descriptor, const void* bytes, std::size_t count, off64_t offset) {
  if (fails("write", descriptor) || !may_grow_to(descriptor, offset + static_cast<off64_t>(count))) return -1;
  return ::syscall(SYS_pwrite64, descriptor, bytes, count, offset);
}

int allocate(int descriptor, int mode, off64_t offset, off64_t count) {
  if (!may_grow_to(descriptor, offset + count)) return -1;
  return static_cast<int>(::syscall(SYS_fallocate, descriptor, mode, offset, count));
}

int sync_data(int descriptor) {
  if (fails("sync", descriptor)) return -1;
  return static_cast<int>(::syscall(SYS_fdatasync, descriptor));
}

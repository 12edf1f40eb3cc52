// A library for LD_PRELOAD that appends one character per event to $TRACE_FILE: > for frames that are sent, <
// for frames that arrive, c for a new TCP socket, and u if the list of all Unix sockets is opened. If
// $DENY_NETLINK is set, netlink sockets cannot be created, as in some sandboxes.
#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <dlfcn.h>
#include <fcntl.h>
#include <string_view>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <unistd.h>

namespace {

void trace(char event) {
  const char* path = std::getenv("TRACE_FILE");
  if (path == nullptr) return;
  const int file = ::open(path, O_WRONLY | O_APPEND | O_CREAT | O_CLOEXEC, 0600);
  if (::write(file, &event, 1) != 1) std::abort();
  ::close(file);
}

ssize_t trace_frames(char event, const void* bytes, ssize_t size) {
  if (size > 0 && std::string_view(static_cast<const char*>(bytes), size).starts_with("LKD")) trace(event);
  return size;
}

FILE* trace_open(const char* function, const char* path, const char* mode) {
  if (std::string_view(path) == "/proc/net/unix") trace('u');
  return reinterpret_cast<FILE* (*)(const char*, const char*)>(::dlsym(RTLD_NEXT, function))(path, mode);
}

}  // namespace

extern "C" ssize_t send(int fd, const void* bytes, size_t size, int flags) {
  return trace_frames('>', bytes, ::sendto(fd, bytes, size, flags, nullptr, 0));
}

extern "C" ssize_t recv(int fd, void* bytes, size_t size, int flags) {
  return trace_frames('<', bytes, ::recvfrom(fd, bytes, size, flags, nullptr, nullptr));
}

extern "C" int socket(int domain, int type, int protocol) noexcept {
  if (domain == AF_NETLINK && std::getenv("DENY_NETLINK") != nullptr) return errno = EAFNOSUPPORT, -1;
  if (domain == AF_INET && (type & SOCK_STREAM) != 0) trace('c');
  return static_cast<int>(::syscall(SYS_socket, domain, type, protocol));
}

// Which of the two std::ifstream calls depends on the version of libstdc++.
extern "C" FILE* fopen(const char* path, const char* mode) {
  return trace_open("fopen", path, mode);
}
extern "C" FILE* fopen64(const char* path, const char* mode) {
  return trace_open("fopen64", path, mode);
}

#include "cli/lockctl/verbs/locked_file.hpp"

#include <algorithm>
#include <fcntl.h>
#include <filesystem>
#include <unistd.h>

#include "cli/lockctl/held_work/file_holders.hpp"
#include "cli/lockctl/held_work/process_names.hpp"
#include "cli/lockctl/held_work/process_probe.hpp"
#include "core/holder/verbs/file_lock_request.hpp"

namespace lockctl {

// The file may exist only on the machine that has locked it.
std::string name_or_file_lock(const Global& global, const std::string& argument) {
  if (!argument.starts_with('/')) return argument;
  std::error_code error;
  auto path = std::filesystem::weakly_canonical(argument, error).string();
  if (error) path = std::filesystem::path(argument).lexically_normal();
  if (path.size() > 1 && path.ends_with('/')) path.pop_back();
  return holder::lock_name_of(global, {}, path);
}

std::string describe_local_lockers(const std::string& path) {
  const int file = ::open(path.c_str(), O_PATH | O_CLOEXEC);
  if (file < 0) return "";
  FileHolders holders({FileLockMode::exclusive, {}, file, 0, -1});
  auto lockers = holders.list_now();
  ::close(file);
  std::erase_if(lockers, [](const cli::Process& one) { return one.pid == ::getpid(); });
  return describe_processes(lockers);
}

}  // namespace lockctl

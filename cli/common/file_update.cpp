#include "cli/common/file_update.hpp"

#include <fstream>
#include <list>
#include <sys/stat.h>
#include <unistd.h>

#include "cli/common/staged_file.hpp"

namespace cli {
namespace {

// Each staged file keeps a descriptor open.
constexpr std::size_t kStagedMax = 100;

base::Status put_in_place(std::list<StagedFile>& staged) {
  for (auto& draft : staged) {
    if (auto placed = draft.put_in_place(true); !placed) return placed;
  }
  for (const auto& draft : staged) draft.sync_folder();
  staged.clear();
  return base::Done{};
}

}  // namespace

unsigned mode_of(const std::string& path, unsigned otherwise) {
  struct stat status {};
  return ::stat(path.c_str(), &status) == 0 ? status.st_mode & 0777U : otherwise;
}

bool is_current(const WantedFile& file) {
  struct stat status {};
  if (::stat(file.path.c_str(), &status) != 0 || status.st_size != std::ssize(file.text)) return false;
  if ((status.st_mode & 0777U) != file.mode || (file.owner && status.st_uid != file.owner->user))
    return false;
  std::string text(file.text.size(), '\0');
  return std::ifstream(file.path, std::ios::binary).read(text.data(), std::ssize(text)) && text == file.text;
}

base::Result<std::vector<std::string>> update_files(const std::vector<WantedFile>& files) {
  std::vector<std::string> paths;
  std::list<StagedFile> staged;
  for (const auto& file : files) {
    if (is_current(file)) continue;
    auto owner = file.owner;
    if (struct stat former{}; !owner && ::geteuid() == 0 && ::stat(file.path.c_str(), &former) == 0)
      owner = {former.st_uid, former.st_gid};
    auto& draft = staged.emplace_back(file.path, 0600);
    if (owner) draft.set_owner(owner->user, owner->group);
    draft.set_mode(file.mode);
    draft.write(file.text);
    if (const auto whole = draft.finish(); !whole) return whole.failure();
    paths.push_back(file.path);
    if (staged.size() < kStagedMax) continue;
    if (const auto placed = put_in_place(staged); !placed) return placed.failure();
  }
  if (const auto placed = put_in_place(staged); !placed) return placed.failure();
  return paths;
}

}  // namespace cli

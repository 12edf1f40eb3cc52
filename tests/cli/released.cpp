#include "tests/cli/released.hpp"

#include <cstdlib>

#include "tests/cli/lockctl_world.hpp"

namespace lockd_test {
namespace {

std::filesystem::path extract(const std::filesystem::path& archive, const std::string& name) {
  std::filesystem::path folder = world::folder() + "/" + name;
  std::filesystem::create_directories(folder);
  const auto tar =
      world::Running({"tar", "-xJf", archive.string(), "-C", folder.string()}, {}, folder.string()).wait();
  if (tar.code != 0) throw std::runtime_error(tar.err);
  return folder;
}

}  // namespace

std::filesystem::path recorded(const std::string& release, const std::string& purpose) {
  return extract(LOCKD_SOURCE_DIR "/tests/released/" + release + "/data.tar.xz",
                 "recorded-" + release + "-" + purpose);
}

base::Result<std::filesystem::path> unpacked(const std::string& release, const std::string& purpose) {
  namespace fs = std::filesystem;
  const char* set = std::getenv("LOCKD_RELEASED");
  const auto archive = fs::path(set ? set : LOCKD_SOURCE_DIR "/../shared/released") / (release + ".tar.xz");
  if (!fs::exists(archive))
    return base::Error{archive.string() + " is not there; LOCKD_RELEASED names its folder"};
  return extract(archive, "released-" + release + "-" + purpose) / release;
}

}  // namespace lockd_test

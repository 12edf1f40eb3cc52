#include "tests/cli/released.hpp"

#include <stdexcept>

#include "tests/cli/lockctl_world.hpp"

namespace lockd_test {

std::filesystem::path recorded(const std::string& release, const std::string& purpose) {
  const auto archive = LOCKD_SOURCE_DIR "/tests/released/" + release + "/data.tar.xz";
  const auto folder = world::folder() + "/recorded-" + release + "-" + purpose;
  std::filesystem::create_directories(folder);
  const auto tar = world::Running({"tar", "-xJf", archive, "-C", folder}, {}, folder).wait();
  if (tar.code != 0) throw std::runtime_error(tar.err);
  return folder;
}

base::Result<std::filesystem::path> released_programs(const std::string& version) {
  const std::filesystem::path folder = LOCKD_SOURCE_DIR "/build/released/" + version + "/bin";
  for (const char* program : {"lockd", "lockctl", "raftsim"}) {
    if (!std::filesystem::exists(folder / program))
      return base::Error{"the programs of " + version + " are missing: run ./dev released " + version};
  }
  return folder;
}

}  // namespace lockd_test

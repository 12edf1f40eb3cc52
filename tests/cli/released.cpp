#include "tests/cli/released.hpp"

#include <stdexcept>

#include "tests/cli/lockctl_world.hpp"

namespace lockd_test {
namespace {

// Extracts the archive into a new folder and returns that.
std::filesystem::path unpack(const std::string& archive, const std::string& name) {
  const auto folder = world::folder() + "/" + name;
  std::filesystem::create_directories(folder);
  const auto tar =
      world::Running({"tar", "-xJf", archive, "-C", folder, "--no-same-owner", "--exclude=bin"}, {}, folder)
          .wait();
  if (tar.code != 0) throw std::runtime_error(tar.err);
  return folder;
}

}  // namespace

std::filesystem::path recorded(const std::string& release, const std::string& purpose) {
  return unpack(LOCKD_SOURCE_DIR "/tests/released/" + release + "/data.tar.xz",
                "recorded-" + release + "-" + purpose);
}

base::Result<std::filesystem::path> archived(const std::string& release, const std::string& purpose) {
  const auto archive = LOCKD_SOURCE_DIR "/../shared/released/" + release + ".tar.xz";
  if (!std::filesystem::exists(archive)) return base::Error{archive + " is missing"};
  return unpack(archive, "archived-" + release + "-" + purpose) / release;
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

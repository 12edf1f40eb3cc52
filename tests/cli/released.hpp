// Programs and data of released versions.
#pragma once

#include <filesystem>
#include <string>

#include "core/base/result.hpp"

namespace lockd_test {

// Unpacks the data that a release wrote for tests/released into a folder named after `purpose`.
std::filesystem::path recorded(const std::string& release, const std::string& purpose);

// Unpacks the data in ../shared/released/RELEASE.tar.xz likewise. Fails if there is no such archive.
base::Result<std::filesystem::path> archived(const std::string& release, const std::string& purpose);

// Returns the folder into which `./dev released VERSION` puts lockd, lockctl and raftsim. If one is missing,
// the error names that command.
base::Result<std::filesystem::path> released_programs(const std::string& version);

}  // namespace lockd_test

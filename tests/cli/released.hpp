// Programs and data of released versions, which lie beside the checkout; small data is in it.
#pragma once

#include <filesystem>
#include <string>

#include "core/base/result.hpp"

namespace lockd_test {

// The data that a release wrote for tests/released, unpacked into a folder for this purpose.
std::filesystem::path recorded(const std::string& release, const std::string& purpose);

// A release's folder, unpacked anew for this purpose: bin/, and the data of a cluster of one. An error where
// it isn't there: the test is to skip, saying so.
base::Result<std::filesystem::path> unpacked(const std::string& release, const std::string& purpose);

}  // namespace lockd_test

// A temporary directory in which tests run shell scripts.
#pragma once

#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <stdexcept>
#include <string>
#include <sys/wait.h>

#include "tests/isolation.hpp"
#include "tests/rules/source_tree.hpp"

namespace rules {

class Shell {
 public:
  struct [[nodiscard]] Result {
    int status;
    std::string output;  // standard output and standard error
  };

  Shell() {
    auto pattern = (std::filesystem::temp_directory_path() / "lockd-rules-XXXXXX").string();
    if (::mkdtemp(pattern.data()) == nullptr) throw std::runtime_error("cannot create " + pattern);
    folder_ = pattern;
  }
  Shell(const Shell&) = delete;
  Shell& operator=(const Shell&) = delete;
  ~Shell() {
    std::error_code ignored;
    std::filesystem::remove_all(folder_, ignored);
  }

  const std::filesystem::path& folder() const { return folder_; }
  void write(const std::string& file, const std::string& text) const {
    std::ofstream(folder_ / file) << text;
  }

  // Runs the script with bash in the directory, for at most two minutes. $SOURCE is the root of the
  // repository, and lockctl reads no configuration file.
  Result run(const std::string& script) const {
    write(".script", script);
    const auto command = "cd '" + folder_.string() +
                         "' && LOCKCTL_CONFIG=none SOURCE='" LOCKD_SOURCE_DIR
                         "' timeout 120 bash .script >.output 2>&1 </dev/null";
    const int status = std::system(command.c_str());
    return {WIFEXITED(status) ? WEXITSTATUS(status) : -1, read(folder_ / ".output")};
  }

 private:
  std::filesystem::path folder_;
};

}  // namespace rules

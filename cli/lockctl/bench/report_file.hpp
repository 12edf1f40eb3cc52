// The file of `bench --report`. It never keeps the page of an earlier benchmark.
#pragma once

#include <fstream>
#include <string>
#include <vector>

#include "core/base/result.hpp"

namespace lockctl {

class ReportFile {
 public:
  // An empty path means that there is no report.
  explicit ReportFile(std::string path) : path_(std::move(path)) {}

  // Makes the file say that the benchmark has no result yet. A pipe or device is only opened.
  base::Status begin();
  // Requires begin().
  base::Status finish(const std::string& page);

 private:
  std::string path_;
  std::ofstream pipe_;  // stays open, so that its reader does not see the end early
};

// Replaces the report that the arguments of a refused `lockctl bench` name, if it exists.
void report_usage_error(const std::vector<std::string>& arguments, const std::string& why);

}  // namespace lockctl

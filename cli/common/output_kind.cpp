#include "cli/common/output_kind.hpp"

#include <filesystem>
#include <fstream>

namespace cli {

bool is_earlier_output(const std::string& path, const OutputKind& kind) {
  if (std::error_code absent; !std::filesystem::is_regular_file(path, absent)) return false;
  std::string head(4096, '\0');
  std::ifstream file(path, std::ios::binary);
  head.resize(static_cast<std::size_t>(file.read(head.data(), std::ssize(head)).gcount()));
  return head.starts_with(kind.begin) && head.find(kind.mark) != std::string::npos;
}

base::Status check_replaceable(const std::string& path, const OutputKind& kind) {
  std::error_code absent;
  if (!std::filesystem::is_regular_file(path, absent) || std::filesystem::is_empty(path, absent) ||
      is_earlier_output(path, kind))
    return base::Done{};
  return base::Error{path + " already exists, and is not " + kind.name +
                     "; give another name, or remove the file"};
}

}  // namespace cli

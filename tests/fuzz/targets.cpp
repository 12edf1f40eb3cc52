#include "tests/fuzz/targets.hpp"

#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <set>
#include <sstream>

namespace fuzz {
namespace {

std::vector<Target>& table() {
  static std::vector<Target> all;
  return all;
}

struct ScratchFolder {
  ScratchFolder() { CHECK(::mkdtemp(path.data()) != nullptr); }
  ~ScratchFolder() {
    std::error_code ignored;
    std::filesystem::remove_all(path, ignored);
  }
  std::string path = std::filesystem::temp_directory_path() / "lockd-fuzz-XXXXXX";
};

}  // namespace

Registration::Registration(const std::vector<Target>& added) {
  table().insert(table().end(), added.begin(), added.end());
}

const std::vector<Target>& targets() {
  return table();
}

Inputs corpus_of(const Target& target) {
  auto inputs = target.samples ? target.samples() : Inputs();
  const auto folder = std::string(LOCKD_SOURCE_DIR "/tests/fuzz/corpus/") + target.name;
  if (!std::filesystem::exists(folder)) return inputs;
  std::set<std::string> paths;
  for (const auto& file : std::filesystem::directory_iterator(folder)) paths.insert(file.path());
  for (const auto& path : paths) inputs.push_back(read_file(path));
  return inputs;
}

std::string repeat(std::string_view text, std::size_t times) {
  const auto bytes = text.size() * times;
  std::string result(text);
  while (result.size() < bytes) result += result;
  result.resize(bytes);
  return result;
}

std::string padded(std::string_view head, char fill, std::string_view tail, std::size_t bytes) {
  CHECK(head.size() + tail.size() <= bytes);
  return std::string(head).append(bytes - head.size() - tail.size(), fill).append(tail);
}

std::vector<std::string> split(std::string_view text, char separator) {
  std::vector<std::string> parts;
  for (;;) {
    const auto end = text.find(separator);
    parts.emplace_back(text.substr(0, end));
    if (end == text.npos) return parts;
    text.remove_prefix(end + 1);
  }
}

std::string read_file(const std::string& path) {
  const std::ifstream file(path, std::ios::binary);
  CHECK(file.is_open());
  std::ostringstream text;
  text << file.rdbuf();
  return text.str();
}

const std::string& scratch_folder() {
  static const ScratchFolder folder;
  return folder.path;
}

std::string write_scratch_file(const std::string& name, std::string_view bytes) {
  const auto path = std::filesystem::path(scratch_folder()) / name;
  std::filesystem::create_directories(path.parent_path());
  // ext4 flushes a file that is truncated and written again.
  std::filesystem::remove(path);
  CHECK(std::ofstream(path, std::ios::binary) << bytes << std::flush);
  return path;
}

}  // namespace fuzz

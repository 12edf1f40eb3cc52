// libFuzzer's entry. LOCKD_FUZZ_TARGET names the target. Without it the program writes the corpus of each
// target to FOLDER/TARGET/, where FOLDER is its only argument.
#include <cstddef>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <fstream>

#include "tests/fuzz/targets.hpp"

namespace {

const fuzz::Target* chosen = nullptr;

void write_corpora(const std::filesystem::path& folder) {
  for (const auto& target : fuzz::targets()) {
    std::filesystem::create_directories(folder / target.name);
    int number = 0;
    for (const auto& input : fuzz::corpus_of(target))
      std::ofstream(folder / target.name / ("seed-" + std::to_string(++number)), std::ios::binary) << input;
  }
}

}  // namespace

extern "C" int LLVMFuzzerInitialize(int* argc, char*** argv) {
  const char* name = std::getenv("LOCKD_FUZZ_TARGET");
  if (!name && *argc == 2) {
    write_corpora((*argv)[1]);
    std::exit(0);
  }
  for (const auto& target : fuzz::targets())
    if (name && std::string_view(name) == target.name) chosen = &target;
  if (chosen) return 0;
  std::fputs("set LOCKD_FUZZ_TARGET to a target of tests/fuzz/README.md\n", stderr);
  std::exit(64);
}

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  chosen->run({reinterpret_cast<const char*>(data), size});
  return 0;
}

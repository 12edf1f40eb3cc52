// The table of fuzz targets. The tests and the libFuzzer program both read it; see README.md.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/check.hpp"

namespace fuzz {

using Inputs = std::vector<std::string>;

// A limit that the target enforces: it accepts input(most - 1) and input(most), and refuses input(most + 1).
struct Limit {
  const char* name;
  std::size_t most;
  std::function<std::string(std::size_t)> input;
};

struct Target {
  const char* name;
  // Takes any bytes and returns whether the parser accepted them. Throws if a property does not hold.
  bool (*run)(std::string_view bytes);
  // Returns the inputs that mutation starts from, in addition to the files in corpus/NAME/.
  Inputs (*samples)() = nullptr;
  // The size of the largest input that can reach the parser. 0 turns off the large inputs.
  std::size_t bytes_max = 0;
  std::vector<Limit> limits = {};
  // The number of cases is divided by this, so that a slow target takes no longer than the others.
  std::uint64_t cost = 1;
};

// A constant of this type adds targets to the table of each program that links its source.
struct Registration {
  explicit Registration(const std::vector<Target>& added);
};

const std::vector<Target>& targets();

// Returns the samples of the target, and then its corpus files in the order of their names.
Inputs corpus_of(const Target& target);

// Linux's limit on one argument or environment variable (MAX_ARG_STRLEN).
inline constexpr std::size_t kArgumentBytesMax = 128u << 10;

// Helpers for targets and their inputs.
std::string repeat(std::string_view text, std::size_t times);
// Returns `head`, as many of `fill` as make `bytes` in all, and `tail`.
std::string padded(std::string_view head, char fill, std::string_view tail, std::size_t bytes);
std::vector<std::string> split(std::string_view text, char separator);
std::string read_file(const std::string& path);
// Returns a folder that belongs to this process and is removed when it exits.
const std::string& scratch_folder();
// Writes a file below scratch_folder() and returns its path.
std::string write_scratch_file(const std::string& name, std::string_view bytes);

}  // namespace fuzz

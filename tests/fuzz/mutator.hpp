// Makes new inputs from a corpus. The same seed and the same calls give the same inputs on every machine.
#pragma once

#include "core/base/random.hpp"
#include "tests/fuzz/targets.hpp"

namespace fuzz {

// An input with a slice that can be repeated, which makes a long string, many elements or deep nesting.
struct Growth {
  std::string head, slice, tail;
  // A varint with the number of repeats goes in front of them, as the binary formats need.
  bool is_counted = false;

  std::string with_repeats(std::size_t times) const;
  // Returns the input with as many repeats as fit into `bytes`.
  std::string up_to(std::size_t bytes) const;
};

class Mutator {
 public:
  // `corpus` is not empty.
  Mutator(Inputs corpus, base::Random random);

  // Returns a known input after one to four small edits.
  std::string mutated();
  Growth any_growth();
  // Adds an input that the parser accepted to the known ones, so that valid edits can accumulate.
  void keep(const std::string& input);

 private:
  struct Slice {
    std::size_t at = 0;
    std::size_t size = 0;
  };

  std::size_t below(std::size_t bound) { return random_.below(bound); }
  const std::string& any_of(const Inputs& inputs) { return inputs[below(inputs.size())]; }
  Slice any_slice(const std::string& input);
  // Returns a word or number, or else one byte.
  Slice any_token(const std::string& input);
  void edit(std::string& input);

  Inputs corpus_;
  Inputs kept_;
  base::Random random_;
};

}  // namespace fuzz

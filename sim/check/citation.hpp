// Relates a counterexample to the files that the user has.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "sim/check/check_file.hpp"

namespace check {

// Names clients, times and lines as the user knows them. In a history of lockctl, the clients are numbered
// from 1 in the order of their first mention, and the times count from the first call.
class Labels {
 public:
  // The recording must outlive this object. The clients of `first` are mentioned first.
  Labels(const Recording& recording, const History& first);

  // Returns text such as "client web1".
  std::string client(std::uint64_t number);
  // Returns text such as "line 12", "time 20.1 (line 12)" or "4.019714s".
  std::string moment(std::int64_t at) const;
  // Returns text such as "line 12" or "a.jsonl:12", or an empty text if the line is not known.
  std::string source(const Operation& operation) const;
  // Replaces the clients and the moments of these operations in a sentence of a check.
  std::string relabel(const std::string& sentence, const History& operations);

 private:
  const Recording& recording_;
  std::optional<std::int64_t> origin_;  // in a history of lockctl
  std::map<std::uint64_t, std::size_t> numbers_;
};

// Applies the labels to the report's counterexample, and adds the line of each operation. Does nothing
// without a counterexample.
void cite_sources(const Recording& recording, Report& report);

}  // namespace check

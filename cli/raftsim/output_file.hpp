// A buffered file that is written during a run. A write error is remembered and reported at the end.
#pragma once

#include <ostream>
#include <streambuf>
#include <string>

#include "cli/common/output_kind.hpp"
#include "core/base/result.hpp"

namespace raftsim {

inline constexpr cli::OutputKind kPageOutput{"a report of raftsim", "<!DOCTYPE html>", "<title>raftsim: "},
    kJunitOutput{"a JUnit file of raftsim", "<?xml ", "<testsuites name=\"raftsim\""},
    kMarkdownOutput{"a summary of raftsim", "## raftsim: "},
    kResultsOutput{"a results file of raftsim", "{\"raftsim_results\":"},
    kTraceOutput{"a trace", "{\"displayTimeUnit\": "},
    kBinaryHistoryOutput{"a binary history", "\x89raftsim history"},
    kShrunkOutput{"a shrunk scenario", "{", "\"about\": \"Shrunk from "},
    kRealFailureOutput{"a saved failure", "{", "\"about\": \"The faults of a failed run"},
    kFailureOutput{"a saved failure", "{", "\"schedule\": {"};

class OutputFile : private std::streambuf {
 public:
  // `secret` truncates too. It creates the file for its owner alone, as the data of real clients needs.
  enum class Mode { truncate, append, secret };

  // Creates the file if necessary. A pipe or device is written into, and text for a terminal is escaped.
  explicit OutputFile(std::string path, Mode mode = Mode::truncate);
  ~OutputFile() override;
  OutputFile(const OutputFile&) = delete;
  OutputFile& operator=(const OutputFile&) = delete;

  const std::string& path() const { return path_; }
  // After an error the stream silently discards its input.
  std::ostream& stream() { return stream_; }
  // Fails if any write so far has failed, with a message such as "cannot write PATH: No space left on
  // device".
  base::Status flush();

 private:
  int_type overflow(int_type next) override;
  int sync() override;

  std::string path_;
  int fd_;
  bool is_terminal_ = false;
  int error_ = 0;  // the errno of the first failed call
  char buffer_[65536];
  std::ostream stream_;
};

}  // namespace raftsim

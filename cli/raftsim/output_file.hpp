// A buffered file that is written during a run. A write error is remembered and reported at the end.
#pragma once

#include <ostream>
#include <streambuf>
#include <string>

#include "core/base/result.hpp"

namespace raftsim {

class OutputFile : private std::streambuf {
 public:
  // Creates or truncates the file.
  explicit OutputFile(std::string path);
  ~OutputFile() override;
  OutputFile(const OutputFile&) = delete;
  OutputFile& operator=(const OutputFile&) = delete;

  const std::string& path() const { return path_; }
  // After an error the stream silently discards its input.
  std::ostream& stream() { return stream_; }
  // Fails if any write so far has failed, with a message such as "PATH: can't be written: No space left on
  // device".
  base::Status flush();

 private:
  int_type overflow(int_type next) override;
  int sync() override;

  std::string path_;
  int fd_;
  int error_ = 0;  // the errno of the first failed call
  char buffer_[65536];
  std::ostream stream_;
};

}  // namespace raftsim

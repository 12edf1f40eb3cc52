// One server with TLS, at most 1 GiB of data, and rules for the teams `red` and `blue`. It runs in a
// temporary directory, which becomes the current one.
#pragma once

#include <filesystem>
#include <optional>
#include <string>

#include "tests/cli/lockd_program.hpp"
#include "tests/ports/table.hpp"

namespace ports_test {

class Server {
 public:
  Server();
  ~Server();
  Server(const Server&) = delete;
  Server& operator=(const Server&) = delete;

  int port(Port which) const { return first_port_ + static_cast<int>(which); }
  // Creates the large values, collections, records and locks of `red`.
  void fill() const;
  // Restores the keys red/s, red/l, red/h, red/e and red/z.
  void restore_keys() const;
  // Returns the most resident memory since the last call, in MiB. Throws if the server has ended.
  std::size_t take_peak_memory() const;
  std::string log() const;

 private:
  std::filesystem::path directory_;
  int first_port_;
  std::optional<lockd_test::Program> program_;
  std::string process_;  // its directory in /proc
};

}  // namespace ports_test

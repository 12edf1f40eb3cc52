// Reads the file of lockd's --config: TOML, or the looser syntax that the first release accepted.
#pragma once

#include <map>
#include <memory>
#include <string>

namespace CLI {
class App;
}

namespace lockd {

class ConfigFile {
 public:
  // Installs this reader in `app`, which must have the flag --config.
  explicit ConfigFile(CLI::App& app);

  // Prefixes the message with file and line if it names a flag that was set in the file. Requires that `app`
  // has parsed.
  std::string located(const std::string& message) const;

 private:
  class Format;
  struct Place {
    std::string path;
    std::map<std::string, std::size_t> lines;  // by long flag, without dashes
  };
  std::shared_ptr<Place> place_;
};

}  // namespace lockd

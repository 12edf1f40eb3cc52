// Records where each setting of lockd was set, so that a message can point the operator to that place.
#pragma once

#include <cstddef>
#include <map>
#include <string>

namespace lockd {

// A setting is named by its long flag without the dashes. One that was not recorded counts as a flag.
class Origins {
 public:
  void set_variable(const std::string& setting, const std::string& variable);
  void set_line(const std::string& setting, const std::string& file, std::size_t line);

  // Returns `LOCKD_LISTEN`, `lockd.toml:3`, or "" for a flag.
  std::string place(const std::string& setting) const;
  bool is_in_file(const std::string& setting) const;
  // Returns the start of a message: `--listen`, `LOCKD_LISTEN` or `lockd.toml:3: listen`.
  std::string prefix(const std::string& setting) const;
  // Returns the form for the middle of a message: `--listen`, `LOCKD_LISTEN` or `listen (lockd.toml:3)`.
  std::string name(const std::string& setting) const;

  std::string message(const std::string& setting, const std::string& text) const {
    return prefix(setting) + ": " + text;
  }

 private:
  struct Origin {
    std::string place;
    bool is_in_file = false;
  };
  std::map<std::string, Origin> origins_;
};

}  // namespace lockd

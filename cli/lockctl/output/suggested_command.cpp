#include "cli/lockctl/output/suggested_command.hpp"

#include <unistd.h>

#include "cli/common/printable.hpp"
#include "cli/common/shell_word.hpp"
#include "cli/lockctl/args/config_files.hpp"

namespace lockctl {
namespace {

// Characters that a terminal must not receive are written as octal escapes, so the word stays exact.
std::string pasteable(const std::string& word) {
  if (cli::printable(word) == word) return cli::shell_word(word);
  std::string escapes;
  for (const unsigned char byte : word) {
    escapes += '\\';
    for (const int shift : {6, 3, 0}) escapes += static_cast<char>('0' + (byte >> shift & 7));
  }
  return "\"$(printf '" + escapes + "')\"";
}

// Variables and configuration files apply to the next command by themselves, except a file that was a pipe.
std::string connection_options(const Global& global) {
  std::string options;
  const auto repeat = [&](const std::string& key, const std::string& value) {
    const auto origin = global.origin_of(key).kind;
    const bool is_needed =
        origin == Origin::Kind::flag || (origin == Origin::Kind::file && global.nested_config == kNoConfig);
    if (is_needed && !value.empty()) options += " --" + key + " " + pasteable(value);
  };
  // The value may be the secret itself, so only the name of an existing file is repeated.
  const auto repeat_file = [&](const std::string& key, const std::string& value) {
    if (value == net::kNoAuthorities || ::access(value.c_str(), F_OK) == 0) repeat(key, value);
  };
  if (global.origins.contains("config")) repeat("config", global.nested_config);
  repeat("endpoints", global.endpoints);
  repeat_file("cert", global.security.certificate);
  repeat_file("key", global.security.key);
  repeat_file("ca", global.security.authorities);
  repeat_file("access-key-file", global.security.access_key);
  return options;
}

}  // namespace

std::string suggested_command(const Global& global, const std::string& subcommand) {
  return "lockctl" + connection_options(global) + " " + subcommand;
}

std::string suggested_command(const Global& global, const std::string& subcommand,
                              const std::string& full_name, const std::vector<std::string>& flags) {
  // A short name that begins with a dash would be read as a flag. A full name never begins with one.
  const auto name = global.short_name(full_name);
  const bool keeps_ns = global.full_name(name) == full_name && !name.starts_with('-');
  std::string line = "lockctl" + connection_options(global);
  if (global.origins.contains("ns")) line += " --ns " + pasteable(keeps_ns ? global.ns : "");
  line += " " + subcommand + " " + pasteable(keeps_ns ? name : full_name);
  for (const auto& flag : flags) line += " " + pasteable(flag);
  return line;
}

}  // namespace lockctl

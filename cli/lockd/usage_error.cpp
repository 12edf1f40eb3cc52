#include "cli/lockd/usage_error.hpp"

#include <CLI/CLI.hpp>
#include <cerrno>
#include <cstdio>
#include <cstring>
#include <filesystem>
#include <optional>
#include <sysexits.h>
#include <unistd.h>
#include <vector>

#include "cli/common/join.hpp"
#include "cli/lockd/setting_hint.hpp"
#include "cli/lockd/subcommands.hpp"
#include "core/base/redact.hpp"
#include "net/log/log_format.hpp"

namespace lockd {
namespace {

std::string explain_extra_argument(const CLI::App& app) {
  const auto argument = app.remaining().front();
  if (!argument.starts_with('-')) {
    if (app.get_name() != "lockd") return "unexpected argument '" + argument + "'";
    if (find_subcommand(argument)) return "the subcommand '" + argument + "' must be the first argument";
    return unknown_subcommand(argument);
  }
  std::vector<std::string> known;
  for (const auto* option : app.get_options()) {
    for (const auto& name : option->get_lnames()) known.push_back("--" + name);
  }
  const auto flag = argument.substr(0, argument.find('='));
  return "unknown option " + flag + setting_hint(flag, known);
}

std::string explain_unreadable_file(const std::string& file) {
  std::error_code ignored;
  if (std::filesystem::is_directory(file, ignored)) return "cannot read " + file + ": it is a directory";
  return "cannot read " + file +
         (::access(file.c_str(), R_OK) == 0 ? "" : ": " + std::string(std::strerror(errno)));
}

// CLI11's exceptions do not carry the option, so this repeats its checks. Returns nullopt if they pass.
std::optional<std::string> explain_values(const CLI::Option& option) {
  const auto values = cli::join(option.results(), ",");
  const bool is_switch = option.get_items_expected_max() == 0;
  try {
    if (is_switch) (void)option.as<bool>();
    if (option.get_items_expected_max() == 1 && option.count() > 1) return "given more than once";
    if (option.get_type_name() == "N") (void)option.as<std::uint64_t>();
  } catch (const CLI::Error&) {
    return "'" + values + "' is not " + (is_switch ? "true or false" : "a number");
  }
  return std::nullopt;
}

}  // namespace

std::string explain(const CLI::App& app, const CLI::Error& error, const Origins& origins) {
  if (dynamic_cast<const CLI::ExtrasError*>(&error)) return explain_extra_argument(app);
  if (dynamic_cast<const CLI::FileError*>(&error))
    return origins.message("config", explain_unreadable_file(app.get_config_ptr()->as<std::string>()));
  const std::string text = error.what();
  const bool is_mismatch = dynamic_cast<const CLI::ArgumentMismatch*>(&error) != nullptr;
  if (!is_mismatch && !dynamic_cast<const CLI::ConversionError*>(&error)) return text;
  for (const auto* option : app.get_options()) {
    if (option->empty() || option->get_lnames().empty()) continue;
    if (const auto why = explain_values(*option)) return origins.message(option->get_lnames().front(), *why);
  }
  return is_mismatch ? text.substr(0, text.find(':')) + ": missing value" : text;
}

int print_usage_error(const std::string& program, const std::string& message) {
  std::fprintf(stderr, "%s: %s (see '%s --help')\n", program.c_str(),
               net::escape_line(base::redact(message)).c_str(), program.c_str());
  return EX_USAGE;
}

}  // namespace lockd

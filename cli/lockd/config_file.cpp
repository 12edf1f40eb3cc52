#include "cli/lockd/config_file.hpp"

#include <CLI/CLI.hpp>
#include <algorithm>
#include <memory>
#include <optional>
#include <sstream>

#include "cli/common/config_text.hpp"
#include "cli/common/toml_settings.hpp"
#include "cli/lockd/setting_hint.hpp"

namespace lockd {
namespace {

using cli::Setting;
using cli::TomlError;

constexpr const char* kSyntaxHint =
    "; expected lines such as listen = \"127.0.0.1:7101\" or join = [\"a:7101\", \"b:7101\"]";

// Finds the option as CLI11 does: by a flag's name, with or without dashes.
const CLI::Option* option_of(const CLI::App& app, const std::string& name) {
  for (const auto& flag : {"--" + name, name.size() == 1 ? "-" + name : name, name}) {
    if (const auto* option = app.get_option_no_throw(flag); option && !option->get_lnames().empty())
      return option;
  }
  return nullptr;
}

bool is_list(const CLI::Option& option) {
  return option.get_items_expected_max() > 1;
}

// Returns the number of the first line that sets `name`, or 0.
std::size_t line_of(const std::string& text, const std::string& name) {
  std::istringstream lines(text);
  std::size_t number = 1;
  for (std::string line; std::getline(lines, line); ++number) {
    const auto from = line.find_first_not_of(" \t\"'");
    if (from != std::string::npos && line.compare(from, name.size(), name) == 0) return number;
  }
  return 0;
}

// Detects an unclosed quote, or typographic quotes from a word processor.
bool has_stray_quote(const std::string& value) {
  constexpr const char* kQuotes[] = {"\"", "'", "\u201c", "\u201d", "\u201e", "\u2018", "\u2019"};
  return std::ranges::any_of(
      kQuotes, [&](const char* quote) { return value.starts_with(quote) || value.ends_with(quote); });
}

std::string trimmed(const std::string& text) {
  const auto from = text.find_first_not_of(" \t\r");
  return from == std::string::npos ? "" : text.substr(from, text.find_last_not_of(" \t\r") + 1 - from);
}

// Detects lists that CLI11 would misread. It treats any value that starts with a bracket as a list up to a
// line that ends with one, and otherwise cuts off a character. It also ignores a missing item after a comma.
std::optional<TomlError> find_malformed_list(const std::string& text) {
  std::istringstream lines(text);
  std::size_t number = 0, opened = 0;
  for (std::string line; std::getline(lines, line);) {
    ++number;
    line = trimmed(line.substr(0, line.find('#')));
    const auto equals = line.find('=');
    if (opened != 0 && equals != std::string::npos) break;
    const auto value = equals == std::string::npos ? "" : trimmed(line.substr(equals + 1));
    if (value.starts_with('[')) opened = number;
    if (opened != 0 && line.ends_with(']')) opened = 0;
    if (opened != 0 && value.find("]:") != std::string::npos)
      return TomlError{number, "an address such as [::1]:7101 must be in quotes"};
    for (const std::string key : {"bootstrap", "members"}) {
      if (line.starts_with(key) && value.ends_with(',') && opened == 0)
        return TomlError{number, key + ": a server is missing after the last comma"};
    }
  }
  if (opened != 0) return TomlError{opened, "this list has no closing ]"};
  return std::nullopt;
}

class ConfigReader : public CLI::ConfigBase {
 public:
  ConfigReader(const CLI::App& app, Origins& origins) : app_(app), origins_(origins) {}

  std::vector<CLI::ConfigItem> from_config(std::istream& input) const override {
    const auto file = cli::read_config_text(input);
    if (const auto* exceeded = base::get_if<TomlError>(&file))
      throw CLI::ConfigError(at(exceeded->line) + exceeded->message);
    const auto& text = base::get<std::string>(file);
    const auto parsed = cli::parse_toml(text);
    const auto* wrong = base::get_if<TomlError>(&parsed);
    if (const auto malformed = wrong ? find_malformed_list(text) : std::nullopt)
      throw CLI::ConfigError(at(malformed->line) + malformed->message + kSyntaxHint);
    const auto settings =
        wrong ? settings_of_first_release(text) : std::optional(base::get<std::vector<Setting>>(parsed));
    if (!settings) throw CLI::ConfigError(at(wrong->line) + wrong->message + kSyntaxHint);
    std::vector<CLI::ConfigItem> known;
    for (const auto& setting : *settings) {
      if (!setting.values.empty()) known.push_back(item_of(setting));
    }
    return known;
  }

 private:
  std::string path() const { return app_.get_config_ptr()->as<std::string>(); }
  std::string at(std::size_t line) const { return path() + ":" + std::to_string(line) + ": "; }

  CLI::ConfigItem item_of(const Setting& setting) const {
    const auto* option = option_of(app_, setting.name);
    if (!option) throw CLI::ConfigError(at(setting.line) + unknown(setting.name));
    if (!option->get_configurable())
      throw CLI::ConfigError(at(setting.line) + setting.name + " is allowed only on the command line");
    if (setting.values.size() > 1 && !is_list(*option)) {
      throw CLI::ConfigError(at(setting.line) + setting.name + " takes one value, not " +
                             std::to_string(setting.values.size()) + "; quote a value that contains spaces");
    }
    if (option->empty()) origins_.set_line(option->get_lnames().front(), path(), setting.line);
    CLI::ConfigItem item;
    item.name = setting.name;
    item.inputs = setting.values;
    // TOML allows underscores between the digits of a number.
    if (option->get_type_name() == "N") {
      for (auto& value : item.inputs) std::erase(value, '_');
    }
    return item;
  }

  std::string unknown(const std::string& name) const {
    std::vector<std::string> names;
    for (const auto* option : app_.get_options()) {
      if (option->get_configurable() && !option->get_lnames().empty())
        names.push_back(option->get_lnames().front());
    }
    return "unknown setting '" + name + "'" + setting_hint(name, names);
  }

  // Uses CLI11's reader, as the first release did. It accepts unquoted strings, lists without brackets, a
  // bare name for true, `;` comments, duplicate names and any bytes. Returns nullopt if it rejects the file
  // too.
  std::optional<std::vector<Setting>> settings_of_first_release(const std::string& text) const {
    std::istringstream input(text);
    std::vector<Setting> settings;
    for (const auto& item : CLI::ConfigBase::from_config(input)) {
      const auto* option = option_of(app_, item.name);
      if (!item.parents.empty() || !option) return std::nullopt;
      if (std::ranges::any_of(item.inputs, has_stray_quote)) return std::nullopt;
      settings.push_back({item.name, item.inputs, line_of(text, item.name)});
    }
    return settings;
  }

  const CLI::App& app_;
  Origins& origins_;
};

}  // namespace

void use_config_reader(CLI::App& app, Origins& origins) {
  app.config_formatter(std::make_shared<ConfigReader>(app, origins));
}

}  // namespace lockd

#include "cli/lockd/config_file.hpp"

#include <CLI/CLI.hpp>
#include <algorithm>
#include <memory>
#include <optional>
#include <sstream>
#include <utility>

#include "cli/common/config_text.hpp"
#include "cli/common/toml_settings.hpp"
#include "cli/lockd/setting_hint.hpp"
#include "core/base/duration.hpp"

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

std::string normalized_value(const CLI::Option& option, const std::string& value) {
  bool is_set = false;
  if (option.get_items_expected_max() == 0 && CLI::detail::lexical_cast(value, is_set))
    return is_set ? "true" : "false";
  const auto duration = base::parse_duration(value);
  return option.get_type_name() == "DURATION" && duration ? std::to_string(duration->count()) : value;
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

// Returns true if the value of the assignment is a list in brackets.
bool has_brackets(const std::string& assignment) {
  const auto equals = assignment.find('=');
  return equals != std::string::npos && trimmed(assignment.substr(equals + 1)).starts_with('[');
}

struct Statement {
  std::size_t line = 0;
  std::string text;
};

// A statement is one line, or the lines of a list in brackets.
std::vector<Statement> statements_of(const std::string& text) {
  std::istringstream lines(text);
  std::vector<Statement> statements;
  std::size_t number = 0;
  bool is_in_list = false;
  for (std::string line; std::getline(lines, line);) {
    ++number;
    if (!is_in_list) statements.push_back({number, {}});
    statements.back().text += line + "\n";
    line = trimmed(line.substr(0, line.find('#')));
    is_in_list = (is_in_list || (!line.starts_with(';') && has_brackets(line))) && !line.ends_with(']');
  }
  return statements;
}

class ConfigReader : public CLI::ConfigBase {
 public:
  ConfigReader(const CLI::App& app, Origins& origins) : app_(app), origins_(origins) {}

  std::vector<CLI::ConfigItem> from_config(std::istream& input) const override {
    const auto content = cli::read_config_text(input);
    if (const auto* exceeded = base::get_if<TomlError>(&content))
      throw CLI::ConfigError(at(exceeded->line) + exceeded->message);
    const auto& text = base::get<std::string>(content);
    const auto parsed = cli::parse_toml(text);
    const auto* wrong = base::get_if<TomlError>(&parsed);
    if (const auto malformed = wrong ? find_malformed_list(text) : std::nullopt)
      throw CLI::ConfigError(at(malformed->line) + malformed->message + kSyntaxHint);
    const auto file = wrong ? read_loosely(text) : File{base::get<std::vector<Setting>>(parsed)};
    if (const auto conflict = cli::find_conflict(normalized(file.settings)))
      throw CLI::ConfigError(at(conflict->line) + conflict->message);
    if (!file.is_valid) throw CLI::ConfigError(at(wrong->line) + wrong->message + kSyntaxHint);
    std::vector<CLI::ConfigItem> known;
    for (const auto& setting : file.settings) {
      const auto& option = configurable_option(setting);
      if (!setting.values.empty()) known.push_back(item_of(option, setting));
    }
    return known;
  }

 private:
  struct File {
    std::vector<Setting> settings;
    bool is_valid = true;
  };

  std::string path() const { return app_.get_config_ptr()->as<std::string>(); }
  std::string at(std::size_t line) const { return path() + ":" + std::to_string(line) + ": "; }

  // A setting has several spellings, such as `verbose` and `v`, and so has a value.
  std::vector<Setting> normalized(std::vector<Setting> settings) const {
    for (auto& setting : settings) {
      const auto* option = option_of(app_, setting.name);
      if (!option) continue;
      setting.name = option->get_lnames().front();
      for (auto& value : setting.values) value = normalized_value(*option, value);
    }
    return settings;
  }

  const CLI::Option& configurable_option(const Setting& setting) const {
    const auto* option = option_of(app_, setting.name);
    if (!option) throw CLI::ConfigError(at(setting.line) + unknown(setting.name));
    if (!option->get_configurable())
      throw CLI::ConfigError(at(setting.line) + setting.name + " is allowed only on the command line");
    return *option;
  }

  CLI::ConfigItem item_of(const CLI::Option& option, const Setting& setting) const {
    if (setting.values.size() > 1 && !is_list(option)) {
      throw CLI::ConfigError(at(setting.line) + setting.name + " takes one value, not " +
                             std::to_string(setting.values.size()) + "; quote a value that contains spaces");
    }
    if (option.empty()) origins_.set_line(option.get_lnames().front(), path(), setting.line);
    CLI::ConfigItem item;
    item.name = setting.name;
    item.inputs = setting.values;
    // TOML allows underscores between the digits of a number.
    if (option.get_type_name() == "N") {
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

  // Uses CLI11's reader for a file that is not TOML. It accepts unquoted strings, lists without brackets, a
  // bare name for true, `;` comments, duplicate names and any bytes.
  File read_loosely(const std::string& text) const {
    File file;
    auto& settings = file.settings;
    bool may_continue = false;
    // CLI11 reports no line numbers, and merges consecutive lines that have the same name.
    for (const auto& [line, statement] : statements_of(text)) {
      std::istringstream input(statement);
      for (const auto& item : CLI::ConfigBase::from_config(input)) {
        const auto* option = option_of(app_, item.name);
        const bool is_known = item.parents.empty() && option != nullptr;
        if (!is_known || std::ranges::any_of(item.inputs, has_stray_quote)) file.is_valid = false;
        if (!is_known) continue;
        // A list may continue on the next line. Two whole lists of members are more likely an old and a new
        // one.
        const bool is_whole = item.name == "members" && statement.find(',') != std::string::npos;
        const bool is_item = is_list(*option) && !is_whole && !has_brackets(statement);
        if (std::exchange(may_continue, is_item) && is_item && settings.back().name == item.name) {
          std::ranges::copy(item.inputs, std::back_inserter(settings.back().values));
        } else {
          settings.push_back({item.name, item.inputs, line});
        }
      }
    }
    return file;
  }

  const CLI::App& app_;
  Origins& origins_;
};

}  // namespace

void use_config_reader(CLI::App& app, Origins& origins) {
  app.config_formatter(std::make_shared<ConfigReader>(app, origins));
}

}  // namespace lockd

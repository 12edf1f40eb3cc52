// Declares the flags of one verb.
//
// CLI11 parses them. Its headers take seconds to compile, so only this folder includes them.
#pragma once

#include <optional>
#include <string>
#include <vector>

namespace CLI {
class App;
class Option;
}  // namespace CLI

namespace lockctl {

// Each flag is parsed into the given variable, which must live until parsing is done.
class Flags {
 public:
  explicit Flags(CLI::App& verb) : verb_(verb) {}

  // Lists the flags that are declared afterwards under `heading`, which has no colon. Sections appear in
  // order of first use.
  void section(const char* heading) { section_ = heading; }

  // `names` looks like `-w,--wait`. `type` names the value in the help. T is a string, a number or an
  // optional number.
  template <class T>
  void value(const char* names, T& value, const char* type, const char* about);
  // Declares a flag that can be repeated, with one value each time.
  void values(const char* names, std::vector<std::string>& values, const char* type, const char* about);
  // Declares a flag without a value: `--keep=no` is refused. `variable` names an environment variable that
  // also sets it.
  void toggle(const char* names, bool& given, const char* about, const char* variable = nullptr);
  // Declares a positional argument. T is a string or a vector of strings.
  template <class T>
  void operand(const char* name, T& value, const char* about);
  template <class T>
  void optional_operand(const char* name, T& value, const char* about);
  // Declares an operand that is required unless one of the previously declared `flags` is given.
  void operand_unless(const std::vector<const char*>& flags, const char* name, std::string& value,
                      const char* about);
  // Declares the user's command, which follows `--` or the operand. Its arguments are not parsed as flags.
  void command(std::vector<std::string>& arguments);
  // Passes all arguments to the verb, which parses them itself, except for global flags before the first
  // operand. Its declared flags then serve only for the help and for completion.
  void unparsed(std::vector<std::string>& arguments) {
    command(arguments);
    is_unparsed_ = true;
  }
  bool is_unparsed() const { return is_unparsed_; }

  // Declares the flags for lockd, which follow `--`. They stay nullopt without `--`.
  void server_flags(std::optional<std::vector<std::string>>& arguments) { server_flags_ = &arguments; }
  std::optional<std::vector<std::string>>* server_flags() const { return server_flags_; }

  // Returns the variable for the user's command, or nullptr if the verb runs none.
  std::vector<std::string>* command_arguments() const { return command_; }
  // Returns the flags that were passed to operand_unless().
  const std::vector<const CLI::Option*>& replace_operand() const { return replace_operand_; }

 private:
  CLI::App& verb_;
  const char* section_ = "Options";
  std::vector<std::string>* command_ = nullptr;
  std::optional<std::vector<std::string>>* server_flags_ = nullptr;
  std::vector<const CLI::Option*> replace_operand_;
  bool is_unparsed_ = false;
};

// Returns false if the option of `app` was not given, or only by its environment variable.
bool is_on_command_line(const CLI::App& app, const CLI::Option& option);

}  // namespace lockctl

#include "cli/lockctl/args/flags.hpp"

#include <CLI/CLI.hpp>
#include <algorithm>
#include <cstdint>
#include <optional>

namespace lockctl {
namespace {

// Recent versions of CLI11 reject names such as HOST:PORT and NAME=VALUE, and have no setter for a name.
struct OperandName : CLI::Option {
  static constexpr auto kMember = &OperandName::pname_;
};

template <class T>
CLI::Option* add_operand(CLI::App& verb, const char* name, T& value, const char* about) {
  auto* operand = verb.add_option("unnamed", value, about);
  operand->*OperandName::kMember = name;
  return operand;
}

}  // namespace

template <class T>
void Flags::value(const char* names, T& value, const char* type, const char* about) {
  verb_.add_option(names, value, about)->type_name(type)->group(section_);
}
template void Flags::value(const char*, std::string&, const char*, const char*);
template void Flags::value(const char*, int&, const char*, const char*);
template void Flags::value(const char*, std::uint32_t&, const char*, const char*);
template void Flags::value(const char*, std::optional<int>&, const char*, const char*);
template void Flags::value(const char*, std::optional<std::uint32_t>&, const char*, const char*);

void Flags::values(const char* names, std::vector<std::string>& values, const char* type, const char* about) {
  verb_.add_option(names, values, about)->allow_extra_args(false)->type_name(type)->group(section_);
}

void Flags::toggle(const char* names, bool& given, const char* about, const char* variable) {
  auto* flag = verb_.add_flag(names, given, about)->disable_flag_override()->group(section_);
  if (variable) flag->envname(variable);
}

template <class T>
void Flags::operand(const char* name, T& value, const char* about) {
  add_operand(verb_, name, value, about)->required();
}
template void Flags::operand(const char*, std::string&, const char*);
template void Flags::operand(const char*, std::vector<std::string>&, const char*);

template <class T>
void Flags::optional_operand(const char* name, T& value, const char* about) {
  add_operand(verb_, name, value, about);
}
template void Flags::optional_operand(const char*, std::string&, const char*);
template void Flags::optional_operand(const char*, std::vector<std::string>&, const char*);

void Flags::operand_unless(const std::vector<const char*>& flags, const char* name, std::string& value,
                           const char* about) {
  const auto* operand = add_operand(verb_, name, value, about);
  for (const char* flag : flags) replace_operand_.push_back(verb_.get_option(flag));
  verb_.callback([operand, instead = replace_operand_] {
    auto given = operand->count();
    for (const auto* option : instead) given += option->count();
    if (given == 0) throw CLI::RequiredError(operand->get_name(true));
  });
}

void Flags::command(std::vector<std::string>& arguments) {
  command_ = &arguments;
}

bool is_on_command_line(const CLI::App& app, const CLI::Option& option) {
  return std::ranges::count(app.parse_order(), &option) > 0;
}

}  // namespace lockctl

#include "cli/lockctl/args/syntax.hpp"

#include <CLI/CLI.hpp>
#include <algorithm>
#include <cctype>

#include "cli/lockctl/args/declared_verbs.hpp"
#include "cli/lockctl/args/global_flags.hpp"

namespace lockctl {
namespace {

// `kill|warn` is a choice; of `V|@FILE|-` nothing can be offered.
std::vector<std::string> values_of(const std::string& type) {
  std::vector<std::string> values;
  if (type.find('|') == std::string::npos) return values;
  std::size_t from = 0;
  while (from <= type.size()) {
    const auto bar = std::min(type.find('|', from), type.size());
    auto word = type.substr(from, bar - from);
    if (const auto equals = word.find('='); equals != std::string::npos) word.resize(equals + 1);
    const bool fixed = !word.empty() && std::ranges::none_of(word, [](unsigned char c) {
      return std::isupper(c) != 0 || c == '@';
    }) && word != "-";
    if (fixed) values.push_back(word);
    from = bar + 1;
  }
  return values;
}

std::vector<FlagSyntax> flags_of(const CLI::App* app) {
  std::vector<FlagSyntax> flags;
  for (const auto* option : app->get_options()) {
    FlagSyntax flag;
    for (const auto& name : option->get_snames()) flag.names.push_back("-" + name);
    for (const auto& name : option->get_lnames()) flag.names.push_back("--" + name);
    if (flag.names.empty()) continue;
    flag.about = option->get_description();
    flag.takes_value = option->get_items_expected_max() > 0;
    if (flag.takes_value) flag.values = values_of(option->get_type_name());
    flags.push_back(flag);
  }
  return flags;
}

void add_verbs(const CLI::App* app, const DeclaredVerbs& declared, std::vector<VerbSyntax>& verbs) {
  for (const auto* sub : app->get_subcommands([](const CLI::App*) { return true; })) {
    const auto& verb = declared.at(sub);
    verbs.push_back({verb.name, sub->get_description(), flags_of(sub), verb.names_lock,
                     verb.command != nullptr, sub->get_aliases()});
    add_verbs(sub, declared, verbs);
  }
}

}  // namespace

Syntax syntax_of(const std::vector<Verb>& verbs) {
  CLI::App app("", "lockctl");
  app.set_help_flag("-h,--help", "Print this help and exit");
  GlobalFlags global(app);
  const auto declared = declare_verbs(app, verbs);
  Syntax syntax;
  syntax.global = flags_of(&app);
  add_verbs(&app, declared, syntax.verbs);
  return syntax;
}

}  // namespace lockctl

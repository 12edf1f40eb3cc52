// Makes CLI11 print its help as a HelpPage.
//
// `App` is CLI::App. These are templates so that this header need not include CLI11.
#pragma once

#include <string>

#include "cli/common/help_page.hpp"
#include "cli/common/join.hpp"

namespace cli {

template <class Option>
HelpEntry help_entry(const Option& option) {
  const bool takes_value = option.get_items_expected_max() > 0;
  HelpEntry entry{option.nonpositional() ? option_term(option.get_snames(), option.get_lnames(),
                                                       takes_value ? option.get_type_name() : "")
                                         : option.get_name(true),
                  option.get_description()};
  if (const auto value = option.get_default_str(); takes_value && !value.empty())
    entry.notes.push_back("(default: " + value + ")");
  if (!option.get_envname().empty()) entry.notes.push_back("[$" + option.get_envname() + "]");
  return entry;
}

// Returns what follows the program's name in the usage line.
template <class App>
std::string usage_arguments(const App& app) {
  std::string required, positional;
  for (const auto* option : app.get_options()) {
    if (option->get_group().empty()) continue;
    if (!option->nonpositional()) {
      const auto name = option->get_name(true) + (option->get_items_expected_max() > 1 ? "..." : "");
      positional += option->get_required() ? " " + name : " [" + name + "]";
    } else if (option->get_required()) {
      const auto term = help_entry(*option).term;
      required += " " + term.substr(term.rfind(" -") + 1);
    }
  }
  if (!app.get_subcommands([](const App*) { return true; }).empty())
    positional += app.get_require_subcommand_min() > 0 ? " SUBCOMMAND" : " [SUBCOMMAND]";
  return " [OPTIONS]" + required + positional;
}

// `name` is the path to `app`, such as `lockctl kv get`. Options and subcommands in the group "" are hidden.
template <class App>
HelpPage help_page(const App& app, const std::string& name) {
  HelpPage page{.summary = app.get_description(), .usage = name + usage_arguments(app)};
  for (const auto* sub : app.get_subcommands([](const App* one) { return !one->get_group().empty(); })) {
    HelpEntry entry{sub->get_name(), sub->get_description()};
    if (!sub->get_aliases().empty()) entry.notes.push_back("(alias: " + join(sub->get_aliases(), ", ") + ")");
    page.add(sub->get_group() == "Subcommands" ? "Commands" : sub->get_group(), entry);
  }
  const auto options = app.get_options([](const auto* option) { return !option->get_group().empty(); });
  for (const auto* option : options) {
    if (!option->nonpositional()) page.add("Arguments", help_entry(*option));
  }
  std::string last = "Options";
  for (const auto* option : options) {
    if (!option->nonpositional() || option == app.get_help_ptr() || option == app.get_version_ptr()) continue;
    page.add(option->get_group(), help_entry(*option));
    last = page.sections.back().heading;
  }
  if (const auto* version = app.get_version_ptr())
    page.add(last, {help_entry(*version).term, "Print the version and exit"});
  if (const auto* help = app.get_help_ptr())
    page.add(last, {help_entry(*help).term, "Print this help and exit"});
  page.footer = app.get_footer();
  return page;
}

// Applies to `app` and to the subcommands that are added afterwards.
template <class App>
void use_help_formatter(App& app) {
  app.formatter_fn(
      [](const App* shown, const std::string& name, auto) { return help_page(*shown, name).text(); });
}

}  // namespace cli

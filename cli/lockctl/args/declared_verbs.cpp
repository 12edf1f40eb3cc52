#include "cli/lockctl/args/declared_verbs.hpp"

#include <CLI/CLI.hpp>

namespace lockctl {
namespace {

void declare_below(CLI::App& parent, const std::string& before, const std::vector<Verb>& verbs,
                   DeclaredVerbs& out) {
  for (const auto& verb : verbs) {
    auto* sub = parent.add_subcommand(verb.name, verb.about);
    sub->footer(verb.help)->fallthrough()->allow_extras()->group(verb.group);
    for (const auto& alias : verb.aliases) sub->alias(alias);
    Flags flags(*sub);
    const auto read = verb.declare ? verb.declare(flags) : ReadFlags();
    if (!verb.declare) sub->require_subcommand(1);
    out[sub] = {before + verb.name,        read,
                flags.command_arguments(), flags.replace_operand(),
                verb.names_lock,           verb.has_result_line,
                verb.ignores_settings,     flags.is_unparsed(),
                flags.server_flags(),      verb.on_failure,
                verb.on_invalid_usage};
    declare_below(*sub, before + verb.name + " ", verb.below, out);
  }
}

}  // namespace

DeclaredVerbs declare_verbs(CLI::App& app, const std::vector<Verb>& verbs) {
  DeclaredVerbs declared;
  declare_below(app, "", verbs, declared);
  return declared;
}

const CLI::App* subcommand_named(const CLI::App& parent, const std::string& word) {
  const auto found = parent.get_subcommands([&](const CLI::App* sub) { return sub->check_name(word); });
  return found.empty() ? nullptr : found.front();
}

}  // namespace lockctl

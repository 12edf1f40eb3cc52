// lockctl completion: a script that tells a shell's Tab key the verbs, the flags, and the names in use.
#include <algorithm>
#include <set>

#include "cli/common/exit_code.hpp"
#include "cli/common/join.hpp"
#include "cli/lockctl/args/syntax.hpp"
#include "cli/lockctl/args/values.hpp"
#include "cli/lockctl/output/diagnostics.hpp"
#include "cli/lockctl/verbs/verbs.hpp"

namespace lockctl {
namespace {

constexpr const char* kCompletionHelp = R"(
The script completes subcommands, options and their values. It also completes the lock names in use
and the pools, if a cluster replies within half a second.

Examples:
  # Install the completion for bash
  lockctl completion bash > ~/.local/share/bash-completion/completions/lockctl

  # Install it for zsh
  lockctl completion zsh > "${fpath[1]}/_lockctl"

  # Install it for fish
  lockctl completion fish > ~/.config/fish/completions/lockctl.fish)";

std::string names_of(const std::vector<FlagSyntax>& flags) {
  std::string out;
  for (const auto& flag : flags) out += (out.empty() ? "" : " ") + cli::join(flag.names);
  return out;
}

// Within single quotes of a shell.
std::string quoted(const std::string& text) {
  std::string out;
  for (const char c : text) out += c == '\'' ? std::string("'\\''") : std::string(1, c);
  return out;
}

// Every flag of any verb, once.
std::vector<FlagSyntax> every_flag(const Syntax& all) {
  auto flags = all.global;
  for (const auto& verb : all.verbs) flags.insert(flags.end(), verb.flags.begin(), verb.flags.end());
  return flags;
}

// The verbs at the beginning, or those behind `dev` or `members`.
std::vector<std::string> verbs_behind(const Syntax& all, const std::string& first) {
  std::vector<std::string> out;
  for (const auto& verb : all.verbs) {
    const auto space = verb.name.find(' ');
    if (first.empty() && space == std::string::npos) out.push_back(verb.name);
    if (!first.empty() && space != std::string::npos && verb.name.substr(0, space) == first)
      out.push_back(verb.name.substr(space + 1));
  }
  return out;
}

// The verbs that have others below them.
std::vector<std::string> parent_verbs(const Syntax& all) {
  std::vector<std::string> out;
  for (const auto& verb : all.verbs) {
    if (!verbs_behind(all, verb.name).empty()) out.push_back(verb.name);
  }
  return out;
}

// Common to bash and zsh: `words` as they stand, `at` the place of the one that is completed, both from 0.
// Leaves in `offered` what may stand there, or sets `behind` where a command of the user's own begins.
std::string find_words(const Syntax& all) {
  std::set<std::string> valued, told;
  std::string out, of_values, of_verbs, of_locks, of_aliases;
  std::vector<std::string> run_commands;
  const auto parents = cli::join(parent_verbs(all), "|");
  for (const auto& flag : every_flag(all)) {
    if (!flag.takes_value) continue;
    for (const auto& name : flag.names) valued.insert(name);
    if (!flag.values.empty() && told.insert(cli::join(flag.names, "|")).second)
      of_values +=
          "    " + cli::join(flag.names, "|") + ") offered='" + cli::join(flag.values) + "'; return ;;\n";
  }
  for (const auto& verb : all.verbs) {
    of_verbs += "    '" + verb.name + "') offered='" + names_of(verb.flags) + "' ;;\n";
    if (verb.names_lock) of_locks += (of_locks.empty() ? "'" : "|'") + verb.name + "'";
    if (verb.runs_command) run_commands.push_back("'" + verb.name + "'");
    const auto parent = verb.name.substr(0, verb.name.find(' ') + 1);
    for (const auto& alias : verb.aliases)
      of_aliases += "      '" + parent + alias + "') verb='" + verb.name + "' ;;\n";
  }
  out += "__lockctl_find() {\n  local verb= i w\n  offered= behind= named=\n";
  out += "  for ((i = 1; i < at; i++)); do\n    w=\"${line[i]}\"\n    case \"$w\" in\n";
  out += "      --) behind=$((i + 1)); return ;;\n";
  out += "      " + cli::join({valued.begin(), valued.end()}, "|") + ") ((++i)) ;;\n      -*) ;;\n";
  out += "      *) case \"$verb\" in\n        '') verb=$w ;;\n        " + parents +
         ") verb=\"$verb $w\" ;;\n        " + cli::join(run_commands, "|") +
         ") [ -z \"$named\" ] || { behind=$i; return; }; named=1 ;;\n";
  out += "        *) named=1 ;;\n      esac ;;\n    esac\n";
  out += "    case \"$verb\" in\n" + of_aliases + "    esac\n  done\n";
  out += "  case \"${line[at-1]}\" in\n" + of_values;
  out += "    --pool) offered=$(__lockctl_pools 1); return ;;\n";
  out += "    --set) offered='pending running done failed lost'; return ;;\n";
  out += "    " + cli::join({valued.begin(), valued.end()}, "|") + ") offered=; return ;;\n  esac\n";
  out += "  case \"$verb\" in\n    '') offered='" + cli::join(verbs_behind(all, "")) + "' ;;\n" + of_verbs +
         "  esac\n";
  out += "  case \"$verb\" in\n    " + parents + ") offered=\"$offered $(__lockctl_subs \"$verb\")\" ;;\n";
  out += "    completion) offered='bash zsh fish' ;;\n";
  out += "    help) offered='" + cli::join(verbs_behind(all, "")) + "' ;;\n";
  out +=
      "    'dev kill'|'dev pause'|'dev restart') offered=\"$offered leader follower all\" ;;\n"
      "    'dev resume') offered=\"$offered all\" ;;\n";
  out += "    'dev partition'|'dev delay') offered=\"$offered leader follower servers clients\" ;;\n";
  out += R"sh(    'pool '*)
      case "$cur" in
        -*) ;;
        *) if [ -n "$named" ]; then w=2; else w=1; fi; offered="$offered $(__lockctl_pools $w)" ;;
      esac ;;
)sh";
  out += "    " + of_locks +
         ")\n      [ -n \"$named\" ] || case \"$cur\" in\n        -*) ;;\n        *) offered=\"$offered "
         "$(__lockctl_names)\" ;;\n      esac ;;\n  esac\n";
  out += "  offered=\"$offered " + names_of(all.global) + "\"\n}\n";
  out += "__lockctl_subs() {\n  case \"$1\" in\n";
  for (const auto& parent : parent_verbs(all))
    out += "    " + parent + ") echo '" + cli::join(verbs_behind(all, parent)) + "' ;;\n";
  out += "  esac\n}\n";
  return out;
}

constexpr const char* kNames = R"(# Prints the lock names in use, if a cluster replies quickly.
__lockctl_names() {
  timeout 1 lockctl -q --timeout 500ms --output text ls --stale 2>/dev/null </dev/null |
    awk 'NR > 1 {print $1}'
}
# Prints the pools (1) or their members (2) in the same way.
__lockctl_pools() {
  timeout 1 lockctl -q --timeout 500ms --output text pool ls --stale 2>/dev/null </dev/null |
    awk -v column="$1" 'NR > 1 && !seen[$column]++ {print $column}'
}
)";

std::string bash(const Syntax& all) {
  return std::string("# bash completion for lockctl, generated by `lockctl completion bash`\n") + kNames +
         find_words(all) + R"(_lockctl() {
  local cur=${COMP_WORDS[COMP_CWORD]} at=$COMP_CWORD offered behind named
  local -a line=("${COMP_WORDS[@]}")
  COMPREPLY=()
  __lockctl_find
  if [ -n "$behind" ]; then
    if declare -F _command_offset >/dev/null; then _command_offset "$behind"
    elif [ "$behind" = "$at" ]; then COMPREPLY=($(compgen -c -- "$cur"))
    else COMPREPLY=($(compgen -f -- "$cur")); fi
    return
  fi
  # Names may contain shell metacharacters: read does not expand them, and %q quotes them.
  local word
  local -a all
  IFS=$' \t\n' read -rd '' -a all <<<"$offered"
  for word in "${all[@]}"; do
    [[ $word == -* && $cur != -* ]] && continue
    [[ $word == "$cur"* ]] || continue
    printf -v word %q "$word"
    COMPREPLY+=("$word")
  done
}
complete -o bashdefault -F _lockctl lockctl
)";
}

std::string zsh(const Syntax& all) {
  return std::string(
             "#compdef lockctl\n# zsh completion for lockctl, generated by `lockctl completion zsh`\n") +
         kNames + find_words(all) + R"(_lockctl() {
  emulate -L zsh -o ksh_arrays
  local cur="${words[CURRENT-1]}" offered behind named
  local -i at=$((CURRENT - 1))
  local -a line=("${words[@]}")
  __lockctl_find
  if [ -n "$behind" ]; then
    shift "$behind" words
    ((CURRENT -= behind))
    unsetopt ksh_arrays
    _normal
    return
  fi
  unsetopt ksh_arrays
  local -a all=(${=offered})
  if [[ $cur == -* ]]; then all=(${(M)all:#-*}); else all=(${all:#-*}); fi
  compadd -- $all
}
if [ "${funcstack[1]}" = _lockctl ]; then _lockctl "$@"; else compdef _lockctl lockctl; fi
)";
}

std::string fish_flag(const FlagSyntax& flag, const std::string& condition) {
  std::string out = "complete -c lockctl" + condition;
  for (const auto& name : flag.names)
    out += name.starts_with("--") ? " -l " + name.substr(2) : " -s " + name.substr(1);
  if (flag.takes_value) out += " -x";
  if (flag.names.front() == "--pool") out += " -a '(__lockctl_pools 1)'";
  if (!flag.values.empty()) out += " -a '" + cli::join(flag.values) + "'";
  return out + " -d '" + quoted(flag.about) + "'\n";
}

std::string fish(const Syntax& all) {
  std::string out =
      "# fish completion for lockctl, generated by `lockctl completion fish`\n"
      "# Prints the lock names in use, if a cluster replies quickly.\n"
      "function __lockctl_names\n"
      "  timeout 1 lockctl -q --timeout 500ms --output text ls --stale 2>/dev/null </dev/null |\n"
      "    awk 'NR > 1 {print $1}'\n"
      "end\n"
      "function __lockctl_pools\n"
      "  timeout 1 lockctl -q --timeout 500ms --output text pool ls --stale 2>/dev/null </dev/null |\n"
      "    awk -v column=$argv[1] 'NR > 1 {print $column}'\n"
      "end\n"
      "function __lockctl_before_command\n  not contains -- -- (commandline -opc)\nend\n"
      "complete -c lockctl -f\n"
      "complete -c lockctl -n 'not __lockctl_before_command' -F\n";
  for (const auto& flag : all.global) out += fish_flag(flag, " -n __lockctl_before_command");
  std::string of_locks;
  for (const auto& verb : all.verbs) {
    const auto space = verb.name.find(' ');
    const auto first = verb.name.substr(0, space);
    const auto second = space == std::string::npos ? "" : verb.name.substr(space + 1);
    std::string condition = " -n '__lockctl_before_command; and __fish_seen_subcommand_from " + first;
    if (second.empty()) {
      out +=
          "complete -c lockctl -n __fish_use_subcommand -a " + first + " -d '" + quoted(verb.about) + "'\n";
    } else {
      out += "complete -c lockctl" + condition + "' -a " + second + " -d '" + quoted(verb.about) + "'\n";
      condition += "; and __fish_seen_subcommand_from " + second;
    }
    for (const auto& alias : verb.aliases) condition += " " + alias;
    if (verb.names_lock) of_locks += " " + first;
    for (const auto& flag : verb.flags) out += fish_flag(flag, condition + "'");
  }
  out += "complete -c lockctl -n '__lockctl_before_command; and __fish_seen_subcommand_from" + of_locks +
         "' -a '(__lockctl_names)'\n";
  out += "complete -c lockctl -n '__fish_seen_subcommand_from pool; and __fish_seen_subcommand_from " +
         cli::join(verbs_behind(all, "pool")) + "' -a '(__lockctl_pools 1; __lockctl_pools 2)'\n";
  out += "complete -c lockctl -n '__fish_seen_subcommand_from completion' -a 'bash zsh fish'\n";
  return out;
}

int print_completion(const std::string& shell, const Syntax& all) {
  print(shell == "bash" ? bash(all) : shell == "zsh" ? zsh(all) : fish(all));
  return cli::kYes;
}

}  // namespace

Verb completion_verb(std::vector<Verb> (*all)()) {
  const auto declare_shell = [all](Flags& flags) -> ReadFlags {
    const auto given = std::make_shared<std::string>();
    flags.operand("SHELL", *given, "bash, zsh or fish");
    return [given, all](const Global&) -> Action {
      const auto shell = read_one_of("SHELL", *given, {"bash", "zsh", "fish"});
      return [shell, all] { return print_completion(shell, syntax_of(all())); };
    };
  };
  return {.name = "completion",
          .about = "Print a shell completion script",
          .help = kCompletionHelp,
          .declare = declare_shell,
          .ignores_settings = true};
}

}  // namespace lockctl

#include "tests/reference/product.hpp"

#include <algorithm>

#include "tests/net/reserved_port.hpp"
#include "tests/reference/page.hpp"
#include "tests/rules/shell.hpp"

namespace reference {
namespace {

void add_with_subcommands(const Help& help, std::vector<Help>& tree) {
  tree.push_back(help);
  for (const auto& item : items_of(help, "ommands:")) {
    auto sub = help_of(help.command + " " + item.term.substr(0, item.term.find_first_of(" ,")));
    sub.summary = item.description;
    // A subcommand without a help of its own prints that of its parent.
    if (sub.text != help.text) add_with_subcommands(sub, tree);
  }
}

}  // namespace

std::string output_of(const std::string& script) {
  const rules::Shell shell;
  const auto [status, output] =
      shell.run("PATH='" LOCKD_BINARY_DIR "':$PATH\n. \"$SOURCE/tests/reference/environment.sh\"\n" + script);
  if (status != 0)
    throw std::runtime_error(script + "\nexited with " + std::to_string(status) + ":\n" + output);
  return output;
}

std::string output_with_server(const std::string& script) {
  const testing_net::ReservedPort port, redis_port;
  return output_of("port=" + port.text() + "\nredis_port=" + redis_port.text() + "\nstart_server\n" + script);
}

Help help_of(const std::string& command) {
  auto text = output_of(command + " --help");
  text.erase(text.find_last_not_of('\n') + 1);
  return {command, "", text + "\n"};
}

std::vector<Help> help_tree(const std::string& program) {
  std::vector<Help> tree;
  add_with_subcommands(help_of(program), tree);
  return tree;
}

std::vector<std::string> paragraphs_of(const Help& help) {
  return split(help.text.substr(0, help.text.find_last_not_of('\n') + 1), "\n\n");
}

// An item starts in column 3, and two spaces end its term. Its further lines are indented more deeply.
std::vector<HelpItem> items_of(const Help& help, const std::string& heading_suffix) {
  std::vector<HelpItem> items;
  bool is_inside = false;
  for (const auto& line : lines_of(help.text)) {
    const auto indent = line.find_first_not_of(' ');
    if (indent == 0 || indent == std::string::npos) {
      is_inside = line.ends_with(heading_suffix);
    } else if (is_inside && (indent == 2 || (indent == 6 && line[indent] == '-'))) {
      const auto gap = line.find("  ", indent);
      const auto description = line.find_first_not_of(' ', gap);
      items.push_back(
          {line.substr(indent, gap - indent), line.substr(std::min(description, line.size())), "\n" + line});
    } else if (is_inside && !items.empty()) {
      auto& description = items.back().description;
      description += (description.empty() ? "" : " ") + line.substr(indent);
      items.back().lines += "\n" + line;
    }
  }
  return items;
}

std::set<std::string> identifiers_after(const std::string& prefix,
                                        const std::vector<std::string>& directories) {
  std::set<std::string> identifiers;
  for (const auto& source : rules::sources_below(directories)) {
    for (const auto& [number, text] : source.lines) {
      for (auto at = text.find(prefix); at != std::string::npos; at = text.find(prefix, at + 1)) {
        const auto rest = text.substr(at + prefix.size());
        const auto end =
            std::ranges::find_if(rest, [](unsigned char c) { return !std::isalnum(c) && c != '_'; });
        if (end != rest.begin()) identifiers.emplace(rest.begin(), end);
      }
    }
  }
  if (identifiers.empty()) throw std::runtime_error("no source contains " + prefix);
  return identifiers;
}

}  // namespace reference

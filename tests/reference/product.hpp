// Reads facts from the built programs and from their sources.
#pragma once

#include <set>
#include <string>
#include <vector>

namespace reference {

// Runs a bash script after environment.sh, in a temporary directory. Returns its standard output and standard
// error, and throws if it fails.
std::string output_of(const std::string& script);
// Like output_of(), after start_server has started a server on a free port.
std::string output_with_server(const std::string& script);

struct Help {
  std::string command = {};  // such as `lockctl kv get`
  std::string summary = {};  // as listed by the parent command; empty for a program
  std::string text;
};

Help help_of(const std::string& command);
// Returns the help of a program, followed by that of all its subcommands, depth first.
std::vector<Help> help_tree(const std::string& program);

// Splits the text at its empty lines. No paragraph ends with a newline.
std::vector<std::string> paragraphs_of(const Help& help);

struct HelpItem {
  std::string term;  // such as `-w, --wait DURATION`
  std::string description;
  std::string lines = {};  // as printed, with a newline before each line
};

// Returns the items under every heading that ends with `heading_suffix`, such as "ptions:".
std::vector<HelpItem> items_of(const Help& help, const std::string& heading_suffix);

// Returns each identifier that follows `prefix` in the C++ files below these directories.
std::set<std::string> identifiers_after(const std::string& prefix,
                                        const std::vector<std::string>& directories);

}  // namespace reference

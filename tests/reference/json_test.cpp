// Generates the fields in json.md from the output of json_samples.sh, and checks their hand-written types.
#include <gtest/gtest.h>
#include <map>
#include <nlohmann/json.hpp>
#include <regex>

#include "tests/reference/page.hpp"
#include "tests/reference/product.hpp"

namespace reference {
namespace {

// Maps a path such as `holders[].token` to the types that were seen there.
using FieldTypes = std::map<std::string, std::set<std::string>>;

// The members of these objects are data, or are described under another path.
bool is_opaque(const std::string& path) {
  return path == "slots" || path == "groups" || path == "holder" || path == "view" ||
         path == "member.labels" || path == "job.result" || path == "clients" || path == "faults[]";
}

void add_fields(const nlohmann::json& value, const std::string& path, FieldTypes& fields) {
  if (value.is_array()) {
    for (const auto& element : value) add_fields(element, path + "[]", fields);
  } else if (value.is_object() && !is_opaque(path)) {
    for (const auto& [key, member] : value.items()) {
      // The introduction of the page describes these two.
      if (key == "key_base64" || key == "value_base64") continue;
      const auto member_path = path.empty() ? key : path + "." + key;
      fields[member_path].insert(member.is_number_integer() ? "integer" : member.type_name());
      add_fields(member, member_path, fields);
    }
  }
}

TEST(Reference, DescribesEveryJsonField) {
  std::map<std::string, FieldTypes> regions;
  for (const auto& line : lines_of(output_with_server(". \"$SOURCE/tests/reference/json_samples.sh\""))) {
    const auto space = line.find(' ');
    const auto object = nlohmann::json::parse(line.substr(space + 1), nullptr, false);
    ASSERT_TRUE(object.is_object()) << line;
    add_fields(object, "", regions[line.substr(0, space)]);
  }

  Page page("json.md");
  for (const auto& [region, fields] : regions) {
    Table table{{"Field", "Type", "Meaning"}};
    for (const auto& [path, types] : fields) table.rows.push_back({code(path)});
    page.fill(region, table);
    for (const auto& [path, types] : fields) {
      const auto documented = page.row(region, code(path)).at(1);
      for (const auto& type : types) {
        EXPECT_NE(documented.substr(0, documented.find(" of ")).find(type), std::string::npos)
            << "docs/reference/json.md, " << region << ": " << path << " can be " << type;
      }
    }
  }
  page.check();
}

TEST(Reference, StatesTheJsonOutputOfEverySubcommand) {
  const Page page("json.md");
  for (const auto& help : help_tree("lockctl")) {
    const auto subcommand = help.command.substr(help.command.find(' ') + 1);
    EXPECT_TRUE(page.mentions(subcommand)) << "docs/reference/json.md does not mention " << code(subcommand);
  }
}

// This finds some of the fields that no sample has. Only a name with an underscore is surely a field.
TEST(Reference, HasTheJsonFieldsThatTheHelpNames) {
  const Page page("json.md");
  const std::regex field("[a-z]+(_[a-z0-9]+)+");
  for (const auto& help : help_tree("lockctl")) {
    for (const auto& text : paragraphs_of(help)) {
      if (!text.starts_with("JSON output:")) continue;
      for (std::sregex_iterator it(text.begin(), text.end(), field), end; it != end; ++it) {
        EXPECT_TRUE(page.mentions(it->str()) || page.text().find("." + it->str() + "`") != std::string::npos)
            << "docs/reference/json.md lacks " << it->str() << " of " << help.command;
      }
    }
  }
}

}  // namespace
}  // namespace reference

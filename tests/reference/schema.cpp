#include "tests/reference/schema.hpp"

#include <algorithm>
#include <boost/core/demangle.hpp>
#include <stdexcept>

#include "cli/common/join.hpp"

namespace reference {

void Schema::describe_structs(const std::string& region) {
  std::erase_if(structs_, [&](const Row& row) { return regions_.contains(row.front()); });
  std::ranges::sort(structs_);
  page_.fill(region, Table{{"Struct", "Fields", "Meaning"}, std::exchange(structs_, {})});
}

std::string Schema::name_of(const std::type_info& type) {
  auto parts = split(boost::core::demangle(type.name()), "::");
  if (parts.front() != "raft") parts.erase(parts.begin());
  return cli::join(parts, ".");
}

std::string Schema::join(const Row& parts) {
  return cli::join(parts, ", ");
}

std::string Schema::level_mark(base::Level since) {
  return since <= base::kLevelBaseline ? "" : " [" + std::to_string(since.value) + "]";
}

std::string Schema::text_of(const std::vector<Field>& fields, const std::string& names) {
  Row parts;
  for (auto name : split(names, ", ")) {
    // This is the start of a group, such as `SINCE(2`.
    if (name.find('(') != std::string::npos) continue;
    std::erase(name, ')');
    name.erase(0, name.rfind('.') + 1);
    const auto& [type, since] = fields.at(parts.size());
    parts.push_back(code(name) + " " + type + level_mark(since));
  }
  if (parts.size() != fields.size()) throw std::runtime_error("cannot parse FIELDS(" + names + ")");
  return join(parts);
}

Table Schema::table_of(std::vector<Row> rows, bool has_replies) {
  std::ranges::sort(rows, {}, [](const Row& row) { return std::stoi(row.at(1)); });
  if (has_replies) return {{"Name", "Tag", "Fields", "Replies", "Meaning"}, std::move(rows)};
  for (Row& row : rows) row.pop_back();
  return {{"Name", "Tag", "Fields", "Meaning"}, std::move(rows)};
}

std::string Schema::alternative_name(const std::type_info& type) const {
  return variants_.contains(type) ? variants_.at(type) : name_of(type);
}

std::string Schema::variant_name(const std::type_info& type) const {
  const auto found = variants_.find(type);
  if (found != variants_.end()) return found->second;
  throw std::runtime_error("describe this variant in protocol_test.cpp: " +
                           boost::core::demangle(type.name()));
}

void Schema::fill_variant(const std::string& region, Table table) {
  for (Row& row : table.rows) {
    const auto& first = regions_.try_emplace(row.front(), region).first->second;
    if (first != region) row.at(2) = "As in " + first;
  }
  page_.fill(region, table);
}

std::string Schema::record(const std::string& name, const std::string& fields) {
  if (recorded_.insert(name).second) structs_.push_back({code(name), fields});
  return name;
}

}  // namespace reference

#include "cli/lockctl/verbs/status_field.hpp"

#include <algorithm>
#include <map>
#include <vector>

#include "cli/common/exit_code.hpp"
#include "cli/common/join.hpp"
#include "cli/lockctl/args/values.hpp"
#include "cli/lockctl/output/diagnostics.hpp"

namespace lockctl {
namespace {

// Returns the fields that have a value.
std::map<std::string, std::string> fields_of_name(const lock::NameView& view) {
  std::map<std::string, std::string> fields{{"waiters", std::to_string(view.waiters)}};
  if (const auto& record = view.record) {
    fields.insert({{"state", record->state},
                   {"value", std::string(record->value.view())},
                   {"writer", record->writer},
                   {"index", std::to_string(record->revision.value)}});
    if (record->code) fields.emplace("code", std::to_string(*record->code));
  }
  if (view.holders.empty()) return fields;
  const auto& first = view.holders.front();
  fields.insert({{"holder", first.who}, {"token", std::to_string(first.token.value)}});
  if (!first.owner.empty()) fields.emplace("owner", first.owner);
  if (!first.note.empty()) fields.emplace("note", first.note);
  return fields;
}

}  // namespace

void check_field(const std::string& field) {
  const std::vector<std::string> known{"state",  "value", "code",  "writer", "index",
                                       "holder", "token", "owner", "note",   "waiters"};
  if (std::ranges::count(known, field) == 0)
    throw UsageError("--field: unknown field '" + field + "'; use one of " + cli::join(known, ", "));
}

int print_field(const lock::NameView& view, const std::string& field) {
  const auto fields = fields_of_name(view);
  const auto found = fields.find(field);
  if (found == fields.end()) return cli::kNo;
  if (field == "value" && view.record.value().cut)
    return fail("the value was too large to be stored whole; see value_bytes in `lockctl limits`");
  const auto& text = found->second;
  print(text.empty() || text.ends_with('\n') ? text : text + "\n");
  return cli::kYes;
}

}  // namespace lockctl

#include "tests/sim/check/script.hpp"

#include <cstdint>
#include <map>
#include <sstream>

namespace check::test {

namespace {

using Fields = std::map<std::string, std::string>;

void add_field(Fields& fields, const std::string& word) {
  const auto equals = word.find('=');
  if (equals == word.npos) {
    fields[word.substr(word[0] == '!' ? 1 : 0)] = word[0] == '!' ? "false" : "true";
    return;
  }
  const auto value = word.substr(equals + 1);
  const bool is_literal = value == "null" || value.find_first_of("[0123456789") == 0;
  fields[word.substr(0, equals)] = is_literal ? value : '"' + value + '"';
}

std::string object_of(const Fields& fields) {
  std::string text;
  for (const auto& [key, value] : fields)
    text.append(text.empty() ? "\"" : ", \"").append(key).append("\": ").append(value);
  return "{" + text + "}";
}

std::string nanoseconds(const std::string& ms) {
  return ms == "?" ? "null" : std::to_string((std::stoll(ms) + 1'000) * 1'000'000);
}

Fields default_arguments(const std::string& op) {
  if (op == "once") return {{"keep_ms", "3600000"}, {"attempts", "3"}, {"on_fail", "\"replay\""}};
  if (op == "once_finish") return {{"code", "0"}, {"value", "\"x\""}};
  if (op == "status_set") return {{"state", "\"ready\""}};
  return {};
}

std::string line_to_json(const std::string& text) {
  std::istringstream words(text);
  std::string client, name, op, start, end;
  words >> client >> name >> op >> start >> end;
  const bool is_lockctl = client[0] == 'L' || client[0] == 'O';
  const auto number = client.substr(is_lockctl ? 1 : 0);
  Fields line{{"client", std::to_string(std::stoull(number) + (is_lockctl ? std::uint64_t{1} << 33 : 0))},
              {"key", '"' + name + '"'},
              {"op", '"' + op + '"'},
              {"start", nanoseconds(start)},
              {"end", nanoseconds(end)}};
  if (client[0] != 'O') line["session"] = number;
  if (!is_lockctl) line["level"] = "2";
  Fields arguments = default_arguments(op), results;
  Fields* part = &arguments;
  for (std::string word; words >> word;) {
    if (word == "->" || word == "|") {
      part = word == "|" ? &line : &results;
    } else {
      add_field(*part, word);
    }
  }
  if (results.contains("outcome")) results.insert({{"code", "0"}, {"value", "\"x\""}, {"attempt", "1"}});
  if (op == "status_get") results.insert({{"state", "null"}, {"holders", "[]"}});
  if (line.contains("queued")) line["queued"] = nanoseconds(line["queued"]);
  line["args"] = object_of(arguments);
  if (end != "?") line["ret"] = object_of(results);
  return object_of(line) + "\n";
}

}  // namespace

std::string script_to_json(std::string_view script, char variant) {
  std::istringstream lines{std::string(script)};
  std::string json;
  for (std::string line; std::getline(lines >> std::ws, line);) {
    const bool is_marked = line[0] == '+' || line[0] == '-';
    if (!is_marked || line[0] == variant) json += line_to_json(line.substr(is_marked ? 1 : 0));
  }
  return json;
}

}  // namespace check::test

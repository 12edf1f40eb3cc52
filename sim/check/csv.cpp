#include "sim/check/csv.hpp"

#include <algorithm>
#include <vector>

#include "core/base/encoding.hpp"
#include "core/base/parse_integer.hpp"
#include "sim/check/history/jepsen/json_reader.hpp"
#include "sim/check/history/read_text.hpp"

namespace check {

namespace {

constexpr std::string_view kCsvSeparators = ",;\t";

std::string_view without_blanks(std::string_view text, std::string_view blanks) {
  text.remove_prefix(std::min(text.size(), text.find_first_not_of(blanks)));
  return text.substr(0, text.find_last_not_of(blanks) + 1);
}

std::string_view first_csv_line(std::string_view text) {
  text = without_blanks(text, " \r\n");
  return text.substr(0, text.find('\n'));
}

std::string lowercase(std::string text) {
  for (auto& c : text) c = c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
  return text;
}

class CsvRows {
 public:
  CsvRows(std::string_view text, char separator) : rest_(text), ends_{separator, '\n'} {}

  bool is_over() const { return rest_.empty(); }
  std::size_t line() const { return line_; }

  // Omits the empty cells at the end of the row.
  base::Result<std::vector<std::string>> next() {
    // Each of several joined files may begin with a byte-order mark, whose three bytes decode to nothing.
    const auto head = rest_.substr(0, 3);
    if (const auto text = base::to_utf8(std::string(head)); text && text->empty())
      rest_.remove_prefix(head.size());
    std::vector<std::string> cells;
    for (bool has_more = true; has_more;) {
      rest_.remove_prefix(std::min(rest_.size(), rest_.find_first_not_of(' ')));
      const bool is_quoted = rest_.starts_with('"');
      auto cell = is_quoted ? quoted() : std::string();
      if (!cell) return base::Error{"a quote is not closed"};
      const auto end = std::min(rest_.size(), rest_.find_first_of(ends_));
      const auto plain = without_blanks(rest_.substr(0, end), " \r");
      if (is_quoted && !plain.empty())
        return base::Error{"text after a closing quote; write a quote inside a cell as \"\""};
      cells.push_back(is_quoted ? *std::move(cell) : std::string(plain));
      has_more = end < rest_.size() && rest_[end] != '\n';
      rest_.remove_prefix(std::min(rest_.size(), end + 1));
    }
    ++line_;
    while (!cells.empty() && cells.back().empty()) cells.pop_back();
    return cells;
  }

 private:
  std::optional<std::string> quoted() {
    std::string cell;
    for (; rest_.starts_with('"'); cell += '"') {
      const auto end = rest_.find('"', 1);
      if (end == std::string_view::npos) return std::nullopt;
      cell += rest_.substr(1, end - 1);
      rest_.remove_prefix(end + 1);
    }
    cell.pop_back();
    line_ += static_cast<std::size_t>(std::ranges::count(cell, '\n'));
    return cell;
  }

  std::string_view rest_;
  std::string ends_;  // of a cell
  std::size_t line_ = 1;
};

std::string json_string(std::string_view text) {
  constexpr std::string_view kHex = "0123456789abcdef";
  std::string json = "\"";
  for (const unsigned char c : text) {
    if (c < 0x20 || c == '"' || c == '\\') {
      json += {'\\', 'u', '0', '0', kHex[c / 16], kHex[c % 16]};
    } else {
      json += static_cast<char>(c);
    }
  }
  return json + "\"";
}

std::string json_of_cell(const std::string& column, std::string cell) {
  if (column == "key") return json_string(cell);
  // Spreadsheets capitalize words, and some write a decimal comma.
  const auto lower = lowercase(cell);
  if (lower == "true" || lower == "false" || column == "type" || column == "f") cell = lower;
  if (column == "time" && cell.find_first_not_of("0123456789,") == std::string::npos)
    std::ranges::replace(cell, ',', '.');
  JsonReader reader(cell);
  if (cell.starts_with(',') || cell.ends_with(',') || !reader.value() || !reader.rest().empty())
    return json_string(cell);
  std::ranges::replace(cell, '\n', ' ');
  return cell;
}

// A spreadsheet saves a long number as 4.49843E+14, and has then lost its other digits.
bool is_rounded_number(std::string_view cell) {
  const auto exponent = cell.find("E+");
  return exponent != std::string_view::npos && exponent > 0 &&
         cell.substr(0, exponent).find_first_not_of("-0123456789.,") == std::string_view::npos &&
         base::parse_integer<std::uint16_t>(cell.substr(exponent + 2));
}

base::Status check_header(const std::vector<std::string>& columns) {
  const auto has = [&](const char* name) { return std::ranges::count(columns, name) > 0; };
  if ((has("process") && has("type") && has("f")) || (has("client") && has("op"))) return base::Done{};
  return base::Error{
      "expected a header with the columns process, type and f, and optionally value, key and time"};
}

base::Result<std::string> json_of_row(const std::vector<std::string>& columns,
                                      std::vector<std::string> cells) {
  if (cells.size() > columns.size())
    return base::Error{"the row has more cells than the header; quote a cell that contains a separator"};
  if (const auto rounded = std::ranges::find_if(cells, is_rounded_number); rounded != cells.end())
    return base::Error{"a spreadsheet has rounded the number " + rounded->substr(0, 30) +
                       "; check the original file, or import its columns as text"};
  cells.resize(columns.size());
  const auto cell = [&](const char* column) {
    const auto at = std::ranges::find(columns, column);
    return at == columns.end() ? "" : lowercase(cells[static_cast<std::size_t>(at - columns.begin())]);
  };
  // The owner and the token of a lock call form its value. A token replaces any value but a refusal.
  const bool is_lock_call = cell("f").ends_with("acquire") || cell("f").ends_with("release");
  const auto value_cell = cell("value");
  const auto is_of_value = [&](std::size_t i) {
    if (!is_lock_call || cells[i].empty() || value_cell == "false") return false;
    if (columns[i] == "owner") return value_cell.empty() || value_cell == "true";
    return columns[i] == "token" || columns[i] == "fence";
  };
  bool replaces_value = false;
  for (std::size_t i = 0; i < cells.size(); ++i) replaces_value |= is_of_value(i);
  std::string fields, value;
  for (std::size_t i = 0; i < cells.size(); ++i) {
    // lockd's own format requires this field.
    if (cells[i].empty() && columns[i] == "end") cells[i] = "null";
    if (cells[i].empty() || (replaces_value && columns[i] == "value")) continue;
    auto& object = is_of_value(i) ? value : fields;
    object += (object.empty() ? "" : ", ") + json_string(columns[i]) + ": " +
              json_of_cell(columns[i], std::move(cells[i]));
  }
  return "{" + fields + (value.empty() ? "" : ", \"value\": {" + value + "}") + "}";
}

}  // namespace

bool is_csv(std::string_view text) {
  const auto line = first_csv_line(text);
  return line.find_first_of(kCsvSeparators) != std::string_view::npos && line.find_first_of("{[(#;/") != 0;
}

base::Result<std::string> csv_as_json_lines(std::string_view text) {
  const auto header = first_csv_line(text);
  const auto separator = header.find_first_of(kCsvSeparators);
  CsvRows rows(text, separator == std::string_view::npos ? ',' : header[separator]);
  std::vector<std::string> columns;
  std::string json;
  while (!rows.is_over()) {
    const auto line = rows.line();
    const auto fail = [&](const std::string& message) {
      return base::Error{std::to_string(line) + ": " + message};
    };
    auto cells = rows.next();
    if (!cells.ok()) return fail(cells.error());
    if (std::ranges::any_of(cells.value(),
                            [](const auto& cell) { return cell.find('\0') != std::string::npos; }))
      return fail(kZeroByteError);
    std::vector<std::string> names(cells->size());
    std::ranges::transform(cells.value(), names.begin(), lowercase);
    // Excel names the separator in a line of its own, and joined files repeat their header.
    const bool is_skipped = names.empty() || names == columns || (columns.empty() && names.front() == "sep=");
    if (!is_skipped && columns.empty()) {
      if (const auto checked = check_header(names); !checked) return fail(checked.error());
      columns = std::move(names);
    } else if (!is_skipped) {
      const auto row = json_of_row(columns, std::move(cells).value());
      if (!row.ok()) return fail(row.error());
      json += row.value();
    }
    json.append(rows.line() - line, '\n');
  }
  return json;
}

}  // namespace check

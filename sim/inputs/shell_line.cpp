#include "sim/inputs/shell_line.hpp"

#include <algorithm>
#include <set>
#include <utility>

namespace sim {
namespace {

bool is_name_character(char c) {
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '_';
}

class ShellSplitter {
 public:
  ShellSplitter(std::string_view line, const ValueOf& value_of, std::set<std::string> assigned)
      : rest_(line), value_of_(value_of), assigned_(std::move(assigned)) {}

  // Throws base::Error.
  ShellLine split() && {
    while (!rest_.empty()) quote_ != 0 ? read_quoted() : read_plain();
    if (quote_ != 0) throw base::Error{std::string("the quote ") + quote_ + " is not closed"};
    if (is_substituting_) throw base::Error{"`$(` is not closed"};
    end_word();
    if (!command_.words.empty() || command_.when != When::always) end_command(When::always);
    return std::move(result_);
  }

 private:
  using When = ScriptStep::When;

  char next() {
    const char c = rest_.front();
    rest_.remove_prefix(1);
    result_.expanded += c;
    return c;
  }
  bool skip(std::string_view text) {
    if (!rest_.starts_with(text)) return false;
    rest_.remove_prefix(text.size());
    result_.expanded += text;
    return true;
  }

  void append(std::string_view text) {
    if (has_substituted_) throw base::Error{"expected `;`, `&&` or `||` after NAME=$(…)"};
    if (!word_) word_.emplace();
    if (!word_->variable.empty() && !text.empty())
      throw base::Error{"$" + word_->variable + " must be the end of its word"};
    word_->text += text;
  }
  void end_word() {
    if (word_) command_.words.push_back(*std::exchange(word_, std::nullopt));
  }
  void end_command(When next_when) {
    end_word();
    if (is_substituting_) throw base::Error{"`$(…)` can have only one command"};
    if (command_.words.empty()) throw base::Error{"a command is missing next to `;`, `&&` or `||`"};
    if (!command_.assigns.empty()) assigned_.insert(command_.assigns);
    result_.commands.push_back(std::exchange(command_, {next_when}));
    has_substituted_ = false;
  }

  void read_plain() {
    if (skip(" ")) return end_word();
    if (!word_ && rest_.front() == '#') return rest_.remove_prefix(rest_.size());
    if (skip("\"$(")) {
      is_substitution_quoted_ = true;
      return begin_substitution();
    }
    if (skip(";")) return end_command(When::always);
    if (skip("&&")) return end_command(When::after_success);
    if (skip("||")) return end_command(When::after_failure);
    if (skip("$(")) return begin_substitution();
    if (rest_.front() == '$') return read_variable();
    const char c = next();
    if (c == ')' && is_substituting_) return end_substitution();
    if (std::string_view("|&<>()`").find(c) != std::string_view::npos) {
      throw base::Error{std::string("`") + c + "` is not supported; a line has no pipes, redirections or " +
                        "background commands, and joins its commands with `;`, `&&` and `||`"};
    }
    if (c == '\'' || c == '"') quote_ = c;
    append(quote_ != 0 ? "" : std::string(1, c == '\\' && !rest_.empty() ? next() : c));
  }

  void read_quoted() {
    if (quote_ == '"' && rest_.front() == '$') return read_variable();
    const bool is_escape = quote_ == '"' && rest_.size() > 1 && rest_[0] == '\\' &&
                           std::string_view("\"$\\").find(rest_[1]) != std::string_view::npos;
    if (is_escape) next();
    const char c = next();
    if (c == quote_ && !is_escape) {
      quote_ = 0;
    } else {
      append(std::string(1, c));
    }
  }

  void begin_substitution() {
    const auto text = word_ ? word_->text : "";
    const auto name = text.substr(0, text.size() - 1);
    if (is_substituting_ || !command_.words.empty() || !text.ends_with('=') || name.empty() ||
        !std::ranges::all_of(name, is_name_character))
      throw base::Error{"`$(…)` is supported only as token=$(lockctl acquire …)"};
    command_.assigns = name;
    word_.reset();
    is_substituting_ = true;
  }
  void end_substitution() {
    if (std::exchange(is_substitution_quoted_, false) && !skip("\""))
      throw base::Error{"expected `\"` after `$(…)`"};
    end_word();
    is_substituting_ = false;
    has_substituted_ = true;
  }

  void read_variable() {
    const std::size_t begin = rest_.starts_with("${") ? 2 : 1;
    const auto tail = rest_.substr(begin);
    const auto name = tail.starts_with(kPidVariable)
                          ? std::string(kPidVariable)
                          : std::string(tail.begin(), std::ranges::find_if_not(tail, is_name_character));
    const bool is_closed = begin == 1 || tail.substr(name.size()).starts_with('}');
    if (name.empty() || !is_closed)
      throw base::Error{"`$` is supported only before the name of a key, and in token=$(lockctl acquire …)"};
    const auto written = rest_.substr(0, name.size() + 2 * begin - 1);
    if (name == kPidVariable || assigned_.contains(name)) {
      append("");
      if (!word_->variable.empty()) throw base::Error{"$" + word_->variable + " must be the end of its word"};
      word_->variable = name;
      skip(written);
      return;
    }
    const auto value = value_of_(name);
    if (!value) throw base::Error{"$" + name + " has no value; add the key \"" + name + "\" to this entry"};
    append(*value);
    rest_.remove_prefix(written.size());
    result_.expanded += *value;
  }

  std::string_view rest_;
  const ValueOf& value_of_;
  ShellLine result_;
  ShellCommand command_;
  std::optional<ShellWord> word_;
  std::set<std::string> assigned_;
  char quote_ = 0;
  bool is_substituting_ = false;
  bool is_substitution_quoted_ = false;
  bool has_substituted_ = false;  // in the current command
};

}  // namespace

base::Result<ShellLine> split_shell_line(std::string_view line, const ValueOf& value_of,
                                         std::set<std::string> assigned) {
  try {
    return ShellSplitter(line, value_of, std::move(assigned)).split();
  } catch (const base::Error& error) {
    return error;
  }
}

}  // namespace sim

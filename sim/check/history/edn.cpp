#include "sim/check/history/edn.hpp"

#include <cctype>

namespace check {

namespace {

constexpr std::size_t kValuesMax = 1'000'000;

bool is_delimiter(char c) {
  return std::isspace(static_cast<unsigned char>(c)) ||
         std::string_view(",\";{}[]()").find(c) != std::string::npos;
}

}  // namespace

void EdnReader::skip() {
  for (; at_ < text_.size(); ++at_) {
    if (text_[at_] == ';') {
      while (at_ + 1 < text_.size() && text_[at_ + 1] != '\n') ++at_;
    } else if (text_[at_] == '\n') {
      ++line_;
    } else if (!std::isspace(static_cast<unsigned char>(text_[at_])) && text_[at_] != ',') {
      return;
    }
  }
}

char EdnReader::peek() {
  skip();
  return at_ < text_.size() ? text_[at_] : '\0';
}

bool EdnReader::take(char c) {
  if (peek() != c) return false;
  ++at_;
  return true;
}

std::optional<std::string> EdnReader::atom() {
  if (peek() == '"') return quoted();
  const auto from = at_;
  while (at_ < text_.size() && !is_delimiter(text_[at_])) ++at_;
  if (at_ == from) return std::nullopt;
  return std::string(text_.substr(from, at_ - from));
}

std::optional<std::string> EdnReader::quoted() {
  std::string out;
  for (++at_; at_ < text_.size(); ++at_) {
    if (text_[at_] == '"') return ++at_, out;
    if (text_[at_] == '\n') ++line_;
    if (text_[at_] == '\\' && at_ + 1 < text_.size()) ++at_;
    out.push_back(text_[at_]);
  }
  return std::nullopt;
}

std::optional<Edn> EdnReader::value(int depth) {
  values_ = depth == 0 ? 1 : values_ + 1;
  if (depth > kEdnDepthMax)
    exceeded_ = "an event is nested more than " + std::to_string(kEdnDepthMax) + " levels deep";
  if (values_ > kValuesMax) exceeded_ = "an event has more than " + std::to_string(kValuesMax) + " values";
  if (!exceeded_.empty()) return std::nullopt;
  const char open = peek();
  const char close = open == '{' ? '}' : open == '[' ? ']' : open == '(' ? ')' : '\0';
  if (close == '\0') {
    auto word = atom();
    if (!word) return std::nullopt;
    if (open != '#') return Edn{std::move(*word), {}, false};
    if (*word == "#_" && !value(depth + 1)) return std::nullopt;
    return value(depth + 1);
  }
  Edn list;
  list.is_list = true;
  for (++at_; !take(close);) {
    auto item = value(depth + 1);
    if (!item) return std::nullopt;
    list.items.push_back(std::move(*item));
  }
  return list;
}

}  // namespace check

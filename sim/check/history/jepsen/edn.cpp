#include "sim/check/history/jepsen/edn.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "core/base/parse_integer.hpp"
#include "sim/check/history/read_text.hpp"
#include "sim/check/history/typed_values.hpp"

namespace check {

namespace {

constexpr auto characters(std::string_view members) {
  std::array<bool, 256> set = {};
  for (const char c : members) set[static_cast<unsigned char>(c)] = true;
  return set;
}
constexpr auto kBlanks = characters(" \t\n\v\f\r,");
constexpr auto kDelimiters = characters({" \t\n\v\f\r,\";{}[]()\0", 16});

bool is_delimiter(char c) {
  return kDelimiters[static_cast<unsigned char>(c)];
}

Edn bare_atom(std::string word) {
  const auto is_digit = [](char c) { return c >= '0' && c <= '9'; };
  const char first = word.front();
  if (first == ':' || first == '\\' || first == '#' || word == "true" || word == "false")
    return {Edn::Kind::word, std::move(word)};
  if (word == "nil") return {};
  if (!is_digit(first) && !((first == '-' || first == '+') && word.size() > 1 && is_digit(word[1])))
    return {Edn::Kind::symbol, std::move(word)};
  auto number = text_of_number(word, Notation::edn);
  return {Edn::Kind::word, number ? *std::move(number) : std::move(word)};
}

}  // namespace

const Edn* Edn::find(std::string_view key) const {
  for (std::size_t i = 0; kind == Kind::map && i + 1 < items.size(); i += 2) {
    if (items[i].name() == key) return &items[i + 1];
  }
  return nullptr;
}

std::string Edn::text() const {
  if (kind == Kind::word) return atom;
  if (is_atom()) return is_nil() ? "nil" : kind == Kind::string ? text_of_string(atom) : "'" + atom;
  std::vector<std::string> parts;
  for (std::size_t i = 0; i < items.size(); ++i) {
    if (kind == Kind::map && i % 2 == 1) {
      parts.back() += " " + items[i].text();
    } else {
      parts.push_back(items[i].text());
    }
  }
  if (!is_list()) std::ranges::sort(parts);
  std::string out = is_list() ? "[" : kind == Kind::set ? "#{" : "{";
  for (const auto& part : parts) out += (&part == parts.data() ? "" : " ") + part;
  return out + (is_list() ? "]" : "}");
}

bool Edn::equals(const Edn& other) const {
  if (kind != other.kind) return false;
  if (is_atom()) return atom == other.atom;
  return is_list() ? std::ranges::equal(items, other.items, &Edn::equals) : text() == other.text();
}

std::optional<std::string> exceeded_edn_limit(int depth, std::size_t values) {
  if (depth > kEdnDepthMax)
    return "an event is nested more than " + std::to_string(kEdnDepthMax) + " levels deep";
  if (values > kEdnValuesMax) return "an event has more than " + std::to_string(kEdnValuesMax) + " values";
  return std::nullopt;
}

void EdnReader::skip() {
  for (; at_ < text_.size(); ++at_) {
    if (text_[at_] == ';') {
      at_ = std::min(text_.find_first_of({"\n\r\0", 3}, at_), text_.size()) - 1;
    } else if (text_[at_] == '\n') {
      ++line_;
    } else if (!kBlanks[static_cast<unsigned char>(text_[at_])]) {
      return;
    }
  }
}

char EdnReader::peek() {
  skip();
  return at_ < text_.size() ? text_[at_] : '\0';
}

std::string_view EdnReader::rest() {
  skip();
  return text_.substr(at_);
}

bool EdnReader::take(char c) {
  if (peek() != c) return false;
  ++at_;
  return true;
}

std::optional<std::string> EdnReader::atom() {
  if (peek() == '"') return quoted();
  const auto from = at_;
  // A character literal such as \; may be a delimiter.
  if (at_ + 1 < text_.size() && text_[at_] == '\\' && text_[at_ + 1] > ' ') at_ += 2;
  while (at_ < text_.size() && !is_delimiter(text_[at_])) ++at_;
  if (at_ == from) return std::nullopt;
  return std::string(text_.substr(from, at_ - from));
}

std::optional<std::string> EdnReader::quoted() {
  std::string out;
  for (auto from = ++at_; at_ < text_.size(); ++at_) {
    if (text_[at_] == '\n') ++line_;
    if (text_[at_] != '"' && text_[at_] != '\\') continue;
    out += text_.substr(from, at_ - from);
    if (text_[at_++] == '"') return out;
    if (at_ == text_.size()) break;
    unescape(out);
    from = at_ + 1;
  }
  return std::nullopt;
}

// Reads what follows a backslash, and stops at its last character.
void EdnReader::unescape(std::string& out) {
  const auto unit_at = [&](std::size_t at) {
    const bool is_whole = at + 4 < text_.size() && text_[at - 1] == '\\' && text_[at] == 'u';
    return is_whole ? base::parse_integer<std::uint32_t>(text_.substr(at + 1, 4), 16) : std::nullopt;
  };
  if (auto unit = unit_at(at_)) {
    at_ += 4;
    const auto low = unit_at(at_ + 2);
    if (*unit >> 10 == 0xD800 >> 10 && low && *low >> 10 == 0xDC00 >> 10) {
      unit = 0x10000 + ((*unit - 0xD800) << 10) + (*low - 0xDC00);
      at_ += 6;
    }
    return append_utf8(out, *unit);
  }
  const auto control = std::string_view("ntrbf").find(text_[at_]);
  out += control == std::string_view::npos ? text_[at_] : "\n\t\r\b\f"[control];
}

std::optional<Edn> EdnReader::value(int depth) {
  values_ = depth == 0 ? 1 : values_ + 1;
  if (auto limit = exceeded_edn_limit(depth, values_)) exceeded_ = *std::move(limit);
  if (!exceeded_.empty()) return std::nullopt;
  const char open = peek();
  if (open == '{') return collection(Edn::Kind::map, depth);
  if (open == '[' || open == '(') return collection(Edn::Kind::list, depth);
  if (open == '#' && rest().starts_with("#_")) {
    at_ += 2;
    return value(depth + 1) ? value(depth + 1) : std::nullopt;
  }
  auto word = atom();
  if (!word) return std::nullopt;
  if (open == '"') return Edn{Edn::Kind::string, std::move(*word)};
  // ##Inf and ##NaN are numbers, and #'name is a variable.
  if (open != '#' || word->starts_with("##") || word->starts_with("#'")) return bare_atom(std::move(*word));
  return *word == "#" && peek() == '{' ? collection(Edn::Kind::set, depth) : tagged(*word, depth);
}

std::optional<Edn> EdnReader::collection(Edn::Kind kind, int depth) {
  const char open = text_[at_++];
  const char close = open == '{' ? '}' : open == '[' ? ']' : ')';
  Edn all{kind};
  all.items.reserve(depth == 0 && kind == Edn::Kind::map ? 16 : 2);
  while (!take(close)) {
    auto item = value(depth + 1);
    if (!item) return std::nullopt;
    all.items.push_back(std::move(*item));
  }
  return all;
}

std::optional<Edn> EdnReader::tagged(const std::string& tag, int depth) {
  auto content = value(depth + 1);
  if (!content || !content->is_atom()) return content;
  return Edn{Edn::Kind::word, tag + " " + content->text()};
}

}  // namespace check

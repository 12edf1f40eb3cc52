#include "sim/check/history/jepsen/edn.hpp"

#include <array>
#include <utility>

namespace check {

namespace {

constexpr auto characters(std::string_view members) {
  std::array<bool, 256> set = {};
  for (const char c : members) set[static_cast<unsigned char>(c)] = true;
  return set;
}
constexpr auto kBlanks = characters(" \t\n\v\f\r,");
constexpr auto kDelimiters = characters(" \t\n\v\f\r,\";{}[]()");

bool is_delimiter(char c) {
  return kDelimiters[static_cast<unsigned char>(c)];
}

}  // namespace

const Edn* Edn::find(std::string_view key) const {
  for (std::size_t i = 0; kind == Kind::map && i + 1 < items.size(); i += 2) {
    if (items[i].name() == key) return &items[i + 1];
  }
  return nullptr;
}

Edn* Edn::find(std::string_view key) {
  return const_cast<Edn*>(std::as_const(*this).find(key));
}

std::string Edn::text() const {
  if (is_atom()) return is_nil() ? "nil" : atom;
  std::string out;
  for (const auto& item : items) out += (out.empty() ? "" : " ") + item.text();
  return is_list() ? "[" + out + "]" : "{" + out + "}";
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
      while (at_ + 1 < text_.size() && text_[at_ + 1] != '\n') ++at_;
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
  for (auto from = ++at_; at_ < text_.size(); ++at_) {
    if (text_[at_] == '\n') ++line_;
    if (text_[at_] != '"' && text_[at_] != '\\') continue;
    out += text_.substr(from, at_ - from);
    if (text_[at_++] == '"') return out;
    if (at_ == text_.size()) break;
    const char escaped = text_[at_];
    out += escaped == 'n' ? '\n' : escaped == 't' ? '\t' : escaped == 'r' ? '\r' : escaped;
    from = at_ + 1;
  }
  return std::nullopt;
}

std::optional<Edn> EdnReader::value(int depth) {
  values_ = depth == 0 ? 1 : values_ + 1;
  if (auto limit = exceeded_edn_limit(depth, values_)) exceeded_ = *std::move(limit);
  if (!exceeded_.empty()) return std::nullopt;
  const char open = peek();
  const char close = open == '{' ? '}' : open == '[' ? ']' : open == '(' ? ')' : '\0';
  if (close == '\0') {
    auto word = atom();
    if (!word) return std::nullopt;
    if (open == '"') return Edn{Edn::Kind::string, std::move(*word)};
    if (*word == "nil") return Edn();
    // ##Inf and ##NaN are numbers.
    if (open != '#' || word->starts_with("##")) return Edn{Edn::Kind::word, std::move(*word)};
    if (*word == "#_" && !value(depth + 1)) return std::nullopt;
    auto tagged = value(depth + 1);
    if (tagged && *word == "#" && tagged->kind == Edn::Kind::map) tagged->kind = Edn::Kind::list;
    return tagged;
  }
  Edn list{open == '{' ? Edn::Kind::map : Edn::Kind::list};
  list.items.reserve(depth == 0 && open == '{' ? 16 : 2);
  for (++at_; !take(close);) {
    auto item = value(depth + 1);
    if (!item) return std::nullopt;
    list.items.push_back(std::move(*item));
  }
  return list;
}

}  // namespace check

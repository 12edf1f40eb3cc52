#include "sim/check/history/jepsen/edn.hpp"

#include <algorithm>
#include <array>
#include <rapidjson/stringbuffer.h>
#include <utility>

#include "core/base/parse_integer.hpp"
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

// `out` must be nil.
void set_bare_atom(std::string_view word, Edn& out) {
  const auto is_digit = [](char c) { return c >= '0' && c <= '9'; };
  const char first = word.front();
  if (word == "nil") return;
  const bool is_number =
      is_digit(first) || ((first == '-' || first == '+') && word.size() > 1 && is_digit(word[1]));
  const bool is_word =
      is_number || first == ':' || first == '\\' || first == '#' || word == "true" || word == "false";
  out.kind = is_word ? Edn::Kind::word : Edn::Kind::symbol;
  const auto number =
      is_number && !is_plain_integer(word) ? text_of_number(word, Notation::edn) : std::nullopt;
  out.atom.append(number ? std::string_view(*number) : word);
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
  const auto word = bare_word();
  return word.empty() ? std::nullopt : std::optional(std::string(word));
}

std::string_view EdnReader::bare_word() {
  const auto from = at_;
  auto end = from;
  // A character literal such as \; may be a delimiter.
  if (end + 1 < text_.size() && text_[end] == '\\' && text_[end + 1] > ' ') end += 2;
  while (end < text_.size() && !is_delimiter(text_[end])) ++end;
  at_ = end;
  return text_.substr(from, end - from);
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
    rapidjson::StringBuffer encoded;
    rapidjson::UTF8<>::Encode(encoded, *unit);
    out.append(encoded.GetString(), encoded.GetSize());
    return;
  }
  const auto control = std::string_view("ntrbf").find(text_[at_]);
  out += control == std::string_view::npos ? text_[at_] : "\n\t\r\b\f"[control];
}

std::optional<Edn> EdnReader::value() {
  values_ = 0;
  std::optional<Edn> out = Edn();
  skip();
  if (!read(*out, 0)) out.reset();
  return out;
}

// Values are built in place, because moving them would take a third of the time.
bool EdnReader::read(Edn& out, int depth) {
  if (++values_ > kEdnValuesMax || depth > kEdnDepthMax) {
    exceeded_ = exceeded_edn_limit(depth, values_).value_or("");
    return false;
  }
  const char open = at_ < text_.size() ? text_[at_] : '\0';
  if (open == '{') return read_collection(out, Edn::Kind::map, depth);
  if (open == '[' || open == '(') return read_collection(out, Edn::Kind::list, depth);
  if (open == '#') return read_tagged(out, depth);
  if (open == '"') {
    auto content = quoted();
    if (content) out = {Edn::Kind::string, *std::move(content)};
    return !out.is_nil();
  }
  const auto word = bare_word();
  if (!word.empty()) set_bare_atom(word, out);
  return !word.empty();
}

bool EdnReader::read_collection(Edn& out, Edn::Kind kind, int depth) {
  const char open = text_[at_++];
  const char close = open == '{' ? '}' : open == '[' ? ']' : ')';
  out.kind = kind;
  out.items.reserve(depth == 0 && kind == Edn::Kind::map ? 16 : 2);
  while (!take(close)) {
    if (!read(out.items.emplace_back(), depth + 1)) return false;
  }
  return true;
}

bool EdnReader::read_tagged(Edn& out, int depth) {
  const auto read_next = [&](Edn& next) {
    skip();
    return read(next, depth + 1);
  };
  if (text_.substr(at_).starts_with("#_")) {
    at_ += 2;
    Edn discarded;
    return read_next(discarded) && read_next(out);
  }
  const auto tag = bare_word();
  // ##Inf and ##NaN are numbers, and #'name is a variable.
  if (tag.starts_with("##") || tag.starts_with("#'")) {
    set_bare_atom(tag, out);
    return true;
  }
  if (tag == "#" && peek() == '{') return read_collection(out, Edn::Kind::set, depth);
  if (!read_next(out)) return false;
  if (out.is_atom()) out = {Edn::Kind::word, std::string(tag) + " " + out.text()};
  return true;
}

}  // namespace check

#include "core/redis/commands/value.hpp"

#include <charconv>
#include <cmath>

#include "core/base/bytes.hpp"
#include "core/base/heap_bytes.hpp"
#include "core/base/overload.hpp"

namespace redis {
namespace {

using std::string_view_literals::operator""sv;
constexpr auto kText = "\0text\0"sv, kHash = "\0hash\0"sv, kList = "\0list\0"sv, kSet = "\0set\0"sv,
               kSortedSet = "\0zset\0"sv;

// Returns the beginning of the value's encoding.
std::string_view tag_of(const Value& value) {
  constexpr std::string_view kTags[] = {kText, kHash, kList, kSet, kSortedSet};
  const auto* text = base::get_if<std::string>(&value);
  return text && !text->starts_with('\0') ? std::string_view() : kTags[value.index()];
}

// Returns false if the bytes have another tag, or do not consist of elements with this many texts each.
bool is_collection(std::string_view bytes, std::string_view tag, std::size_t texts_per_element) {
  if (!bytes.starts_with(tag)) return false;
  base::Decoder decoder(bytes.substr(tag.size()));
  std::size_t texts = 0;
  for (; decoder.ok() && !decoder.rest().empty(); ++texts) decoder.text();
  return decoder.ok() && texts % texts_per_element == 0;
}

// Returns an empty value of the type that the bytes have. A malformed collection is a string.
Value empty_value_like(std::string_view bytes) {
  if (is_collection(bytes, kHash, 2)) return Hash();
  if (is_collection(bytes, kList, 1)) return List();
  if (is_collection(bytes, kSet, 1)) return Set();
  if (is_collection(bytes, kSortedSet, 2)) return SortedSet();
  return std::string();
}

double decode_score(std::string_view text) {
  double score = 0;
  std::from_chars(text.data(), text.data() + text.size(), score);
  return std::isnan(score) ? 0 : score;
}

}  // namespace

std::string encode(const Value& value) {
  std::string out(tag_of(value));
  out.reserve(encoded_size(value));
  base::Encoder encoder(out);
  base::visit(base::Overload{
                  [&](const std::string& text) { out += text; },
                  [&](const Hash& hash) {
                    for (const auto& [field, text] : hash) {
                      encoder.text(field);
                      encoder.text(text);
                    }
                  },
                  [&](const SortedSet& set) {
                    for (const auto& [member, score] : set) {
                      encoder.text(member);
                      encoder.text(encode_score(score));
                    }
                  },
                  [&](const auto& texts) {
                    for (const auto& text : texts) encoder.text(text);
                  },
              },
              value);
  return out;
}

Value decode(std::string_view bytes) {
  auto value = empty_value_like(bytes);
  if (base::holds_alternative<std::string>(value))
    return std::string(bytes.substr(bytes.starts_with(kText) ? kText.size() : 0));
  base::Decoder decoder(bytes.substr(tag_of(value).size()));
  while (!decoder.rest().empty()) {
    std::string first(decoder.text());
    base::visit(base::Overload{
                    [](std::string&) {},
                    [&](Hash& hash) { hash.set(std::move(first), std::string(decoder.text())); },
                    [&](List& list) { list.push(std::move(first), false); },
                    [&](Set& set) { set.insert(std::move(first)); },
                    [&](SortedSet& set) { set.set(std::move(first), decode_score(decoder.text())); },
                },
                value);
  }
  return value;
}

const char* type_of(const Value& value) {
  constexpr const char* kNames[] = {"string", "hash", "list", "set", "zset"};
  return kNames[value.index()];
}

const char* type_of_encoded(std::string_view bytes) {
  return type_of(empty_value_like(bytes));
}

std::size_t memory_of(const Value& value) {
  return base::visit(base::Overload{[](const std::string& text) { return base::heap_bytes(text); },
                                    [](const auto& collection) { return collection.footprint().memory; }},
                     value);
}

std::size_t encoded_size(const Value& value) {
  return tag_of(value).size() +
         base::visit(base::Overload{[](const std::string& text) { return text.size(); },
                                    [](const auto& collection) { return collection.footprint().stored; }},
                     value);
}

bool is_empty(const Value& value) {
  return base::visit(base::Overload{[](const std::string&) { return false; },
                                    [](const auto& collection) { return collection.empty(); }},
                     value);
}

}  // namespace redis

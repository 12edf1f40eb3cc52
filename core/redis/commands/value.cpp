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

template <class Items>
std::string encode_items(std::string_view kind, const Items& items) {
  std::string out(kind);
  base::Encoder encoder(out);
  for (const auto& item : items) encoder.text(item);
  return out;
}

// Returns false if the bytes have another type or are malformed.
template <class Take>
bool decode_items(std::string_view kind, std::string_view bytes, const Take& take) {
  if (!bytes.starts_with(kind)) return false;
  base::Decoder decoder(bytes.substr(kind.size()));
  while (decoder.ok() && !decoder.rest().empty()) take(std::string(decoder.text()));
  return decoder.ok();
}

// A score is stored as the shortest text that is read as the same number. Zero has no sign.
std::string encode_score(double score) {
  constexpr double kExact = 1e15;
  if (std::trunc(score) == score && std::fabs(score) < kExact)
    return std::to_string(static_cast<std::int64_t>(score));
  char text[32];
  return {text, std::to_chars(std::begin(text), std::end(text), score).ptr};
}

double decode_score(std::string_view text) {
  double score = 0;
  std::from_chars(text.data(), text.data() + text.size(), score);
  return std::isnan(score) ? 0 : score;
}

}  // namespace

std::string encode(const Value& value) {
  return base::visit(
      base::Overload{
          [](const std::string& text) { return text.starts_with('\0') ? std::string(kText) + text : text; },
          [](const Hash& hash) {
            List items;
            for (const auto& [field, text] : hash) items.insert(items.end(), {field, text});
            return encode_items(kHash, items);
          },
          [](const List& list) { return encode_items(kList, list); },
          [](const Set& set) { return encode_items(kSet, set); },
          [](const SortedSet& set) {
            List items;
            for (const auto& [member, score] : set) items.insert(items.end(), {member, encode_score(score)});
            return encode_items(kSortedSet, items);
          },
      },
      value);
}

Value decode(std::string_view bytes) {
  if (bytes.starts_with(kText)) return std::string(bytes.substr(kText.size()));
  List list;
  const auto take = [&](std::string item) { list.push_back(std::move(item)); };
  if (decode_items(kList, bytes, take)) return list;
  list.clear();
  if (decode_items(kSet, bytes, take)) return Set(list.begin(), list.end());
  list.clear();
  if (decode_items(kHash, bytes, take) && list.size() % 2 == 0) {
    Hash hash;
    for (std::size_t i = 0; i < list.size(); i += 2) hash[list[i]] = list[i + 1];
    return hash;
  }
  list.clear();
  if (decode_items(kSortedSet, bytes, take) && list.size() % 2 == 0) {
    SortedSet set;
    for (std::size_t i = 0; i < list.size(); i += 2) set[list[i]] = decode_score(list[i + 1]);
    return set;
  }
  return std::string(bytes);
}

const char* type_of(const Value& value) {
  constexpr const char* kNames[] = {"string", "hash", "list", "set", "zset"};
  return kNames[value.index()];
}

std::size_t memory_of(const Value& value) {
  const auto of_texts = [](const auto& collection, std::size_t node_bytes) {
    std::size_t bytes = collection.size() * (node_bytes + sizeof(*collection.begin()));
    for (const auto& item : collection) {
      if constexpr (requires { item.second.size(); }) bytes += base::heap_bytes(item.second);
      if constexpr (requires { item.first; }) {
        bytes += base::heap_bytes(item.first);
      } else {
        bytes += base::heap_bytes(item);
      }
    }
    return bytes;
  };
  return base::visit(base::Overload{[](const std::string& text) { return base::heap_bytes(text); },
                                    [&](const List& list) { return of_texts(list, 0); },
                                    [&](const auto& tree) { return of_texts(tree, base::kMapNodeBytes); }},
                     value);
}

bool is_empty(const Value& value) {
  return base::visit(base::Overload{[](const std::string&) { return false; },
                                    [](const auto& collection) { return collection.empty(); }},
                     value);
}

}  // namespace redis

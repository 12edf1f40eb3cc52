#include "sim/check/history/jepsen/json_reader.hpp"

#include <algorithm>
#include <rapidjson/memorystream.h>
#include <rapidjson/reader.h>

#include "sim/check/history/typed_values.hpp"

namespace check {

namespace {

// RapidJSON determines the names of the methods.
class EdnBuilder : public rapidjson::BaseReaderHandler<rapidjson::UTF8<>, EdnBuilder> {
 public:
  explicit EdnBuilder(std::string& exceeded) : exceeded_(exceeded) {}

  bool Null() { return count() && add({}); }
  bool Bool(bool value) { return count() && add({Edn::Kind::word, value ? "true" : "false"}); }
  bool RawNumber(const char* text, rapidjson::SizeType size, bool) {
    auto number = text_of_number({text, size}, Notation::json);
    return number && count() && add({Edn::Kind::word, *std::move(number)});
  }
  bool String(const char* text, rapidjson::SizeType size, bool) {
    return count() && add({Edn::Kind::string, {text, size}});
  }
  bool StartObject() { return open(Edn::Kind::map); }
  bool StartArray() { return open(Edn::Kind::list); }
  bool EndObject(rapidjson::SizeType) { return close(); }
  bool EndArray(rapidjson::SizeType) { return close(); }

  Edn result;

 private:
  bool count() {
    if (auto limit = exceeded_edn_limit(static_cast<int>(open_.size()), ++values_))
      exceeded_ = *std::move(limit);
    return exceeded_.empty();
  }
  bool add(Edn value) {
    (open_.empty() ? result : open_.back().items.emplace_back()) = std::move(value);
    return true;
  }
  bool open(Edn::Kind kind) {
    if (!count()) return false;
    open_.push_back({kind});
    return true;
  }
  bool close() {
    auto value = std::move(open_.back());
    open_.pop_back();
    return add(std::move(value));
  }

  std::string& exceeded_;
  std::vector<Edn> open_;
  std::size_t values_ = 0;
};

}  // namespace

void JsonReader::consume(std::size_t bytes) {
  line_ += static_cast<std::size_t>(std::ranges::count(text_.substr(0, bytes), '\n'));
  text_.remove_prefix(std::min(bytes, text_.size()));
}

char JsonReader::peek() {
  consume(text_.find_first_not_of(" \t\r\n,"));
  return text_.empty() ? '\0' : text_.front();
}

std::string_view JsonReader::rest() {
  peek();
  return text_;
}

bool JsonReader::take(char c) {
  if (peek() != c) return false;
  consume(1);
  return true;
}

std::optional<Edn> JsonReader::value() {
  peek();
  EdnBuilder builder(exceeded_);
  rapidjson::MemoryStream stream(text_.data(), text_.size());
  constexpr unsigned kFlags = rapidjson::kParseStopWhenDoneFlag | rapidjson::kParseNumbersAsStringsFlag;
  if (rapidjson::Reader().Parse<kFlags>(stream, builder).IsError()) return std::nullopt;
  consume(stream.Tell());
  return std::move(builder.result);
}

}  // namespace check

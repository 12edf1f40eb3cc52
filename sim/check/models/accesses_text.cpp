// Models a string with put, append and get as a register in which each put or append writes a new value. The
// operations of a key and their strings are scattered over a history that is far larger than the CPU caches,
// so each is visited once and is prefetched.
#include <algorithm>
#include <bitset>
#include <string_view>

#include "sim/check/models/accesses.hpp"
#include "sim/check/util/text_table.hpp"

namespace check {

namespace {

// The successive values of a key. Each is a string that was put, or another value with a suffix appended.
// Value 0 is the empty string, and value n + 1 is the result of the n-th writer.
class Texts {
 public:
  static constexpr std::uint32_t none = TextTable::none;

  explicit Texts(std::span<const Item> items) : items_(items), texts_(items.size()) {
    writers_.all.reserve(items.size());
    writers_.items.reserve(items.size());
  }

  // These return whether the written string is unique.
  bool add_put(std::string_view text, std::uint32_t item) { return add(text, item, false); }
  bool add_suffix(std::string_view text, std::uint32_t item) { return add(text, item, true); }

  // Call it after the last write is added. If one written string begins with another, a longer string can be
  // parsed differently than its beginning was.
  void find_prefixes() {
    for (std::uint32_t i = 0; i < texts_.size() && !has_prefixes_; ++i) {
      const auto text = texts_.text(i);
      has_prefixes_ = std::ranges::any_of(lengths_, [&](const Length& length) {
        return length.size < text.size() && length.last[static_cast<unsigned char>(text[length.size - 1])] &&
               texts_.find(text.substr(0, length.size)) != none;
      });
    }
  }

  struct Found {
    bool is_unambiguous = true;
    std::uint32_t value = none;  // the value that was read; none if no writer can have produced it
  };
  // `reader` is the item that read the string.
  Found find(std::string_view text, std::uint32_t reader) {
    // A string usually extends the one that was read last. Any other string is parsed only once.
    const bool extends_last = text.starts_with(last_);
    if (extends_last && text.size() == last_.size()) return {true, last_value_};
    const bool continues = last_value_ != 0 && extends_last && !has_prefixes_;
    if (!continues) {
      if (const auto known = seen_.find(text); known != none) return {true, values_[known]};
    }
    const auto found = read(text, continues, reader);
    if (!continues) seen_.add(text), values_.push_back(found.value);
    if (found.value != none) last_ = text, last_value_ = found.value;
    return found;
  }
  // Returns the writers in the order of their values. An append that was never observed may follow any value.
  Accesses take_writers() { return std::move(writers_); }

 private:
  // One length of the written strings. A substring is looked up only if a written string of that length ends
  // with the same character, which is rare.
  struct Length {
    std::size_t size;
    std::bitset<256> last;  // the final characters
  };

  bool add(std::string_view text, std::uint32_t item, bool is_suffix) {
    if (text.empty() || !texts_.add(text).second) return false;
    writers_.add(items_, item, Access::What::write, 0, writers_.new_value());
    writers_.shown_by.push_back(none);
    is_suffix_.push_back(static_cast<char>(is_suffix));
    auto length = std::ranges::find(lengths_, text.size(), &Length::size);
    if (length == lengths_.end()) length = lengths_.insert(length, {text.size(), {}});
    length->last.set(static_cast<unsigned char>(text.back()));
    return true;
  }

  // `continues` means that `text` starts with the string that was read last.
  Found read(std::string_view text, bool continues, std::uint32_t reader) {
    std::uint32_t value = continues ? last_value_ : 0;
    std::string_view rest = text.substr(continues ? last_.size() : 0);
    // The next write is usually the next to be read.
    std::uint32_t likely = last_value_;
    while (!rest.empty()) {
      std::uint32_t next = none;
      for (const auto& [size, last] : lengths_) {
        if (size > rest.size() || !last[static_cast<unsigned char>(rest[size - 1])]) continue;
        const auto found = texts_.find(rest.substr(0, size), likely);
        if (found == none) continue;
        if (next != none) return {false, none};
        next = found;
      }
      const bool begins = rest.size() == text.size();
      if (next == none || (!begins && !is_suffix_[next])) return {true, none};
      if (!follows(next, value, reader)) return {false, none};
      value = likely = next + 1;
      rest.remove_prefix(texts_.text(next).size());
    }
    return {true, value};
  }

  // Returns false if a suffix that was appended once appears after two different values.
  bool follows(std::uint32_t writer, std::uint32_t value, std::uint32_t reader) {
    Access& access = writers_.all[writer];
    auto& shown_by = writers_.shown_by[writer];
    if (shown_by != none) return !is_suffix_[writer] || access.from == value;
    shown_by = reader;
    if (is_suffix_[writer]) access.what = Access::What::swap, access.from = value;
    return true;
  }

  std::span<const Item> items_;
  TextTable texts_;
  Accesses writers_;
  std::vector<char> is_suffix_;
  std::vector<Length> lengths_;
  TextTable seen_;
  std::vector<std::uint32_t> values_;
  std::string_view last_;
  std::uint32_t last_value_ = 0;
  bool has_prefixes_ = false;
};

// These are always inlined, because GCC 12 would drop a call as having no effect.
[[gnu::always_inline]] inline void prefetch(const Operation& operation) {
  __builtin_prefetch(&operation.op);
  __builtin_prefetch(&operation.ret);
}
// The hardware prefetcher loads the rest of a long string.
[[gnu::always_inline]] inline void prefetch(std::string_view text) {
  const char* const end = text.data() + std::min<std::size_t>(text.size(), 512);
  for (const char* at = text.data(); at < end; at += 64) __builtin_prefetch(at);
}

}  // namespace

std::optional<Accesses> accesses_of_text(std::span<const Item> items) {
  Texts texts(items);
  Accesses reads;
  std::vector<std::string_view> reader;
  reads.all.reserve(items.size());
  reads.items.reserve(items.size());
  reader.reserve(items.size());
  for (std::uint32_t i = 0; i < items.size(); ++i) {
    if (i + 16 < items.size()) prefetch(*items[i + 16].operation);
    const Operation& operation = *items[i].operation;
    if (const auto* put = get_if<Put>(&operation.op)) {
      if (!texts.add_put(put->value, i)) return std::nullopt;
    } else if (const auto* append = get_if<Append>(&operation.op)) {
      if (!texts.add_suffix(append->value, i)) return std::nullopt;
    } else if (const auto* seen = outcome<ValueSeen>(operation)) {
      reads.add(items, i, Access::What::read, Texts::none, 0);
      reader.push_back(seen->value.value_or(""));
    }
  }
  texts.find_prefixes();
  for (std::size_t i = 0; i < reader.size(); ++i) {
    if (i + 12 < reader.size()) prefetch(reader[i + 12]);
    const auto found = texts.find(reader[i], reads.items[i]);
    if (!found.is_unambiguous) return std::nullopt;
    reads.all[i].from = found.value;
  }
  // Writes come before reads, which helps branch prediction when the accesses are checked.
  auto accesses = texts.take_writers();
  for (auto& read : reads.all) {
    if (read.from == Texts::none) read.from = accesses.new_value();
  }
  accesses.all.insert(accesses.all.end(), reads.all.begin(), reads.all.end());
  accesses.items.insert(accesses.items.end(), reads.items.begin(), reads.items.end());
  return accesses;
}

}  // namespace check

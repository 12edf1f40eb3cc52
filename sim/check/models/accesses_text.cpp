// A text that is put, appended to and read, as a register: each put or append leaves a value behind. The
// operations of a key and their texts lie apart in a history, which is far larger than the caches: so each is
// looked at once, and asked for a while before.
#include <algorithm>
#include <bitset>
#include <string_view>

#include "sim/check/models/accesses.hpp"
#include "sim/check/util/text_table.hpp"

namespace check {

namespace {

// The texts that a key goes through: each is a text that was put, or another one with a piece behind it.
// Value 0 is the empty text, and value n + 1 what the n-th writer left behind.
class Texts {
 public:
  static constexpr std::uint32_t none = TextTable::none;

  explicit Texts(std::span<const Item> items) : items_(items), texts_(items.size()) {
    writers_.all.reserve(items.size());
    writers_.items.reserve(items.size());
  }

  // Whether nobody else writes the same.
  bool add_put(std::string_view text, std::uint32_t item) { return add(text, item, false); }
  bool add_piece(std::string_view text, std::uint32_t item) { return add(text, item, true); }

  struct Found {
    bool is_clear = true;
    std::uint32_t value = none;  // of the text that was got; none: nobody can have written it
  };
  // `got`: by whom the text was got.
  Found find(std::string_view text, std::uint32_t got) {
    // Mostly it is the last one that was got, and more; of the others each is taken apart once.
    const bool begins_so = text.starts_with(last_);
    if (begins_so && text.size() == last_.size()) return {true, last_value_};
    const bool goes_on = last_value_ != 0 && begins_so;
    if (!goes_on) {
      if (const auto known = seen_.find(text); known != none) return {true, values_[known]};
    }
    const auto found = read(text, goes_on, got);
    if (!goes_on) seen_.add(text), values_.push_back(found.value);
    if (found.value != none) last_ = text, last_value_ = found.value;
    return found;
  }
  // Who wrote, in the order of their values. An append that nobody has seen may stand behind any text.
  Accesses take_writers() { return std::move(writers_); }

 private:
  // Of the texts that are written. Few pieces of what was got end as one of their length, and only these are
  // looked up.
  struct Length {
    std::size_t size;
    std::bitset<256> last;  // characters
  };

  bool add(std::string_view text, std::uint32_t item, bool is_piece) {
    if (text.empty() || !texts_.add(text).second) return false;
    writers_.add(items_, item, Access::What::write, 0, writers_.new_value());
    writers_.shown_by.push_back(none);
    is_piece_.push_back(static_cast<char>(is_piece));
    auto length = std::ranges::find(lengths_, text.size(), &Length::size);
    if (length == lengths_.end()) length = lengths_.insert(length, {text.size(), {}});
    length->last.set(static_cast<unsigned char>(text.back()));
    return true;
  }

  // `goes_on`: it begins with the last one.
  Found read(std::string_view text, bool goes_on, std::uint32_t got) {
    std::uint32_t value = goes_on ? last_value_ : 0;
    std::string_view rest = text.substr(goes_on ? last_.size() : 0);
    // What was written next is mostly got next.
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
      if (next == none || (!begins && !is_piece_[next])) return {true, none};
      if (!follows(next, value, got)) return {false, none};
      value = likely = next + 1;
      rest.remove_prefix(texts_.text(next).size());
    }
    return {true, value};
  }

  // False: a piece was appended once, and stands behind two texts.
  bool follows(std::uint32_t writer, std::uint32_t value, std::uint32_t got) {
    Access& access = writers_.all[writer];
    auto& shown_by = writers_.shown_by[writer];
    if (shown_by != none) return !is_piece_[writer] || access.from == value;
    shown_by = got;
    if (is_piece_[writer]) access.what = Access::What::swap, access.from = value;
    return true;
  }

  std::span<const Item> items_;
  TextTable texts_;
  Accesses writers_;
  std::vector<char> is_piece_;
  std::vector<Length> lengths_;
  TextTable seen_;
  std::vector<std::uint32_t> values_;
  std::string_view last_;
  std::uint32_t last_value_ = 0;
};

// Always inline: GCC 12 takes a call of these for one without an effect.
[[gnu::always_inline]] inline void ask_for(const Operation& operation) {
  __builtin_prefetch(&operation.op);
  __builtin_prefetch(&operation.ret);
}
// Of a long text the processor itself asks for what follows.
[[gnu::always_inline]] inline void ask_for(std::string_view text) {
  const char* const end = text.data() + std::min<std::size_t>(text.size(), 512);
  for (const char* at = text.data(); at < end; at += 64) __builtin_prefetch(at);
}

}  // namespace

std::optional<Accesses> accesses_of_text(std::span<const Item> items) {
  Texts texts(items);
  Accesses reads;
  std::vector<std::string_view> got;
  reads.all.reserve(items.size());
  reads.items.reserve(items.size());
  got.reserve(items.size());
  for (std::uint32_t i = 0; i < items.size(); ++i) {
    if (i + 16 < items.size()) ask_for(*items[i + 16].operation);
    const Operation& operation = *items[i].operation;
    if (const auto* put = get_if<Put>(&operation.op)) {
      if (!texts.add_put(put->value, i)) return std::nullopt;
    } else if (const auto* append = get_if<Append>(&operation.op)) {
      if (!texts.add_piece(append->value, i)) return std::nullopt;
    } else if (const auto* seen = outcome<ValueSeen>(operation)) {
      reads.add(items, i, Access::What::read, Texts::none, 0);
      got.push_back(seen->value.value_or(""));
    }
  }
  for (std::size_t i = 0; i < got.size(); ++i) {
    if (i + 12 < got.size()) ask_for(got[i + 12]);
    const auto found = texts.find(got[i], reads.items[i]);
    if (!found.is_clear) return std::nullopt;
    reads.all[i].from = found.value;
  }
  // Writes before reads: so the processor guesses what comes next when they are judged.
  auto accesses = texts.take_writers();
  for (auto& read : reads.all) {
    if (read.from == Texts::none) read.from = accesses.new_value();
  }
  accesses.all.insert(accesses.all.end(), reads.all.begin(), reads.all.end());
  accesses.items.insert(accesses.items.end(), reads.items.begin(), reads.items.end());
  return accesses;
}

}  // namespace check

// A reader for EDN (extensible data notation), the format in which Clojure programs print data.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace check {

// The limits within the outermost value.
inline constexpr int kEdnDepthMax = 64;
inline constexpr std::size_t kEdnValuesMax = 1'000'000;

struct Edn {
  // A word is a keyword with its colon, a number in the form of text_of_number(), a boolean, a character or a
  // tagged atom. A list may be a vector.
  enum class Kind : std::uint8_t { nil, word, symbol, string, list, set, map };

  Kind kind = Kind::nil;
  std::string atom = {};        // of a word, a symbol or a string
  std::vector<Edn> items = {};  // The items of a map are its keys and values, alternating.

  bool is_nil() const { return kind == Kind::nil; }
  bool is_list() const { return kind == Kind::list; }
  bool is_atom() const { return kind < Kind::list; }
  bool is_word(std::string_view word) const { return kind == Kind::word && atom == word; }
  // Returns the atom without a leading colon, so that a keyword equals its form in JSON.
  std::string_view name() const { return std::string_view(atom).substr(atom.starts_with(':') ? 1 : 0); }
  // Returns the value of the key with that name, or nullptr if there is none or this is not a map.
  const Edn* find(std::string_view key) const;
  // Two values have the same text if and only if they are equal.
  std::string text() const;
  bool equals(const Edn& other) const;
};

// Returns the message for a value beyond one of the limits, or nullopt.
std::optional<std::string> exceeded_edn_limit(int depth, std::size_t values);

class EdnReader {
 public:
  explicit EdnReader(std::string_view text) : text_(text) {}

  std::size_t line() const { return line_; }
  // Returns the next significant character, or 0 at the end.
  char peek();
  // Returns the text from the next significant character on.
  std::string_view rest();
  bool take(char c);
  // Skips the tags of collections, such as `#jepsen.history.Op`. Returns nullopt if the value is incomplete
  // or exceeds a limit.
  std::optional<Edn> value();
  // Names the limit that value() has exceeded; empty if it has exceeded none.
  const std::string& exceeded() const { return exceeded_; }
  // Returns a string's content or a bare word, and nullopt for anything else.
  std::optional<std::string> atom();

 private:
  void skip();
  std::optional<std::string> quoted();
  void unescape(std::string& out);
  std::string_view bare_word();
  // These start at a significant character, and require `out` to be nil.
  bool read(Edn& out, int depth);
  bool read_collection(Edn& out, Edn::Kind kind, int depth);
  bool read_tagged(Edn& out, int depth);

  std::string_view text_;
  std::size_t at_ = 0;
  std::size_t line_ = 1;
  std::size_t values_ = 0;  // within the outermost value
  std::string exceeded_;
};

}  // namespace check

// A page of docs/reference, whose generated regions are checked or rewritten.
//
//   <!-- generated: NAME -->
//   ...
//   <!-- end -->
#pragma once

#include <set>
#include <string>
#include <utility>
#include <vector>

namespace reference {

using Row = std::vector<std::string>;

// A row may have fewer cells than the header. Its remaining cells are written by hand in the page: they are
// copied from the end of the page's row that has the same first cell, and are TODO in a new row.
struct Table {
  Row header;
  std::vector<Row> rows = {};
};

class Page {
 public:
  // `file` is relative to docs/reference.
  explicit Page(const std::string& file);
  Page(std::string path, std::string text);

  void replace(std::string text) { text_ = std::move(text); }
  // These throw if the page has no such region.
  void fill(const std::string& region, const std::string& text);
  void fill(const std::string& region, const Table& table);
  // Returns the row of a region's table that has this first cell, or an empty row.
  Row row(const std::string& region, const std::string& first_cell) const;

  std::vector<std::string> regions() const;
  const std::string& text() const { return text_; }
  bool mentions(const std::string& name) const;
  // Returns what the author must do about the page, or "" if it is complete and up to date.
  std::string problems() const;
  // Fails the running test if there are problems. If UPDATE_REFERENCE is set, it first rewrites the file.
  void check();

 private:
  // Returns the offset and the length of the text between the markers.
  std::pair<std::size_t, std::size_t> find(const std::string& region) const;

  std::string path_;
  std::string stored_;
  std::string text_;
  std::set<std::string> filled_;
};

std::string text_of(const Table& table);
// Returns `text` between backticks.
std::string code(const std::string& text);
// Returns a fenced block. `text` ends with a newline.
std::string block(const std::string& text);
// Escapes the characters that Markdown interprets, except between backticks.
std::string prose(const std::string& text);
std::vector<std::string> split(const std::string& text, const std::string& separator);
std::vector<std::string> lines_of(const std::string& text);

}  // namespace reference

// SVG elements for the charts in HTML reports.
#pragma once

#include <string>
#include <utility>
#include <vector>

namespace cli::svg {

struct Box {
  int x = 0;
  int y = 0;
  int width = 0;
  int height = 0;
};

// `classes` are trusted CSS class names. `title` is arbitrary text for a tooltip; empty means none.
std::string rect(const Box& box, const std::string& classes, const std::string& title = "");
std::string text(int x, int y, const std::string& classes, const std::string& text);
std::string line(int x1, int y1, int x2, int y2, const std::string& classes, const std::string& title = "");
// Returns a labelled box. The label is truncated to fit, omitted if hardly any of it fits, and repeated along
// a wide box.
std::string bar(const Box& box, const std::string& classes, const std::string& label,
                const std::string& title);
// Returns a polyline through the points, from left to right.
std::string curve(const std::vector<std::pair<int, int>>& points, const std::string& classes);
// Returns the approximate width of a label in pixels.
int width_of(const std::string& label);
// Returns how many letters of its label a bar of this width shows.
std::size_t letters_in(int width);

}  // namespace cli::svg

#include "cli/common/svg.hpp"

#include <algorithm>

#include "cli/common/markup.hpp"

namespace cli::svg {

namespace {

// The charts use 12 px sans-serif. Most letters are narrower than this.
constexpr int kLetter = 7;
// The label repeats at this distance, so that one is visible on a bar that is wider than the screen.
constexpr int kRepeatDistance = 480;

std::string attribute(const char* name, int value) {
  return std::string(" ") + name + "=\"" + std::to_string(value) + "\"";
}

std::string element(const std::string& begin, const std::string& name, const std::string& title) {
  if (title.empty()) return begin + "/>";
  return begin + "><title>" + markup(title) + "</title></" + name + ">";
}

std::size_t letters(const std::string& text) {
  return static_cast<std::size_t>(
      std::ranges::count_if(text, [](char c) { return (static_cast<unsigned char>(c) & 0xC0) != 0x80; }));
}

std::string cut(const std::string& text, std::size_t most) {
  if (letters(text) <= most) return text;
  std::size_t end = 0;
  for (std::size_t count = 0; end < text.size(); ++end) {
    if ((static_cast<unsigned char>(text[end]) & 0xC0) == 0x80) continue;
    if (++count == most) break;
  }
  return text.substr(0, end) + "…";
}

}  // namespace

int width_of(const std::string& label) {
  return static_cast<int>(letters(label)) * kLetter + 8;
}

std::size_t letters_in(int width) {
  return static_cast<std::size_t>(std::max(1, (width - 6) / kLetter));
}

std::string rect(const Box& box, const std::string& classes, const std::string& title) {
  return element("<rect class=\"" + classes + "\"" + attribute("x", box.x) + attribute("y", box.y) +
                     attribute("width", std::max(1, box.width)) + attribute("height", box.height),
                 "rect", title);
}

std::string text(int x, int y, const std::string& classes, const std::string& text) {
  return "<text class=\"" + classes + "\"" + attribute("x", x) + attribute("y", y) + ">" + markup(text) +
         "</text>";
}

std::string line(int x1, int y1, int x2, int y2, const std::string& classes, const std::string& title) {
  return element("<line class=\"" + classes + "\"" + attribute("x1", x1) + attribute("y1", y1) +
                     attribute("x2", x2) + attribute("y2", y2),
                 "line", title);
}

std::string curve(const std::vector<std::pair<int, int>>& points, const std::string& classes) {
  std::string text;
  for (const auto& [x, y] : points)
    text += (text.empty() ? "" : " ") + std::to_string(x) + "," + std::to_string(y);
  return "<polyline class=\"" + classes + "\" points=\"" + text + "\"/>";
}

std::string bar(const Box& box, const std::string& classes, const std::string& label,
                const std::string& title) {
  constexpr int kLabelledWidthMin = 4 * kLetter;
  auto drawn = rect(box, classes, title);
  if (box.width < kLabelledWidthMin && width_of(label) > box.width) return drawn;
  const auto shown = cut(label, letters_in(box.width));
  for (int x = 0; x == 0 || x + width_of(label) < box.width;
       x += std::max(kRepeatDistance, 2 * width_of(label)))
    drawn += text(box.x + x + 4, box.y + box.height / 2 + 4, "on " + classes, shown);
  return drawn;
}

}  // namespace cli::svg

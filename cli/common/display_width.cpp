#include "cli/common/display_width.hpp"

#include <algorithm>
#include <clocale>
#include <cwchar>

#include "core/base/utf8.hpp"

namespace cli {
namespace {

std::size_t character_width(std::uint32_t point) {
  static const locale_t utf8 = ::newlocale(LC_CTYPE_MASK, "C.UTF-8", nullptr);
  if (!utf8) return 1;
  const locale_t previous = ::uselocale(utf8);
  const int width = ::wcwidth(static_cast<wchar_t>(point));
  ::uselocale(previous);
  return width < 0 ? 1 : static_cast<std::size_t>(width);
}

}  // namespace

std::size_t display_width(std::string_view text) {
  std::size_t width = 0;
  while (!text.empty()) {
    const auto point = base::first_code_point(text);
    width += point.bytes > 1 ? character_width(point.value) : 1;
    text.remove_prefix(std::max<std::size_t>(point.bytes, 1));
  }
  return width;
}

}  // namespace cli

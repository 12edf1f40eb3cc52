#include "core/client/ancestry.hpp"

#include "core/base/hex.hpp"
#include "core/base/parse_integer.hpp"

namespace client {
namespace {

std::string_view take_until(std::string_view& text, char end) {
  const auto at = text.find(end);
  const auto part = text.substr(0, at);
  text = at == std::string_view::npos ? std::string_view() : text.substr(at + 1);
  return part;
}

}  // namespace

AncestryMap parse_ancestry(std::string_view text) {
  AncestryMap ancestries;
  while (!text.empty()) {
    auto entry = take_until(text, ' ');
    const base::ClusterId cluster(base::parse_integer<std::uint64_t>(take_until(entry, '='), 16).value_or(0));
    if (!cluster) continue;
    while (!entry.empty()) {
      const auto item = take_until(entry, ',');
      const bool is_token = item.starts_with('t');
      const auto value = base::parse_integer<std::uint64_t>(item.substr(is_token ? 1 : 0)).value_or(0);
      if (value == 0) continue;
      if (is_token) {
        ancestries[cluster].tokens.emplace_back(value);
      } else {
        ancestries[cluster].sessions.emplace_back(value);
      }
    }
  }
  return ancestries;
}

std::string to_text(const AncestryMap& ancestries) {
  std::string text;
  for (const auto& [cluster, ancestry] : ancestries) {
    std::string list;
    for (const auto session : ancestry.sessions) list += "," + std::to_string(session.value);
    for (const auto token : ancestry.tokens) list += ",t" + std::to_string(token.value);
    if (!cluster || list.empty()) continue;
    text += (text.empty() ? "" : " ") + base::hex(cluster.value) + "=" + list.substr(1);
  }
  return text;
}

}  // namespace client

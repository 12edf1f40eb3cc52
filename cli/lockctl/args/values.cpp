#include "cli/lockctl/args/values.hpp"

#include <algorithm>

#include "cli/common/nearest.hpp"
#include "core/base/duration.hpp"
#include "core/base/parse_integer.hpp"

namespace lockctl {

base::Duration read_duration(const std::string& flag, const std::string& text) {
  const auto parsed = base::parse_duration(text);
  if (!parsed) throw UsageError(flag + ": " + parsed.error());
  return parsed.value();
}

std::optional<base::Duration> read_maybe_duration(const std::string& flag, const std::string& text) {
  return text.empty() ? std::nullopt : std::optional(read_duration(flag, text));
}

std::string read_one_of(const std::string& flag, const std::string& text,
                        const std::vector<std::string>& valid) {
  if (std::ranges::find(valid, text) != valid.end()) return text;
  throw UsageError(flag + ": '" + text + "' is not valid" + cli::did_you_mean(text, valid));
}

base::NodeId read_server_id(const std::string& text) {
  const auto id = base::parse_integer<std::uint64_t>(text).value_or(0);
  if (id == 0) throw UsageError("'" + text + "' is not a server id; `lockctl members` lists the ids");
  return base::NodeId(id);
}

std::vector<std::string> split_at_commas(const std::string& text) {
  std::vector<std::string> parts;
  std::size_t from = 0;
  for (std::size_t at; (at = text.find(',', from)) != std::string::npos; from = at + 1)
    parts.push_back(text.substr(from, at - from));
  parts.push_back(text.substr(from));
  return parts;
}

}  // namespace lockctl

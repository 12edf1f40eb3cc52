// Changes values in the text of a scenario.
#pragma once

#include <string>
#include <string_view>

#include "sim/scenario/scenario.hpp"

namespace sim {

// `text` is a valid scenario. `setting` is PATH=VALUE, such as `workload[0].ttl=15s`. A missing key is added,
// and a value that is not JSON is a string.
base::Result<std::string> with_setting(std::string_view text, const std::string& setting);

struct ConfiguredText {
  std::string text;
  std::vector<std::string> warnings;
};
// Replaces `cluster.config` with the settings of that file, so that the text is complete wherever it is
// copied to. The scenario's own keys take precedence. Returns nullopt if the text has no such key.
std::optional<base::Result<ConfiguredText>> with_server_settings(std::string_view text,
                                                                 const std::string& file);

}  // namespace sim

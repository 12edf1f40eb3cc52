// One value of the command line read, or refused with the flag it belongs to.
#pragma once

#include <optional>
#include <stdexcept>
#include <string>
#include <vector>

#include "core/base/id.hpp"
#include "core/base/parse_integer.hpp"
#include "core/base/time.hpp"

namespace lockctl {

// Thrown by whatever reads the flags of a verb and caught by read_command_line(): the first thing that is
// wrong ends the reading.
struct UsageError : std::runtime_error {
  using std::runtime_error::runtime_error;
};

base::Duration read_duration(const std::string& flag, const std::string& text);
// Nothing: it was not given.
std::optional<base::Duration> read_maybe_duration(const std::string& flag, const std::string& text);
// One of these words, as it is.
std::string read_one_of(const std::string& flag, const std::string& text,
                        const std::vector<std::string>& valid);
base::NodeId read_server_id(const std::string& text);
// Keeps empty parts.
std::vector<std::string> split_at_commas(const std::string& text);

template <class T>
T read_number(const std::string& flag, const std::string& text) {
  const auto value = base::parse_integer<T>(text);
  if (!value) throw UsageError(flag + ": '" + text + "' is not a number");
  return *value;
}
template <class T>
T read_number(const std::string& flag, const std::string& text, T least, T most) {
  const auto value = read_number<T>(flag, text);
  if (value < least || value > most) {
    throw UsageError(flag + ": " + text + " is out of range; use " + std::to_string(least) + " to " +
                     std::to_string(most));
  }
  return value;
}
template <class T>
std::optional<T> read_maybe_number(const std::string& flag, const std::string& text) {
  return text.empty() ? std::nullopt : std::optional(read_number<T>(flag, text));
}

}  // namespace lockctl

#include "sim/real/call_log.hpp"

#include <algorithm>
#include <array>
#include <iterator>
#include <nlohmann/json.hpp>
#include <optional>
#include <sstream>
#include <stdexcept>
#include <utility>

#include "core/base/parse_integer.hpp"
#include "core/json/parse.hpp"

namespace real {
namespace {

// Throws nlohmann::json::exception for a line that lockctl has not written.
std::optional<CallEvent> call_event_of(const nlohmann::json& line, base::Instant origin) {
  constexpr std::array<std::string_view, 7> kKinds{"call",     "exit",      "request", "work",
                                                   "work_end", "downgrade", "release"};
  const auto kind = std::ranges::find(kKinds, line.at("event").get<std::string>());
  if (kind == kKinds.end()) return std::nullopt;
  CallEvent event{static_cast<CallEvent::Kind>(kind - kKinds.begin()),
                  base::parse_integer<std::uint32_t>(line.at("client").get<std::string>()).value_or(0),
                  line.at("pid"),
                  base::Instant{sim::Duration(line.at("ns").get<std::int64_t>())} - origin,
                  line.value("text", ""),
                  line.value("code", 0)};
  event.work = {line.value("names", std::vector<std::string>()),
                lock::Token(line.value("token", std::uint64_t{0})),
                line.value("slots", std::map<std::string, std::uint32_t>()),
                line.value("guarded", false),
                line.value("detached", false),
                line.value("expires", true)};
  std::istringstream processes(line.value("processes", ""));
  event.processes.assign(std::istream_iterator<pid_t>(processes), {});
  return event;
}

}  // namespace

CallLog::CallLog(std::string path)
    : path_(std::move(path)), file_(path_, std::ios::in | std::ios::out | std::ios::trunc) {
  if (!file_) throw std::runtime_error(path_ + ": cannot create the file");
}

std::vector<CallEvent> CallLog::read(base::Instant origin) {
  unread_.append(std::istreambuf_iterator<char>(file_), {});
  std::vector<CallEvent> events;
  std::size_t begin = 0;
  for (std::size_t end = 0; (end = unread_.find('\n', begin)) != std::string::npos; begin = end + 1) {
    const auto line = bounded_json::parse(std::string_view(unread_).substr(begin, end - begin),
                                          bounded_json::kOwnValuesMax);
    try {
      if (auto event = line ? call_event_of(line.value(), origin) : std::nullopt)
        events.push_back(std::move(*event));
    } catch (const nlohmann::json::exception&) {
      // The program has written to the file itself.
    }
  }
  unread_.erase(0, begin);
  return events;
}

}  // namespace real

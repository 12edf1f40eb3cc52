#include "net/log/log_format.hpp"

#include <cstdio>
#include <cstdlib>
#include <fmt/chrono.h>
#include <sys/stat.h>
#include <unistd.h>

#include "core/base/overload.hpp"
#include "core/base/utf8.hpp"
#include "core/json/quote.hpp"

namespace net {

namespace {

const char* name_of(Severity severity) {
  switch (severity) {
    case Severity::error:
      return "error";
    case Severity::info:
      return "info";
    case Severity::debug:
      return "debug";
  }
  return "";
}

// Returns the syslog(3) priority.
const char* priority_of(Severity severity) {
  switch (severity) {
    case Severity::error:
      return "<3>";
    case Severity::info:
      return "<6>";
    case Severity::debug:
      return "<7>";
  }
  return "";
}

std::string in_utc(std::chrono::system_clock::time_point at) {
  const auto second = std::chrono::floor<std::chrono::seconds>(at);
  return fmt::format("{:%FT%T}.{:03}Z", fmt::gmtime(second.time_since_epoch().count()),
                     std::chrono::floor<std::chrono::milliseconds>(at - second).count());
}

std::string json_list(const std::vector<std::uint64_t>& numbers) {
  std::string list;
  for (const auto number : numbers) list += (list.empty() ? "" : ",") + std::to_string(number);
  return '[' + list + ']';
}

// Returns the fields as members of a JSON object, each with a leading comma.
std::string json_members(const LogFields& fields) {
  const base::Overload to_json{[](const std::string& text) { return bounded_json::quote(text); },
                               [](std::uint64_t number) { return std::to_string(number); },
                               [](const std::vector<std::uint64_t>& numbers) { return json_list(numbers); }};
  std::string json;
  for (const auto& field : fields)
    json += ',' + bounded_json::quote(field.name) + ':' + base::visit(to_json, field.value);
  return json;
}

// JOURNAL_STREAM holds the device and inode of the journal's socket (systemd.exec(5)).
bool is_journal(const struct stat& file) {
  const char* stream = std::getenv("JOURNAL_STREAM");
  return stream && stream == std::to_string(file.st_dev) + ":" + std::to_string(file.st_ino);
}

}  // namespace

LogFormat format_for(int fd) {
  struct stat file {};
  if (::fstat(fd, &file) != 0) return LogFormat::plain;
  if (is_journal(file)) return LogFormat::journal;
  return S_ISREG(file.st_mode) || ::isatty(fd) == 1 ? LogFormat::text : LogFormat::plain;
}

std::string escape_line(std::string_view text) {
  std::string line;
  while (!text.empty()) {
    const auto point = base::first_code_point(text);
    const auto character = text.substr(0, point.bytes == 0 ? 1 : point.bytes);
    const bool is_safe =
        point.bytes != 0 && !base::is_control(point.value) && !base::is_layout_control(point.value);
    line += is_safe ? character : "?";
    text.remove_prefix(character.size());
  }
  return line;
}

std::string format_line(LogFormat format, const LogLine& line, std::chrono::system_clock::time_point at) {
  const auto plain = [&] { return std::string(line.source) + ": " + escape_line(line.text) + '\n'; };
  switch (format) {
    case LogFormat::plain:
      return plain();
    case LogFormat::journal:
      return priority_of(line.severity) + plain();
    case LogFormat::text:
      return in_utc(at) + " " + name_of(line.severity) + " " + plain();
    case LogFormat::json:
      return R"({"time":")" + in_utc(at) + R"(","level":")" + name_of(line.severity) + R"(","source":)" +
             bounded_json::quote(line.source) + R"(,"message":)" + bounded_json::quote(line.text) +
             json_members(line.fields) + "}\n";
  }
  return plain();
}

}  // namespace net

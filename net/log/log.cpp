#include "net/log/log.hpp"

#include <utility>

#include "net/log/log_writer.hpp"
#include "core/base/redact.hpp"

namespace net {

namespace {

LogFields redacted(LogFields fields) {
  for (auto& field : fields) {
    if (auto* text = base::get_if<std::string>(&field.value)) *text = base::redact(*text);
  }
  return fields;
}

}  // namespace

Log::Log(std::string source, Verbosity verbosity, Sink sink)
    : source_(std::move(source)), verbosity_(verbosity), sink_(std::move(sink)) {
  if (!sink_) sink_ = [](const LogLine& line) { LogWriter::standard_error().write(line); };
}

void Log::error(std::string_view text) const {
  sink_({Severity::error, source_, base::redact(text)});
}

void Log::event(std::string_view text, LogFields fields) const {
  if (verbosity_ >= Verbosity::events)
    sink_({Severity::info, source_, base::redact(text), redacted(std::move(fields))});
}

void Log::detail(std::string_view text, LogFields fields) const {
  if (verbosity_ >= Verbosity::details)
    sink_({Severity::debug, source_, base::redact(text), redacted(std::move(fields))});
}

}  // namespace net

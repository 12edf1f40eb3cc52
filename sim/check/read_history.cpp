#include "sim/check/read_history.hpp"

#include <algorithm>
#include <filesystem>
#include <iterator>
#include <set>

#include "core/base/parse_integer.hpp"
#include "sim/check/csv.hpp"
#include "sim/check/history/history_file.hpp"
#include "sim/check/history/jepsen/conventions.hpp"
#include "sim/check/history/jepsen/events.hpp"
#include "sim/check/history/jepsen/operations.hpp"
#include "sim/check/history/read_text.hpp"
#include "sim/check/models/callers.hpp"
#include "sim/check/util/timestamps.hpp"

namespace check {

namespace {

constexpr std::string_view kBlank = " \t\r\n";

Format guess_format(std::string_view text) {
  if (is_binary(text)) return Format::binary;
  const auto rest = text.substr(std::min(text.size(), text.find_first_not_of(kBlank)));
  const auto inner = rest.substr(std::min(rest.size(), rest.find_first_not_of("[ \t\r\n")));
  if (inner.starts_with('{')) {
    const auto first_key = inner.substr(std::min(inner.size(), inner.find_first_not_of(kBlank, 1)));
    if (first_key.starts_with(':')) return Format::edn;
    return is_jepsen_json(rest) ? Format::jepsen_json : Format::json;
  }
  // An event or a comment may quote a line of the log.
  EdnReader edn(rest);
  if (!edn.take('(')) edn.take('[');
  if (edn.peek() == '#' || edn.peek() == '{') return Format::edn;
  if (is_jepsen_log(rest)) return Format::jepsen_etcd;
  if (is_csv(rest)) return Format::csv;
  return rest.starts_with('[') || rest.starts_with('(') || rest.starts_with(';') ? Format::edn : Format::json;
}

base::Result<std::string> file_at(const std::string& path) {
  if (path == "-") return std::string("/dev/stdin");
  std::error_code ignored;
  if (!std::filesystem::is_directory(path, ignored)) return path;
  for (const auto* run : {"", "latest"}) {
    for (const std::string name : {"history.edn", "history.json", "history.txt", "jepsen.log"}) {
      for (const auto* suffix : {"", ".gz"}) {
        const auto file = std::filesystem::path(path) / run / (name + suffix);
        if (std::filesystem::exists(file, ignored)) return file.string();
      }
    }
  }
  if (std::filesystem::exists(std::filesystem::path(path) / "test.jepsen", ignored))
    return base::Error{path + ": test.jepsen is not supported; expected the run's history.edn beside it"};
  return base::Error{path + ": is a directory; expected a history file, or a directory with history.edn"};
}

struct HistoryText {
  std::string name;  // of the file
  Format format;     // never `csv`
  std::shared_ptr<const std::string> text;

  bool has_events() const { return format != Format::json && format != Format::binary; }
};

base::Result<HistoryText> convert_csv(std::string_view text, const std::string& file) {
  auto lines = csv_as_json_lines(text);
  if (!lines.ok()) return base::Error{file + ":" + lines.error()};
  const auto format = is_jepsen_json(lines.value()) ? Format::jepsen_json : Format::json;
  return HistoryText{file, format, std::make_shared<const std::string>(std::move(lines).value())};
}

base::Result<HistoryText> read_history_text(const std::string& path, std::optional<Format> format,
                                            const ReadOptions& options) {
  const auto file = file_at(path);
  if (!file.ok()) return file.failure();
  auto text = read_text(file.value(), "a history file", {options.file_bytes_max, "raise --memory"},
                        Compression::gzip);
  if (!text.ok()) return text.failure();
  const auto& name = path == "-" ? path : file.value();
  if (!format) format = guess_format(text.value());
  if (format == Format::csv) return convert_csv(text.value(), name);
  return HistoryText{name, *format, std::make_shared<const std::string>(std::move(text).value())};
}

base::Status add_events(Format format, std::string_view text, const std::string& file, Calls& calls) {
  calls.counts_nanoseconds = format == Format::edn;
  const auto read = format == Format::edn           ? read_edn_events(text, calls)
                    : format == Format::jepsen_json ? read_json_events(text, calls)
                                                    : read_logged_events(text, calls);
  return read.ok() ? read : base::Error{file + ":" + read.error()};
}

base::Error log_without_operations(const HistoryText& file) {
  return {file.name +
          (is_jepsen_log(*file.text)
               ? ": the log has no operations; if the test failed during its setup, the log shows why"
               : ": no line is an operation in this format; check --format")};
}

base::Status require_permits(const std::string& file, const ReadOptions& options) {
  if (options.model != Model::semaphore || options.permits > 0) return base::Done{};
  return base::Error{file + ": the history does not record the size of the semaphore; add --permits N"};
}

std::size_t lines_in(const HistoryText& file) {
  return static_cast<std::size_t>(std::ranges::count(*file.text, '\n')) + 1;
}

// Different units or zones put files into different periods, where nothing conflicts.
std::vector<std::string> warn_of_separate_periods(const Calls& calls) {
  std::vector<std::pair<std::pair<EventTime, EventTime>, std::string>> files;
  for (const auto& [name, period] : calls.periods) files.emplace_back(period, name);
  std::ranges::sort(files);
  std::optional<EventTime> end;
  for (const auto& [period, name] : files) {
    if (end && *end < period.first) {
      return {"warning: " + name +
              " begins after all earlier files have ended; if they ran at the same time, "
              "their times have different units or zones"};
    }
    end = std::max(end.value_or(period.second), period.second);
  }
  return {};
}

base::Result<Recording> merge_events(const std::vector<HistoryText>& files, ReadOptions options) {
  options.decisions.accepted.add(Assumption::time_order);
  options.keeps_events = true;
  Calls calls(options);
  std::size_t first_line = 1;
  for (const auto& file : files) {
    calls.begin_file(file.name, std::exchange(first_line, first_line + lines_in(file)));
    const auto before = calls.recording.last_position;
    if (const auto added = add_events(file.format, *file.text, file.name, calls); !added)
      return added.failure();
    if (file.format == Format::jepsen_etcd && calls.recording.last_position == before)
      return log_without_operations(file);
  }
  calls.recording.warnings = warn_of_separate_periods(calls);
  const Recording names{.history = {}, .files = calls.recording.files};
  auto recording = recording_of(std::move(calls), options);
  if (recording.ok()) return recording;
  const auto& error = recording.error();
  const auto colon = error.find(':');
  return base::Error{line_text(names, base::parse_integer<std::size_t>(error.substr(0, colon)).value_or(1)) +
                     error.substr(colon)};
}

base::Result<Recording> merge_operations(const std::vector<HistoryText>& files, const ReadOptions& options) {
  Recording all{.history = {},
                .model = options.model,
                .starts_empty = options.decisions.rejected.has(Assumption::earlier_state)};
  const auto later = [&](OptionalTime& time) {
    if (time) time = std::min(*time, kNever - 1 - options.clock_error.count()) + options.clock_error.count();
  };
  std::size_t first_line = 1;
  std::map<std::pair<std::size_t, std::uint64_t>, std::uint64_t> groups;
  for (const auto& file : files) {
    auto part = parse_recording(file.format, *file.text, file.name, options);
    if (!part.ok()) return part;
    all.files[first_line] = file.name;
    all.clients.begin_file(file.name);
    // Only lockctl numbers its clients and requests so that the files have none in common.
    const bool is_unique = std::ranges::all_of(part->history, is_from_lockctl);
    for (auto& operation : part->history) {
      if (!is_unique) operation.client = all.clients.number_of(std::to_string(operation.client));
      if (!is_unique && operation.group)
        operation.group = groups.try_emplace({first_line, *operation.group}, groups.size()).first->second;
      later(operation.end);
      later(operation.queued);
      all.history.push_back(std::move(operation));
    }
    for (const auto line : part->lines) all.lines.push_back(first_line + line - 1);
    first_line += lines_in(file);
  }
  return all;
}

// A saved history has the permits of its first check, and tokens only if that check has used them.
bool has_lost_facts(const History& saved, std::optional<Model> model, const ReadOptions& options) {
  const auto permits = options.model == Model::semaphore ? options.permits : options.model ? 1 : 0;
  return std::ranges::any_of(saved, [&](const Operation& operation) {
    const auto* acquire = get_if<MutexAcquire>(&operation.op);
    return acquire && ((permits != 0 && acquire->permits != permits) ||
                       (model && is_fenced(options.model) && !is_fenced(model)));
  });
}

}  // namespace

base::Result<Format> format_named(std::string_view name) {
  if (name == "json") return Format::json;
  if (name == "jepsen-etcd") return Format::jepsen_etcd;
  if (name == "edn") return Format::edn;
  if (name == "jepsen-json") return Format::jepsen_json;
  if (name == "csv") return Format::csv;
  if (name == "binary") return Format::binary;
  return base::Error{"unknown format \"" + std::string(name) +
                     "\"; expected json, jepsen-etcd, edn, jepsen-json, csv or binary"};
}

base::Result<Recording> parse_recording(Format format, std::string_view text, const std::string& file,
                                        const ReadOptions& options) {
  if (format == Format::csv) {
    const auto lines = convert_csv(text, file);
    return lines.ok() ? parse_recording(lines->format, *lines->text, file, options) : lines.failure();
  }
  if (format != Format::json && format != Format::binary) {
    Calls calls(options);
    if (const auto added = add_events(format, text, file, calls); !added) return added.failure();
    auto recording = recording_of(std::move(calls), options);
    if (!recording.ok()) return base::Error{file + ":" + recording.error()};
    return recording;
  }
  std::vector<std::size_t> lines;
  auto history = format == Format::json ? parse_json(text, file, &lines) : parse_binary(text, file);
  if (!history.ok()) return history.failure();
  return Recording{.history = std::move(history).value(),
                   .model = options.model,
                   .lines = std::move(lines),
                   .starts_empty = options.decisions.rejected.has(Assumption::earlier_state)};
}

base::Result<History> parse_history(Format format, std::string_view text, const std::string& file) {
  auto recording = parse_recording(format, text, file);
  if (!recording.ok()) return recording.failure();
  return std::move(recording->history);
}

base::Result<Recording> read_recording(const std::string& path, std::optional<Format> format,
                                       const ReadOptions& options) {
  const auto file = read_history_text(path, format, options);
  if (!file.ok()) return file.failure();
  const auto& [name, found, text] = file.value();
  if (found == Format::binary) {
    // The strings are not copied, because the page faults would cost more than the check.
    auto history = parse_binary(*text, name, true);
    if (!history.ok()) return history.failure();
    if (has_lost_facts(history.value(), model_in_binary(*text), options))
      return base::Error{name + ": it was saved for another --model or --permits; check the original file"};
    return Recording{.history = std::move(history).value(),
                     .model = options.model ? options.model : model_in_binary(*text),
                     .bytes = text,
                     .starts_empty = options.decisions.rejected.has(Assumption::earlier_state)};
  }
  if (const auto known = require_permits(name, options); !known) return known.failure();
  auto recording = parse_recording(found, *text, name, options);
  if (recording.ok() && found == Format::jepsen_etcd && recording->last_position == 0)
    return log_without_operations(file.value());
  return recording;
}

base::Result<Recording> read_merged(const std::vector<std::string>& paths, std::optional<Format> format,
                                    ReadOptions options) {
  if (options.decisions.rejected.has(Assumption::time_order))
    return base::Error{"--merge orders the events by their times; remove --assume line-order"};
  if (options.model == Model::mutex && options.clock_error.count() > 0)
    return base::Error{
        "with --clock-error, --model mutex would let a short hold release another's; use --model "
        "owner-mutex"};
  std::vector<HistoryText> files;
  std::vector<std::string> warnings;
  std::set<std::filesystem::path> seen;
  for (const auto& path : paths) {
    std::error_code error;
    const auto canonical = std::filesystem::canonical(path, error);
    if (!error && !seen.insert(canonical).second) continue;
    // A client that has sent nothing leaves an empty file, or a table with only its header.
    const bool is_empty = !error && std::filesystem::file_size(canonical, error) == 0;
    auto file = is_empty ? HistoryText{} : read_history_text(path, format, options);
    if (!file.ok()) return file.failure();
    if (is_empty || file->text->find_first_not_of(kBlank) == std::string::npos) {
      warnings.push_back("warning: " + path + " has no calls");
      continue;
    }
    if (file->format == Format::binary)
      return base::Error{path + ": a saved history may have lost its times; merge the original files"};
    if (!files.empty() && files.front().has_events() != file->has_events())
      return base::Error{path +
                         ": --merge cannot join operations in lockd's own format with events; write it as " +
                         files.front().name + " is written"};
    files.push_back(std::move(file).value());
  }
  if (const auto known = require_permits(paths.front(), options); !known) return known.failure();
  auto merged = !files.empty() && files.front().has_events() ? merge_events(files, options)
                                                             : merge_operations(files, options);
  if (merged.ok()) merged->warnings.insert(merged->warnings.end(), warnings.begin(), warnings.end());
  return merged;
}

}  // namespace check

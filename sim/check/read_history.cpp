#include "sim/check/read_history.hpp"

#include <algorithm>
#include <filesystem>
#include <iterator>
#include <set>

#include "sim/check/history/history_file.hpp"
#include "sim/check/history/jepsen/conventions.hpp"
#include "sim/check/history/jepsen/events.hpp"
#include "sim/check/history/jepsen/operations.hpp"
#include "sim/check/history/read_text.hpp"
#include "sim/check/models/callers.hpp"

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

base::Result<Recording> parse_events(Format format, std::string_view text, const ReadOptions& options) {
  auto calls = format == Format::edn           ? read_edn_events(text)
               : format == Format::jepsen_json ? read_json_events(text)
                                               : read_logged_events(text);
  if (!calls.ok()) return calls.failure();
  return recording_of(std::move(calls).value(), options);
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
  if (name == "binary") return Format::binary;
  return base::Error{"unknown format \"" + std::string(name) +
                     "\"; expected json, jepsen-etcd, edn, jepsen-json or binary"};
}

base::Result<Recording> parse_recording(Format format, std::string_view text, const std::string& file,
                                        const ReadOptions& options) {
  if (format != Format::json && format != Format::binary) {
    auto recording = parse_events(format, text, options);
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
  const auto file = file_at(path);
  if (!file.ok()) return file.failure();
  auto read = read_text(file.value(), "a history file", Compression::gzip);
  if (!read.ok()) return read.failure();
  const auto text = std::make_shared<const std::string>(std::move(read).value());
  const auto& name = path == "-" ? path : file.value();
  if (!format) format = guess_format(*text);
  if (format == Format::binary) {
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
  if (options.model == Model::semaphore && options.permits == 0)
    return base::Error{name + ": the history does not record the size of the semaphore; add --permits N"};
  auto recording = parse_recording(*format, *text, name, options);
  if (recording.ok() && format == Format::jepsen_etcd && recording->last_position == 0)
    return base::Error{name + ": no line is an operation in this format; check --format"};
  return recording;
}

base::Result<Recording> read_merged(const std::vector<std::string>& paths, const ReadOptions& options) {
  Recording all;
  std::set<std::filesystem::path> seen;
  for (const auto& path : paths) {
    // A client that has sent nothing leaves an empty file.
    std::error_code error;
    const auto file = std::filesystem::canonical(path, error);
    if (!error && (!seen.insert(file).second || std::filesystem::file_size(file, error) == 0)) continue;
    auto part = read_recording(path, std::nullopt, options);
    if (!part.ok()) return part;
    // Only lockctl numbers its clients so that the files have none in common.
    if (part->lines.size() != part->history.size() || !std::ranges::all_of(part->history, is_from_lockctl))
      return base::Error{path + ": --merge needs files of `lockctl --history`; check this one separately"};
    all.files[all.history.size()] = path;
    all.model = part->model;
    all.starts_empty = part->starts_empty;
    all.lines.insert(all.lines.end(), part->lines.begin(), part->lines.end());
    std::ranges::move(part->history, std::back_inserter(all.history));
  }
  return all;
}

}  // namespace check

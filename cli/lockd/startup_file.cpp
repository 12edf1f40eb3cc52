#include "cli/lockd/startup_file.hpp"

#include <sstream>

#include "core/store/folder.hpp"

namespace lockd {

namespace {

constexpr const char* kStartupFile = "startup";

std::string text_of(const startup::Founders& founders) {
  std::string text;
  for (const auto& [address, directory] : founders) text += address + " " + std::to_string(directory) + "\n";
  return text;
}

// Each line after the first has a founder.
std::string text_of(const startup::Record& record) {
  return "directory " + std::to_string(record.directory) + " address " + record.address + " epoch " +
         std::to_string(record.epoch) + " cluster " + std::to_string(record.cluster.value) + "\n" +
         text_of(record.founders);
}

// In a file without labels, the first line has only the directory number and the incarnation.
std::optional<startup::Record> parse_record(const std::string& text) {
  std::istringstream words(text);
  startup::Record record;
  std::string label;
  const bool has_labels = text.starts_with("directory ");
  if (has_labels) {
    words >> label >> record.directory >> label >> record.address >> label >> record.epoch >> label >>
        record.cluster.value;
  } else {
    words >> record.directory >> record.incarnation;
  }
  for (lock::Founder founder; words >> founder.address >> founder.directory;)
    record.founders.push_back(founder);
  const auto expected = has_labels ? text_of(record)
                                   : std::to_string(record.directory) + " " +
                                         std::to_string(record.incarnation) + "\n" + text_of(record.founders);
  return record.directory != 0 && text == expected ? std::optional(record) : std::nullopt;
}

}  // namespace

base::Variant<startup::Record, Failed> read_startup_file(const std::string& directory) {
  store::OsFiles files;
  const auto path = directory + "/" + kStartupFile;
  if (!files.exists(path)) return startup::Record{};
  const auto text = store::read_file(files, path);
  if (const auto* failure = base::get_if<store::Failure>(&text)) return failed(*failure);
  if (auto record = parse_record(base::get<std::string>(text))) return *record;
  return Failed{path + " is corrupt; it is not part of a database, so use an empty data directory",
                EX_DATAERR};
}

std::optional<store::Failure> write_startup_file(const std::string& directory,
                                                 const startup::Record& record) {
  store::OsFiles files;
  return store::write_file(files, directory, kStartupFile, text_of(record));
}

std::optional<Failed> remove_startup_file(const std::string& directory) {
  store::OsFiles files;
  const auto failure = store::remove_file(files, directory, kStartupFile);
  return failure ? std::optional(failed(*failure)) : std::nullopt;
}

}  // namespace lockd

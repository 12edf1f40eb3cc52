#include "cli/lockd/startup_file.hpp"

#include <random>
#include <sstream>

#include "core/store/folder.hpp"

namespace lockd {

namespace {

constexpr const char* kStartupFile = "startup";

// The first line has the directory number and the incarnation, and each further line a founder.
std::string text_of(const startup::Record& record) {
  auto text = std::to_string(record.directory) + " " + std::to_string(record.incarnation) + "\n";
  for (const auto& [address, directory] : record.founders)
    text += address + " " + std::to_string(directory) + "\n";
  return text;
}

std::optional<startup::Record> parse_record(const std::string& text) {
  std::istringstream words(text);
  startup::Record record;
  words >> record.directory >> record.incarnation;
  for (lock::Founder founder; words >> founder.address >> founder.directory;)
    record.founders.push_back(founder);
  return record.incarnation != 0 && text_of(record) == text ? std::optional(record) : std::nullopt;
}

}  // namespace

base::Variant<startup::Record, Failed> open_startup_file(const std::string& directory) {
  store::OsFiles files;
  const auto path = directory + "/" + kStartupFile;
  if (!files.exists(path)) {
    std::random_device device;
    std::uniform_int_distribution<std::uint64_t> numbers(1);
    const startup::Record record{numbers(device), numbers(device)};
    if (auto failure = write_startup_file(directory, record)) return failed(*failure);
    return record;
  }
  const auto text = store::read_file(files, path);
  if (const auto* failure = base::get_if<store::Failure>(&text)) return failed(*failure);
  if (auto record = parse_record(base::get<std::string>(text))) return *record;
  return Failed{path + " is corrupt; use an empty data directory", EX_DATAERR};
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

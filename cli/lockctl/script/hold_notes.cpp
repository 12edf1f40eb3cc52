// A note is the file ROOT/MACHINE-PID-STARTED/STARTED-PID-NAMES-PLAIN. The directory is that of a script, and
// the file that of one `acquire`, whose names are summarized so that a search reads few files.
#include "cli/lockctl/script/hold_notes.hpp"

#include <algorithm>
#include <chrono>
#include <filesystem>
#include <fstream>
#include <functional>
#include <iterator>
#include <optional>
#include <sstream>
#include <sys/stat.h>
#include <unistd.h>

#include "cli/lockctl/held_work/process_probe.hpp"
#include "cli/lockctl/script/entry_origin.hpp"
#include "cli/lockctl/script/name_bits.hpp"
#include "core/base/bytes.hpp"
#include "core/base/cluster_family.hpp"
#include "core/base/parse_integer.hpp"

namespace lockctl {
namespace {

namespace fs = std::filesystem;

// A container may have only the second, and logind empties that one when its user logs out.
constexpr const char* kNoteRoots[] = {"/tmp/lockctl-", "/dev/shm/lockctl-"};
// A program that never releases its leases must not fill the directory.
constexpr std::size_t kNotesPerScriptMax = 4096;
// A session may show only 64 tokens, and those that it may re-acquire matter more.
constexpr std::size_t kPlainNotesMax = 16;
constexpr std::chrono::minutes kSweepPeriod{1};
// Nothing shows whether the script of another container or boot has exited.
constexpr std::chrono::days kForeignNotesAge{30};

std::string name_of_numbers(const std::vector<std::uint64_t>& numbers) {
  std::string name;
  for (const auto number : numbers) name += (name.empty() ? "" : "-") + std::to_string(number);
  return name;
}

std::vector<std::uint64_t> numbers_of_name(const fs::path& path) {
  std::vector<std::uint64_t> numbers;
  std::istringstream name(path.filename().string());
  for (std::string part; std::getline(name, part, '-');)
    numbers.push_back(base::parse_integer<std::uint64_t>(part).value_or(0));
  return numbers;
}

std::vector<fs::path> files_in(const fs::path& directory) {
  std::vector<fs::path> files;
  std::error_code error;
  for (fs::directory_iterator at(directory, error), end; at != end; at.increment(error)) files.push_back(*at);
  return files;
}

// Any user may create the directory first, so one that others can change is not used.
std::optional<fs::path> find_note_root(bool creates) {
  for (const char* prefix : kNoteRoots) {
    const auto path = prefix + std::to_string(::geteuid());
    if (creates) ::mkdir(path.c_str(), S_IRWXU);
    struct stat its {};
    if (::lstat(path.c_str(), &its) == 0 && its.st_uid == ::geteuid() &&
        (its.st_mode & (S_IFMT | ACCESSPERMS)) == (S_IFDIR | S_IRWXU) && ::access(path.c_str(), W_OK) == 0)
      return path;
  }
  return std::nullopt;
}

fs::path directory_of_script(const fs::path& root, const cli::Process& script) {
  return root / name_of_numbers({this_machine(), static_cast<std::uint64_t>(script.pid), script.started});
}

// The process of --while-pid may be above the calling script, as in a CI step, and then outlasts it.
std::optional<cli::Process> script_of(const EntryOrigin& origin) {
  if (origin.shells.empty()) return origin.watched;
  return origin.watched && is_older(*origin.watched, origin.shells.back()) ? origin.watched
                                                                           : origin.shells.back();
}

struct NoteFile {
  fs::path path;
  std::vector<std::uint64_t> numbers;

  bool may_have(const std::string& name) const { return may_have_name(numbers[2], name); }
  bool is_plain() const { return numbers[3] != 0; }
};

// Returns the latest first.
std::vector<NoteFile> note_files_in(const fs::path& directory) {
  std::vector<NoteFile> files;
  for (auto& path : files_in(directory)) {
    if (auto numbers = numbers_of_name(path); numbers.size() == 4)
      files.push_back({path, std::move(numbers)});
  }
  std::ranges::sort(files, std::greater(), &NoteFile::numbers);
  return files;
}

std::string encode_note(const HoldNote& note) {
  std::string bytes;
  base::Encoder out(bytes);
  for (const std::uint64_t number :
       {note.token.value, note.entry.session.value, note.entry.acquire.value, note.cluster.value, note.client,
        note.forks, std::uint64_t{note.names.size()}})
    out.varint(number);
  for (const auto& name : note.names) out.text(name);
  out.text(note.origin);
  return bytes;
}

// Returns nullopt for a file that is still being written.
std::optional<HoldNote> read_note(const NoteFile& file) {
  std::ifstream stream(file.path);
  const std::string bytes(std::istreambuf_iterator<char>(stream), {});
  base::Decoder in(bytes);
  HoldNote note;
  for (auto* number : {&note.token.value, &note.entry.session.value, &note.entry.acquire.value,
                       &note.cluster.value, &note.client, &note.forks})
    *number = in.varint();
  for (auto left = in.count(); left > 0; --left) note.names.emplace_back(in.text());
  note.origin = in.text();
  note.is_plain = file.is_plain();
  return in.finished() ? std::optional(note) : std::nullopt;
}

bool runs_under_note(const HoldNote& note, const std::vector<cli::Process>& lineage) {
  const auto origin = EntryOrigin::decode(note.origin);
  if (!origin) return false;
  const auto owner = origin->owner_for(lineage);
  return (owner && is_among(*owner, lineage)) || (origin->watched && is_among(*origin->watched, lineage));
}

bool has_name(const HoldNote& note, const std::string& name) {
  return std::ranges::count(note.names, name) > 0;
}

// Calls `visit` for the files of this process's ancestors, until it returns false.
void visit_note_files(const std::function<bool(const NoteFile&, const std::vector<cli::Process>&)>& visit) {
  const auto root = find_note_root(/*creates=*/false);
  if (!root) return;
  const auto lineage = lineage_of(::getpid());
  for (const auto& script : lineage) {
    for (const auto& file : note_files_in(directory_of_script(*root, script))) {
      if (!visit(file, lineage)) return;
    }
  }
}

// Removes the directories of scripts that have exited. A file's time limits how often that happens.
void sweep_notes(const fs::path& root) {
  std::error_code error;
  const auto now = fs::file_time_type::clock::now();
  const auto swept = fs::last_write_time(root / "swept", error);
  if (!error && std::chrono::abs(now - swept) < kSweepPeriod) return;
  std::ofstream(root / "swept") << '\n';
  for (const auto& directory : files_in(root)) {
    const auto numbers = numbers_of_name(directory);
    if (numbers.size() != 3) continue;
    const cli::Process script{.pid = static_cast<pid_t>(numbers[1]), .started = numbers[2]};
    if (numbers[0] == this_machine() ? has_exited(script)
                                     : fs::last_write_time(directory, error) < now - kForeignNotesAge)
      fs::remove_all(directory, error);
  }
}

void remove_outdated_notes(const fs::path& directory, const HoldNote& latest, bool is_exclusive) {
  auto files = note_files_in(directory);
  for (; files.size() >= kNotesPerScriptMax; files.pop_back()) ::unlink(files.back().path.c_str());
  if (!is_exclusive) return;
  for (const auto& file : files) {
    const auto earlier = file.may_have(latest.names.front()) ? read_note(file) : std::nullopt;
    if (earlier && earlier->names == latest.names &&
        (earlier->token != latest.token || earlier->entry == latest.entry) &&
        base::family_of(earlier->cluster) == base::family_of(latest.cluster) &&
        runs_under_note(*earlier, lineage_of(::getpid())))
      ::unlink(file.path.c_str());
  }
}

}  // namespace

void write_note(const HoldNote& note, bool is_exclusive) {
  const auto origin = EntryOrigin::decode(note.origin);
  const auto script = origin ? script_of(*origin) : std::nullopt;
  const auto root = script ? find_note_root(/*creates=*/true) : std::nullopt;
  if (!root) return;
  sweep_notes(*root);
  const auto directory = directory_of_script(*root, *script);
  if (::mkdir(directory.c_str(), S_IRWXU) != 0) remove_outdated_notes(directory, note, is_exclusive);
  const auto& acquirer = origin->acquirer;
  std::ofstream(directory / name_of_numbers({acquirer.started, static_cast<std::uint64_t>(acquirer.pid),
                                             bits_of_names(note.names), note.is_plain ? 1U : 0U}))
      << encode_note(note);
}

void remove_notes(const std::string& name, const lock::DetachedEntry& entry, const std::string& origin) {
  const auto root = find_note_root(/*creates=*/false);
  if (!root) return;
  auto scripts = lineage_of(::getpid());
  const auto decoded = EntryOrigin::decode(origin);
  if (const auto script = decoded ? script_of(*decoded) : std::nullopt; script && !is_among(*script, scripts))
    scripts.push_back(*script);
  for (const auto& script : scripts) {
    for (const auto& file : note_files_in(directory_of_script(*root, script))) {
      const auto note = file.may_have(name) ? read_note(file) : std::nullopt;
      if (note && note->entry == entry && has_name(*note, name)) ::unlink(file.path.c_str());
    }
  }
}

std::vector<HoldNote> notes_above(const std::string& name) {
  std::vector<HoldNote> notes;
  visit_note_files([&](const NoteFile& file, const auto& lineage) {
    const auto note = file.may_have(name) ? read_note(file) : std::nullopt;
    if (note && has_name(*note, name) && runs_under_note(*note, lineage)) notes.push_back(*note);
    return true;
  });
  return notes;
}

std::vector<HoldNote> plain_notes_above(const std::vector<std::string>& excluded_names) {
  std::vector<HoldNote> notes;
  visit_note_files([&](const NoteFile& file, const auto& lineage) {
    const auto note = file.is_plain() ? read_note(file) : std::nullopt;
    const auto is_held = [&](const std::string& name) { return has_name(*note, name); };
    if (note && std::ranges::none_of(excluded_names, is_held) && runs_under_note(*note, lineage))
      notes.push_back(*note);
    return notes.size() < kPlainNotesMax;
  });
  return notes;
}

}  // namespace lockctl

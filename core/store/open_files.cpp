#include "core/store/open_files.hpp"

#include <cerrno>

#include "core/store/folder.hpp"

namespace store {
namespace {

constexpr std::uint64_t kPageBytesMin = 1024;
constexpr std::uint64_t kAnySize = ~std::uint64_t{0};

}  // namespace

OpenFiles::OpenFiles(Files& files, const std::string& folder)
    : files_(files), database_(find(database_path(folder))), wal_(find(wal_path(folder))) {}

OpenFiles::File OpenFiles::find(const std::string& path) const {
  const auto found = files_.status(path);
  const auto* status = base::get_if<Files::Status>(&found);
  return status ? File{path, status->inode, status->size} : File{path};
}

// Any other error than a missing name proves nothing.
OpenFiles::State OpenFiles::state_of(const File& file, std::uint64_t size_min, std::uint64_t size_max) const {
  const auto found = files_.status(file.path);
  if (const auto* error = base::get_if<int>(&found))
    return *error == ENOENT || *error == ENOTDIR ? State::gone : State::intact;
  const auto& [inode, size] = base::get<Files::Status>(found);
  if (inode != file.inode.value_or(inode)) return State::replaced;
  return size < size_min || size > size_max ? State::resized : State::intact;
}

std::optional<OpenFiles::Loss> OpenFiles::check(int wal_pages) const {
  const auto damage = [](const File& file, State state, const char* resized) {
    const std::string what = state == State::resized ? resized : "deleted, moved or replaced";
    return Loss{loss_failure(file.path + " was " + what + " while the server was running")};
  };
  auto state = state_of(database_, database_.size.value_or(kPageBytesMin), database_.size.value_or(kAnySize));
  if (state != State::intact) return damage(database_, state, "overwritten or truncated");
  state = state_of(wal_, static_cast<std::uint64_t>(wal_pages) * kPageBytesMin, kAnySize);
  if (state == State::intact) return std::nullopt;
  // The next start would apply another file to the database, even after a checkpoint.
  if (state != State::gone) return damage(wal_, state, "truncated");
  return Loss{
      {Fault::disk, wal_.path + " was deleted while the server was running; its content was saved "
                                "in lockd.db, so start the server again, and keep other programs out of the "
                                "data directory"},
      true};
}

}  // namespace store

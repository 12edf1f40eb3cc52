#include "core/store/store.hpp"

#include <algorithm>
#include <limits>
#include <map>

#include "core/base/check.hpp"
#include "core/store/commit_mark.hpp"
#include "core/store/folder.hpp"
#include "core/store/making.hpp"
#include "core/store/open_files.hpp"
#include "core/store/outdated.hpp"
#include "core/store/stored.hpp"
#include "core/store/writer.hpp"

namespace store {
namespace {

// Of the disk, amply: a row's share of pages, and of the log's frames.
std::uint64_t bytes_for(const raft::Write& write) {
  std::uint64_t bytes = 0;
  for (const auto& part : write.parts) bytes += 16384 + 2 * part.bytes.size();
  for (const auto& entry : write.entries) {
    bytes += 256;
    if (const auto* command = base::get_if<raft::Command>(&entry.payload)) bytes += 2 * command->bytes.size();
  }
  return bytes;
}

// On a disk with ample free space, one measurement covers many writes.
constexpr std::uint64_t kAmpleBytes = 1u << 30, kUnmeasuredBytesMax = 64u << 10;
constexpr auto kUnknown = std::numeric_limits<std::uint64_t>::max();

std::optional<Failure> lack_of_room(const std::string& folder, std::uint64_t free, std::uint64_t needed) {
  if (free >= needed) return std::nullopt;
  return Failure{Fault::full,
                 "disk full: " + folder + " has " + std::to_string(free) + " bytes free, " +
                     std::to_string(needed) + " needed",
                 Cause::no_space};
}

}  // namespace

struct Store::Impl {
  Impl(std::string where, Options how, Stored& stored)
      : folder(std::move(where)),
        options(std::move(how)),
        lock(std::move(stored.lock)),
        database(database_path(folder), Database::Mode::open, options.files->vfs()),
        meta(std::move(stored.meta)),
        found(std::move(stored.logs)),
        address(std::move(stored.address)),
        mark(std::move(stored.mark)) {}
  ~Impl() {
    if (writer && !check_files() && !attempt([this] { database.checkpoint(true); })) mark.on_close();
  }
  Impl(const Impl&) = delete;
  Impl& operator=(const Impl&) = delete;

  std::string folder;
  Options options;
  FolderLock lock;
  Database database;
  Meta meta;
  std::map<base::GroupId, raft::Recovered> found;  // until they are handed out
  std::string address;
  std::optional<Writer> writer;
  CommitMark mark;
  std::optional<OpenFiles> open_files;
  std::optional<Failure> failed;
  std::uint64_t covered_bytes = 0;  // may be written before the free space is measured again

  std::optional<Failure> open(Stored& stored) {
    try {
      if (auto failure = take_over(stored)) return fail(*failure, false);
      return std::nullopt;
    } catch (const SqliteError& error) {
      return fail(failure_of(*options.files, error, folder), leaves_mark(error));
    }
  }

  std::optional<Failure> take_over(Stored& stored) {
    prepare_for_writing(database);
    if (auto failure = mark.open(*options.files, folder)) return failure;
    // The log may be a new file. SQLite syncs the folder with the log's first sync and ignores how that ends,
    // after which nobody else is told (os_unix.c, unixSync): so this comes before.
    if (auto failure = sync_folder(*options.files, folder)) return failure;
    shrink(std::numeric_limits<std::uint64_t>::max());
    // A new generation of the log: what a torn tail left behind never meets what is written from now on.
    database.checkpoint(true);
    database.use_file_writers();
    open_files.emplace(*options.files, folder);
    writer.emplace(database, stored.shelves, std::move(stored.shared), options.sweep);
    writer->tidy();
    return leave_identity(*options.files, folder, meta.identity);
  }

  // Also returns an earlier failure.
  std::optional<Failure> check_files() {
    if (failed) return failed;
    const auto loss = open_files->check(database.wal_pages());
    // A checkpoint must not write into a changed file.
    if (!loss || loss->needs_checkpoint) {
      if (database.is_header_changed()) return fail_as_overwritten(database_path(folder));
      if (database.is_wal_overwritten()) return fail_as_overwritten(wal_path(folder));
    }
    if (!loss) return std::nullopt;
    if (!loss->needs_checkpoint) return fail_as_outdated(loss->failure);
    if (attempt([this] { database.checkpoint(true); })) return failed;
    return fail(loss->failure, false);
  }

  Failure fail_as_overwritten(const std::string& path) {
    return fail_as_outdated(
        loss_failure(path + " was overwritten or truncated while the server was running"));
  }

  // The files may now be a consistent older copy, which a restart would otherwise serve. They may also be a
  // new store, such as a restored one.
  Failure fail_as_outdated(Failure failure) {
    if (options.files->exists(database_path(folder)) &&
        !is_of_other_cluster(*options.files, folder, meta.identity))
      (void)mark_outdated(*options.files, folder, meta.identity);
    return fail(std::move(failure), false);
  }

  void checkpoint_at(int pages) {
    if (database.wal_pages() < pages) return;
    database.checkpoint(false);
    mark.on_checkpoint();
    open_files->on_checkpoint();
  }

  void shrink(std::uint64_t used_max) {
    database.shrink(used_max,
                    [this](std::uint64_t bytes) { return options.files->can_allocate(folder, bytes); });
  }

  std::optional<Failure> no_room_for(std::span<const raft::Write> writes) {
    std::uint64_t bytes = 0;
    for (const auto& write : writes) bytes += bytes_for(write);
    // Even a write without entries takes a page.
    if (const auto taken = bytes + 1024; taken <= covered_bytes) {
      covered_bytes -= taken;
      return std::nullopt;
    }
    const auto free = options.files->free_bytes(folder), needed = options.reserve_bytes + bytes;
    covered_bytes = free != kUnknown && free >= needed + kAmpleBytes ? kUnmeasuredBytesMax : 0;
    return lack_of_room(folder, free, needed);
  }

  Failure fail(Failure failure, bool with_mark) {
    if (with_mark) leave_mark(*options.files, folder, failure.message);
    failed = failure;
    return failure;
  }

  template <class Work>
  std::optional<Failure> attempt(Work work) {
    if (failed) return failed;
    try {
      work();
      return std::nullopt;
    } catch (const SqliteError& error) {
      return fail(failure_of(*options.files, error, folder), error.is_of_a_sync() || !error.is_full());
    }
  }
};

Store::Store(std::unique_ptr<Impl> impl) : impl_(std::move(impl)) {}
Store::~Store() = default;

bool Store::exists(const std::string& folder, const Options& options) {
  return options.files->exists(database_path(folder));
}

std::optional<Failure> Store::check_unused(const std::string& folder, const Options& options) {
  if (exists(folder, options))
    return Failure{Fault::identity, folder + " already contains a lockd database; use an empty directory"};
  if (auto failure = check_not_outdated(*options.files, folder)) return failure;
  return check_no_trace(*options.files, folder);
}

base::Variant<std::unique_ptr<Store>, Failure> Store::create(const std::string& folder,
                                                             const Identity& identity,
                                                             const raft::Configuration& initial,
                                                             const Options& options,
                                                             std::span<const raft::Write> first_writes) {
  auto& files = *options.files;
  if (auto failure = make_folder(files, folder)) return *failure;
  {
    auto lock = lock_folder(files, folder);
    if (auto* failure = base::get_if<Failure>(&lock)) return std::move(*failure);
    if (auto failure = check_unused(folder, options)) return *failure;
    if (auto failure = check_mark(files, folder)) return *failure;
    // Whoever begins can begin elsewhere; one who has begun waits.
    if (auto failure = lack_of_room(folder, files.free_bytes(folder), options.reserve_bytes)) return *failure;
    const Meta meta{identity, {identity.cluster, initial}};
    if (auto failure = remove_file(files, folder, kCommitMarkName)) return *failure;
    if (auto failure = make_database(files, folder, meta, first_writes)) return *failure;
  }
  return open(folder, options);
}

base::Variant<std::unique_ptr<Store>, Failure> Store::open(const std::string& folder,
                                                           const Options& options) {
  auto& files = *options.files;
  // This refusal comes first because it holds whatever the database contains.
  if (auto failure = check_not_outdated(files, folder)) return *failure;
  auto read = read_store(folder, options);
  if (auto* failure = base::get_if<Failure>(&read)) return std::move(*failure);
  auto& stored = base::get<Stored>(read);
  if (stored.loss) return *stored.loss;
  try {
    auto impl = std::make_unique<Impl>(folder, options, stored);
    if (auto failure = impl->open(stored)) return *failure;
    return std::unique_ptr<Store>(new Store(std::move(impl)));
  } catch (const SqliteError& error) {
    return failure_of(files, error, folder);
  }
}

const std::string& Store::folder() const {
  return impl_->folder;
}

const Identity& Store::identity() const {
  return impl_->meta.identity;
}

const std::string& Store::address() const {
  return impl_->address;
}

const Origin& Store::origin() const {
  return impl_->meta.origin;
}

std::vector<base::GroupId> Store::groups() const {
  std::vector<base::GroupId> groups;
  for (const auto& [group, found] : impl_->found) groups.push_back(group);
  return groups;
}

raft::Recovered Store::recover(base::GroupId group) {
  auto found = impl_->found.extract(group);
  CHECK(found);
  return std::move(found.mapped());
}

std::optional<Failure> Store::write(std::span<const raft::Write> writes) {
  if (auto failure = impl_->check_files()) return failure;
  if (auto failure = impl_->no_room_for(writes)) return failure;
  return impl_->attempt([&] {
    impl_->checkpoint_at(4 * impl_->options.checkpoint_pages);
    impl_->writer->carry_out(writes);
    impl_->mark.record(writes);
  });
}

void Store::wait_when_full(std::function<bool(const Failure&)> wait) {
  impl_->database.retry_writes([wait = std::move(wait), path = database_path(folder())](int error) {
    return wait(disk_failure("write", path, error));
  });
}

std::uint64_t Store::room() {
  impl_->covered_bytes = 0;
  const auto free = impl_->options.files->free_bytes(impl_->folder);
  std::uint64_t reusable = 0;
  if (free == kUnknown || impl_->attempt([&] { reusable = impl_->database.free_bytes(); })) return free;
  return free + reusable - std::min(free + reusable, impl_->options.reserve_bytes);
}

std::optional<Failure> Store::checkpoint() {
  if (impl_->failed) return impl_->failed;
  // A checkpoint would hide that the file has changed.
  if (impl_->database.wal_pages() >= impl_->options.checkpoint_pages && impl_->check_files())
    return impl_->failed;
  if (const int error = impl_->mark.sync_if_needed())
    return impl_->fail(disk_failure("sync", impl_->folder + "/" + kCommitMarkName, error), true);
  return impl_->attempt([&] { impl_->checkpoint_at(impl_->options.checkpoint_pages); });
}

std::optional<Failure> Store::shrink() {
  if (auto failure = impl_->check_files()) return failure;
  return impl_->attempt([&] { impl_->shrink(impl_->options.shrink_bytes); });
}

}  // namespace store

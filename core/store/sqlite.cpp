#include "core/store/sqlite.hpp"

#include <sqlite3.h>

#include "core/base/check.hpp"
#include "core/store/files.hpp"
#include "core/store/file_writer.hpp"

namespace store {
namespace {

// What the operating system said last of the log, or of the database.
int system_error_of(sqlite3* database) {
  int of_log = 0, of_database = 0;
  sqlite3_file* log = nullptr;
  (void)sqlite3_file_control(database, "main", SQLITE_FCNTL_JOURNAL_POINTER, &log);
  if (log && log->pMethods) (void)log->pMethods->xFileControl(log, SQLITE_FCNTL_LAST_ERRNO, &of_log);
  (void)sqlite3_file_control(database, "main", SQLITE_FCNTL_LAST_ERRNO, &of_database);
  // A lack of space may be long over (FileWriter), so any other error takes precedence.
  return of_log == 0 || (means_full(of_log) && of_database != 0) ? of_database : of_log;
}

[[noreturn]] void fail(sqlite3* database) {
  // Asking for more changes what SQLite says.
  const int code = sqlite3_extended_errcode(database);
  const std::string message = sqlite3_errmsg(database);
  throw SqliteError(code, message, (code & 0xFF) == SQLITE_IOERR ? system_error_of(database) : 0);
}

std::string immutable_uri(const std::string& path) {
  constexpr std::string_view kDigits = "0123456789abcdef";
  std::string uri = "file:";
  for (const char letter : path) {
    const auto byte = static_cast<unsigned char>(letter);
    uri += {'%', kDigits[byte / 16], kDigits[byte % 16]};
  }
  return uri + "?immutable=1";
}

int count_wal_pages(void* pages, sqlite3*, const char*, int frames) {
  *static_cast<int*>(pages) = frames;
  return SQLITE_OK;
}

}  // namespace

bool SqliteError::is_of_the_disk() const {
  return primary_code() == SQLITE_IOERR;
}

bool SqliteError::is_full() const {
  return primary_code() == SQLITE_FULL || means_full(system_error_);
}

bool SqliteError::is_of_a_sync() const {
  return code_ == SQLITE_IOERR_FSYNC || code_ == SQLITE_IOERR_DIR_FSYNC;
}

bool SqliteError::is_of_a_change() const {
  return is_of_a_sync() || code_ == SQLITE_IOERR_WRITE || code_ == SQLITE_IOERR_TRUNCATE ||
         code_ == SQLITE_IOERR_DELETE;
}

void Statement::Finalize::operator()(sqlite3_stmt* statement) const {
  sqlite3_finalize(statement);
}

Statement::Statement(sqlite3* database, std::string_view sql) {
  sqlite3_stmt* statement = nullptr;
  if (sqlite3_prepare_v3(database, sql.data(), static_cast<int>(sql.size()), SQLITE_PREPARE_PERSISTENT,
                         &statement, nullptr) != SQLITE_OK) {
    fail(database);
  }
  statement_.reset(statement);
}

Statement& Statement::bind(int parameter, std::int64_t value) {
  if (sqlite3_bind_int64(statement_.get(), parameter, value) != SQLITE_OK)
    fail(sqlite3_db_handle(statement_.get()));
  return *this;
}

Statement& Statement::bind(int parameter, std::string_view blob) {
  if (sqlite3_bind_blob64(statement_.get(), parameter, blob.data(), blob.size(), SQLITE_STATIC) !=
      SQLITE_OK) {
    fail(sqlite3_db_handle(statement_.get()));
  }
  return *this;
}

bool Statement::step() {
  switch (sqlite3_step(statement_.get())) {
    case SQLITE_ROW:
      return true;
    case SQLITE_DONE:
      return false;
    default:
      fail(sqlite3_db_handle(statement_.get()));
  }
}

void Statement::run() {
  while (step()) {
  }
  reset();
}

void Statement::reset() {
  sqlite3_reset(statement_.get());
}

std::int64_t Statement::integer(int column) {
  return sqlite3_column_int64(statement_.get(), column);
}

std::string_view Statement::bytes(int column) {
  const auto* data = static_cast<const char*>(sqlite3_column_blob(statement_.get(), column));
  const auto size = static_cast<std::size_t>(sqlite3_column_bytes(statement_.get(), column));
  return data ? std::string_view(data, size) : std::string_view();
}

void Database::Close::operator()(sqlite3* database) const {
  sqlite3_close_v2(database);
}

Database::Database(const std::string& path, Mode mode, const std::string& vfs)
    : wal_pages_(std::make_unique<int>(0)) {
  sqlite3* database = nullptr;
  const int access = mode == Mode::file_only ? SQLITE_OPEN_READONLY | SQLITE_OPEN_URI : SQLITE_OPEN_READWRITE;
  const int flags = access | SQLITE_OPEN_NOMUTEX | (mode == Mode::create ? SQLITE_OPEN_CREATE : 0);
  const auto name = mode == Mode::file_only ? immutable_uri(path) : path;
  const int code = sqlite3_open_v2(name.c_str(), &database, flags, vfs.empty() ? nullptr : vfs.c_str());
  handle_.reset(database);
  if (!database) throw SqliteError(code, "out of memory");
  if (code != SQLITE_OK) fail(database);
  sqlite3_extended_result_codes(database, 1);
  // In the place of SQLite's own hook, so it never checkpoints by itself.
  sqlite3_wal_hook(database, count_wal_pages, wal_pages_.get());
}

void Database::run(const std::string& sql) {
  if (sqlite3_exec(handle_.get(), sql.c_str(), nullptr, nullptr, nullptr) != SQLITE_OK) fail(handle_.get());
}

std::string Database::ask(const std::string& sql) {
  Statement statement = prepare(sql);
  return statement.step() ? std::string(statement.bytes(0)) : std::string();
}

std::int64_t Database::changes() const {
  return sqlite3_changes64(handle_.get());
}

std::uint64_t Database::number(const char* pragma) {
  Statement statement = prepare(pragma);
  return statement.step() ? static_cast<std::uint64_t>(statement.integer(0)) : 0;
}

// Asked for again and again: what it takes to parse a pragma is many times what it takes to answer.
std::uint64_t Database::free_bytes() {
  if (!count_free_pages_) {
    page_size_ = number("PRAGMA page_size");
    count_free_pages_ = prepare("PRAGMA freelist_count");
  }
  const auto pages = count_free_pages_->step() ? count_free_pages_->integer(0) : 0;
  count_free_pages_->reset();
  return static_cast<std::uint64_t>(pages) * page_size_;
}

// From snapshot to snapshot a half is free by turns: that is kept. What is in use is written anew, and
// whoever waits for the disk waits for that.
void Database::shrink(std::uint64_t used_max, const std::function<bool(std::uint64_t)>& can_allocate) {
  constexpr std::uint64_t worth_it = 64u << 20;
  const auto free = free_bytes();
  if (free < worth_it) return;
  const auto used = number("PRAGMA page_count") * number("PRAGMA page_size") - free;
  if (used <= free / 2 && used <= used_max && can_allocate(used + used / 8)) run("VACUUM");
}

void Database::checkpoint(bool truncate) {
  const int mode = truncate ? SQLITE_CHECKPOINT_TRUNCATE : SQLITE_CHECKPOINT_PASSIVE;
  if (sqlite3_wal_checkpoint_v2(handle_.get(), nullptr, mode, nullptr, nullptr) != SQLITE_OK)
    fail(handle_.get());
  *wal_pages_ = 0;
  header_ = read_header();
}

// This uses SQLite's descriptor, because closing another one would release the locks on the file.
std::optional<std::string> Database::read_header() {
  // The header has a counter that rises with each transaction that allocates or frees a page.
  constexpr int kHeaderBytes = 100;
  sqlite3_file* file = nullptr;
  (void)sqlite3_file_control(handle_.get(), "main", SQLITE_FCNTL_FILE_POINTER, &file);
  CHECK(file != nullptr && file->pMethods != nullptr);
  std::string header(kHeaderBytes, '\0');
  if (file->pMethods->xRead(file, header.data(), kHeaderBytes, 0) != SQLITE_OK) return std::nullopt;
  return header;
}

bool Database::is_header_changed() {
  const auto found = read_header();
  return found && header_ && found != header_;
}

bool Database::is_wal_overwritten() {
  return writers_.back()->is_overwritten();
}

void Database::use_file_writers() {
  CHECK(writers_.empty());
  for (const int which : {SQLITE_FCNTL_FILE_POINTER, SQLITE_FCNTL_JOURNAL_POINTER}) {
    sqlite3_file* file = nullptr;
    (void)sqlite3_file_control(handle_.get(), "main", which, &file);
    CHECK(file != nullptr && file->pMethods != nullptr);
    const auto kind = which == SQLITE_FCNTL_FILE_POINTER ? FileWriter::Kind::database : FileWriter::Kind::wal;
    writers_.push_back(std::make_shared<FileWriter>(*file, kind));
  }
}

void Database::retry_writes(const std::function<bool(int error)>& wait) {
  for (const auto& writer : writers_) writer->wait_when_full(wait);
}

void Database::keep_files_on_close() {
  sqlite3_db_config(handle_.get(), SQLITE_DBCONFIG_NO_CKPT_ON_CLOSE, 1, nullptr);
}

}  // namespace store

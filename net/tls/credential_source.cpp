#include "net/tls/credential_source.hpp"

#include <sys/stat.h>
#include <thread>
#include <utility>

#include "net/pki/pem_file.hpp"

namespace net {
namespace {

// A certificate and its key are replaced within this time of each other.
constexpr std::chrono::milliseconds kReplacementTime{500};

bool was_just_replaced(const std::string& path) {
  struct stat found {};
  if (::stat(path.c_str(), &found) != 0) return false;
  const auto changed =
      std::chrono::seconds(found.st_ctim.tv_sec) + std::chrono::nanoseconds(found.st_ctim.tv_nsec);
  return std::chrono::abs(std::chrono::system_clock::now().time_since_epoch() - changed) < kReplacementTime;
}

}  // namespace

base::Result<std::shared_ptr<CredentialSource>> CredentialSource::open(const CredentialFiles& files,
                                                                       Credentials::Role role) {
  auto source = std::make_shared<CredentialSource>(files, role);
  auto loaded = source->load();
  if (!loaded && (was_just_replaced(files.certificate) || was_just_replaced(files.key))) {
    std::this_thread::sleep_for(kReplacementTime);
    loaded = source->load();
  }
  if (!loaded) return loaded.failure();
  return source;
}

std::shared_ptr<const Credentials> CredentialSource::current() const {
  const std::lock_guard lock(mutex_);
  return current_;
}

std::shared_ptr<const Credentials> CredentialSource::latest() {
  if (role_ == Credentials::Role::client) (void)refresh();
  return current();
}

void CredentialSource::require(Check check) {
  const std::lock_guard lock(loading_);
  check_ = std::move(check);
}

// Inline PEM text has no stamp that would reveal the change, so this forces a reload.
void CredentialSource::follow(CredentialFiles files) {
  const std::lock_guard lock(loading_);
  files_ = std::move(files);
  loaded_.reset();
}

void CredentialSource::request_reload() {
  const std::lock_guard lock(loading_);
  loaded_.reset();
  if (failure_) failure_->is_reported = false;
}

std::optional<pki::Time> CredentialSource::usable_from() {
  const std::lock_guard lock(loading_);
  return Credentials::usable_from(readable_files(), role_);
}

CredentialSource::Stamp CredentialSource::stamp() const {
  const auto nanoseconds = [](const timespec& time) {
    return static_cast<std::int64_t>(static_cast<std::uint64_t>(time.tv_sec) * 1'000'000'000 +
                                     static_cast<std::uint64_t>(time.tv_nsec));
  };
  Stamp stamp{};
  const std::string* const paths[] = {&files_.certificate, &files_.key, &files_.authorities};
  for (std::size_t i = 0; i < stamp.size(); ++i) {
    struct stat found {};
    if (paths[i]->empty() || ::stat(paths[i]->c_str(), &found) != 0 || !S_ISREG(found.st_mode)) continue;
    stamp[i] = {static_cast<std::int64_t>(found.st_ino), found.st_size, nanoseconds(found.st_mtim),
                nanoseconds(found.st_ctim)};
  }
  return stamp;
}

// Replaces the name of a pipe, as in `--key <(COMMAND)`, by its text. A second read would block or find
// nothing.
CredentialFiles CredentialSource::readable_files() {
  auto files = files_;
  const auto replace_pipe = [this](std::string& value, std::string& origin) {
    struct stat found {};
    if (!piped_.contains(value) && ::stat(value.c_str(), &found) == 0 && S_ISFIFO(found.st_mode)) {
      const auto file = pki::read_pem_file(value);
      // Other text would be taken for a file name, and appear in messages.
      piped_[value] = file && is_pem_text(file->text) ? file->text : "-----BEGIN\n";
    }
    if (const auto piped = piped_.find(value); piped != piped_.end())
      origin = with_origin(std::exchange(value, piped->second), origin);
  };
  replace_pipe(files.certificate, files.origins.certificate);
  replace_pipe(files.key, files.origins.key);
  replace_pipe(files.authorities, files.origins.authorities);
  return files;
}

void CredentialSource::publish(const std::shared_ptr<Credentials>& credentials) {
  credentials->source_ = weak_from_this();
  const std::lock_guard lock(mutex_);
  current_ = credentials;
}

// `found` is taken before the files are read, so that a concurrent change causes another load.
base::Status CredentialSource::load(const Stamp& found) {
  const auto files = readable_files();
  auto loaded = Credentials::load(files, role_);
  if (loaded && check_) {
    if (const auto checked = check_(*loaded.value()); !checked) loaded = checked.failure();
  }
  if (loaded) {
    loaded_ = found;
    failure_.reset();
    accepted_ = loaded.value();
    publish(loaded.value());
    return base::Done{};
  }
  loaded_.reset();
  if (failure_ && failure_->stamp == found && failure_->why == loaded.error()) return loaded.failure();
  failure_ = {found, loaded.error()};
  // A revocation must not wait until the other files are usable.
  if (const auto stricter = accepted_ ? accepted_->with_revocations_of(files) : nullptr) publish(stricter);
  return loaded.failure();
}

base::Status CredentialSource::load() {
  const std::lock_guard lock(loading_);
  failure_.reset();
  auto loaded = load(stamp());
  if (!loaded) failure_->is_reported = true;
  return loaded;
}

// A certificate and its key are written one after the other. Unusable files are therefore an error only if
// they are unchanged at the next refresh.
std::optional<base::Status> CredentialSource::refresh() {
  const std::lock_guard lock(loading_);
  const auto found = stamp();
  if (found == loaded_) return std::nullopt;
  const bool is_unchanged = failure_ && failure_->stamp == found;
  auto loaded = load(found);
  if (!loaded && (!is_unchanged || std::exchange(failure_->is_reported, true))) return std::nullopt;
  return loaded;
}

}  // namespace net

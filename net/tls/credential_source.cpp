#include "net/tls/credential_source.hpp"

#include <sys/stat.h>
#include <utility>

namespace net {

base::Result<std::shared_ptr<CredentialSource>> CredentialSource::open(CredentialFiles files,
                                                                       Credentials::Role role) {
  const std::shared_ptr<CredentialSource> source(new CredentialSource(std::move(files), role));
  // The stamp is taken before the files are read, so that a concurrent change causes a reload.
  source->loaded_ = source->stamp();
  auto loaded = Credentials::load(source->files_, role);
  if (!loaded) return loaded.failure();
  source->current_ = std::move(loaded).value();
  return source;
}

std::shared_ptr<const Credentials> CredentialSource::current() const {
  const std::lock_guard lock(mutex_);
  return current_;
}

// Inline PEM text has no stamp that would reveal the change, so this forces a reload.
void CredentialSource::follow(CredentialFiles files) {
  files_ = std::move(files);
  loaded_.reset();
}

CredentialSource::Stamp CredentialSource::stamp() const {
  Stamp stamp{};
  const std::string* const paths[] = {&files_.certificate, &files_.key, &files_.authorities};
  for (std::size_t i = 0; i < stamp.size(); ++i) {
    struct stat found {};
    if (paths[i]->empty() || ::stat(paths[i]->c_str(), &found) != 0) continue;
    stamp[i] = {static_cast<std::int64_t>(found.st_ino), found.st_size,
                std::int64_t{found.st_mtim.tv_sec} * 1'000'000'000 + found.st_mtim.tv_nsec};
  }
  return stamp;
}

// A certificate and its key are written one after the other. Unusable files are therefore an error only if
// they are unchanged at the next refresh.
std::optional<base::Status> CredentialSource::refresh() {
  const auto found = stamp();
  if (found == loaded_) return std::nullopt;
  auto loaded = Credentials::load(files_, role_);
  if (!loaded && unusable_ != found) {
    unusable_ = found;
    return std::nullopt;
  }
  loaded_ = found;
  unusable_.reset();
  if (!loaded) return loaded.failure();
  const std::lock_guard lock(mutex_);
  current_ = std::move(loaded).value();
  return base::Done{};
}

}  // namespace net

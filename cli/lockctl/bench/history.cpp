#include "cli/lockctl/bench/history.hpp"

#include <algorithm>
#include <cerrno>
#include <cstring>

#include "core/base/overload.hpp"

namespace lockctl {
base::Result<std::unique_ptr<HistoryFile>> HistoryFile::create(const std::string& path) {
  std::FILE* file = std::fopen(path.c_str(), "we");
  if (file == nullptr)
    return base::Error{"--history: cannot write " + path + ": " + std::strerror(errno),
                       base::ErrorCode::system};
  return std::unique_ptr<HistoryFile>(new HistoryFile(path, file));
}

void HistoryFile::add(const client::Recorded& recorded) {
  if (const auto text = client::history_line(recorded)) line(*text);
}

void HistoryFile::expire(std::uint64_t client, const std::string& name, lock::Token token,
                         base::Instant from) {
  line(client::expiry_line(client, name, token, from.since_origin.count()));
}

void HistoryFile::line(const std::string& text) {
  std::fputs((text + "\n").c_str(), file_.get());
}

base::Status HistoryFile::close() {
  const bool wrote = std::ferror(file_.get()) == 0;
  errno = EIO;
  if (std::fclose(file_.release()) == 0 && wrote) return base::Done{};
  return base::Error{"--history: cannot finish writing " + path_ + ": " + std::strerror(errno),
                     base::ErrorCode::system};
}

Recorder::Recorder(HistoryFile* file) : file_(file), client_(file ? file->new_client() : 0) {}

void Recorder::begin(const client::Question& question, base::Instant now) {
  if (file_)
    open_ = client::Recorded{client_, question, now.since_origin.count(), std::nullopt, std::nullopt};
}

void Recorder::finish(const client::Finished& finished, base::Instant now) {
  if (!file_ || !open_) return;
  auto recorded = *std::exchange(open_, std::nullopt);
  if (finished.undone) return undone(std::move(recorded), finished, now);
  base::visit(base::Overload{
                 [&](const lock::Reply& reply) {
                   recorded.end_ns = now.since_origin.count();
                   recorded.reply = reply;
                   file_->add(recorded);
                 },
                 [&](const client::TimedOut&) {
                   const auto waited = client::given_up(recorded, now.since_origin.count());
                   if (waited) file_->add(*waited);
                 },
                 [&](const client::Unknown&) { file_->add(recorded); },
             },
             finished.outcome);
  if (!base::holds_alternative<client::TimedOut>(finished.outcome) && client::is_unknown(recorded))
    client_ = file_->new_client();
}

// A grant that came too late and was given back: two operations to everybody else.
void Recorder::undone(client::Recorded acquire, const client::Finished& finished, base::Instant now) {
  const auto& name =
      base::get<lock::Acquire>(base::get<lock::Operation>(acquire.question)).locks.front().name;
  const auto token = finished.undone->token;
  const auto granted = std::max(finished.undone->granted.since_origin.count(), acquire.start_ns);
  acquire.end_ns = granted;
  acquire.reply = lock::Granted{token, {}, false};
  file_->add(acquire);
  if (base::holds_alternative<client::TimedOut>(finished.outcome)) {
    file_->add({client_, lock::Operation(lock::Release{name, token}), granted, now.since_origin.count(),
                lock::Released{}});
  } else {
    expire(name, token, base::Instant{std::chrono::nanoseconds(acquire.start_ns)});
  }
}

void Recorder::expire(const std::string& name, lock::Token token, base::Instant from) {
  if (file_) file_->expire(client_, name, token, from);
}

void Recorder::end() {
  if (file_ && open_) file_->add(*open_);
  open_.reset();
}

}  // namespace lockctl

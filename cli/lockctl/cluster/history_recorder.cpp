#include "cli/lockctl/cluster/history_recorder.hpp"

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <fcntl.h>
#include <filesystem>
#include <unistd.h>
#include <utility>

#include "cli/lockctl/output/diagnostics.hpp"
#include "core/base/overload.hpp"
#include "core/client/fit.hpp"
#include "core/history/history_keys.hpp"
#include "core/holder/calls.hpp"
#include "net/os/clock.hpp"

namespace lockctl {
namespace {

std::string& path() {
  static std::string path;
  return path;
}

// Another each time, on this machine since it was started: microseconds and the pid.
std::uint64_t new_number() {
  static std::uint64_t last = 0;
  const auto us = static_cast<std::uint64_t>(net::now().since_origin.count()) / 1000;
  const auto number = us << 22 | (static_cast<std::uint64_t>(::getpid()) & 0x3fffff);
  return last = std::max(number, last + (1u << 22));
}

std::int64_t ns(base::Instant at) {
  return at.since_origin.count();
}

// Opened anew for each: this process forks, and its children close what they inherit.
int open_file() {
  return ::open(path().c_str(), O_WRONLY | O_APPEND | O_CREAT | O_CLOEXEC, 0666);
}

}  // namespace

base::Status begin_history(const std::string& file, const std::string& origin) {
  std::error_code error;
  // The reader of a named pipe leaves after the first close, and the next open would block while a lock is
  // held. An inherited pipe, such as /dev/stdout, stays open and has no path of its own.
  if (std::filesystem::is_fifo(std::filesystem::canonical(file, error), error))
    return base::Error{origin + ": " + file + " is a named pipe; use a regular file"};
  path() = std::filesystem::absolute(file, error).string();
  const int fd = open_file();
  if (fd < 0) {
    const std::string why = std::strerror(errno);
    path().clear();
    return base::Error{origin + ": cannot write " + file + ": " + why, base::ErrorCode::system};
  }
  ::close(fd);
  return base::Done{};
}

HistoryRecorder::HistoryRecorder() : client_(path().empty() ? 0 : new_number()) {}

// What is given back by its token does not end with the session, whichever of them is answered first.
base::Instant HistoryRecorder::begin(const client::Question& question) {
  const auto forget = [&](lock::Token token) {
    std::erase_if(bound_, [&](const BoundGrant& bound) { return bound.grant.token == token; });
  };
  if (const auto* operation = base::get_if<lock::Operation>(&question)) {
    if (const auto* release = base::get_if<lock::Release>(operation)) forget(release->token);
    if (const auto* finish = base::get_if<lock::FinishOnce>(operation)) forget(finish->token);
  }
  return net::now();
}

// In one write: lines of several processes don't mix, and those of one request stay together.
void HistoryRecorder::write(const std::vector<std::string>& lines) {
  std::string text;
  for (const auto& line : lines) text += line + "\n";
  if (text.empty()) return;
  const int fd = open_file();
  const bool is_written = fd >= 0 && ::write(fd, text.data(), text.size()) == std::ssize(text);
  if (!is_written && !std::exchange(has_lost_lines_, true))
    print_error("cannot write to the history " + path() + "; it is incomplete, so do not check it");
  if (fd >= 0) ::close(fd);
}

// How many lines the others have written nobody knows: the number of a group is one that nobody else has.
void HistoryRecorder::add(const client::Recorded& recorded) {
  write(client::history_lines(recorded, new_number()));
  write(client::transaction_lines(recorded));
}

void HistoryRecorder::finish(const client::Question& question, base::Instant begun,
                             const client::Finished& finished, std::optional<base::Instant> stands_until) {
  if (client_ == 0) return;
  const auto end_ns = ns(net::now());
  client::Recorded recorded{client_, question, ns(begun), std::nullopt, std::nullopt, {}, asker_};
  if (finished.undone || base::holds_alternative<client::TimedOut>(finished.outcome)) {
    if (!record(std::move(recorded), finished, end_ns)) client_ = new_number();
    return;
  }
  if (const auto* reply = base::get_if<lock::Reply>(&finished.outcome)) {
    recorded.end_ns = end_ns;
    recorded.reply = *reply;
  }
  if (const auto* leave = base::get_if<lock::Leave>(base::get_if<lock::Operation>(&question)))
    recorded.left = take_grant(leave->acquire);
  if (provisional_) follow_confirmation(recorded);
  if (base::holds_alternative<client::CloseSession>(question)) {
    return closed(recorded);
  }
  if (const auto* grant = holder::reply_as<lock::Granted>(finished.outcome); grant && grant->is_provisional) {
    provisional_ = {recorded, finished.sequence, finished.holds_until};
    return;
  }
  add(recorded);
  if (client::is_unknown(recorded)) client_ = new_number();
  granted(recorded, finished.sequence, finished.holds_until ? finished.holds_until : stands_until);
}

HistoryRecorder::~HistoryRecorder() {
  if (provisional_) add_provisional(false);
}

std::optional<client::Grant> HistoryRecorder::take_grant(lock::Sequence sequence) {
  const auto bound = std::ranges::find(bound_, sequence, &BoundGrant::sequence);
  if (bound == bound_.end()) return std::nullopt;
  auto grant = std::move(bound->grant);
  bound_.erase(bound);
  return grant;
}

// A renewal may follow a close that has not confirmed the grant.
void HistoryRecorder::follow_confirmation(const client::Recorded& next) {
  const auto* reply = next.reply ? &*next.reply : nullptr;
  const auto* closed = base::get_if<lock::SessionClosed>(reply);
  const bool confirms =
      (closed && closed->confirmed == provisional_->sequence) || base::get_if<lock::Renewed>(reply);
  if (confirms || base::holds_alternative<lock::Operation>(next.question)) add_provisional(confirms);
}

void HistoryRecorder::add_provisional(bool is_confirmed) {
  const auto grant = *std::exchange(provisional_, std::nullopt);
  add(grant.recorded);
  granted(grant.recorded, grant.sequence, is_confirmed ? grant.holds_until : std::nullopt);
}

// When it may end by itself is written with the grant: this process may not live to tell. Renewals only make
// the hold longer, so nothing is said that is wrong.
void HistoryRecorder::granted(const client::Recorded& taken, lock::Sequence sequence,
                              std::optional<base::Instant> stands_until) {
  const auto* operation = base::get_if<lock::Operation>(&taken.question);
  const auto* grant = taken.reply ? base::get_if<lock::Granted>(&*taken.reply) : nullptr;
  if (!operation || !grant) return;
  const auto names = client::names_granted(*operation, grant->names);
  const auto* acquire = base::get_if<lock::Acquire>(operation);
  const bool detached = acquire && acquire->detached;
  const auto from = stands_until ? ns(*stands_until) : taken.start_ns;
  add_expiry(client_, names.front(), grant->token, from, false);
  if (!detached) bound_.push_back({{names, grant->token}, sequence});
}

// A hold ends with the last entry of it, so the session's end gives back one of each: some time after the
// question, where no answer came. A session that had expired gave back nothing any more.
void HistoryRecorder::closed(const client::Recorded& close) {
  const bool expired = close.reply && base::holds_alternative<lock::SessionExpired>(*close.reply);
  const auto given_back = close.reply ? std::optional<lock::Reply>(lock::Released{}) : std::nullopt;
  for (const auto& bound : std::exchange(bound_, {})) {
    if (expired) continue;
    add({client_, lock::Operation(lock::Leave{}), close.start_ns, close.end_ns, given_back, bound.grant,
         asker_});
  }
  if (!close.reply) client_ = new_number();
}

void HistoryRecorder::add_expiry(std::uint64_t client, const std::string& name, lock::Token token,
                                 std::int64_t start_ns, bool closed) {
  write({client::expiry_line(client, name, token, start_ns, closed)});
}

}  // namespace lockctl

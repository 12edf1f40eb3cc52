#include "core/holder/verbs/file_lock_request.hpp"

#include <algorithm>
#include <utility>

#include "core/api/limits.hpp"
#include "core/base/hex.hpp"
#include "core/base/random.hpp"
#include "core/holder/election.hpp"
#include "core/holder/verbs/lock_request.hpp"

namespace holder {

std::string lock_name_of(const std::string& path, std::size_t bytes_max) {
  std::string name = "flock";
  if (path == "/") return name;
  for (const char c : path) {
    const auto byte = static_cast<unsigned char>(c);
    const bool is_plain =
        byte > ' ' && byte < 0x7F && std::string_view("%,:=").find(c) == std::string_view::npos;
    name += is_plain ? std::string(1, c) : "%" + base::hex(byte).substr(14);
  }
  // Every version must compute the same name, and a stream of base::Random never changes.
  const auto hash = "%%" + base::hex(base::Random(0, path).next());
  return name.size() <= bytes_max || bytes_max <= hash.size()
             ? name
             : name.substr(0, bytes_max - hash.size()) + hash;
}

std::string lock_name_of(const Settings& settings, const FlockArguments& arguments, const std::string& path) {
  if (!arguments.name.empty()) return arguments.name;
  return lock_name_of(path, lock::Limits().name_bytes - settings.full_name("").size());
}

std::optional<Duration> FileLockRequest::time_left() const {
  if (!arguments_.wait) return std::nullopt;
  return std::max(*arguments_.wait - time_taken(), Duration(0));
}

int FileLockRequest::failed_code() const {
  return arguments_.conflict_code == kFlockFailed ? kFailed : kFlockFailed;
}

LockOptions lock_options_of(const FlockArguments& arguments, const std::string& name,
                            std::optional<Duration> wait) {
  LockOptions options;
  options.name = name;
  options.locks = {
      {name, arguments.mode == FileLockMode::shared ? lock::Mode(lock::Shared{}) : lock::Exclusive{}}};
  options.no_wait = wait == Duration(0);
  if (!options.no_wait) options.wait = wait;
  options.ttl = arguments.ttl;
  options.request.note = arguments.note;
  options.request.terms.is_pinned = true;
  return options;
}

Task<base::Result<Acquired>> FileLockRequest::request(const std::string& name, const std::string& doing,
                                                      std::optional<Duration> wait) {
  auto settings = settings_;
  if (arguments_.wait > Duration(0))
    settings.timeout = std::min(settings.timeout, std::max<Duration>(*time_left(), std::chrono::seconds(1)));
  const auto options = lock_options_of(arguments_, name, wait);
  co_return co_await acquire_detached(process_, settings, options, doing);
}

Task<base::Result<Acquired>> FileLockRequest::acquire(const std::string& name, const std::string& doing,
                                                      const std::function<void()>& settle, bool retries) {
  Election backoff(/*has_timeout=*/false);
  // A free lock is granted however short the wait is.
  const auto first_wait = arguments_.wait ? std::optional(Duration(0)) : std::nullopt;
  for (bool is_reported = false;;) {
    auto attempt = co_await request(name, doing, first_wait);
    if (attempt && arguments_.wait && is_not_in_time(attempt.value())) {
      settle();
      attempt = co_await request(name, doing, time_left());
    }
    if (!attempt || attempt->verdict == Verdict::granted) co_return attempt;
    auto& waited = attempt.value();
    const auto pause = backoff.pause_after(run_end_of(waited), {});
    if (!pause) co_return attempt;
    if (const int signal = process_.stop_signal()) {
      waited.verdict = Verdict::interrupted;
      waited.signal = signal;
      co_return attempt;
    }
    if (const auto left = time_left(); !retries || (left && *left <= *pause)) co_return attempt;
    const auto* refused = reply_as<lock::Refused>(waited.outcome);
    if (!std::exchange(is_reported, true)) {
      process_.reports().on_notice((refused ? refused->text() : "the cluster is unavailable") +
                                   "; still waiting for " + name);
    }
    co_await process_.pause(*pause);
  }
}

int FileLockRequest::exit_code_of(const Acquired& waited) const {
  if (waited.verdict == Verdict::interrupted) return process_.ended_by(waited.signal);
  return is_not_in_time(waited) ? arguments_.conflict_code : failed_code();
}

int FileLockRequest::exit_code_after(int command_code, bool was_stopped) {
  return was_stopped ? kLost : command_code;
}

}  // namespace holder

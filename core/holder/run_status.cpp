#include "core/holder/run_status.hpp"

#include <algorithm>
#include <utility>

namespace holder {

void RunStatus::write_start(OnWritten done) {
  unwritten_.assign(config_.names.rbegin(), config_.names.rend());
  state_ = "running";
  done_ = std::move(done);
  read_next();
}

void RunStatus::write_outcome(const CommandOutcome& outcome, OnWritten done) {
  unwritten_ = started_;
  state_ = outcome.has_succeeded() ? "done" : "failed";
  code_ = outcome.code;
  warning_ = outcome.warning;
  done_ = std::move(done);
  read_next();
}

void RunStatus::read_next() {
  if (unwritten_.empty()) return done_(std::nullopt);
  driver_.begin(lock::Query(lock::GetStatus{unwritten_.back()}), config_.timeout,
                [this](const client::Finished& finished) {
                  if (!has_reply(finished.outcome)) return done_(finished.outcome);
                  const auto* view = reply_as<lock::NameView>(finished.outcome);
                  on_read(view && view->record ? &*view->record : nullptr);
                });
}

void RunStatus::on_read(const lock::Record* record) {
  const bool is_own = record != nullptr && record->token == config_.token;
  const auto is_finished = [&] { return record->state == "done" || record->state == "failed"; };
  if (is_own && config_.is_nested && !code_ && !is_finished()) {
    unwritten_.pop_back();
    return read_next();
  }
  lock::SetStatus request{unwritten_.back(), state_, code_, {}, config_.token, {}};
  request.warning = warning_;
  if (is_own) request.value = record->value.view();
  if (record != nullptr && record->left) request.ttl = std::max(request.ttl, *record->left);
  write(request);
}

void RunStatus::write(const lock::SetStatus& request) {
  driver_.begin(lock::Operation(request), config_.timeout, [this, request](const client::Finished& finished) {
    // Every cluster allows an hour, whatever its `record_ttl_max`.
    auto shorter = request;
    shorter.ttl = std::chrono::hours(1);
    const auto* refused = reply_as<lock::Refused>(finished.outcome);
    if (refused && refused->code == lock::Code::bad_record_ttl && request.ttl > shorter.ttl)
      return write(shorter);
    if (!reply_as<lock::StatusSet>(finished.outcome)) return done_(finished.outcome);
    if (!code_) started_.push_back(request.name);
    unwritten_.pop_back();
    read_next();
  });
}

}  // namespace holder

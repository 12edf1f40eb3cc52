#include "core/holder/run_status.hpp"

#include <utility>

namespace holder {

void RunStatus::write_start(OnWritten done) {
  state_ = "running";
  done_ = std::move(done);
  continue_at(0);
}

void RunStatus::write_outcome(const CommandEnd& end, int code, OnWritten done) {
  state_ = end.has_succeeded() ? "done" : "failed";
  code_ = code;
  done_ = std::move(done);
  continue_at(0);
}

void RunStatus::continue_at(std::size_t name) {
  if (name == config_.names.size()) return done_(std::nullopt);
  if (!code_) return write(name, "");
  driver_.begin(lock::Query(lock::GetStatus{config_.names[name]}), config_.timeout,
                [this, name](const client::Finished& finished) {
                  if (!has_reply(finished.outcome)) return done_(finished.outcome);
                  const auto* view = reply_as<lock::NameView>(finished.outcome);
                  const bool is_own = view && view->record && view->record->token == config_.token;
                  write(name, is_own ? std::string(view->record->value.view()) : "");
                });
}

void RunStatus::write(std::size_t name, std::string value) {
  const lock::SetStatus request{config_.names[name], state_, code_, std::move(value), config_.token, {}};
  driver_.begin(lock::Operation(request), config_.timeout, [this, name](const client::Finished& finished) {
    reply_as<lock::StatusSet>(finished.outcome) ? continue_at(name + 1) : done_(finished.outcome);
  });
}

}  // namespace holder

#include "core/redis/command_calls.hpp"

#include <algorithm>
#include <utility>

#include "core/api/memory.hpp"
#include "core/api/refusal_class.hpp"
#include "core/base/overload.hpp"
#include "core/client/fit.hpp"

namespace redis {

Reply failure_of(const client::Outcome& outcome) {
  const auto of_refusal = [](const lock::Refused& refused) -> Reply {
    const bool is_apart = refused.code == lock::Code::keys_in_several_groups;
    return {Failure{(is_apart ? "CROSSSLOT" : lock::class_of(refused).redis_error) + (" " + refused.text())}};
  };
  return base::visit(
      base::Overload{
          [&](const lock::Reply& reply) -> Reply {
            if (const auto* refused = base::get_if<lock::Refused>(&reply)) return of_refusal(*refused);
            return error(std::string("unexpected reply from the cluster: ") + lock::name_of(reply));
          },
          [&](const client::TimedOut& timed_out) -> Reply {
            if (timed_out.why) return of_refusal(*timed_out.why);
            return {
                Failure{"CLUSTERDOWN timed out waiting for a majority of the servers; nothing was written"}};
          },
          [](const client::Unknown&) -> Reply {
            return {
                Failure{"UNKNOWN timed out waiting for a majority of the servers; "
                        "the command may or may not have been applied"}};
          },
      },
      outcome);
}

Reply no_memory_share() {
  return failure_of(lock::Reply(refusal(lock::Code::memory_share_used)));
}

void CommandCalls::begin(client::Question question, client::Driver::OnFinished finished) {
  // The driver has two copies of a request, and the channel to the server a third.
  constexpr std::size_t kCopies = 3;
  // After a pause of the server, the end of the client's input may not have been read yet.
  if (!has_hung_up_ && loop_.now() - start_ >= kHangUpGrace && !is_connected_()) on_hang_up();
  const auto refuse = [&](std::optional<lock::Refused> why) {
    loop_.post([self = shared_from_this(), finished = std::move(finished), why = std::move(why)] {
      if (self->driver_) finished({{}, client::TimedOut{why}, {}, {}});
    });
  };
  if (is_expired())
    return refuse(has_hung_up_ ? std::nullopt : std::optional(refusal(lock::Code::server_busy)));
  if (!keep(kept_ + kCopies * client::memory_of(question)))
    return refuse(refusal(lock::Code::memory_share_used));
  if (auto* read = base::get_if<lock::GetKeys>(base::get_if<lock::Query>(&question)))
    read->is_urgent = is_urgent_;
  if (auto* write = base::get_if<lock::Transaction>(base::get_if<lock::Operation>(&question))) {
    write->is_urgent = is_urgent_;
    has_written_ = has_written_ || !write->writes.empty();
  }
  const auto call = std::make_shared<client::CallId>();
  const auto finish = [self = shared_from_this(), is_query = base::holds_alternative<lock::Query>(question),
                       finished = std::move(finished)](const client::Finished& end) {
    if (self->calls_.erase(end.call) == 0) return;
    const auto* reply = is_query ? base::get_if<lock::Reply>(&end.outcome) : nullptr;
    if (reply == nullptr || self->keep(self->kept_ + lock::memory_of(*reply))) return finished(end);
    finished({end.call, lock::Reply(refusal(lock::Code::memory_share_used)), {}, {}});
  };
  client::Driver::OnNoticed noticed;
  if (base::get_if<lock::Watch>(base::get_if<lock::Query>(&question))) {
    noticed = [this, finish, call](const lock::Reply& reply) {
      if (!calls_.contains(*call)) return;
      driver_->give_up(*call);
      finish({*call, reply, {}, {}});
    };
  }
  *call = driver_->begin(std::move(question), left(), finish, {}, lock::Consistency::linearizable,
                         std::move(noticed));
  calls_.insert(*call);
}

void CommandCalls::send_and_forget(client::Question question) {
  if (driver_) driver_->begin(std::move(question), kHangUpGrace, [](const client::Finished&) {});
}

void CommandCalls::on_deadline(std::function<void()> expired) {
  expired_ = std::move(expired);
  if (expired_) start_timer();
}

void CommandCalls::on_hang_up() {
  has_hung_up_ = true;
  start_timer();
}

void CommandCalls::start_timer() {
  if (!timer_) timer_ = loop_.make_timer();
  timer_->start(std::max(left(), base::Duration::zero()), [this] {
    const auto self = shared_from_this();
    for (const auto call : calls_) driver_->give_up(call);
    if (const auto expired = std::exchange(expired_, {})) expired();
  });
}

void CommandCalls::abandon() {
  for (const auto call : std::exchange(calls_, {})) driver_->give_up(call);
  driver_ = nullptr;
  expired_ = {};
  if (timer_) timer_->cancel();
}

}  // namespace redis

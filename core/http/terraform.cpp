// Locks for the `http` backend of Terraform and OpenTofu. LOCK and UNLOCK carry the lock's info in the body,
// and a conflict is 423 with the holder's info
// (https://developer.hashicorp.com/terraform/language/backend/http). Terraform identifies a lock by its own
// id, which the hold's note stores.
#include <algorithm>
#include <chrono>
#include <fmt/chrono.h>
#include <nlohmann/json.hpp>

#include "core/api/refusal_class.hpp"
#include "core/http/operations.hpp"
#include "core/http/responses.hpp"
#include "core/json/parse.hpp"

namespace http {

namespace {

using nlohmann::json;

constexpr std::size_t kInfoFieldBytesMax = 100;

struct TerraformLock {
  std::string id;
  std::string operation;
  std::string who;
  bool is_forced = false;  // of an UNLOCK
};

constexpr std::string_view kNotePrefix = "terraform ";

std::string note_of(const TerraformLock& lock) {
  return std::string(kNotePrefix) + lock.operation + " " + lock.id;
}

std::string id_in(const std::string& note) {
  return note.starts_with(kNotePrefix) ? note.substr(note.rfind(' ') + 1) : "";
}

// An operation may contain spaces, as in "migration source state".
std::string operation_in(const std::string& note) {
  const auto end = note.rfind(' ');
  if (!note.starts_with(kNotePrefix) || end < kNotePrefix.size()) return "";
  return note.substr(kNotePrefix.size(), end - kNotePrefix.size());
}

// For `force-unlock`, Terraform sends an empty body, and OpenTofu an id with empty strings in the other
// fields.
base::Result<TerraformLock> terraform_lock_of(const std::string& body) {
  if (body.empty()) return TerraformLock{.id = {}, .operation = {}, .who = {}, .is_forced = true};
  const auto parsed = bounded_json::parse(body, bounded_json::kRequestValuesMax);
  if (!parsed) return base::Error{"invalid Terraform lock info: " + parsed.error()};
  const auto& info = parsed.value();
  const auto field = [&](const char* name) {
    const auto found = info.is_object() ? info.find(name) : info.end();
    return found != info.end() && found->is_string() ? found->get<std::string>() : std::string();
  };
  TerraformLock lock{field("ID"), field("Operation"), field("Who")};
  if (lock.id.empty() || lock.id.find(' ') != std::string::npos ||
      std::max(lock.id.size(), lock.operation.size()) > kInfoFieldBytesMax)
    return base::Error{
        "invalid Terraform lock info: 'ID' is required and must have no spaces, and 'ID' and "
        "'Operation' must each have at most " +
        std::to_string(kInfoFieldBytesMax) + " bytes"};
  lock.is_forced = info.contains("Operation") && lock.operation.empty() && lock.who.empty();
  return lock;
}

// A block does not keep the id of its lock, so no UNLOCK can end it.
std::string why_not_free(const lock::NameView& view) {
  const auto block = std::ranges::find_if(view.blocks, lock::is_endless, &lock::BlockView::left);
  if (block == view.blocks.end()) return "the lock was not free when the request arrived; retry";
  return fmt::format(
      "the lock was broken; once its holder has stopped, run `lockctl break {} --token {} --now "
      "--reason TEXT`",
      view.name, block->token.value);
}

// Describes the holder of the name in Terraform's format.
Response locked_by(const lock::NameView& view, std::chrono::nanoseconds wall_time) {
  // The lock has been released meanwhile, or is blocked. OpenTofu's -lock-timeout retries only if there is an
  // id.
  if (view.holders.empty())
    return json_response({{"ID", "unknown"}, {"Info", why_not_free(view)}, {"Path", view.name}}, 423);
  const auto& holder = view.holders.front();
  const auto id = id_in(holder.note);
  const auto begun = std::chrono::floor<std::chrono::seconds>(wall_time - holder.held_for);
  return json_response({{"ID", id.empty() ? "token " + std::to_string(holder.token.value) : id},
                        {"Operation", operation_in(holder.note)},
                        {"Info", holder.note},
                        {"Who", holder.who},
                        {"Version", ""},
                        {"Created", fmt::format("{:%FT%T}Z", fmt::gmtime(begun.count()))},
                        {"Path", view.name}},
                       423);
}

const lock::Holder* find_holder(const lock::NameView& view, const std::string& id) {
  const auto found = std::ranges::find_if(
      view.holders, [&](const lock::Holder& holder) { return !id.empty() && id_in(holder.note) == id; });
  return found == view.holders.end() ? nullptr : &*found;
}

using OnView = std::function<void(const lock::NameView&)>;
void read_status(const ExchangePtr& exchange, const std::string& name, OnView then) {
  exchange->call(lock::Query(lock::GetStatus{name}), kReplyTimeout,
                 [exchange, then = std::move(then)](const client::Finished& finished) {
                   const auto* reply = base::get_if<lock::Reply>(&finished.outcome);
                   const auto* view = reply ? base::get_if<lock::NameView>(reply) : nullptr;
                   view ? then(*view) : exchange->respond(problem_of(finished.outcome));
                 });
}

// Returns false after responding with an error.
bool take_terraform_lock(const ExchangePtr& exchange, TerraformLock& lock) {
  auto given = terraform_lock_of(exchange->request().body);
  if (!given) {
    exchange->respond(problem(ErrorCode::malformed, given.error()));
    return false;
  }
  lock = std::move(given).value();
  return true;
}

// Terraform repeats a LOCK whose response was lost. It then finds its own id in the hold.
void send_lock(const ExchangePtr& exchange, const lock::Acquire& acquire, const std::string& id) {
  exchange->call(lock::Operation(acquire), kReplyTimeout, [=](const client::Finished& finished) {
    if (holder::reply_as<lock::Granted>(finished.outcome))
      return exchange->respond(json_response(json::object()));
    // Terraform cannot choose the lease or the note, so both yield to the cluster's limits.
    auto fitted = acquire;
    const auto lease = acquire.detached.value_or(lock::kNoExpiry);
    if (const auto allowed = nearest_allowed(lease.count(), finished, lock::Code::bad_lease))
      fitted.detached = lock::Millis(*allowed);
    if (refusal_in(finished, lock::Code::note_too_long)) fitted.note = std::string(kNotePrefix) + id;
    if (fitted != acquire) return send_lock(exchange, fitted, id);
    if (!holder::reply_as<lock::Held>(finished.outcome))
      return exchange->respond(problem_of(finished.outcome));
    read_status(exchange, acquire.locks.front().name, [exchange, id](const lock::NameView& view) {
      exchange->respond(find_holder(view, id) ? json_response(json::object())
                                              : locked_by(view, exchange->loop().wall_time()));
    });
  });
}

void lock_state(const ExchangePtr& exchange, const std::string& name) {
  TerraformLock request;
  if (!take_terraform_lock(exchange, request)) return;
  if (request.id.empty())
    return exchange->respond(
        problem(ErrorCode::malformed, "the request body must contain Terraform lock info"));
  if (!request.who.empty() && request.who.size() <= kInfoFieldBytesMax)
    exchange->set_display_name(request.who);
  // A repeated LOCK may have succeeded by finding this request's hold, which must therefore not be undone.
  exchange->keep_late_grants();
  lock::Acquire acquire;
  acquire.locks = {{name}};
  acquire.wait = false;
  acquire.detached = lock::kNoExpiry;  // Terraform never renews a lock.
  acquire.note = note_of(request);
  send_lock(exchange, acquire, request.id);
}

bool has_ended(const client::Outcome& outcome) {
  const auto* reply = base::get_if<lock::Reply>(&outcome);
  return reply &&
         (base::holds_alternative<lock::Released>(*reply) || base::holds_alternative<lock::Broken>(*reply));
}

bool is_forbidden(const client::Outcome& outcome) {
  const auto* reply = base::get_if<lock::Reply>(&outcome);
  const auto* refused = reply ? base::get_if<lock::Refused>(reply) : nullptr;
  return refused && lock::class_of(*refused).kind == lock::RefusalKind::forbidden;
}

void respond_to_unlock(const ExchangePtr& exchange, const client::Outcome& outcome) {
  exchange->respond(has_ended(outcome) ? json_response(json::object()) : problem_of(outcome));
}

// An account without the permission to break can still end its own lock, if it has sent the lock's id.
void force_unlock(const ExchangePtr& exchange, const lock::Release& release, bool has_id) {
  exchange->call(lock::Operation(lock::Break{release.name, release.token, "terraform force-unlock", true}),
                 kReplyTimeout, [exchange, release, has_id](const client::Finished& broken) {
                   if (!has_id || !is_forbidden(broken.outcome))
                     return respond_to_unlock(exchange, broken.outcome);
                   exchange->call(lock::Operation(release), kReplyTimeout,
                                  [exchange, refusal = broken.outcome](const client::Finished& released) {
                                    respond_to_unlock(exchange, is_forbidden(released.outcome)
                                                                    ? refusal
                                                                    : released.outcome);
                                  });
                 });
}

// Without an id, the request ends any Terraform lock on the name.
void unlock_state(const ExchangePtr& exchange, const std::string& name) {
  TerraformLock held;
  if (!take_terraform_lock(exchange, held)) return;
  read_status(exchange, name, [exchange, name, held](const lock::NameView& view) {
    const bool has_id = !held.id.empty();
    const auto* holder =
        find_holder(view, has_id || view.holders.empty() ? held.id : id_in(view.holders.front().note));
    if (!holder) return exchange->respond(problem_of(lock::Reply(lock::NotHeld{})));
    const lock::Release release{name, holder->token};
    if (held.is_forced) return force_unlock(exchange, release, has_id);
    exchange->call(lock::Operation(release), kReplyTimeout, [exchange](const client::Finished& released) {
      respond_to_unlock(exchange, released.outcome);
    });
  });
}

// A state would not fit into a record, and records expire. The status is not 404, which Terraform reads as
// "no state yet".
void refuse_state(const ExchangePtr& exchange, const std::string&) {
  exchange->respond(
      problem(ErrorCode::only_locks,
              "lockd does not store Terraform state; use this URL only for lock_address and unlock_address"));
}

constexpr Route kTerraformRoutes[] = {
    {"LOCK", "/v1/terraform/*", lock_state},     {"UNLOCK", "/v1/terraform/*", unlock_state},
    {"GET", "/v1/terraform/*", refuse_state},    {"POST", "/v1/terraform/*", refuse_state},
    {"DELETE", "/v1/terraform/*", refuse_state},
};

}  // namespace

std::span<const Route> terraform_routes() {
  return kTerraformRoutes;
}

}  // namespace http

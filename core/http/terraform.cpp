// Locks for the `http` backend of Terraform and OpenTofu. LOCK and UNLOCK carry the lock's info in the body,
// and a conflict is 423 with the holder's info
// (https://developer.hashicorp.com/terraform/language/backend/http). Terraform identifies a lock by its own
// id, which the hold's note stores.
#include <chrono>
#include <nlohmann/json.hpp>

#include "core/base/utc.hpp"
#include "core/http/operations.hpp"
#include "core/http/responses.hpp"
#include "core/json/parse.hpp"

namespace http {

namespace {

using nlohmann::json;

// Terraform never renews a lock, and does not expect one to expire.
constexpr lock::Millis kTerraformLease = std::chrono::hours(24);
constexpr std::size_t kInfoFieldBytesMax = 100;

struct TerraformLock {
  std::string id;
  std::string operation;
  std::string who;
};

std::string note_of(const TerraformLock& lock) {
  return "terraform " + lock.operation + " " + lock.id;
}

std::string id_in(const std::string& note) {
  return note.starts_with("terraform ") ? note.substr(note.rfind(' ') + 1) : "";
}

// Returns empty info for an empty body.
base::Result<TerraformLock> terraform_lock_of(const std::string& body) {
  if (body.empty()) return TerraformLock{};
  const auto parsed = bounded_json::parse(body, bounded_json::kRequestValuesMax);
  if (!parsed) return base::Error{"invalid Terraform lock info: " + parsed.error()};
  const auto& info = parsed.value();
  const auto field = [&](const char* name) {
    const auto found = info.is_object() ? info.find(name) : info.end();
    return found != info.end() && found->is_string() ? found->get<std::string>() : std::string();
  };
  TerraformLock lock{field("ID"), field("Operation"), field("Who")};
  const auto is_valid = [](const std::string& text) {
    return text.size() <= kInfoFieldBytesMax && text.find(' ') == std::string::npos;
  };
  if (lock.id.empty() || !is_valid(lock.id) || !is_valid(lock.operation))
    return base::Error{
        "invalid Terraform lock info: 'ID' is required, and 'ID' and 'Operation' must each have at most " +
        std::to_string(kInfoFieldBytesMax) + " bytes and no spaces"};
  return lock;
}

// Describes the holder of the name in Terraform's format.
Response locked_by(const lock::NameView& view, std::chrono::nanoseconds wall_time) {
  if (view.holders.empty())
    return problem(ErrorCode::held, view.name + " was held when the request arrived; retry");
  const auto& holder = view.holders.front();
  const auto id = id_in(holder.note);
  const std::chrono::sys_seconds begun(std::chrono::floor<std::chrono::seconds>(wall_time - holder.held_for));
  return json_response({{"ID", id.empty() ? "token " + std::to_string(holder.token.value) : id},
                        {"Operation", ""},
                        {"Info", holder.note},
                        {"Who", holder.who},
                        {"Version", ""},
                        {"Created", base::in_utc(begun) + "Z"},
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
  acquire.detached = kTerraformLease;
  acquire.note = note_of(request);
  exchange->call(lock::Operation(std::move(acquire)), kReplyTimeout,
                 [exchange, name, id = request.id](const client::Finished& finished) {
                   const auto* reply = base::get_if<lock::Reply>(&finished.outcome);
                   if (reply && base::holds_alternative<lock::Granted>(*reply))
                     return exchange->respond(json_response(json::object()));
                   if (!reply || !base::holds_alternative<lock::Held>(*reply))
                     return exchange->respond(problem_of(finished.outcome));
                   read_status(exchange, name, [exchange, id](const lock::NameView& view) {
                     exchange->respond(find_holder(view, id) ? json_response(json::object())
                                                             : locked_by(view, exchange->loop().wall_time()));
                   });
                 });
}

// `terraform force-unlock` sends no info. It breaks any Terraform lock on the name, and the break is
// recorded.
void unlock_state(const ExchangePtr& exchange, const std::string& name) {
  TerraformLock held;
  if (!take_terraform_lock(exchange, held)) return;
  read_status(exchange, name, [exchange, name, id = held.id](const lock::NameView& view) {
    const bool is_forced = id.empty();
    const auto* holder = is_forced && !view.holders.empty()
                             ? find_holder(view, id_in(view.holders.front().note))
                             : find_holder(view, id);
    if (!holder) return exchange->respond(problem_of(lock::Reply(lock::NotHeld{})));
    const auto operation =
        is_forced ? lock::Operation(lock::Break{name, holder->token, "terraform force-unlock", true})
                  : lock::Operation(lock::Release{name, holder->token});
    call_and_respond(exchange, operation, kReplyTimeout,
                     [](const lock::Reply& reply, const client::Finished&) -> std::optional<Response> {
                       const bool has_ended = base::holds_alternative<lock::Released>(reply) ||
                                              base::holds_alternative<lock::Broken>(reply);
                       return has_ended ? std::optional(json_response(json::object())) : std::nullopt;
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

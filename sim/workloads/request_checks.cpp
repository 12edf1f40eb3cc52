#include "sim/workloads/request_checks.hpp"

#include <algorithm>

#include "core/api/footprint.hpp"
#include "core/holder/exit_code.hpp"
#include "sim/workloads/command_checks.hpp"

namespace sim {
namespace {

// This follows the manual, and not the code of lockctl.
ExitCodes codes_of_request(const client::Outcome& outcome) {
  using holder::reply_as;
  if (base::holds_alternative<client::Unknown>(outcome)) return {{holder::kUnknownOutcome}};
  if (const auto* late = base::get_if<client::TimedOut>(&outcome); late != nullptr && !late->why)
    return {{holder::kNotInTime}};
  if (const auto* view = reply_as<lock::NameView>(outcome))
    return {{view->holders.empty() && !view->record ? holder::kNo : holder::kYes}};
  if (const auto* cleared = reply_as<lock::StatusCleared>(outcome))
    return {{cleared->existed ? holder::kYes : holder::kNo}};
  if (reply_as<lock::StatusSet>(outcome) || reply_as<lock::Released>(outcome)) return {{holder::kYes}};
  if (reply_as<lock::NotHeld>(outcome) || reply_as<lock::StaleToken>(outcome) ||
      reply_as<lock::RevisionMismatch>(outcome))
    return {{holder::kNo}};
  return {{}, /*has_all_failures=*/true};
}

}  // namespace

void RequestChecks::fail(const std::string& call, int code, const std::string& why) const {
  agent_.fail(kCommandsCheck,
              "wrong_exit_code: `lockctl " + call + "` exits with " + std::to_string(code) + why);
}

void RequestChecks::compare(const std::string& call, int code, const ExitCodes& expected) const {
  if (!expected.contains(code)) fail(call, code, " instead of " + expected.text());
}

std::vector<lock::Token> RequestChecks::lasting_holds(const std::string& name) const {
  const auto& world = agent_.world();
  std::vector<lock::Token> tokens;
  if (world.was_replaced || world.has_strays || !world.has_safe_leases) return tokens;
  for (const auto& [token, granted] : world.scripts.holds().current(name)) {
    if (granted < begun_) tokens.push_back(token);
  }
  return tokens;
}

void RequestChecks::check_status(const holder::SingleRequest& request, const client::Outcome& outcome,
                                 int code) const {
  const auto* query = base::get_if<lock::Query>(&request.question);
  const std::string name =
      query != nullptr ? lock::name_in(*query) : lock::name_in(base::get<lock::Operation>(request.question));
  compare("status " + name, code, codes_of_request(outcome));
  if (query == nullptr || code != holder::kNo || request.consistency == lock::Consistency::stale) return;
  if (const auto holds = lasting_holds(name); !holds.empty())
    fail("status " + name, code,
         ", although token " + std::to_string(holds.front().value) + " has held the lock throughout");
}

void RequestChecks::check_release(const holder::ReleaseOptions& options, const std::vector<lock::Token>& own,
                                  int code) const {
  const auto call = "release " + options.name;
  const auto* sent = calls_.last<lock::Release>();
  // After a denial, lockctl looks for another entry, and that query may fail.
  const bool decides = sent != nullptr && !sent->reply<lock::NotHeld>();
  compare(call, code, decides ? codes_of_request(sent->outcome.value()) : ExitCodes{{}, true});
  if (!options.owner.empty() || own.empty()) return;
  const auto lasting = lasting_holds(options.name);
  const auto is_left = [&](lock::Token token) {
    return std::ranges::count(lasting, token) > 0 && (!options.is_token_given || token == options.token);
  };
  if (code <= holder::kNo && std::ranges::all_of(own, is_left))
    fail(call, code, ", although its script still has token " + std::to_string(own.front().value));
}

}  // namespace sim

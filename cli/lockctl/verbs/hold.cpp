#include "cli/lockctl/verbs/hold.hpp"

#include "cli/common/environment.hpp"
#include "cli/common/exit_code.hpp"
#include "cli/common/held.hpp"
#include "cli/lockctl/args/values.hpp"
#include "cli/lockctl/cluster/endpoints.hpp"
#include "cli/lockctl/output/diagnostics.hpp"
#include "cli/lockctl/output/json.hpp"
#include "cli/lockctl/output/suggested_command.hpp"
#include "core/holder/calls.hpp"
#include "core/holder/confirmation.hpp"

namespace lockctl {

std::string Hold::title() const {
  return name + " with token " + std::to_string(token.value);
}

void HoldFlags::declare(Flags& flags) {
  declare_name(flags, name);
  declare_token(flags, token);
}

void HoldFlags::declare_owner(Flags& flags) {
  flags.value("--owner", owner, "ID", "Instead of a token, the owner that was given to `lockctl acquire`");
}

Hold HoldFlags::read(const Global& global) const {
  if (!owner.empty() && !token.empty()) throw UsageError("--owner cannot be used with --token");
  check_owner(owner);
  if (!owner.empty()) return {read_name(name, global), {}, true, owner};
  const auto shown = read_optional_token(token, name);
  return {read_name(name, global), shown, !token.empty()};
}

int print_not_held(const Global& global, const Hold& hold, const std::string& line) {
  if (global.output == Output::json) {
    print(hold.token ? json_object({{"name", hold.name}, {"token", hold.token.value}, {"held", false}})
          : hold.owner.empty() ? json_object({{"name", hold.name}, {"held", false}})
                               : json_object({{"name", hold.name}, {"owner", hold.owner}, {"held", false}}));
  }
  print_notice(global.quiet, line);
  return cli::kNo;
}

int print_not_own(const Global& global, const Hold& hold) {
  return print_not_held(
      global, hold,
      hold.name + " is not held by this script: already released, lost, or acquired " +
          "by another script or step; for another caller's hold, pass --token or --owner, as `" +
          suggested_command(global, "status", global.full_name(hold.name), {}) + "` shows");
}

namespace {

// Returns the exit code of a failure. A token from the environment stays if the script has no hold, so that
// its own request reports why.
std::optional<int> find_own_token(const Global& global, Hold& hold, ClusterClient& cluster) {
  const OneShot request{"find the hold of " + hold.name, {}};
  LocalShell shell(cluster.for_shell(global.timeout));
  shell.include_ancestors();
  const auto outcome = holder::find_own_hold(shell, global.full_name(hold.name), hold.token).run();
  if (const auto* list = holder::reply_as<lock::EntryList>(outcome)) hold.token = list->token;
  if (hold.token && holder::has_reply(outcome)) return std::nullopt;
  return conclude(global, request, cluster, outcome,
                  [&](const lock::Reply&) { return print_not_own(global, hold); });
}

// The command of a `run` needs no search for that run's lock.
bool has_certain_token(const Hold& hold) {
  return hold.is_token_given || cli::token_held(cli::environment("LOCKD_HELD"), hold.name);
}

}  // namespace

OneShot request_for_owner(const Global& global, const Hold& hold) {
  return {.doing = "find the owner of " + hold.name,
          .question = lock::Query(lock::GetEntries{global.full_name(hold.name), {}, hold.owner}),
          .refusal_context = "cannot use the hold of the owner " + hold.owner + " on " + hold.name + ": "};
}

int with_token(const Global& global, Hold hold, const std::string& doing, const UseOfHold& use) {
  const auto endpoints = find_endpoints(global);
  if (!endpoints) return fail(endpoints.failure(), cli::kUsage);
  ClusterClient cluster(endpoints.value(), kSessionTtl, doing);
  if (const auto code = has_certain_token(hold) ? std::nullopt : find_own_token(global, hold, cluster))
    return *code;
  if (hold.owner.empty()) return use(hold, {}, cluster);
  std::optional<lock::EntryList> found;
  const int code =
      request_once(global, request_for_owner(global, hold), cluster, [&](const lock::Reply& reply) -> int {
        if (base::holds_alternative<lock::NotHeld>(reply))
          return print_not_held(global, hold, hold.name + " is not held by the owner " + hold.owner);
        if (!base::holds_alternative<lock::EntryList>(reply)) return unexpected(reply);
        found = base::get<lock::EntryList>(reply);
        return cli::kYes;
      });
  if (!found) return code;
  hold.token = found->token;
  return use(hold, *found, cluster);
}

namespace {

void print_time_left(const Global& global, const Hold& hold, lock::Millis left, bool prints_text) {
  const bool is_endless = lock::is_endless(left);
  if (global.output == Output::json) {
    print(json_object({{"name", hold.name},
                       {"token", hold.token.value},
                       {"held", true},
                       {"left_ms", is_endless ? Field(nullptr) : Field(std::int64_t{left.count()})}}));
  } else if (prints_text) {
    print(hold.name + " is held by token " + std::to_string(hold.token.value) +
          (is_endless ? " without expiry" : " for another " + format_rounded(left)) + "\n");
  }
}

}  // namespace

int report_lease(const Global& global, const Hold& hold, const OneShot& request, ClusterClient& cluster) {
  return report_lease(global, hold, [&](const OnLeaseReply& on_reply) {
    return request_once(global, request, cluster, on_reply);
  });
}

int report_lease(const Global& global, const Hold& hold,
                 const std::function<int(const OnLeaseReply&)>& send) {
  constexpr int kAttemptsMax = 3;
  for (int attempt = 0; attempt < kAttemptsMax; ++attempt) {
    bool is_late = false;
    const auto begun = net::now();
    const int code = send([&](const lock::Reply& reply) -> int {
      if (base::holds_alternative<lock::NotHeld>(reply))
        return print_not_held(global, hold, hold.title() + ": no longer held");
      const auto* held = base::get_if<lock::HoldStands>(&reply);
      const auto* renewed = base::get_if<lock::Renewed>(&reply);
      if (!held && !renewed) return unexpected(reply);
      const auto lease = held ? lock::Lease{{}, lock::LogTime() + held->left} : renewed->lease;
      const auto left = begun + client::believed(lease, client::Config().clock_error_ppm) - net::now();
      is_late = left < holder::kLeastLeft;
      if (!is_late) print_time_left(global, hold, std::chrono::floor<lock::Millis>(left), held != nullptr);
      return cli::kYes;
    });
    if (!is_late) return code;
  }
  return print_not_held(global, hold, hold.title() + ": its lease ended before the reply arrived");
}

}  // namespace lockctl

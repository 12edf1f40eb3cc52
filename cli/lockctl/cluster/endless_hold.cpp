#include "cli/lockctl/cluster/endless_hold.hpp"

#include "cli/lockctl/held_work/process_probe.hpp"
#include "cli/lockctl/output/diagnostics.hpp"
#include "cli/lockctl/output/suggested_command.hpp"
#include "cli/lockctl/script/entry_origin.hpp"
#include "core/holder/calls.hpp"
#include "net/client/client_driver.hpp"

namespace lockctl {

std::string how_to_free(const Global& global, const std::string& full_name, lock::Token token,
                        const std::string& owner) {
  const auto flag = owner.empty() ? "--token=" + std::to_string(token.value) : "--owner=" + owner;
  return "`" + suggested_command(global, "release", full_name, {flag}) + "` frees it";
}

std::optional<lock::Query> query_for_acquirer(const std::string& full_name, const lock::Holder& holder) {
  if (!net::local_pid_in(holder.who)) return std::nullopt;
  return lock::GetEntries{full_name, holder.token};
}

// A later step may be working under the lock, so an exit proves nothing about the work.
std::string describe_acquirer(const client::Outcome& entries) {
  const auto* list = holder::reply_as<lock::EntryList>(entries);
  const auto origin = list != nullptr && !list->entries.empty()
                          ? EntryOrigin::decode(list->entries.front().origin)
                          : std::nullopt;
  if (!origin || origin->shells.empty()) return "";
  // A service manager runs for good, so only the command of its unit counts.
  if (const auto owner = origin->unit == 0 ? origin->owner() : std::nullopt) {
    return "the process that acquired it, " + describe_processes({*owner}) + ", is still running" +
           (is_shell(owner->pid) ? "" : ", but may have turned to other jobs");
  }
  const auto& process = origin->unit != 0 ? origin->acquirer : origin->shells.back();
  return "the process that acquired it, " + std::to_string(process.pid) +
         ", has exited, but its work may continue in other processes";
}

// `release` ends one entry of a hold, and only for the holder's account.
std::string advice_on_endless_hold(const Global& global, const std::string& full_name,
                                   const lock::Holder& holder, const std::string& acquirer) {
  const auto remedy =
      holder.entries == 1 && holder.by.empty()
          ? how_to_free(global, full_name, holder.token)
          : "`" + suggested_command(global, "status", full_name, {}) + "` shows how to free it";
  return "the hold of " + global.short_name(full_name) + " has no expiry and is " +
         format_rounded(holder.held_for) + " old; " + (acquirer.empty() ? "" : acquirer + "; ") +
         "if its work has ended, " + remedy + (holder.owner.empty() ? std::string("; ") + kHowToPrevent : "");
}

}  // namespace lockctl

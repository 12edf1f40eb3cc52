#include "cli/lockctl/script/local_shell.hpp"

#include <algorithm>
#include <unistd.h>
#include <utility>

#include "cli/lockctl/held_work/process_probe.hpp"
#include "cli/lockctl/held_work/script_work.hpp"
#include "cli/lockctl/script/caller.hpp"
#include "cli/lockctl/script/entry_origin.hpp"
#include "core/base/bytes.hpp"
#include "core/holder/stored_origin.hpp"

namespace lockctl {

// A shell may have replaced itself with its last command, so this process is the first of the shells.
LocalShell::LocalShell(ShellServers servers)
    : servers_(std::move(servers)), lineage_(lineage_of(::getpid())), shells_(calling_shells()) {
  if (!lineage_.empty()) shells_.insert(shells_.begin(), lineage_.front());
}

void LocalShell::include_ancestors() {
  shells_.insert(shells_.end(), lineage_.begin(), lineage_.end());
}

base::Task<client::Outcome> LocalShell::ask(const client::Question& question) {
  co_return servers_.ask(question);
}

std::size_t LocalShell::distance_to(const std::optional<cli::Process>& process) const {
  const auto found = std::ranges::find_if(
      shells_, [&](const auto& one) { return process && is_same_process(one, *process); });
  return found == shells_.end() ? holder::Kinship::kUnrelated
                                : static_cast<std::size_t>(found - shells_.begin());
}

// A job that has lost its parent still has the mark of the script.
std::size_t LocalShell::distance_to_starter(const cli::Process& job) const {
  const auto own = std::ranges::find_if(lineage_, [&](const auto& one) { return is_same_process(one, job); });
  const auto above = own != lineage_.end() ? std::vector(own, lineage_.end()) : lineage_of(job.pid);
  const auto starter = std::ranges::find_if(
      shells_, [&](const cli::Process& shell) { return is_among(shell, above) || has_mark(job.pid, shell); });
  return distance_to(starter == shells_.end() ? std::nullopt : std::optional(*starter));
}

holder::Kinship LocalShell::kinship_of(const std::string& origin) const {
  const auto its = EntryOrigin::decode(origin);
  if (!its) {
    const bool is_renewed = holder::StoredOrigin::is_renewed(origin);
    return {.is_renewed = is_renewed, .is_outside = is_renewed, .to_starter = 0};
  }
  const auto owner = its->owner_for(lineage_);
  const auto& watched = its->watched;
  const bool is_for_job = watched && !is_among(*watched, lineage_);
  return {
      .to_acquirer = distance_to(owner),
      .to_watched = distance_to(watched),
      .is_renewed = watched.has_value(),
      .is_for_job = is_for_job,
      .is_outside = is_for_job && !(owner && is_among(*owner, lineage_)) && !has_mark(::getpid(), *watched),
      .is_abandoned = !watched && !owner,
      .to_starter = owner ? distance_to_starter(*owner) : 0};
}

const std::vector<HoldNote>& LocalShell::notes_of(const std::string& name) const {
  if (!notes_.contains(name)) notes_.emplace(name, notes_above(name));
  return notes_.at(name);
}

const HoldNote* LocalShell::find_note(const holder::NamedEntry& entry) const {
  const auto& notes = notes_of(entry.name);
  const auto found = std::ranges::find(notes, entry.entry.origin, &HoldNote::origin);
  return found == notes.end() ? nullptr : &*found;
}

// The renewers cover a script whose notes cannot be read, as under sudo.
std::vector<lock::Token> LocalShell::known_holds(const std::string& name) const {
  std::vector<lock::Token> tokens;
  for (const auto& note : notes_of(name)) tokens.push_back(note.token);
  if (!tokens.empty()) return tokens;
  for (const auto& renewer : RenewerSocket::list()) {
    if (renewer.may_have(name) && renewer.renews_at(servers_.endpoints)) tokens.push_back(renewer.token);
  }
  return tokens;
}

// The origin tells equal entries of different clusters apart.
SocketName LocalShell::pending_release_of(const holder::NamedEntry& entry) {
  const auto id = entry.id();
  return {"lockctl-releases", {id.session.value, id.acquire.value, base::crc32c(entry.entry.origin)}};
}

bool LocalShell::is_being_released(const holder::NamedEntry& entry) const {
  return skips_pending_releases_ && is_socket_of_owner(pending_release_of(entry), ::getpid());
}

bool LocalShell::has_work(const holder::NamedEntry& entry) {
  const auto* note = find_note(entry);
  work_ = StartedWork::find(entry.entry.origin, note != nullptr ? note->forks : 0);
  return work_.has_value();
}

// A note shows whether its `acquire` has started a renewer, and usually under which name. That spares the
// list of all renewers, unless an earlier release has started another one.
std::vector<RenewerSocket> LocalShell::possible_renewers_of(const holder::NamedEntry& entry) const {
  const auto* note = find_note(entry);
  const auto origin = EntryOrigin::decode(entry.entry.origin);
  if (note == nullptr || !origin || is_listening(pending_release_of(entry))) return RenewerSocket::list();
  if (!origin->watched) return {};
  const auto expected = RenewerSocket::of(note->cluster, servers_.endpoints, entry.token, entry.id(),
                                          note->names, origin->watched->pid);
  return is_listening(expected.name()) ? std::vector{expected} : RenewerSocket::list();
}

// After a restore, the cluster at the renewer's endpoints has another id. For the script, a release from
// outside is a loss, which its renewer must report.
bool LocalShell::dismiss_renewer(const holder::NamedEntry& entry) {
  if (kinship_of(entry.entry.origin).is_outside) return true;
  return std::ranges::all_of(possible_renewers_of(entry), [&](const RenewerSocket& renewer) {
    const bool is_its = renewer.token == entry.token && renewer.has_entry(entry.id()) &&
                        renewer.may_have(entry.name) &&
                        (renewer.is_from(servers_.cluster()) || renewer.renews_at(servers_.endpoints));
    return !is_its || renewer.dismiss();
  });
}

}  // namespace lockctl

#include <algorithm>
#include <chrono>
#include <limits>
#include <optional>
#include <ranges>
#include <string>
#include <tuple>
#include <type_traits>
#include <utility>
#include <vector>

#include "cli/lockctl/process/process_probe.hpp"
#include "cli/lockctl/script/entry_origin.hpp"
#include "cli/lockctl/script/own_release.hpp"
#include "cli/lockctl/script/script.hpp"
#include "core/api/refusal.hpp"
#include "core/api/request.hpp"
#include "core/holder/calls.hpp"

namespace lockctl {
namespace {

// Selects the entry that `release` or `downgrade` means, because all entries of a hold have the same token.
// docs/nesting.md and docs/reference/nesting.md have the rules.

enum class EntryUse {
  release,
  downgrade,
  // Without --token, a command under `run` may mean the entry of that run, so its request is never late.
  downgrade_without_token
};

struct EntryChoice {
  lock::DetachedEntry entry;
  lock::EndedEntry record;  // what the hold is to remember after a release
  bool is_late = false;     // The caller's own entry has ended, and it must leave this one alone.
  // If another client has released the caller's entry and left this one to it: the origin of the former.
  std::optional<EntryOrigin> replaced = {};
};

// The distance of an entry whose owner is not among this process's ancestors.
constexpr std::size_t kFar = std::numeric_limits<std::size_t>::max();
// A job that computes all the time cannot be told from one that is about to exit.
constexpr std::chrono::seconds kHandoverWaitMax{1};

enum class Kind { plain, renewed, run, unconfirmed };

struct Candidate {
  const lock::ListedEntry* listed;
  EntryOrigin origin;
  Kind kind;
  std::optional<Kinship> kinship = {};

  std::size_t distance() const { return kinship ? kinship->distance : kFar; }
  bool is_acquired() const { return kind == Kind::plain || kind == Kind::renewed; }
};

struct NearEnd {
  std::size_t distance;
  lock::EntryEnd how;
  EntryOrigin origin;

  // An entry that its script has released explains no further request, so it counts last.
  auto rank() const { return std::tuple(distance, how == lock::EntryEnd::released, how); }
};

std::size_t distance_of(const Candidate* candidate) {
  return candidate != nullptr ? candidate->distance() : kFar;
}

// Returns the latest of the matching candidates with the lowest rank, or null.
const Candidate* find_best(const std::vector<Candidate>& candidates, auto matches, auto rank) {
  const Candidate* best = nullptr;
  for (const auto& one : candidates) {
    if (matches(one) && (best == nullptr || !(rank(*best) < rank(one)))) best = &one;
  }
  return best;
}

Kind kind_of(const lock::ListedEntry& entry, const EntryOrigin& origin) {
  if (!entry.is_detached) return Kind::run;
  if (entry.is_provisional) return Kind::unconfirmed;
  return origin.watched ? Kind::renewed : Kind::plain;
}

std::vector<EntryOrigin> origins_in(const lock::EntryList& list) {
  std::vector<EntryOrigin> origins;
  origins.reserve(list.entries.size() + list.ended.size());
  for (const auto& entry : list.entries) origins.push_back(EntryOrigin::decode(entry.origin));
  for (const auto& ended : list.ended) origins.push_back(EntryOrigin::decode(ended.origin));
  return origins;
}

class Chooser {
 public:
  Chooser(const lock::EntryList& list, const std::vector<lock::SessionId>& enclosing, EntryUse use)
      : lineage_(lineage_with_killed_scripts(origins_in(list))), ended_(list.ended), use_(use) {
    for (const auto& entry : list.entries) {
      if (!entry.is_detached && std::ranges::count(enclosing, entry.session) == 0) continue;
      const auto origin = EntryOrigin::decode(entry.origin);
      candidates_.push_back({&entry, origin, kind_of(entry, origin)});
    }
    find_owners();
    await_handovers();
    find_owners();
  }

  std::optional<EntryChoice> choose(const std::string& name) const {
    const Candidate* own = find_own();
    const Candidate* other = own != nullptr ? find_nearer_than(*own) : find_for_exchange();
    const Candidate* chosen = other != nullptr ? other : own;
    if (chosen == nullptr) return std::nullopt;
    const auto end = nearest_end(name, std::min(distance_of(own), distance_of(nearest_run())));
    if (end && end->how == lock::EntryEnd::exchanged) {
      auto choice = in_exchange(*find_for_exchange());
      choice.replaced = end->origin;
      return choice;
    }
    auto choice = chosen == own || chosen->kind == Kind::run ? as_own(*chosen) : in_exchange(*chosen);
    choice.is_late = end && (end->how == lock::EntryEnd::lapsed || !may_release_for_another(*chosen));
    return choice;
  }

 private:
  void find_owners() {
    for (auto& one : candidates_) {
      if (one.kind != Kind::unconfirmed) one.kinship = lineage_.kinship_to(one.origin);
    }
  }

  void await_handovers() const {
    const auto nearest = distance_of(nearest_acquired());
    const auto until = std::chrono::steady_clock::now() + kHandoverWaitMax;
    for (const auto& one : candidates_ | std::views::reverse) {
      if (std::chrono::steady_clock::now() >= until) return;
      const auto common = lineage_.distance_to_common(one.origin);
      if (!one.kinship && common && *common <= nearest) lineage_.await_handover(one.origin);
    }
  }

  const Candidate* nearest_acquired() const {
    return find_best(
        candidates_, [](const Candidate& one) { return one.kinship && one.is_acquired(); },
        [](const Candidate& one) { return std::tuple(one.distance(), one.kinship->is_given); });
  }

  const Candidate* nearest_run() const {
    return find_best(
        candidates_, [](const Candidate& one) { return one.kind == Kind::run; },
        [](const Candidate& one) { return one.distance(); });
  }

  // A command under `run` may end a plain entry around that run, which is a reservation, but no script's.
  const Candidate* find_own() const {
    const Candidate* acquired = nearest_acquired();
    const Candidate* run = nearest_run();
    if (acquired == nullptr || run == nullptr || acquired->distance() < run->distance()) return acquired;
    if (use_ == EntryUse::downgrade_without_token) return run;
    const auto is_of_script = [](const Candidate& one) { return one.kinship && one.kind == Kind::renewed; };
    return std::ranges::any_of(candidates_, is_of_script) ? run : acquired;
  }

  bool is_of_other_job_under_run(const Candidate& one) const {
    return one.kind != Kind::run && !one.kinship && lineage_.is_local(one.origin) && nearest_run() != nullptr;
  }

  // A helper that has no entry means that of its job, or of the other side of its pipeline, rather than that
  // of its caller. It may also have acquired in a container or with another program.
  const Candidate* find_nearer_than(const Candidate& own) const {
    const auto script = lineage_.distance_to_script();
    const auto distance = [&](const Candidate& one) {
      if (lineage_.is_local(one.origin)) return lineage_.distance_to_common(one.origin).value_or(kFar);
      const bool may_be_of_helper = use_ == EntryUse::release && one.kind == Kind::plain && &one > &own &&
                                    lineage_.may_have_started(script, one.origin);
      return may_be_of_helper ? script : kFar;
    };
    const auto is_nearer = [&](const Candidate& one) {
      if (!one.is_acquired() || one.kinship || !may_stand_in(one)) return false;
      if (distance(one) != own.distance()) return distance(one) < own.distance();
      // A producer with a lease renewer holds its entry for its own work.
      return use_ == EntryUse::release && one.kind == Kind::plain && &one > &own &&
             lineage_.is_downstream_of(one.origin);
    };
    return find_best(candidates_, is_nearer, distance);
  }

  // After a release, the other job can release another entry in exchange. A downgrade has no such remedy.
  bool may_stand_in(const Candidate& one) const {
    if (use_ == EntryUse::downgrade_without_token && nearest_run() != nullptr) return one.kind == Kind::run;
    return use_ == EntryUse::release || !is_of_other_job_under_run(one);
  }

  // This is the order in which the servers choose, except that an `acquire` that is still running comes last.
  const Candidate* find_for_exchange() const {
    return find_best(
        candidates_, [&](const Candidate& one) { return may_stand_in(one); },
        [](const Candidate& one) { return std::max(one.kind, Kind::renewed); });
  }

  // A script may release a plain entry after its own, because it may have been given that token.
  bool may_release_for_another(const Candidate& chosen) const {
    return chosen.kind == Kind::plain && !is_of_other_job_under_run(chosen);
  }

  // Returns how the caller's nearest entry has ended, if that was nearer than `distance`.
  std::optional<NearEnd> nearest_end(const std::string& name, std::size_t distance) const {
    if (use_ == EntryUse::downgrade_without_token) return std::nullopt;
    std::optional<NearEnd> nearest;
    for (const auto& ended : ended_) {
      const auto origin = EntryOrigin::decode(ended.origin);
      const auto kinship = origin.may_have_name(name) ? lineage_.kinship_to(origin) : std::nullopt;
      if (!kinship || kinship->distance >= distance) continue;
      // The end of the --while-pid process takes the place of the script's release.
      const bool is_over =
          ended.how == lock::EntryEnd::lapsed && origin.watched && has_exited(*origin.watched);
      const NearEnd one{kinship->distance, is_over ? lock::EntryEnd::released : ended.how, origin};
      if (!nearest || one.rank() <= nearest->rank()) nearest = one;
    }
    return nearest;
  }

  EntryChoice as_own(const Candidate& one) const {
    constexpr std::size_t kParent = 1;
    const auto owner = lineage_.origin_at(one.kinship ? one.distance() : kParent, one.origin.name_hash);
    return {{one.listed->session, one.listed->acquire}, {owner.encode(), lock::EntryEnd::released}};
  }

  static EntryChoice in_exchange(const Candidate& one) {
    return {{one.listed->session, one.listed->acquire}, {one.listed->origin, lock::EntryEnd::exchanged}};
  }

  const OwnLineage lineage_;
  const std::vector<lock::EndedEntry>& ended_;
  EntryUse use_;
  std::vector<Candidate> candidates_;  // in the order of their grants
};

// `enclosing` are the sessions that this process runs under. Returns nullopt if it may use none of the
// entries.
std::optional<EntryChoice> choose_entry(const lock::EntryList& list, const std::string& name,
                                        const std::vector<lock::SessionId>& enclosing, EntryUse use) {
  return Chooser(list, enclosing, use).choose(name);
}

std::vector<lock::SessionId> enclosing_sessions(const EntryClient& servers) {
  std::vector<lock::SessionId> sessions;
  for (const auto& [id, ancestry] : servers.ancestry) {
    if (!id || id == servers.cluster())
      sessions.insert(sessions.end(), ancestry.sessions.begin(), ancestry.sessions.end());
  }
  return sessions;
}

client::Outcome send_for_entry(const EntryClient& servers, const lock::Downgrade& request,
                               const std::optional<lock::DetachedEntry>& = {}) {
  return servers.ask(lock::Operation(request));
}

// Each request is announced separately, because its entry may be newer than the previous request.
// The renewer of `given_up` ends if the release succeeds.
client::Outcome send_for_entry(const EntryClient& servers, const lock::Release& request,
                               const std::optional<lock::DetachedEntry>& given_up = {}) {
  const OwnRelease announced(request.token);
  if (request.entry) announced.choose(servers.cluster(), given_up, request.reports_end);
  auto outcome = servers.ask(lock::Operation(request));
  const auto* released = holder::reply_as<lock::Released>(outcome);
  if (released == nullptr && !base::holds_alternative<client::Unknown>(outcome)) {
    announced.withdraw();
  } else if (released != nullptr && request.entry) {
    announced.confirm(servers.cluster(), given_up, *released);
  } else {
    announced.report_unknown(servers.cluster());
  }
  if (released == nullptr) return outcome;
  return lock::Reply(lock::Released{});
}

// If another client ends that entry first, the choice is made again.
template <class Request>
client::Outcome ask_for_nested(const EntryClient& servers, Request& request, EntryUse use) {
  request.refuses_nested = false;
  for (;;) {
    auto listed = servers.ask(lock::Query(lock::GetEntries{request.name, request.token}));
    const auto* list = holder::reply_as<lock::EntryList>(listed);
    if (list == nullptr) return listed;
    const auto completed = with_first_origin(*list, request.name, request.token);
    const auto choice = choose_entry(completed, request.name, enclosing_sessions(servers), use);
    if (!choice) {
      // The servers' refusal names the holder.
      request.entry.reset();
      return send_for_entry(servers, request);
    }
    if (choice->is_late) {
      // A late release still sets the first mark (see lock::Release).
      if constexpr (std::is_same_v<Request, lock::Release>)
        send_for_entry(
            servers, {.name = request.name, .token = request.token, .sets_marks = true, .is_surplus = true});
      return lock::Reply(lock::refusal(lock::Code::inner_entry_has_ended, request.name));
    }
    if (std::exchange(request.entry, choice->entry) == choice->entry) return lock::Reply(lock::NotHeld{});
    if constexpr (std::is_same_v<Request, lock::Release>) {
      request.record = choice->record;
      // A script whose entry another client has ended is still working, so the end of the hold is its loss.
      request.reports_end =
          std::ranges::count(list->ended, lock::EntryEnd::exchanged, &lock::EndedEntry::how) == 0;
    }
    // After an exchange, the script of the chosen entry has not released, and still needs its renewer.
    const auto given_up =
        choice->replaced ? find_renewed_entry(request.token, *choice->replaced, *list) : choice->entry;
    auto outcome = send_for_entry(servers, request, given_up);
    if (!holder::reply_as<lock::NotHeld>(outcome)) return outcome;
  }
}

// Most holds have one entry, and need only one request.
template <class Request>
client::Outcome ask_for_entry(const EntryClient& servers, Request& request, EntryUse use) {
  request.refuses_nested = true;
  auto outcome = send_for_entry(servers, request);
  const auto* refused = holder::reply_as<lock::Refused>(outcome);
  if (refused == nullptr || refused->code != lock::Code::entry_not_named) return outcome;
  return ask_for_nested(servers, request, use);
}

}  // namespace

client::Outcome ask_for_own_entry(const EntryClient& servers, lock::Release request) {
  request.sets_marks = true;
  return ask_for_entry(servers, request, EntryUse::release);
}

client::Outcome ask_for_own_entry(const EntryClient& servers, lock::Downgrade request, bool is_token_given) {
  return ask_for_entry(servers, request,
                       is_token_given ? EntryUse::downgrade : EntryUse::downgrade_without_token);
}

}  // namespace lockctl

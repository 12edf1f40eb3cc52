#include "cli/raftsim/page/client_marks.hpp"

#include <algorithm>
#include <optional>
#include <set>

#include "cli/raftsim/page/names.hpp"
#include "cli/raftsim/page/time_axis.hpp"

namespace raftsim {

namespace {

std::string time_and_cause(sim::Time at, const std::string& cause) {
  return " at " + time_text(at) + (cause.empty() ? "" : ": " + cause);
}

// Returns nullopt for an event that the page does not show.
std::optional<ClientMark> mark_of(const sim::Overview& run, const sim::CountedEvent& event) {
  using enum ClientMark::Kind;
  const auto [client, at] = event.moment;
  const auto when = time_and_cause(at, event.cause);
  if (event.name == "jobs_missed")
    return ClientMark{at, sim::kNobody, harm, "missed", "a job was missed that was due" + when};
  if (!is_client(run, client)) return std::nullopt;
  const auto where = name_of(run, client) + ": ";
  if (event.name == "jobs_doubled")
    return ClientMark{at, client, harm, "doubled", where + "a job succeeded for the second time" + when};
  if (event.name == "commands_killed")
    return ClientMark{at, client, harm, "killed", where + "lockctl killed its command" + when};
  const auto ended = sim::exit_of_key(event.name);
  if (!ended || ended->end == sim::kScriptRunning || ended->end == sim::kScriptUnfinished)
    return std::nullopt;
  const auto command = where + "`" + ended->line + "`";
  if (ended->end == sim::kScriptCrashed)
    return ClientMark{at, client, harm, "crashed", command + " died with its machine" + when};
  return ClientMark{at, client, ended->end == "0" ? exit : failed_exit, "exit " + ended->end,
                    command + " exited with " + ended->end + when};
}

ClientMark mark_of(const sim::Overview& run, const sim::LostLease& lost) {
  const auto& events = run.record.counted;
  const auto event = std::ranges::find_if(events, [&](const sim::CountedEvent& one) {
    return one.moment.at == lost.at && one.moment.place == lost.client && one.name == "leases_lost";
  });
  return {lost.at, lost.client, ClientMark::Kind::lost_lease, "",
          "the lease of " + (lost.client == sim::kNobody ? "an unknown client" : name_of(run, lost.client)) +
              " on " + lost.name + " expired" +
              time_and_cause(lost.at, event == events.end() ? "" : event->cause)};
}

}  // namespace

std::vector<ClientMark> client_marks(const sim::Overview& run) {
  std::vector<ClientMark> marks;
  for (const auto& event : run.record.counted) {
    if (auto mark = mark_of(run, event)) marks.push_back(*std::move(mark));
  }
  for (const auto& lost : run.record.lost_leases) marks.push_back(mark_of(run, lost));
  std::ranges::stable_sort(marks, {}, [](const ClientMark& mark) { return std::pair(mark.kind, mark.at); });
  return marks;
}

std::vector<sim::Place> notable_clients(const sim::Overview& run, const std::vector<sim::Place>& involved,
                                        std::size_t count) {
  std::set<sim::Place> chosen;
  const auto want = [&](sim::Place place) {
    if (is_client(run, place) && chosen.size() < count) chosen.insert(place);
  };
  for (const auto place : involved) want(place);
  for (const auto& mark : client_marks(run)) {
    if (mark.is_bad()) want(mark.client);
  }
  for (const auto& fault : run.faults) {
    for (const auto target : fault.targets) want(target);
  }
  for (std::uint32_t i = 0; i < run.clients; ++i) want(run.machines + i);
  return {chosen.begin(), chosen.end()};
}

}  // namespace raftsim

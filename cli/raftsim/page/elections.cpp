#include "cli/raftsim/page/elections.hpp"

#include <map>
#include <set>

#include "cli/common/join.hpp"
#include "cli/raftsim/page/names.hpp"
#include "cli/raftsim/page/player.hpp"
#include "cli/raftsim/page/time_axis.hpp"
#include "core/base/plural.hpp"

namespace raftsim {

namespace {

struct Election {
  sim::Time began;
  std::map<std::uint64_t, std::set<sim::Place>> voters = {};  // by the candidate's node id
  const sim::ServerState* leader = nullptr;
};

std::map<std::uint64_t, Election> elections_by_term(const sim::RunRecord& record) {
  std::map<std::uint64_t, Election> all;
  for (const auto& state : record.roles) {
    if (!state.vote) continue;
    auto& election = all.try_emplace(state.term, Election{state.at}).first->second;
    election.voters[*state.vote].insert(state.server);
    if (state.part == sim::Part::leader && !election.leader) election.leader = &state;
  }
  return all;
}

// The time is a link if the player has recorded it.
std::string election_time(const sim::RunRecord& record, sim::Time at) {
  if (!is_recorded(record, at)) return time_text(at);
  return "<button class=\"link\" data-at=\"" + std::to_string(at.count() / 1000) + "\">" + time_text(at) +
         "</button>";
}

std::string election_row(const sim::Overview& run, std::uint64_t term, const Election& election) {
  std::vector<std::string> votes;
  for (const auto& [candidate, voters] : election.voters) {
    std::vector<std::string> numbers;
    for (const auto voter : voters) numbers.push_back(std::to_string(voter + 1));
    votes.push_back(base::noun_for(voters.size(), "server") + " " + cli::join(numbers, ", ") + " for " +
                    node_name(run, candidate));
  }
  const auto* leader = election.leader;
  return "<tr><th scope=\"row\">" + std::to_string(term) + "</th><td>" +
         election_time(run.record, election.began) + "</td><td>" + cli::join(votes, "; ") + "</td><td>" +
         (leader ? name_of(run, leader->server) + " at " + election_time(run.record, leader->at) : "none") +
         "</td></tr>\n";
}

}  // namespace

std::string elections_html(const sim::Overview& run) {
  constexpr std::size_t kRowsMax = 200, kOpenMax = 8;
  const auto all = elections_by_term(run.record);
  if (all.empty()) return "";
  std::string rows;
  std::size_t count = 0;
  for (const auto& [term, election] : all) {
    if (++count <= kRowsMax) rows += election_row(run, term, election);
  }
  return std::string(count <= kOpenMax ? "<details open=\"open\">" : "<details>") + "<summary>" +
         (count > kRowsMax ? "The first " + std::to_string(kRowsMax) + " of " : "") +
         base::count_of(count, "election") +
         "</summary><div class=\"wide\"><table><thead><tr><th>term</th><th>began</th><th>votes</th>"
         "<th>leader</th></tr></thead>\n<tbody>" +
         rows + "</tbody></table></div></details>\n";
}

}  // namespace raftsim

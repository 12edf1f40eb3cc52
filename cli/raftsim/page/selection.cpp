#include "cli/raftsim/page/selection.hpp"

#include <algorithm>
#include <string>

#include "cli/raftsim/page/names.hpp"

namespace raftsim {

using sim::Place;
using sim::Time;

namespace {

constexpr std::size_t kClientsMax = 8;
constexpr std::size_t kOperationsMax = 60;
constexpr std::size_t kMessagesMax = 70;
constexpr std::size_t kMomentsMax = 40;
// If the violation concerns no single name, each operation is labelled with its name and fewer fit.
constexpr std::size_t kNamedMax = 14;

// For a long run, only the last kMomentsMax changes are drawn.
Time begin_of(const sim::Examined& run) {
  std::vector<Time> moments;
  std::map<Place, std::string> roles;
  for (const auto& state : run.whole.record.roles) {
    auto role = role_text(state);
    if (roles[state.server] != role) moments.push_back(state.at);
    roles[state.server] = std::move(role);
  }
  for (const auto& operation : run.operations) moments.emplace_back(operation.start);
  for (const auto& fault : run.whole.faults) moments.push_back(fault.from);
  std::erase_if(moments, [&](Time at) { return at > run.last; });
  const auto most = run.name.empty() ? kMomentsMax / 2 : kMomentsMax;
  if (moments.size() <= most) return run.around.from;
  std::ranges::sort(moments);
  return std::max(run.around.from, std::min(run.first, moments[moments.size() - most]));
}

}  // namespace

Selection::Selection(const sim::Examined& run) : run_(run), from_(begin_of(run)), to_(run.around.until) {
  choose_clients();
  choose_operations();
  choose_messages();
  choose_roles();
}

bool Selection::is_in_conflict(const check::Operation& operation) const {
  return run_.conflict && std::ranges::find(run_.conflict->core, operation) != run_.conflict->core.end();
}

std::optional<Place> Selection::client_of(const check::Operation& operation) const {
  const auto client = sim::client_of(run_.whole, operation);
  return client == sim::kNobody ? std::nullopt : std::optional(client);
}

bool Selection::has(const sim::RecordedHold& hold) const {
  return hold.name == run_.name && hold.from <= to_ && hold.to.value_or(to_) >= from_;
}

bool Selection::has_holds() const {
  const auto shown = [&](const sim::RecordedHold& hold) { return has(hold); };
  return std::ranges::any_of(run_.whole.record.believed, shown) ||
         std::ranges::any_of(run_.whole.record.granted, shown) ||
         std::ranges::any_of(run_.whole.record.work, shown);
}

// Prefers the clients involved in the violation, then the most recently active ones.
void Selection::choose_clients() {
  std::vector<Place> order;
  const auto want = [&](std::optional<Place> client) {
    if (client && std::ranges::find(order, *client) == order.end()) order.push_back(*client);
  };
  for (const auto client : involved_clients(run_)) want(client);
  for (const auto* all : {&run_.whole.record.work, &run_.whole.record.granted}) {
    for (const auto& hold : *all) {
      if (has(hold) && hold.client != sim::kNobody && hold.to.value_or(run_.last) >= run_.first)
        want(hold.client);
    }
  }
  for (auto at = run_.operations.rbegin(); at != run_.operations.rend(); ++at) want(client_of(*at));
  order.resize(std::min(order.size(), run_.name.empty() ? kClientsMax / 2 : kClientsMax));
  clients_ = order;
  std::ranges::sort(clients_);
}

void Selection::choose_operations() {
  std::vector<const check::Operation*> others;
  for (const auto& operation : run_.operations) {
    const bool over = operation.end && Time(*operation.end) < from_;
    if (over || holds_alternative<check::Expire>(operation.op)) continue;
    const auto client = client_of(operation);
    if (!client || std::ranges::find(clients_, *client) == clients_.end()) continue;
    if (is_in_conflict(operation)) {
      operations_.push_back(&operation);
    } else {
      others.push_back(&operation);
    }
  }
  // The latest operations are the most relevant.
  std::ranges::stable_sort(others, std::greater(), [](const auto* one) { return one->start; });
  others.resize(std::min(others.size(), run_.name.empty() ? kNamedMax : kOperationsMax));
  operations_.insert(operations_.end(), others.begin(), others.end());
  std::ranges::stable_sort(operations_, {}, [](const auto* one) { return one->start; });
  std::erase_if(clients_, [&](Place client) {
    const auto is_its = [&](const sim::RecordedHold& hold) { return hold.client == client && has(hold); };
    return std::ranges::none_of(operations_, [&](const auto* one) { return client_of(*one) == client; }) &&
           std::ranges::none_of(run_.whole.record.believed, is_its) &&
           std::ranges::none_of(run_.whole.record.work, is_its);
  });
}

void Selection::choose_messages() {
  for (int least = 1; least <= 3; ++least) {
    messages_.clear();
    for (const auto& message : run_.whole.record.messages) {
      if (weight(message) >= least && message.sent >= from_ && message.sent <= to_)
        messages_.push_back(&message);
    }
    if (messages_.size() <= kMessagesMax) return;
  }
  messages_.erase(messages_.begin(), messages_.end() - static_cast<std::ptrdiff_t>(kMessagesMax));
}

// Keeps only the states in which a server's role changes.
void Selection::choose_roles() {
  std::map<Place, const sim::ServerState*> last;
  for (const auto& state : run_.whole.record.roles) {
    if (state.at > to_) break;
    auto& before = last[state.server];
    if (before && role_text(*before) == role_text(state)) continue;
    before = &state;
    if (state.at <= from_) roles_[state.server].clear();
    roles_[state.server].push_back(&state);
  }
}

std::vector<Place> involved_clients(const sim::Examined& run) {
  std::vector<Place> places{run.whole.record.failed_at};
  if (run.conflict) {
    for (const auto& operation : run.conflict->core) places.push_back(sim::client_of(run.whole, operation));
  }
  if (run.outlived) places.push_back(run.outlived->client);
  std::erase_if(places, [&](Place place) { return !is_client(run.whole, place); });
  return places;
}

std::optional<Time> end_on_servers(const sim::RunRecord& record, const sim::RecordedHold& hold) {
  const auto granted = std::find_if(record.granted.rbegin(), record.granted.rend(), [&](const auto& one) {
    return one.token == hold.token && one.name == hold.name;
  });
  return granted == record.granted.rend() ? std::nullopt : granted->to;
}

std::vector<sim::RecordedHold> work_by_hold(const sim::RunRecord& record) {
  std::vector<sim::RecordedHold> parts;
  for (const auto& work : record.work) {
    const auto until = work.to.value_or(record.end);
    const auto lost = std::clamp(work.token == 0 ? work.from : end_on_servers(record, work).value_or(until),
                                 work.from, std::max(work.from, until));
    const bool has_lock = work.token != 0 && (lost > work.from || lost >= until);
    if (has_lock) parts.push_back({work.client, work.name, work.token, work.from, lost});
    if (!has_lock || lost < until) parts.push_back({work.client, work.name, 0, lost, until});
  }
  std::ranges::stable_sort(parts, {}, &sim::RecordedHold::from);
  return parts;
}

int weight(const sim::RecordedMessage& message) {
  static const std::map<std::string, int> kWeights = {
      {"RequestVote", 3}, {"VoteGranted", 3},    {"VoteRefused", 3},     {"TimeoutNow", 3},
      {"Append", 2},      {"AppendRejected", 2}, {"InstallSnapshot", 2}, {"AppendAccepted", 1}};
  const auto at = kWeights.find(message.kind);
  return at == kWeights.end() ? 0 : at->second;
}

}  // namespace raftsim

// Chooses the link for a request in a cluster with several groups.
#include <algorithm>
#include <iterator>

#include "core/client/client.hpp"

namespace client {

// A client with one endpoint reaches no other server.
void Client::note_location(Turn& turn, const lock::Location& location) {
  if (config_.endpoints.size() == 1) return;
  ranges_.note(location);
  if (location.server != link_.endpoint() && direct_.is_worth_opening(turn.now, location.server))
    direct_.open(turn.now, location.server, link_.new_id(), turn.effects);
}

// A command that sends one request needs no second link, so its first link goes to the right server.
void Client::prefer_server_of(const Question& question) {
  if (ranges_.empty() || calls_.size() > 1) return;
  std::string name;
  if (const auto* operation = base::get_if<lock::Operation>(&question)) name = lock::name_in(*operation);
  if (const auto* query = base::get_if<lock::Query>(&question)) name = lock::name_in(*query);
  if (const auto server = ranges_.server_of(name); !server.empty()) link_.prefer(std::string(server));
}

// Operations on one name keep their order: each takes the link of the last unanswered one before it.
LinkId Client::direct_link_for(lock::Sequence sequence, const lock::Operation& operation) const {
  if (direct_.empty()) return {};
  const auto names = lock::names_in(operation);
  const auto& unanswered = window_.unanswered();
  for (auto at = std::make_reverse_iterator(unanswered.find(sequence)); at != unanswered.rend(); ++at) {
    const auto earlier_names = lock::names_in(at->second.operation);
    if (std::ranges::find_first_of(earlier_names, names) != earlier_names.end())
      return at->second.asked->direct;
  }
  return names.empty() ? LinkId() : direct_.to(ranges_.server_of(names.front()));
}

// A blocking query stays on the first link, where silence is noticed soonest. A stale read stays there
// because its purpose is to spare the leaders.
LinkId Client::direct_link_for(const lock::Query& query, lock::Consistency consistency) const {
  if (direct_.empty() || lock::stands(query) || consistency == lock::Consistency::stale) return {};
  return direct_.to(ranges_.server_of(lock::name_in(query)));
}

// A server of another cluster does not know the session, and a full server would close the connection.
void Client::direct_connected(Turn& turn, const Connected& connected) {
  if (connected.cluster != cluster_ || connected.is_full) return lose_direct(turn, connected.link);
  direct_.connected(turn.now, connected.link);
}

void Client::lose_direct(Turn& turn, LinkId link) {
  ranges_.forget(direct_.give_up(turn.now, link, turn.effects));
  forget_asked_over(link);
}

void Client::forget_asked_over(LinkId direct) {
  std::erase_if(inflight_, [&](const auto& sent) { return sent.second.direct == direct; });
  const auto forget = [&](std::optional<Asked>& asked) {
    if (asked && asked->direct == direct) asked.reset();
  };
  for (auto& [sequence, numbered] : window_.unanswered()) forget(numbered.asked);
  for (auto& [id, call] : calls_) forget(call.asked);
}

void Client::run_direct(Turn& turn) {
  if (direct_.empty()) return;
  const auto [unconnected, silent, unprobed, unused] = direct_.overdue(turn.now, patience_);
  if (!silent.empty()) patience_ = std::min(2 * patience_, config_.reply_timeout);
  for (const LinkId link : unconnected) lose_direct(turn, link);
  for (const LinkId link : silent) lose_direct(turn, link);
  for (const LinkId link : unused) {
    direct_.close(link, turn.effects);
    forget_asked_over(link);
  }
  for (const LinkId link : unprobed) send_over(link, turn, ForProbe{}, lock::Query(lock::GetHealth{}));
}

}  // namespace client

// Where names live in several groups: over which link a request goes.
#include <algorithm>
#include <iterator>

#include "core/client/client.hpp"

namespace client {

// A client with one endpoint reaches no other server.
void Client::note_location(Turn& turn, const lock::Location& location) {
  if (config_.endpoints.size() == 1) return;
  ranges_.note(location);
  if (location.server != link_.endpoint() && shortcuts_.is_worth_opening(turn.now, location.server))
    shortcuts_.open(turn.now, location.server, link_.new_id(), turn.effects);
}

// A command that asks once has no use for a second link: its first goes to the right server.
void Client::prefer_server_of(const Question& question) {
  if (ranges_.empty() || calls_.size() > 1) return;
  std::string name;
  if (const auto* operation = base::get_if<lock::Operation>(&question)) name = lock::name_in(*operation);
  if (const auto* query = base::get_if<lock::Query>(&question)) name = lock::name_in(*query);
  if (const auto server = ranges_.server_of(name); !server.empty()) link_.prefer(std::string(server));
}

// Operations on one name keep their order: each takes the link of the last unanswered one before it.
LinkId Client::shortcut_for(lock::Sequence sequence, const lock::Operation& operation) const {
  if (shortcuts_.empty()) return {};
  const auto names = lock::names_in(operation);
  const auto& unanswered = window_.unanswered();
  for (auto at = std::make_reverse_iterator(unanswered.find(sequence)); at != unanswered.rend(); ++at) {
    const auto its = lock::names_in(at->second.operation);
    if (std::ranges::find_first_of(its, names) != its.end()) return at->second.asked->shortcut;
  }
  return names.empty() ? LinkId() : shortcuts_.to(ranges_.server_of(names.front()));
}

// A query that stands is kept on the first link, whose silence is noticed soonest. A stale one is there to
// keep work from leaders.
LinkId Client::shortcut_for(const lock::Query& query, lock::Consistency consistency) const {
  if (shortcuts_.empty() || lock::stands(query) || consistency == lock::Consistency::stale) return {};
  return shortcuts_.to(ranges_.server_of(lock::name_in(query)));
}

// A server of another cluster knows nothing of the session, and a full one would hang up.
void Client::shortcut_connected(Turn& turn, const Connected& connected) {
  if (connected.cluster != cluster_ || connected.is_full) return lose_shortcut(turn, connected.link);
  shortcuts_.connected(turn.now, connected.link);
}

void Client::lose_shortcut(Turn& turn, LinkId link) {
  ranges_.forget(shortcuts_.give_up(turn.now, link, turn.effects));
  forget_asked_over(link);
}

void Client::forget_asked_over(LinkId shortcut) {
  std::erase_if(inflight_, [&](const auto& sent) { return sent.second.shortcut == shortcut; });
  const auto forget = [&](std::optional<Asked>& asked) {
    if (asked && asked->shortcut == shortcut) asked.reset();
  };
  for (auto& [sequence, numbered] : window_.unanswered()) forget(numbered.asked);
  for (auto& [id, call] : calls_) forget(call.asked);
}

void Client::run_shortcuts(Turn& turn) {
  if (shortcuts_.empty()) return;
  const auto [unconnected, silent, unprobed, unused] = shortcuts_.overdue(turn.now, patience_);
  if (!silent.empty()) patience_ = std::min(2 * patience_, config_.reply_timeout);
  for (const LinkId link : unconnected) lose_shortcut(turn, link);
  for (const LinkId link : silent) lose_shortcut(turn, link);
  for (const LinkId link : unused) {
    shortcuts_.close(link, turn.effects);
    forget_asked_over(link);
  }
  for (const LinkId link : unprobed) send_over(link, turn, ForProbe{}, lock::Query(lock::GetHealth{}));
}

}  // namespace client

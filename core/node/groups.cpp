// What a server does for its group where the cluster has several (lock/placement.hpp).
#include <algorithm>
#include <utility>

#include "core/base/overload.hpp"
#include "core/node/node.hpp"
#include "core/state/types/group_message.hpp"
#include "core/wire/codec.hpp"

namespace node {
namespace {

constexpr std::size_t kLettersAtOnce = 64;
// A larger message is sent alone.
constexpr std::size_t kLetterBytesAtOnce = 512u << 10;
// Until letters that are on their way are sent again: they were lost, or the group has no leader.
constexpr base::Duration kArriveWithin = std::chrono::seconds(2);
constexpr base::Duration kAskedAgain = std::chrono::milliseconds(50);

bool has_names(const lock::GroupMessage& letter) {
  const auto* names = base::get_if<lock::RangeExported>(&letter.what);
  return names != nullptr && !names->names.empty();
}

// No message has the number 0, so the receiver only replies how many it has. 0.2.0 needs one in the list.
lock::ReceiveMessages probe(base::GroupId from) {
  return {
      from, 0, {std::make_shared<const lock::GroupMessage>(lock::GroupMessage{lock::RemoteSessionEnded{}})}};
}

}  // namespace

void Node::take(const MessagesDelivered& arrived) {
  const auto at = mailings_.find(arrived.to);
  if (at == mailings_.end() || !raft_.is_leader()) return;
  at->second.again.reset();
  at->second.is_current = arrived.through.has_value();
  // A group that has no rules yet takes nothing.
  if (arrived.through.value_or(0) == 0) {
    at->second.again = now_ + kAskedAgain;
  } else if (*arrived.through > at->second.arrived) {
    at->second.arrived = *arrived.through;
    batch_.push_back(lock::AcknowledgeMessages{arrived.to, *arrived.through});
    batch_tickets_.push_back(Ticket());
  }
}

void Node::note_letters(const std::vector<base::GroupId>& to) {
  if (!leads_) return;
  for (const auto group : to) mailings_[group];
}

// Until an entry of this term is applied, the outboxes may lag behind.
bool Node::may_send_letters() const {
  return !mailings_.empty() && raft_.commit_is_current() && applied_ >= raft_.commit();
}

// Names go alone, since they may be many.
void Node::send_letters(Instant now) {
  if (!may_send_letters()) return;
  const auto* placement = machine_.placement();
  std::erase_if(mailings_, [&](const auto& to) { return placement->outboxes.at(to.first).waiting.empty(); });
  for (auto& [to, mailing] : mailings_) {
    const auto& outbox = placement->outboxes.at(to);
    const auto dropped = outbox.last - outbox.waiting.size();
    mailing.arrived = std::max(mailing.arrived, dropped);
    if (mailing.again && now < *mailing.again) continue;
    mailing.again.reset();
    if (mailing.arrived == outbox.last) continue;
    lock::ReceiveMessages messages{placement->self, mailing.arrived + 1, {}};
    std::size_t bytes = 0;
    for (auto at = mailing.arrived - dropped; at < outbox.waiting.size(); ++at) {
      bytes += wire::encoded_size(outbox.waiting[at]);
      if (bytes > kLetterBytesAtOnce && !messages.messages.empty()) break;
      messages.messages.push_back(outbox.waiting[at]);
      if (messages.messages.size() == kLettersAtOnce || has_names(*outbox.waiting[at])) break;
    }
    // Sending a large message can cost this server its leadership, so it is never sent a second time
    // unless the receiver says that it lacks it.
    const bool is_current = std::exchange(mailing.is_current, false);
    if (!is_current && messages.messages.size() == 1 &&
        wire::encoded_size(messages.messages[0]) > kLetterBytesAtOnce)
      messages = probe(placement->self);
    mailing.again = now + kArriveWithin;
    effects_.mail.push_back({to, std::move(messages)});
  }
}

bool Node::have_arrived(const std::vector<lock::SentMessage>& posted) const {
  return std::ranges::all_of(posted, [&](const lock::SentMessage& letter) {
    const auto mailing = mailings_.find(letter.to);
    if (mailing != mailings_.end() && mailing->second.arrived >= letter.number) return true;
    const auto& outbox = machine_.placement()->outboxes.at(letter.to);
    return outbox.last - outbox.waiting.size() >= letter.number;
  });
}

void Node::tell_withheld() {
  std::erase_if(withheld_, [&](Withheld& withheld) {
    if (!have_arrived(withheld.until)) return false;
    respond(withheld.ticket, std::move(withheld.reply));
    return true;
  });
}

void Node::send_after(const std::vector<lock::KeyRange>& names) {
  const lock::Elsewhere there{*machine_.elsewhere(names.front().first), names.front().first};
  std::vector<Asked> queued;
  for (const auto& [asked, tickets] : queued_) {
    const auto session = machine_.sessions().find(asked.first);
    if (session == machine_.sessions().end() || !session->second.waiting.contains(asked.second))
      queued.push_back(asked);
  }
  for (const auto& asked : queued) answer_queued(asked, there);
  redirect_standing();
}

void Node::redirect_standing() {
  std::vector<std::pair<Ticket, lock::Elsewhere>> moved;
  for (const auto& [ticket, where] : standing_) {
    auto there =
        base::visit(base::Overload{[](const Asked&) { return std::optional<lock::Elsewhere>(); },
                                   [&](const Awaiting& at) { return elsewhere(lock::GetStatus{at.name}); },
                                   [&](const Watching& at) {
                                     return elsewhere(lock::Watch{at.name, {}});
                                   }},
                    where);
    if (there) moved.emplace_back(ticket, std::move(*there));
  }
  for (auto& [ticket, there] : moved) {
    abandon(ticket);
    respond(ticket, std::move(there));
  }
}

// The first name that the query reads and another group owns. Queries that span groups by design, such as a
// listing, say in their reply which names it covers.
std::optional<lock::Elsewhere> Node::elsewhere(const lock::Query& query) const {
  if (machine_.placement() == nullptr) return std::nullopt;
  using Names = std::optional<lock::KeyRange>;
  const auto names = base::visit(
      base::Overload{
          [](const lock::GetStatus& q) { return Names(lock::only(q.name)); },
          [](const lock::WaitStatus& q) { return Names(lock::only(q.name)); },
          [](const lock::CheckHold& q) { return Names(lock::only(q.name)); },
          [](const lock::GetKeys& q) { return Names(lock::scoped(q.range)); },
          [](const lock::Watch& q) { return lock::is_of_prefix(q) ? Names() : lock::watched_names(q.name); },
          [](const auto&) { return Names(); }},
      query);
  return names ? machine_.find_unowned(*names) : std::nullopt;
}

}  // namespace node

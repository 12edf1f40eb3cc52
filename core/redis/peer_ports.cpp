#include "core/redis/peer_ports.hpp"

#include <algorithm>
#include <utility>

#include "core/redis/command_calls.hpp"
#include "core/redis/flush.hpp"
#include "core/redis/protocol/pattern.hpp"
#include "core/redis/shared.hpp"

namespace redis {
namespace {

constexpr std::chrono::milliseconds kBriefTimeout{250};
// A request has this much besides the wait for a server that has just failed. It includes an election, and
// the time that the request waits in its lane.
constexpr std::chrono::seconds kFullTimeout{3};
constexpr std::size_t kRequestsPerAccount = 8;
constexpr std::size_t kDigestsMax = 256, kDigestBytes = 40;
// A reply has no further script after this many bytes.
constexpr std::size_t kScriptBytesMax = 256u << 10;

void add_counts(std::map<std::string, std::uint64_t>& sum, const std::map<std::string, std::uint64_t>& more) {
  for (const auto& [name, count] : more) sum[name] += count;
}

std::string reason_of(const client::Finished& finished) {
  const auto* refused = reply_as<lock::Refused>(finished);
  return refused ? refused->text() : "it does not reply";
}

}  // namespace

void PeerPorts::Request::add(const Arguments& command, const ScriptCache& scripts, bool is_administrator) {
  if (command.size() < 2) return;
  const auto name = to_upper(command.front());
  const auto add_digest = [&](const std::string& digest) {
    if (digest.size() == kDigestBytes && question.digests.size() < kDigestsMax && !scripts.find(digest))
      question.digests.push_back(digest);
  };
  if (name == "PUBLISH" && command[1].size() <= lock::kKeyBytesMax) question.channels.push_back(command[1]);
  if (name.starts_with("EVALSHA")) add_digest(command[1]);
  if (name != "SCRIPT" && name != "PUBSUB") return;
  const auto subcommand = subcommand_of(command);
  if (name == "SCRIPT") {
    if (subcommand == "EXISTS") std::for_each(command.begin() + 2, command.end(), add_digest);
    if (subcommand == "FLUSH" && !check_flush({command.begin() + 1, command.end()}))
      (is_administrator ? question.flushes_all_scripts : question.flushes_own_scripts) = true;
    return;
  }
  needs_all |= subcommand == "NUMSUB" || subcommand == "NUMPAT" || subcommand == "CHANNELS";
  if (subcommand == "NUMSUB")
    question.channels.insert(question.channels.end(), command.begin() + 2, command.end());
  if (subcommand == "NUMPAT") question.selects_patterns = true;
  if (subcommand == "CHANNELS")
    question.prefixes.emplace_back(command.size() > 2 ? literal_prefix(command[2]) : "");
}

bool PeerPorts::Request::is_empty() const {
  return question == lock::AskRedisPort{question.account};
}

struct PeerPorts::Round {
  std::weak_ptr<Request> request;
  LaneId lane;
  base::Instant deadline;
  Answer answer = {};
  std::size_t missing = 0;  // replies
  bool is_refused = false;
};

PeerPorts::PeerPorts(client::EventLoop& loop, const Monitor& monitor, std::string own_address,
                     OpenDriver open_driver)
    : loop_(loop),
      monitor_(monitor),
      own_address_(std::move(own_address)),
      open_driver_(std::move(open_driver)) {}

client::Driver& PeerPorts::driver_of(const std::string& member) {
  auto& driver = drivers_[member];
  if (driver) return *driver;
  client::Config config;
  config.endpoints = {member};
  config.seed = loop_.random_seed();
  config.first_reply_timeout = config.reply_timeout;
  config.backoff_max = kBriefTimeout;
  return *(driver = open_driver_(std::move(config)));
}

void PeerPorts::ask(const std::shared_ptr<Request>& request) {
  if (!request->needs_all && monitor_.live_ports().empty()) return request->done({});
  const LaneId id{request->question.account, request->needs_all};
  const auto deadline = loop_.now() + kFullTimeout + monitor_.tuning().closed_after;
  lanes_[id].waiting.push_back(std::make_shared<Round>(Round{request, id, deadline}));
  start_waiting(id);
}

void PeerPorts::start_waiting(const LaneId& id) {
  auto& lane = lanes_.at(id);
  while (lane.running < kRequestsPerAccount && !lane.waiting.empty()) {
    const auto round = std::move(lane.waiting.front());
    lane.waiting.pop_front();
    const auto request = round->request.lock();
    if (!request) continue;
    ++lane.running;
    if (request->needs_all) {
      find_members(round);
      continue;
    }
    Timeouts members;
    for (const auto& member : monitor_.live_ports()) members.emplace(member, kBriefTimeout);
    ask_members(round, members);
  }
  if (lane.running == 0) lanes_.erase(id);
}

base::Duration PeerPorts::time_left(const Round& round) const {
  return std::max<base::Duration>(round.deadline - loop_.now(), std::chrono::milliseconds(1));
}

// A server that this one cannot reach may still serve subscribers. Only the leader knows that it does not.
PeerPorts::Timeouts PeerPorts::possible_ports(const lock::Members& cluster) const {
  Timeouts members;
  if (cluster.members.size() == 1) return members;
  const auto live = monitor_.live_ports();
  for (const auto& member : cluster.members) {
    auto left = monitor_.tuning().closed_after;
    if (std::ranges::count(live, member.address) == 0) left -= member.silent_for;
    if (left > left.zero() && !monitor_.is_self(member.address))
      members.emplace(member.address, std::max<base::Duration>(left, kBriefTimeout));
  }
  return members;
}

// The linearizable read confirms the leader, which knows every member that may have confirmed a subscription.
void PeerPorts::find_members(const std::shared_ptr<Round>& round) {
  const auto fail = [this, round] {
    if (round->answer.failure.empty())
      round->answer.failure = "this server cannot confirm the members of the cluster";
    finish(*round);
  };
  const auto on_members = [this, round, fail](const client::Finished& finished) {
    const auto* cluster = reply_as<lock::Members>(finished);
    if (!cluster) return fail();
    round->answer = {};
    ask_members(round, possible_ports(*cluster));
  };
  driver_of(own_address_)
      .begin(lock::Query(lock::GetSettings{}), time_left(*round),
             [this, round, on_members, fail](const client::Finished& read) {
               if (!reply_as<lock::Settings>(read)) return fail();
               driver_of(own_address_).begin(lock::Admin(lock::GetMembers{}), time_left(*round), on_members);
             });
}

void PeerPorts::ask_members(const std::shared_ptr<Round>& round, const Timeouts& members) {
  const auto request = round->request.lock();
  if (!request || members.empty()) return loop_.post(lifeline_.guard([this, round] { finish(*round); }));
  round->missing = members.size();
  for (const auto& [address, timeout] : members) {
    const auto on_finished = [this, round, member = address](const client::Finished& finished) {
      auto& [sum, failure] = round->answer;
      if (const auto* state = reply_as<lock::RedisPortState>(finished)) {
        add_counts(sum.channels, state->channels);
        add_counts(sum.patterns, state->patterns);
        sum.scripts.insert(sum.scripts.end(), state->scripts.begin(), state->scripts.end());
        sum.is_cut |= state->is_cut;
      } else {
        failure = "cannot count the subscribers of server " + member + ": " + reason_of(finished);
        round->is_refused |= reply_as<lock::Refused>(finished) != nullptr;
      }
      if (--round->missing > 0) return;
      // By now the leader may know that the silent server has no clients.
      const auto waiting = round->request.lock();
      const bool repeats = waiting && waiting->needs_all && !failure.empty() && !round->is_refused &&
                           loop_.now() < round->deadline;
      repeats ? find_members(round) : finish(*round);
    };
    driver_of(address).begin(lock::Admin(request->question), std::min(time_left(*round), timeout),
                             on_finished);
  }
}

void PeerPorts::finish(Round& round) {
  --lanes_.at(round.lane).running;
  start_waiting(round.lane);
  if (const auto request = round.request.lock()) request->done(std::move(round.answer));
}

lock::RedisPortState answer_peer(Shared& shared, const lock::AskRedisPort& question) {
  auto state = shared.subscribers.select(question);
  std::size_t bytes = 0;
  for (const auto& digest : question.digests) {
    if (const auto* script = bytes < kScriptBytesMax ? shared.scripts.find(digest) : nullptr)
      bytes += state.scripts.emplace_back(script->source).size();
  }
  if (question.flushes_own_scripts) shared.scripts.flush(question.account);
  if (question.flushes_all_scripts) shared.scripts = {};
  return state;
}

}  // namespace redis

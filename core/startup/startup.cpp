#include "core/startup/startup.hpp"

#include <algorithm>
#include <chrono>
#include <set>
#include <utility>

#include "core/base/overload.hpp"
#include "core/node/writes/epoch.hpp"

namespace startup {

namespace {

// The interval between polls doubles while nothing changes.
constexpr base::Duration kIntervalMin = std::chrono::milliseconds(20);
constexpr base::Duration kIntervalMax = std::chrono::milliseconds(500);
constexpr base::Duration kHealthTimeout = std::chrono::seconds(2);
// A leader moves the replicas of a lost server away only while the request is open.
constexpr base::Duration kJoinTimeout = std::chrono::minutes(1);

}  // namespace

std::string describe_join_refusal(const lock::Refused& refused) {
  if (refused.kind() != lock::RefusalKind::forbidden) return refused.text();
  return refused.text() + "; with a server certificate, add its address to --members on the running servers";
}

Startup::Startup(peers::Transport& transport, Settings settings, Record record, std::string version,
                 Handlers handlers)
    : transport_(transport),
      settings_(std::move(settings)),
      record_(std::move(record)),
      version_(std::move(version)),
      handlers_(std::move(handlers)),
      interval_(kIntervalMin),
      timer_(transport.loop().make_timer()) {
  poll();
}

void Startup::poll() {
  if (auto members = std::exchange(next_members_, std::nullopt)) settings_.members = std::move(*members);
  std::set addresses{settings_.self};
  addresses.insert(settings_.members.begin(), settings_.members.end());
  addresses.insert(known_members_.begin(), known_members_.end());
  poll_ = std::make_unique<HealthPoll>(transport_, std::vector(addresses.begin(), addresses.end()),
                                       kHealthTimeout, [this](const auto& answers) { on_answers(answers); });
}

void Startup::on_answers(std::vector<Answer> answers) {
  timer_->start(interval_, [this] { poll(); });
  interval_ = std::min(2 * interval_, kIntervalMax);
  const auto own = std::ranges::find(answers, settings_.self, &Answer::address);
  check_own_address(*own);
  if (is_address_in_use_) return;
  answers.erase(own);
  learn_members(answers);
  if (std::ranges::all_of(answers, [](const Answer& one) { return one.health && one.health->empty; }))
    has_seen_all_empty_ = true;
  base::visit(base::Overload{[&](const Wait& decided) {
                               // The leader that was asked may belong to the wrong cluster.
                               if (decided.needs_operator || known_members_.empty()) request_.reset();
                               wait(decided);
                             },
                             [&](const Adopt& decided) { adopt(decided); },
                             [&](const Found& decided) { found(decided.id); },
                             [&](const Join& decided) { join(decided); }},
              decide(settings_, record_, answers, has_seen_all_empty_));
}

// The other server may be the leader, which then cannot refuse this one.
void Startup::check_own_address(const Answer& answer) {
  if (!answer.health) return;
  is_address_in_use_ = !is_from(answer, record_);
  if (!is_address_in_use_) return;
  const auto id = answer.health->node;
  wait({(id == 0 ? "another server" : "server " + std::to_string(id)) + " already has the address " +
            settings_.self + "; correct --advertise",
        true});
}

// The leader may be a member that the list lacks.
void Startup::learn_members(const std::vector<Answer>& answers) {
  known_members_.clear();
  for (const auto& answer : answers) {
    if (!is_from_possible_cluster(answer, settings_, record_)) continue;
    for (const auto& member : answer.health->members) {
      if (auto address = transport_.parse_address(member))
        known_members_.push_back(std::move(address).value());
    }
  }
}

void Startup::adopt(const Adopt& adopted) {
  const auto& founders = adopted.founders;
  const auto is_valid = [&](const lock::Founder& one) { return transport_.parse_address(one.address).ok(); };
  if (founders.size() > lock::kVotersMax || adopted.epoch > lock::kEpochMax.value ||
      !std::ranges::all_of(founders, is_valid))
    return wait(
        {"a server without a database reports an invalid list of founders; empty its data directory", true});
  auto record = record_;
  record.founders = founders;
  record.epoch = adopted.epoch;
  if (!handlers_.save(record)) return timer_->cancel();
  record_ = std::move(record);
  interval_ = kIntervalMin;
  timer_->start(base::Duration(0), [this] { poll(); });
}

void Startup::found(base::NodeId id) {
  std::vector<std::string> addresses;
  for (const auto& founder : record_.founders) addresses.push_back(founder.address);
  const auto cluster = cluster_id(settings_.founding_terms(), record_.founders, record_.epoch);
  auto founders = raft::bootstrap(addresses.size(), addresses);
  if (!settings_.administrator.empty()) founders.level = base::kLevelSixth;
  finish({cluster, id, founders, record_.epoch});
}

void Startup::join(const Join& join) {
  const bool is_other_leader = std::exchange(asked_, join) != join;
  if (request_ && !is_other_leader) return;
  if (is_other_leader) {
    wait({"the leader " + join.leader +
          " has not added this server yet; to replace a lost member, every Raft group needs a majority"});
  }
  const lock::AddMember request{.address = settings_.self,
                                .incarnation = record_.incarnation,
                                .newest = base::kLevelNewest,
                                .replaces = true,
                                .cluster_name = settings_.explicit_name};
  request_ = std::make_unique<Call>(
      transport_, join.leader, lock::Admin(request), kJoinTimeout,
      [this](const auto& reply) { on_join_reply(reply); }, join.cluster);
}

// After any failure the next poll asks again. The incarnation makes that a retry.
void Startup::on_join_reply(const base::Result<lock::Reply>& reply) {
  request_.reset();
  if (!reply) return;
  if (const auto* added = base::get_if<lock::MemberAdded>(&reply.value()))
    return finish({added->cluster, added->id, {}});
  const auto* busy = base::get_if<lock::Busy>(&reply.value());
  if (busy) return wait({"the leader " + asked_->leader + " adds no member now: " + busy->why.text()});
  const auto* refused = base::get_if<lock::Refused>(&reply.value());
  if (!refused) return;
  is_address_in_use_ = refused->code == lock::Code::address_in_use;
  wait({"the leader " + asked_->leader + " refuses this server: " + describe_join_refusal(*refused), true});
}

void Startup::wait(const Wait& wait) {
  if (std::exchange(waits_for_, wait.why) == wait.why) return;
  using enum peers::Transport::Severity;
  transport_.log(wait.needs_operator ? error : event, "waiting: " + wait.why);
  interval_ = kIntervalMin;
}

void Startup::finish(const Placement& placement) {
  timer_->cancel();
  poll_.reset();
  request_.reset();
  handlers_.placed(placement);
}

wire::ServerHello Startup::hello() const {
  return {.cluster = {}, .node = {}, .newest = base::kLevelNewest, .version = version_};
}

base::Result<std::string> Startup::reply(const wire::Frame& frame) const {
  const auto request = wire::decode_request(frame.payload, frame.level);
  if (!request) return request.failure();
  const auto payload =
      wire::encode(wire::ServerReply{request->call, reply_to(request->request)}, frame.level);
  return wire::encode_frame(wire::FrameType::reply, payload, frame.level);
}

// A client that gets NotLeader without an address tries its next endpoint.
lock::Reply Startup::reply_to(const lock::Request& request) const {
  const auto* admin = base::get_if<lock::Admin>(&request);
  if (admin && base::holds_alternative<lock::GetMetrics>(*admin)) {
    lock::Metrics zeros;
    for (const char* name : {"lockd_caught_up", "lockd_can_grant", "lockd_can_renew"})
      zeros.metrics.push_back({name, "0: the server has no data yet", lock::MetricKind::gauge, 0, {}});
    return zeros;
  }
  const auto* query = base::get_if<lock::Query>(&request);
  if (!query || !base::holds_alternative<lock::GetHealth>(*query)) return lock::NotLeader{};
  lock::Health health;
  health.version = version_;
  health.role = "waiting";
  health.state = {lock::Cause::waiting, waits_for_};
  health.empty = lock::EmptyServer{record_.directory, list_hash(settings_), record_.founders,
                                   waits_for_,        record_.epoch,        record_.cluster};
  return health;
}

}  // namespace startup

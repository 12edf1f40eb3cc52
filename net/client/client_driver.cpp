#include "net/client/client_driver.hpp"

#include <algorithm>
#include <boost/asio/post.hpp>
#include <map>
#include <unistd.h>
#include <utility>

#include "core/base/check.hpp"
#include "core/base/parse_integer.hpp"
#include "core/client/connect_timeout.hpp"
#include "net/client/client_connection.hpp"
#include "net/client/cluster_poll.hpp"
#include "net/client/wait_announcement.hpp"
#include "net/os/random.hpp"
#include "net/os/timer.hpp"
#include "net/tls/credential_source.hpp"
#include "net/transport/turn.hpp"

namespace net {

using base::Duration;
using base::Instant;

namespace {

// The timer's clock stands still while the machine is suspended; ours doesn't. So look again at least so
// often.
constexpr Duration kTimerMax = std::chrono::seconds(1);
constexpr Duration kTurnCheckInterval = std::chrono::milliseconds(100);

}  // namespace

namespace {

std::string host_prefix() {
  char host[65] = "?";
  ::gethostname(host, sizeof host - 1);
  return std::string(host) + ":";
}

}  // namespace

std::optional<int> local_pid_in(const std::string& who) {
  const auto prefix = host_prefix();
  if (!who.starts_with(prefix)) return std::nullopt;
  const auto rest = std::string_view(who).substr(prefix.size());
  return base::parse_integer<int>(rest.substr(0, rest.find(' ')));
}

client::Config client_config(const std::vector<std::string>& endpoints, lock::Millis session_ttl,
                             const std::string& doing) {
  client::Config config;
  config.endpoints = endpoints;
  config.session_ttl = session_ttl;
  config.who =
      (host_prefix() + std::to_string(::getpid()) + " " + doing).substr(0, lock::Limits().text_bytes);
  config.seed = random_number();
  return config;
}

struct ClientDriver::Impl : std::enable_shared_from_this<ClientDriver::Impl> {
  Impl(boost::asio::io_context& loop, client::Config config, Security how)
      : io(loop),
        security(std::move(how)),
        endpoints(config.endpoints),
        is_known_here_alone(
            security.connect_in_process ||
            (config.endpoints.size() > 1 &&
             std::ranges::all_of(config.endpoints,
                                 [](const auto& each) { return each.starts_with("unix:"); }))),
        connect_timeout(config),
        client(std::move(config)),
        turn(loop),
        timer(loop) {}

  client::CallId begin(client::Question question, std::optional<Duration> within, Handlers call,
                       lock::Consistency consistency);
  void stop();

  void input(const client::Input& what);
  enum class Leaves { at_once, with_what_follows };
  void carry_out(client::Effects effects, Leaves sends = Leaves::at_once);
  void connect(const client::Connect& wish);
  void greeted(const client::Connect& wanted, const wire::ServerHello& hello);
  void conclude(const client::ClusterIdCheck& check);
  void end_poll(client::LinkId link);
  void note_failure(const std::string& endpoint, const ClientConnection::Failure& failure);
  void lose(client::LinkId link);
  void call_back(const client::Effects& effects);
  void wake_at(std::optional<Instant> when);
  void arm();
  // A server is not silent while its reply waits here.
  bool awaits_turn() const {
    return std::ranges::any_of(connections, [](const auto& link) { return link.second->awaits_turn(); });
  }

  boost::asio::io_context& io;
  Security security;
  std::vector<std::string> endpoints;
  bool is_known_here_alone;  // as who it is: the leader has sockets of its own
  client::ConnectTimeout connect_timeout;
  client::Client client;
  Turn turn;
  Timer timer;
  std::optional<Instant> wish;       // when the client wants to be woken
  std::optional<Instant> armed_for;  // when the timer fires; earlier than the wish is no harm
  std::map<client::LinkId, std::shared_ptr<ClientConnection>> connections;
  client::Callbacks callbacks;
  client::CallId last_call;
  OnMismatch mixture;
  OnIncompatible incompatible;  // null once it was called or a server has replied
  std::map<std::string, ClientConnection::Failure> failures;  // by endpoint, while `incompatible` is set
  std::unique_ptr<ClusterPoll> poll;                          // while a cluster-id check is pending
  std::string certificate_refusal;
  WaitAnnouncement wait_announcement;
  bool stopped = false;
};

client::CallId ClientDriver::Impl::begin(client::Question question, std::optional<Duration> within,
                                         Handlers call, lock::Consistency consistency) {
  last_call = last_call.next();
  callbacks.add(last_call, std::move(call));
  auto effects = client.step(now(), client::Begin{last_call, std::move(question), within, consistency});
  auto later = client::Callbacks::extract(effects);
  carry_out(std::move(effects), Leaves::with_what_follows);
  if (later)
    boost::asio::post(io, [self = shared_from_this(), due = std::move(*later)] { self->call_back(due); });
  return last_call;
}

void ClientDriver::Impl::stop() {
  stopped = true;
  wait_announcement.withdraw();
  timer.cancel();
  poll.reset();
  for (const auto& [link, connection] : connections) connection->close();
  connections.clear();
  // The callback that is running may be one of these.
  boost::asio::post(io, [kept = callbacks.stop()] {});
}

void ClientDriver::Impl::input(const client::Input& what) {
  if (!stopped) carry_out(client.step(now(), what));
}

// Everything that one step sends leaves in one write, and so does what is begun before the loop goes on.
// Callbacks come last: they may begin calls, or end this driver.
void ClientDriver::Impl::carry_out(client::Effects effects, Leaves sends) {
  if (sends == Leaves::at_once) turn.begin();
  for (auto& send : effects.sends) {
    const auto connection = connections.find(send.link);
    CHECK(connection != connections.end());
    const wire::ClientRequest request{send.call, send.consistency, std::move(send.request), send.pass_on};
    const auto known = connection->second->send(request);
    if (!known) continue;
    boost::asio::post(io, [weak = weak_from_this(), link = send.link, call = send.call, known = *known,
                           needed = wire::level_needed(request.request)] {
      if (const auto self = weak.lock()) self->input(client::Unsayable{link, call, needed, known});
    });
  }
  if (sends == Leaves::at_once) turn.end();
  for (const auto& close : effects.closes) {
    const auto connection = connections.extract(close.link);
    if (connection) connection.mapped()->close();
    end_poll(close.link);
  }
  for (const auto& wanted : effects.connects) connect(wanted);
  wake_at(effects.wake_at);
  if (!security.connect_in_process) wait_announcement.update(effects);
  call_back(effects);
}

void ClientDriver::Impl::connect(const client::Connect& wanted) {
  const auto weak = weak_from_this();
  const auto link = wanted.link;
  ClientConnection::Handlers handlers;
  const auto is_greeted = std::make_shared<bool>(false);
  handlers.connected = [weak, wanted, is_greeted](const wire::ServerHello& hello) {
    const auto self = weak.lock();
    if (!self) return;
    *is_greeted = true;
    self->incompatible = nullptr;
    self->certificate_refusal.clear();
    self->connect_timeout.on_hello(self->connections.at(wanted.link)->round_trip());
    self->greeted(wanted, hello);
  };
  handlers.reply = [weak, link](wire::ServerReply reply) {
    const auto self = weak.lock();
    if (!self) return;
    client::Received received{link, reply.call, std::move(reply.reply), std::move(reply.location)};
    if (self->is_known_here_alone) client::remove_redirects(received);
    self->input(std::move(received));
  };
  handlers.gone = [weak, wanted, is_greeted,
                   too_late = now() + connect_timeout.current()](const ClientConnection::Failure& failure) {
    const auto self = weak.lock();
    if (!self) return;
    const bool was_handshake = self->security.credentials && !failure.is_unreachable;
    if (!*is_greeted && now() >= too_late) self->connect_timeout.on_timeout(was_handshake);
    self->note_failure(wanted.endpoint, failure);
    self->lose(wanted.link);
  };
  // What is wrong with changed files is no reason to end: the former ones stay in use.
  if (security.credentials) (void)security.credentials->latest();
  const auto connection =
      std::make_shared<ClientConnection>(io, turn, security, connect_timeout.current(), std::move(handlers));
  connections.emplace(link, connection);
  std::optional<wire::ClientRequest> read;
  if (wanted.first_read != 0)
    read = {wanted.first_read, lock::Consistency::linearizable, wanted.read(), wanted.pass_on};
  connection->open(wanted.endpoint, read, wanted.level_of_read());
}

void ClientDriver::Impl::greeted(const client::Connect& wanted, const wire::ServerHello& hello) {
  client::ClusterIdCheck check(endpoints, wanted,
                               {hello.cluster, hello.members, hello.is_lone, hello.is_full, hello.node,
                                hello.process, hello.address, hello.last_session},
                               client.cluster());
  if (ClusterPoll::is_finished(check)) return conclude(check);
  poll = std::make_unique<ClusterPoll>(io, turn, security, std::move(check), connect_timeout.current(),
                                       [this](const client::ClusterIdCheck& decided) { conclude(decided); });
}

void ClientDriver::Impl::conclude(const client::ClusterIdCheck& check) {
  const auto self = shared_from_this();
  const auto verdict = check.verdict();
  const auto link = check.connected().link;
  end_poll(link);
  if (verdict == client::ClusterIdCheck::Verdict::accepted) {
    auto connected = check.connected();
    connected.round_trip = connections.at(link)->round_trip();
    return input(connected);
  }
  if (verdict == client::ClusterIdCheck::Verdict::mismatch && mixture && !client.session()) {
    boost::asio::post(io, [self, tell = mixture, why = check.mismatch_message()] {
      if (!self->stopped) tell(why);
    });
  }
  connections.at(link)->close();
  lose(link);
}

void ClientDriver::Impl::end_poll(client::LinkId link) {
  if (poll && poll->link() == link) poll.reset();
}

void ClientDriver::Impl::note_failure(const std::string& endpoint, const ClientConnection::Failure& failure) {
  if (failure.is_certificate_refused) certificate_refusal = endpoint + ": " + failure.why;
  if (!incompatible) return;
  failures[endpoint] = failure;
  if (!std::ranges::all_of(endpoints, [&](const std::string& one) { return failures.contains(one); })) return;
  for (const auto& [tried, its] : failures) {
    if (its.is_incompatible) return std::exchange(incompatible, nullptr)(tried, its.why + its.advice);
  }
}

void ClientDriver::Impl::lose(client::LinkId link) {
  connections.erase(link);
  end_poll(link);
  input(client::Disconnected{link});
}

void ClientDriver::Impl::call_back(const client::Effects& effects) {
  const auto self = shared_from_this();
  callbacks.dispatch(effects);
}

// A later wish leaves the timer alone: nearly every step has one, and nearly none comes true.
void ClientDriver::Impl::wake_at(std::optional<Instant> when) {
  wish = when;
  if (wish && (!armed_for || *wish < *armed_for)) arm();
}

void ClientDriver::Impl::arm() {
  const auto from = now();
  armed_for = std::min(*wish, from + kTimerMax);
  if (*wish <= from && awaits_turn()) armed_for = from + kTurnCheckInterval;
  timer.start(std::max(*armed_for - from, Duration::zero()), [weak = weak_from_this()] {
    const auto self = weak.lock();
    if (!self || self->stopped) return;
    self->armed_for.reset();
    if (!self->wish) return;
    if (*self->wish <= now() && !self->awaits_turn()) return self->input(client::TimerFired{});
    self->arm();
  });
}

ClientDriver::ClientDriver(boost::asio::io_context& io, client::Config config, Security security)
    : impl_(std::make_shared<Impl>(io, std::move(config), std::move(security))) {}

ClientDriver::~ClientDriver() {
  impl_->stop();
}

client::CallId ClientDriver::start(client::Question question, std::optional<Duration> within,
                                   lock::Consistency consistency, Handlers handlers) {
  return impl_->begin(std::move(question), within, std::move(handlers), consistency);
}

void ClientDriver::on_lost(OnLost lost) {
  impl_->callbacks.set_on_lost(std::move(lost));
}

void ClientDriver::on_mismatch(OnMismatch mixture) {
  impl_->mixture = std::move(mixture);
}

void ClientDriver::on_incompatible(OnIncompatible incompatible) {
  impl_->incompatible = std::move(incompatible);
}

const std::string& ClientDriver::certificate_refusal() const {
  return impl_->certificate_refusal;
}

void ClientDriver::give_up(client::CallId call) {
  auto& impl = *impl_;
  boost::asio::post(impl.io, [weak = impl.weak_from_this(), call] {
    if (const auto self = weak.lock()) self->input(client::GiveUp{call});
  });
}

const client::Client& ClientDriver::protocol() const {
  return impl_->client;
}

}  // namespace net

#include "net/redis/session.hpp"

#include <algorithm>
#include <boost/asio/post.hpp>
#include <chrono>
#include <cmath>
#include <random>

#include "net/redis/commands/databases.hpp"
#include "net/redis/protocol/limits.hpp"

namespace net::redis {
namespace {

constexpr lock::Millis kSessionTtl{15'000};

bool is_script(const std::string& name) {
  return name == "EVAL" || name == "EVALSHA" || name == "EVAL_RO" || name == "EVALSHA_RO";
}

// The keys of a script stand behind their number.
std::optional<std::size_t> key_count(const Arguments& args) {
  const auto count = args.size() > 2 ? integer_of(args[2]) : std::nullopt;
  if (!count || *count < 0 || static_cast<std::size_t>(*count) > args.size() - 3) return std::nullopt;
  return static_cast<std::size_t>(*count);
}

// Of FLUSHALL: what was erased before stays so.
Reply unfinished(const client::Outcome& outcome) {
  auto failure = base::get<Failure>(failure_of(outcome).value);
  if (failure.text.starts_with("CLUSTERDOWN"))
    failure.text = "UNKNOWN no majority answered in time: some keys may be gone";
  return {std::move(failure)};
}

}  // namespace

std::string Scripts::add(const std::string& source) {
  auto digest = digest_of_script(source);
  if (!sources_.emplace(digest, source).second) return digest;
  order_.push_back(digest);
  bytes_ += source.size();
  while (bytes_ > kBytesMax && order_.size() > 1) {
    const auto oldest = sources_.find(order_.front());
    bytes_ -= oldest->second.size();
    sources_.erase(oldest);
    order_.pop_front();
  }
  return digest;
}

const std::string* Scripts::find(const std::string& digest) const {
  const auto at = sources_.find(digest);
  return at == sources_.end() ? nullptr : &at->second;
}

void Scripts::clear() {
  sources_.clear();
  order_.clear();
  bytes_ = 0;
}

Session::Session(Context context) : context_(std::move(context)) {
  ++context_.shared.sessions;
}

Session::~Session() {
  --context_.shared.sessions;
}

base::Status Session::begin() {
  return become(key_);
}

base::Status Session::become(const std::string& key) {
  // He is who he was.
  if (driver_ && key == key_) return base::Done{};
  auto identity = context_.identify(key);
  if (!identity) return identity.failure();
  key_ = key;
  identity_ = std::move(identity).value();
  open_driver();
  return base::Done{};
}

void Session::open_driver() {
  client::Config config;
  config.endpoints = {"this server"};
  config.session_ttl = kSessionTtl;
  config.who = (name_.empty() ? "" : name_ + " at ") + context_.who + " by Redis";
  config.seed = std::random_device()();
  Security security;
  security.way_in = [&shared = context_.shared, identity = identity_] { return shared.admission(identity); };
  subscriptions_.reset();
  cache_ = {};
  driver_ = std::make_unique<ClientDriver>(context_.io, std::move(config), std::move(security));
  subscriptions_ = std::make_unique<Subscriptions>(
      *driver_, context_.shared.subscribers, [this](const Reply& told) { context_.tell(told, protocol_); });
}

void Session::end() {
  if (execution_) std::exchange(execution_, {})->abandon();
  blocked_.reset();
  done_ = {};
  if (!driver_) return;
  // From within one of the driver's own calls it can't be destroyed.
  context_.shared.closing.insert(shared_from_this());
  const auto free = [weak = weak_from_this()] {
    const auto self = weak.lock();
    if (!self) return;
    boost::asio::post(self->context_.io, [weak] {
      if (const auto its = weak.lock()) its->abandon();
    });
  };
  if (!driver_->session()) return free();
  driver_->begin(client::CloseSession{}, std::chrono::seconds(5),
                 [free](const client::Finished&) { free(); });
}

void Session::abandon() {
  if (execution_) std::exchange(execution_, {})->abandon();
  blocked_.reset();
  subscriptions_.reset();
  driver_.reset();
  context_.shared.closing.erase(shared_from_this());
}

void Session::answer(const Reply& answer) {
  const bool is_heard = is_answered_ && unanswered_ == 0;
  if (is_heard) context_.tell(answer, protocol_);
  go_on();
}

void Session::go_on() {
  if (unanswered_ > 0) --unanswered_;
  if (const auto done = std::exchange(done_, {})) done();
}

bool Session::can_run(const Arguments& args) const {
  const auto name = to_upper(args.front());
  return find_command(name) || is_script(name) || name == "PUBLISH";
}

std::optional<Reply> Session::mistake_in(const Arguments& args) const {
  const auto name = to_upper(args.front());
  if (const auto* command = find_command(name)) return check_arity(*command, args);
  if (name == "PUBLISH")
    return args.size() == 3 ? std::nullopt
                            : std::optional(error("wrong number of arguments for 'publish' command"));
  if (args.size() < 3) return error("wrong number of arguments for 'eval' command");
  if (!key_count(args)) return error("Number of keys can't be greater than number of args, or negative");
  if (!name.starts_with("EVALSHA") || context_.shared.scripts.find(args[1])) return std::nullopt;
  return Reply{Failure{"NOSCRIPT No matching script. Please use EVAL."}};
}

std::vector<std::string> Session::keys_needed(const Arguments& args) const {
  const auto name = to_upper(args.front());
  if (const auto* command = find_command(name)) return keys_of(*command, args);
  if (!is_script(name)) return {};
  const auto first = args.begin() + 3;
  return {first, first + static_cast<std::ptrdiff_t>(key_count(args).value_or(0))};
}

Reply Session::run(TransactionBuffer& buffer, const Arguments& args, const Timing& timing) {
  const auto name = to_upper(args.front());
  if (const auto* command = find_command(name)) return command->run(buffer, args, timing);
  if (is_script(name)) return run_script(buffer, args, timing);
  buffer.publish(args[1], args[2]);
  return {context_.shared.subscribers.of(args[1])};
}

Reply Session::run_script(TransactionBuffer& buffer, const Arguments& args, const Timing& timing) {
  const bool by_digest = to_upper(args.front()).starts_with("EVALSHA");
  const auto* source = by_digest ? context_.shared.scripts.find(args[1]) : &args[1];
  if (!source) return {Failure{"NOSCRIPT No matching script. Please use EVAL."}};
  if (!by_digest) context_.shared.scripts.add(*source);
  if (!engine_) engine_ = std::make_unique<ScriptEngine>();
  const auto keys = keys_needed(args);
  const auto arguments = args.begin() + 3 + static_cast<std::ptrdiff_t>(keys.size());
  const bool may_write = !to_upper(args.front()).ends_with("_RO");
  const auto before = may_write ? TransactionBuffer::Saved() : buffer.saved();
  auto answer = engine_->run(*source, keys, {arguments, args.end()}, buffer, timing);
  if (may_write || buffer.changes() == before.changes) return answer;
  buffer.restore(before);
  return error("Write commands are not allowed from read-only scripts.");
}

void Session::execute(Execution::Request wanted, const std::function<void(const Reply&)>& then) {
  const std::weak_ptr<Session> weak = weak_from_this();
  execution_ = std::make_shared<Execution>(*driver_, cache_, context_.shared.retry_queues, std::move(wanted),
                                           [weak, then](const Reply& answer) {
                                             const auto self = weak.lock();
                                             if (!self) return;
                                             if (then) then(answer);
                                             self->answer(answer);
                                           });
  execution_->begin();
}

void Session::run_waiting(const Arguments& args, const std::string& timeout) {
  constexpr double kSecondsMax = 1e9;
  const auto seconds = number_of(timeout);
  if (!seconds || *seconds > kSecondsMax) return answer(error("timeout is not a float or out of range"));
  if (*seconds < 0) return answer(error("timeout is negative"));
  run_waiting(args, std::chrono::milliseconds(static_cast<std::int64_t>(std::ceil(*seconds * 1'000))));
}

void Session::run_waiting(const Arguments& args, std::chrono::milliseconds within) {
  Execution::Request wanted{.keys = keys_needed(args), .database_prefix = database_prefix_};
  wanted.run = [this, args](TransactionBuffer& buffer, const Timing& timing) {
    return run(buffer, args, timing);
  };
  const auto ended = [weak = weak_from_this(), args, within](const Reply& told) {
    const auto self = weak.lock();
    if (!self) return;
    const bool found_nothing =
        base::holds_alternative<Nil>(told.value) || base::holds_alternative<NilArray>(told.value);
    // It ends with this where its time is up.
    const auto waiting = self->blocked_;
    if (found_nothing && waiting) return waiting->found_nothing();
    const auto end = [weak](const Reply& answer) {
      const auto its = weak.lock();
      if (!its) return;
      its->blocked_.reset();
      its->answer(answer);
    };
    if (!found_nothing || !self->context_.is_connected()) return end(told);
    self->blocked_ = std::make_shared<BlockedCommand>(
        self->context_.io, *self->driver_, self->context_.shared.blocked_queues,
        within.count() == 0 ? std::nullopt : std::optional(within),
        BlockedCommand::Callbacks{[weak, args, within] {
                                    if (const auto its = weak.lock()) its->run_waiting(args, within);
                                  },
                                  [end, told] { end(told); },
                                  [end](const client::Outcome& outcome) { end(failure_of(outcome)); }});
    auto keys = self->keys_needed(args);
    for (auto& key : keys) key = self->database_prefix_ + key;
    self->blocked_->begin(keys);
  };
  execution_ =
      std::make_shared<Execution>(*driver_, cache_, context_.shared.retry_queues, std::move(wanted), ended);
  execution_->begin();
}

void Session::ask(client::Question question, const std::function<Reply(const lock::Reply&)>& then) {
  driver_->begin(std::move(question), kReplyTimeout,
                 [weak = weak_from_this(), then](const client::Finished& finished) {
                   const auto self = weak.lock();
                   if (!self) return;
                   const auto* reply = base::get_if<lock::Reply>(&finished.outcome);
                   const bool is_refused = reply && base::holds_alternative<lock::Refused>(*reply);
                   self->answer(reply && !is_refused ? then(*reply) : failure_of(finished.outcome));
                 });
}

void Session::handle(Arguments args, std::function<void()> done) {
  done_ = std::move(done);
  if (args.empty()) return go_on();
  const auto name = to_upper(args.front());
  // A page in a browser can send a request here, whose lines would be commands.
  if (name == "POST" || name == "HOST:") {
    is_over_ = true;
    return answer(error("this is no HTTP: the port of --http speaks that"));
  }
  const auto handler = handlers().find(name);
  const bool ends_queue = name == "EXEC" || name == "DISCARD" || name == "MULTI" || name == "WATCH" ||
                          name == "QUIT" || name == "RESET";
  if (handler != handlers().end() && (!is_queueing_ || ends_queue)) return (this->*handler->second)(args);
  if (!can_run(args)) {
    is_queue_broken_ = is_queueing_;
    return answer(handler == handlers().end() ? unknown_command(args)
                                              : error("Command not allowed inside a transaction"));
  }
  if (auto invalid = mistake_in(args)) {
    is_queue_broken_ = is_queueing_;
    return answer(*invalid);
  }
  is_queueing_ ? queue(std::move(args)) : run_now(std::move(args));
}

void Session::queue(Arguments args) {
  for (const auto& word : args) queued_bytes_ += word.size();
  if (queued_bytes_ > 2 * lock::kTransactionBytesMax || queued_.size() >= kQueuedMax) {
    is_queue_broken_ = true;
    return answer(transaction_too_large());
  }
  if (!is_queue_broken_) queued_.push_back(std::move(args));
  answer({Status{"QUEUED"}});
}

void Session::run_now(Arguments args) {
  const auto name = to_upper(args.front());
  if (protocol_ == 2 && !subscriptions_->empty()) {
    if (name == "PING") return answer({Array{{{"pong"}, {args.size() > 1 ? args[1] : ""}}}});
    return answer(
        error("Can't execute '" + args.front() +
              "': only (P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / RESET are allowed in this context"));
  }
  if (const auto* command = find_command(name); command && command->timeout_at != 0) {
    const auto at = command->timeout_at;
    return run_waiting(args, at < 0 ? args.back() : args[static_cast<std::size_t>(at)]);
  }
  const bool takes_new =
      name == "SETNX" || (name == "SET" && std::ranges::any_of(args, [](const std::string& word) {
                            return to_upper(word) == "NX";
                          }));
  Execution::Request wanted{.keys = keys_needed(args),
                            .assumed_absent = takes_new && finds_locks_free_ ? args[1] : "",
                            .database_prefix = database_prefix_};
  wanted.run = [this, args = std::move(args)](TransactionBuffer& buffer, const Timing& timing) {
    return run(buffer, args, timing);
  };
  execute(std::move(wanted), takes_new ? [this](const Reply& answer) {
    finds_locks_free_ = !base::holds_alternative<Nil>(answer.value) && answer != Reply{std::int64_t{0}};
  } : std::function<void(const Reply&)>());
}

void Session::multi(const Arguments&) {
  if (is_queueing_) return answer(error("MULTI calls can not be nested"));
  is_queueing_ = true;
  is_queue_broken_ = false;
  queued_bytes_ = 0;
  queued_.clear();
  answer(ok());
}

void Session::discard(const Arguments&) {
  if (!std::exchange(is_queueing_, false)) return answer(error("DISCARD without MULTI"));
  watched_.clear();
  answer(ok());
}

void Session::exec(const Arguments&) {
  if (!std::exchange(is_queueing_, false)) return answer(error("EXEC without MULTI"));
  const auto watched = std::exchange(watched_, {});
  if (is_queue_broken_)
    return answer({Failure{"EXECABORT Transaction discarded because of previous errors."}});
  Execution::Request wanted;
  wanted.database_prefix = database_prefix_;
  for (const auto& args : queued_) {
    for (auto& key : keys_needed(args)) wanted.keys.push_back(std::move(key));
  }
  wanted.watched = watched;
  wanted.run = [this, commands = std::exchange(queued_, {})](TransactionBuffer& buffer,
                                                             const Timing& timing) {
    Array answers;
    ReplySize bytes;
    for (const auto& args : commands) {
      answers.items.push_back(run(buffer, args, timing));
      bytes.add(bytes_in(answers.items.back()));
    }
    return Reply{std::move(answers)};
  };
  execute(std::move(wanted));
}

void Session::watch(const Arguments& args) {
  if (is_queueing_) return answer(error("WATCH inside MULTI is not allowed"));
  if (args.size() < 2) return answer(error("wrong number of arguments for 'watch' command"));
  if (args.size() > lock::kTransactionPartsMax) return answer(transaction_too_large());
  const auto unread = std::make_shared<std::size_t>(args.size() - 1);
  const auto wrong = std::make_shared<std::optional<Reply>>();
  for (std::size_t i = 1; i < args.size(); ++i) {
    driver_->begin(lock::Query(lock::GetKeys{lock::only(database_prefix_ + args[i]), 0, true}), kReplyTimeout,
                   [weak = weak_from_this(), key = database_prefix_ + args[i], unread,
                    wrong](const client::Finished& finished) {
                     const auto self = weak.lock();
                     if (!self) return;
                     const auto* reply = base::get_if<lock::Reply>(&finished.outcome);
                     const auto* found = reply ? base::get_if<lock::Keys>(reply) : nullptr;
                     if (!found) *wrong = failure_of(finished.outcome);
                     if (found)
                       self->watched_.emplace(
                           key, found->keys.empty() ? lock::Revision() : found->keys.front().revision);
                     if (--*unread == 0) self->answer(wrong->value_or(ok()));
                   });
  }
}

void Session::unwatch(const Arguments&) {
  watched_.clear();
  answer(ok());
}

void Session::script(const Arguments& args) {
  auto& scripts = context_.shared.scripts;
  const auto what = args.size() > 1 ? to_upper(args[1]) : "";
  if (what == "LOAD" && args.size() == 3) {
    if (!engine_) engine_ = std::make_unique<ScriptEngine>();
    if (const auto wrong = engine_->check(args[2])) return answer(*wrong);
    return answer({scripts.add(args[2])});
  }
  if (what == "EXISTS") {
    Array there;
    for (std::size_t i = 2; i < args.size(); ++i)
      there.items.push_back({std::int64_t{scripts.find(args[i]) != nullptr}});
    return answer({std::move(there)});
  }
  if (what == "FLUSH") {
    scripts.clear();
    return answer(ok());
  }
  answer(error(
      "unknown subcommand or wrong number of arguments for 'script': there are LOAD, EXISTS and FLUSH"));
}

void Session::flush(const Arguments& args) {
  const auto done = [this] { answer(ok()); };
  if (to_upper(args[0]) == "FLUSHALL") return erase_all({}, done);
  if (!database_prefix_.empty()) return erase_all(lock::beginning_with(database_prefix_), done);
  const auto others = lock::beginning_with(std::string(kDatabasePrefix));
  erase_all({{}, others.first}, [this, others, done] { erase_all({others.end, {}}, done); });
}

// As many as one transaction can, until there are none.
void Session::erase_all(const lock::KeyRange& range, const std::function<void()>& then) {
  driver_->begin(lock::Query(lock::GetKeys{range, lock::kTransactionPartsMax, true}), kReplyTimeout,
                 [weak = weak_from_this(), range, then](const client::Finished& finished) {
                   const auto self = weak.lock();
                   if (!self) return;
                   const auto* reply = base::get_if<lock::Reply>(&finished.outcome);
                   const auto* page = reply ? base::get_if<lock::Keys>(reply) : nullptr;
                   if (!page) return self->answer(unfinished(finished.outcome));
                   if (page->keys.empty()) return then();
                   self->erase(*page, range, then);
                 });
}

void Session::erase(const lock::Keys& page, const lock::KeyRange& range, const std::function<void()>& then) {
  lock::Transaction transaction;
  for (const auto& view : page.keys) transaction.writes.emplace_back(lock::EraseKey{view.key});
  cache_ = {};
  driver_->begin(lock::Operation(std::move(transaction)), kReplyTimeout,
                 [weak = weak_from_this(), range, then](const client::Finished& finished) {
                   const auto self = weak.lock();
                   if (!self) return;
                   const auto* reply = base::get_if<lock::Reply>(&finished.outcome);
                   // Without a session nothing was done: the next one opens another.
                   const bool goes_on = reply && (base::holds_alternative<lock::Committed>(*reply) ||
                                                  base::holds_alternative<lock::SessionExpired>(*reply));
                   goes_on ? self->erase_all(range, then) : self->answer(unfinished(finished.outcome));
                 });
}

}  // namespace net::redis

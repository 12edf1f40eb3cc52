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
std::optional<std::size_t> key_count(const Words& words) {
  const auto count = words.size() > 2 ? integer_of(words[2]) : std::nullopt;
  if (!count || *count < 0 || static_cast<std::size_t>(*count) > words.size() - 3) return std::nullopt;
  return static_cast<std::size_t>(*count);
}

// Of FLUSHALL: what was erased before stays so.
Answer unfinished(const client::Outcome& outcome) {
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

Conversation::Conversation(Surroundings surroundings) : surroundings_(std::move(surroundings)) {
  ++surroundings_.shared.conversations;
}

Conversation::~Conversation() {
  --surroundings_.shared.conversations;
}

base::Status Conversation::begin() {
  return become(key_);
}

base::Status Conversation::become(const std::string& key) {
  // He is who he was.
  if (driver_ && key == key_) return base::Done{};
  auto identity = surroundings_.identify(key);
  if (!identity) return identity.failure();
  key_ = key;
  identity_ = std::move(identity).value();
  open_driver();
  return base::Done{};
}

void Conversation::open_driver() {
  client::Config config;
  config.endpoints = {"this server"};
  config.session_ttl = kSessionTtl;
  config.who = (name_.empty() ? "" : name_ + " at ") + surroundings_.who + " by Redis";
  config.seed = std::random_device()();
  Security security;
  security.way_in = [&shared = surroundings_.shared, identity = identity_] {
    return shared.admission(identity);
  };
  subscriptions_.reset();
  memory_ = {};
  driver_ = std::make_unique<ClientDriver>(surroundings_.io, std::move(config), std::move(security));
  subscriptions_ =
      std::make_unique<Subscriptions>(*driver_, surroundings_.shared.audience,
                                      [this](const Answer& told) { surroundings_.tell(told, protocol_); });
}

void Conversation::end() {
  if (execution_) std::exchange(execution_, {})->abandon();
  waiting_.reset();
  done_ = {};
  if (!driver_) return;
  // From within one of the driver's own calls it can't be destroyed.
  surroundings_.shared.closing.insert(shared_from_this());
  const auto free = [weak = weak_from_this()] {
    const auto self = weak.lock();
    if (!self) return;
    boost::asio::post(self->surroundings_.io, [weak] {
      if (const auto its = weak.lock()) its->abandon();
    });
  };
  if (!driver_->session()) return free();
  driver_->begin(client::CloseSession{}, std::chrono::seconds(5),
                 [free](const client::Finished&) { free(); });
}

void Conversation::abandon() {
  if (execution_) std::exchange(execution_, {})->abandon();
  waiting_.reset();
  subscriptions_.reset();
  driver_.reset();
  surroundings_.shared.closing.erase(shared_from_this());
}

void Conversation::answer(const Answer& answer) {
  const bool is_heard = is_answered_ && unanswered_ == 0;
  if (is_heard) surroundings_.tell(answer, protocol_);
  go_on();
}

void Conversation::go_on() {
  if (unanswered_ > 0) --unanswered_;
  if (const auto done = std::exchange(done_, {})) done();
}

bool Conversation::can_run(const Words& words) const {
  const auto name = capitals(words.front());
  return find_command(name) || is_script(name) || name == "PUBLISH";
}

std::optional<Answer> Conversation::mistake_in(const Words& words) const {
  const auto name = capitals(words.front());
  if (const auto* command = find_command(name)) return misuse(*command, words);
  if (name == "PUBLISH")
    return words.size() == 3 ? std::nullopt
                             : std::optional(error("wrong number of arguments for 'publish' command"));
  if (words.size() < 3) return error("wrong number of arguments for 'eval' command");
  if (!key_count(words)) return error("Number of keys can't be greater than number of args, or negative");
  if (!name.starts_with("EVALSHA") || surroundings_.shared.scripts.find(words[1])) return std::nullopt;
  return Answer{Failure{"NOSCRIPT No matching script. Please use EVAL."}};
}

std::vector<std::string> Conversation::keys_needed(const Words& words) const {
  const auto name = capitals(words.front());
  if (const auto* command = find_command(name)) return keys_of(*command, words);
  if (!is_script(name)) return {};
  const auto first = words.begin() + 3;
  return {first, first + static_cast<std::ptrdiff_t>(key_count(words).value_or(0))};
}

Answer Conversation::run(Workspace& workspace, const Words& words, const Moment& moment) {
  const auto name = capitals(words.front());
  if (const auto* command = find_command(name)) return command->run(workspace, words, moment);
  if (is_script(name)) return run_script(workspace, words, moment);
  workspace.publish(words[1], words[2]);
  return {surroundings_.shared.audience.of(words[1])};
}

Answer Conversation::run_script(Workspace& workspace, const Words& words, const Moment& moment) {
  const bool by_digest = capitals(words.front()).starts_with("EVALSHA");
  const auto* source = by_digest ? surroundings_.shared.scripts.find(words[1]) : &words[1];
  if (!source) return {Failure{"NOSCRIPT No matching script. Please use EVAL."}};
  if (!by_digest) surroundings_.shared.scripts.add(*source);
  if (!engine_) engine_ = std::make_unique<ScriptEngine>();
  const auto keys = keys_needed(words);
  const auto arguments = words.begin() + 3 + static_cast<std::ptrdiff_t>(keys.size());
  const bool may_write = !capitals(words.front()).ends_with("_RO");
  const auto before = may_write ? Workspace::Saved() : workspace.saved();
  auto answer = engine_->run(*source, keys, {arguments, words.end()}, workspace, moment);
  if (may_write || workspace.changes() == before.changes) return answer;
  workspace.restore(before);
  return error("Write commands are not allowed from read-only scripts.");
}

void Conversation::execute(Execution::Wanted wanted, const std::function<void(const Answer&)>& then) {
  const std::weak_ptr<Conversation> weak = weak_from_this();
  execution_ = std::make_shared<Execution>(*driver_, memory_, surroundings_.shared.turns, std::move(wanted),
                                           [weak, then](const Answer& answer) {
                                             const auto self = weak.lock();
                                             if (!self) return;
                                             if (then) then(answer);
                                             self->answer(answer);
                                           });
  execution_->begin();
}

void Conversation::run_waiting(const Words& words, const std::string& timeout) {
  constexpr double kSecondsMax = 1e9;
  const auto seconds = number_of(timeout);
  if (!seconds || *seconds > kSecondsMax) return answer(error("timeout is not a float or out of range"));
  if (*seconds < 0) return answer(error("timeout is negative"));
  run_waiting(words, std::chrono::milliseconds(static_cast<std::int64_t>(std::ceil(*seconds * 1'000))));
}

void Conversation::run_waiting(const Words& words, std::chrono::milliseconds within) {
  Execution::Wanted wanted{.keys = keys_needed(words), .beginning = beginning_};
  wanted.run = [this, words](Workspace& workspace, const Moment& moment) {
    return run(workspace, words, moment);
  };
  const auto ended = [weak = weak_from_this(), words, within](const Answer& told) {
    const auto self = weak.lock();
    if (!self) return;
    const bool found_nothing =
        base::holds_alternative<Nil>(told.value) || base::holds_alternative<NilArray>(told.value);
    // It ends with this where its time is up.
    const auto waiting = self->waiting_;
    if (found_nothing && waiting) return waiting->found_nothing();
    const auto end = [weak](const Answer& answer) {
      const auto its = weak.lock();
      if (!its) return;
      its->waiting_.reset();
      its->answer(answer);
    };
    if (!found_nothing || !self->surroundings_.is_there()) return end(told);
    self->waiting_ = std::make_shared<Waiting>(
        self->surroundings_.io, *self->driver_, self->surroundings_.shared.waiting_lines,
        within.count() == 0 ? std::nullopt : std::optional(within),
        Waiting::Told{[weak, words, within] {
                        if (const auto its = weak.lock()) its->run_waiting(words, within);
                      },
                      [end, told] { end(told); },
                      [end](const client::Outcome& outcome) { end(failure_of(outcome)); }});
    auto keys = self->keys_needed(words);
    for (auto& key : keys) key = self->beginning_ + key;
    self->waiting_->begin(keys);
  };
  execution_ =
      std::make_shared<Execution>(*driver_, memory_, surroundings_.shared.turns, std::move(wanted), ended);
  execution_->begin();
}

void Conversation::ask(client::Question question, const std::function<Answer(const lock::Reply&)>& then) {
  driver_->begin(std::move(question), kAnswerWithin,
                 [weak = weak_from_this(), then](const client::Finished& finished) {
                   const auto self = weak.lock();
                   if (!self) return;
                   const auto* reply = base::get_if<lock::Reply>(&finished.outcome);
                   const bool is_refused = reply && base::holds_alternative<lock::Refused>(*reply);
                   self->answer(reply && !is_refused ? then(*reply) : failure_of(finished.outcome));
                 });
}

void Conversation::hear(Words words, std::function<void()> done) {
  done_ = std::move(done);
  if (words.empty()) return go_on();
  const auto name = capitals(words.front());
  // A page in a browser can send a request here, whose lines would be commands.
  if (name == "POST" || name == "HOST:") {
    is_over_ = true;
    return answer(error("this is no HTTP: the port of --http speaks that"));
  }
  const auto handler = handlers().find(name);
  const bool ends_queue = name == "EXEC" || name == "DISCARD" || name == "MULTI" || name == "WATCH" ||
                          name == "QUIT" || name == "RESET";
  if (handler != handlers().end() && (!is_queueing_ || ends_queue)) return (this->*handler->second)(words);
  if (!can_run(words)) {
    is_queue_broken_ = is_queueing_;
    return answer(handler == handlers().end() ? unknown_command(words)
                                              : error("Command not allowed inside a transaction"));
  }
  if (auto mistake = mistake_in(words)) {
    is_queue_broken_ = is_queueing_;
    return answer(*mistake);
  }
  is_queueing_ ? queue(std::move(words)) : run_now(std::move(words));
}

void Conversation::queue(Words words) {
  for (const auto& word : words) queued_bytes_ += word.size();
  if (queued_bytes_ > 2 * lock::kTransactionBytesMax || queued_.size() >= kQueuedMax) {
    is_queue_broken_ = true;
    return answer(too_much());
  }
  if (!is_queue_broken_) queued_.push_back(std::move(words));
  answer({Status{"QUEUED"}});
}

void Conversation::run_now(Words words) {
  const auto name = capitals(words.front());
  if (protocol_ == 2 && !subscriptions_->empty()) {
    if (name == "PING") return answer({Array{{{"pong"}, {words.size() > 1 ? words[1] : ""}}}});
    return answer(
        error("Can't execute '" + words.front() +
              "': only (P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / RESET are allowed in this context"));
  }
  if (const auto* command = find_command(name); command && command->timeout_at != 0) {
    const auto at = command->timeout_at;
    return run_waiting(words, at < 0 ? words.back() : words[static_cast<std::size_t>(at)]);
  }
  const bool takes_new =
      name == "SETNX" || (name == "SET" && std::ranges::any_of(words, [](const std::string& word) {
                            return capitals(word) == "NX";
                          }));
  Execution::Wanted wanted{.keys = keys_needed(words),
                           .hopes_for_none = takes_new && finds_locks_free_ ? words[1] : "",
                           .beginning = beginning_};
  wanted.run = [this, words = std::move(words)](Workspace& workspace, const Moment& moment) {
    return run(workspace, words, moment);
  };
  execute(std::move(wanted), takes_new ? [this](const Answer& answer) {
    finds_locks_free_ = !base::holds_alternative<Nil>(answer.value) && answer != Answer{std::int64_t{0}};
  } : std::function<void(const Answer&)>());
}

void Conversation::multi(const Words&) {
  if (is_queueing_) return answer(error("MULTI calls can not be nested"));
  is_queueing_ = true;
  is_queue_broken_ = false;
  queued_bytes_ = 0;
  queued_.clear();
  answer(ok());
}

void Conversation::discard(const Words&) {
  if (!std::exchange(is_queueing_, false)) return answer(error("DISCARD without MULTI"));
  watched_.clear();
  answer(ok());
}

void Conversation::exec(const Words&) {
  if (!std::exchange(is_queueing_, false)) return answer(error("EXEC without MULTI"));
  const auto watched = std::exchange(watched_, {});
  if (is_queue_broken_)
    return answer({Failure{"EXECABORT Transaction discarded because of previous errors."}});
  Execution::Wanted wanted;
  wanted.beginning = beginning_;
  for (const auto& words : queued_) {
    for (auto& key : keys_needed(words)) wanted.keys.push_back(std::move(key));
  }
  wanted.watched = watched;
  wanted.run = [this, commands = std::exchange(queued_, {})](Workspace& workspace, const Moment& moment) {
    Array answers;
    AnswerBytes bytes;
    for (const auto& words : commands) {
      answers.items.push_back(run(workspace, words, moment));
      bytes.add(bytes_in(answers.items.back()));
    }
    return Answer{std::move(answers)};
  };
  execute(std::move(wanted));
}

void Conversation::watch(const Words& words) {
  if (is_queueing_) return answer(error("WATCH inside MULTI is not allowed"));
  if (words.size() < 2) return answer(error("wrong number of arguments for 'watch' command"));
  if (words.size() > lock::kTransactionPartsMax) return answer(too_much());
  const auto unread = std::make_shared<std::size_t>(words.size() - 1);
  const auto wrong = std::make_shared<std::optional<Answer>>();
  for (std::size_t i = 1; i < words.size(); ++i) {
    driver_->begin(lock::Query(lock::GetKeys{lock::only(beginning_ + words[i]), 0, true}), kAnswerWithin,
                   [weak = weak_from_this(), key = beginning_ + words[i], unread,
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

void Conversation::unwatch(const Words&) {
  watched_.clear();
  answer(ok());
}

void Conversation::script(const Words& words) {
  auto& scripts = surroundings_.shared.scripts;
  const auto what = words.size() > 1 ? capitals(words[1]) : "";
  if (what == "LOAD" && words.size() == 3) {
    if (!engine_) engine_ = std::make_unique<ScriptEngine>();
    if (const auto wrong = engine_->check(words[2])) return answer(*wrong);
    return answer({scripts.add(words[2])});
  }
  if (what == "EXISTS") {
    Array there;
    for (std::size_t i = 2; i < words.size(); ++i)
      there.items.push_back({std::int64_t{scripts.find(words[i]) != nullptr}});
    return answer({std::move(there)});
  }
  if (what == "FLUSH") {
    scripts.clear();
    return answer(ok());
  }
  answer(error(
      "unknown subcommand or wrong number of arguments for 'script': there are LOAD, EXISTS and FLUSH"));
}

void Conversation::flush(const Words& words) {
  const auto done = [this] { answer(ok()); };
  if (capitals(words[0]) == "FLUSHALL") return erase_all({}, done);
  if (!beginning_.empty()) return erase_all(lock::beginning_with(beginning_), done);
  const auto others = lock::beginning_with(std::string(kOtherDatabases));
  erase_all({{}, others.first}, [this, others, done] { erase_all({others.end, {}}, done); });
}

// As many as one transaction can, until there are none.
void Conversation::erase_all(const lock::KeyRange& range, const std::function<void()>& then) {
  driver_->begin(lock::Query(lock::GetKeys{range, lock::kTransactionPartsMax, true}), kAnswerWithin,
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

void Conversation::erase(const lock::Keys& page, const lock::KeyRange& range,
                         const std::function<void()>& then) {
  lock::Transaction transaction;
  for (const auto& view : page.keys) transaction.writes.emplace_back(lock::EraseKey{view.key});
  memory_ = {};
  driver_->begin(lock::Operation(std::move(transaction)), kAnswerWithin,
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

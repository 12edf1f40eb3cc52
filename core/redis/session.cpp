#include "core/redis/session.hpp"

#include <algorithm>
#include <cmath>

#include "core/redis/commands/databases.hpp"
#include "core/redis/flush.hpp"
#include "core/redis/key_reads.hpp"

namespace redis {
namespace {

constexpr lock::Millis kSessionTtl{15'000};

bool sets_if_absent(const std::string& name, const Arguments& args) {
  const auto is_nx = [](const std::string& argument) { return to_upper(argument) == "NX"; };
  return name == "SETNX" || (name == "SET" && std::ranges::any_of(args, is_nx));
}

lock::Need need_of(const std::string& name) {
  if (name == "SCRIPT" || name.starts_with("EVAL")) return lock::Need::key_right;
  // Clients send these before AUTH, and health checks send them without credentials.
  static const std::set<std::string> kPublic = {"HELLO", "AUTH", "QUIT",  "RESET",   "SELECT",  "CLIENT",
                                                "PING",  "ECHO", "TIME",  "CONFIG",  "COMMAND", "INFO",
                                                "ROLE",  "WAIT", "MULTI", "DISCARD", "SENTINEL"};
  return kPublic.contains(name) ? lock::Need::nothing : lock::Need::account;
}

}  // namespace

const std::map<std::string, Session::Handler>& Session::handlers() {
  static const std::map<std::string, Handler> all = {
      {"HELLO", &Session::hello},
      {"AUTH", &Session::auth},
      {"QUIT", &Session::quit},
      {"RESET", &Session::reset},
      {"SELECT", &Session::select},
      {"CLIENT", &Session::client},
      {"COMMAND", &Session::command},
      {"CONFIG", &Session::config},
      {"INFO", &Session::info},
      {"ROLE", &Session::role},
      {"WAIT", &Session::wait},
      {"SENTINEL", &Session::sentinel},
      {"MULTI", &Session::multi},
      {"EXEC", &Session::exec},
      {"DISCARD", &Session::discard},
      {"WATCH", &Session::watch},
      {"UNWATCH", &Session::unwatch},
      {"SCRIPT", &Session::script},
      {"SUBSCRIBE", &Session::subscribe},
      {"PSUBSCRIBE", &Session::subscribe},
      {"UNSUBSCRIBE", &Session::unsubscribe},
      {"PUNSUBSCRIBE", &Session::unsubscribe},
      {"PUBSUB", &Session::pubsub},
      {"FLUSHDB", &Session::flush},
      {"FLUSHALL", &Session::flush},
  };
  return all;
}

std::vector<std::string> Session::command_names() {
  auto names = Interpreter::command_names();
  for (const auto& [name, handler] : handlers()) names.push_back(name);
  return names;
}

Session::Session(Context context)
    : context_(std::move(context)),
      id_(++context_.shared.last_client_id),
      interpreter_(context_.shared.scripts, context_.shared.subscribers, context_.shared.cpu_clock,
                   context_.shared.script_limits),
      subscriptions_(
          context_.shared,
          {.id = id_,
           .send = [this](const Reply& reply) { context_.send(reply, protocol_); },
           .may_see = [this](const std::string& names) { return context_.may_see(identity_, names); },
           .disconnect =
               [this](const Reply& error) {
                 const auto self = shared_from_this();
                 is_over_ = true;
                 // The client would take it for the reply to a command that may be applied.
                 if (!done_) context_.send(error, protocol_);
                 context_.disconnect();
               }}) {
  ++context_.shared.sessions;
}

Session::~Session() {
  --context_.shared.sessions;
}

base::Status Session::begin() {
  auto identity = context_.identify({});
  if (!identity) return identity.failure();
  identity_ = std::move(identity).value();
  open_driver();
  context_.authorize(identity_, lock::Need::nothing, [](const auto&) {});
  return base::Done{};
}

void Session::authenticate(const std::string& key, std::function<void()> then) {
  const auto identity = context_.identify(key);
  if (!identity) return respond({Failure{"WRONGPASS " + identity.error()}});
  const auto on_decided = [weak = weak_from_this(), key, caller = identity.value(),
                           then = std::move(then)](const lock::Checked<lock::Privileges>& checked) {
    const auto self = weak.lock();
    if (!self || !self->done_) return;
    if (!checked) {
      const auto& refused = checked.failure();
      return self->respond(refused.kind() == lock::RefusalKind::unauthenticated
                               ? Reply{Failure{"WRONGPASS " + refused.text()}}
                               : failure_of(lock::Reply(refused)));
    }
    self->identity_ = caller;
    if (std::exchange(self->access_key_, key) != key) self->open_driver();
    then();
  };
  context_.authorize(identity.value(), key.empty() ? lock::Need::nothing : lock::Need::identity, on_decided);
}

void Session::open_driver() {
  client::Config config;
  config.endpoints = {"this server"};
  config.session_ttl = kSessionTtl;
  config.who = (name_.empty() ? "" : name_ + " at ") + context_.remote + " by Redis";
  config.seed = context_.shared.loop.random_seed();
  cache_ = {};
  driver_ = context_.open_driver(std::move(config), identity_);
}

std::shared_ptr<CommandCalls> Session::start_calls() {
  calls_ = std::make_shared<CommandCalls>(context_.shared.loop, *driver_, [this] {
    has_hung_up_ = has_hung_up_ || !context_.is_connected();
    return !has_hung_up_;
  });
  if (has_hung_up_) calls_->on_hang_up();
  return calls_;
}

void Session::hang_up() {
  has_hung_up_ = true;
  if (calls_) calls_->on_hang_up();
}

void Session::stop_command() {
  done_ = {};
  if (calls_) std::exchange(calls_, {})->abandon();
  if (execution_) std::exchange(execution_, {})->abandon();
  blocked_.reset();
  subscriptions_.clear();
}

// The name is displayed with the client's holds, unless its cluster session was opened earlier.
void Session::set_name(const std::string& name) {
  if (std::exchange(name_, name) != name && !driver_->session()) open_driver();
}

void Session::end() {
  if (done_) ++context_.shared.counters.cancelled;
  stop_command();
  if (!driver_ || context_.shared.closing.contains(shared_from_this())) return;
  // The driver cannot be destroyed inside one of its own callbacks.
  context_.shared.closing.insert(shared_from_this());
  const auto destroy_later = [&loop = context_.shared.loop, weak = weak_from_this()] {
    loop.post([weak] {
      if (const auto self = weak.lock()) self->abandon();
    });
  };
  if (!driver_->session()) return destroy_later();
  driver_->begin(client::CloseSession{}, std::chrono::seconds(5),
                 [destroy_later](const client::Finished&) { destroy_later(); });
}

void Session::abandon() {
  stop_command();
  driver_.reset();
  context_.shared.closing.erase(shared_from_this());
}

void Session::respond(const Reply& reply) {
  auto& counters = context_.shared.counters;
  if (reply.is_failure()) ++counters.errors;
  if (reply.is_failure() && calls_ && calls_->is_expired())
    ++(has_hung_up_ ? counters.cancelled : counters.timeouts);
  if (are_replies_on_ && replies_to_skip_ == 0) context_.send(reply, protocol_);
  finish_command();
}

std::function<void(const Reply&)> Session::responder() {
  return [weak = weak_from_this()](const Reply& reply) {
    if (const auto self = weak.lock()) self->respond(reply);
  };
}

void Session::finish_command() {
  if (calls_) std::exchange(calls_, {})->abandon();
  if (replies_to_skip_ > 0) --replies_to_skip_;
  if (const auto done = std::exchange(done_, {})) done();
}

void Session::handle(Arguments args, std::function<void()> done) {
  done_ = std::move(done);
  if (args.empty()) return finish_command();
  const auto name = to_upper(args.front());
  ++context_.shared.counters.commands;
  if (name.starts_with("EVAL")) ++context_.shared.counters.scripts;
  // A web page can send an HTTP request to this port, and its lines would run as commands.
  if (name == "POST" || name == "HOST:") {
    is_over_ = true;
    return respond(error("HTTP request on the Redis port; use the address of lockd --http"));
  }
  const bool is_for_sentinel =
      name.ends_with("SUBSCRIBE") && std::all_of(args.begin() + 1, args.end(), [&](const auto& channel) {
        return is_sentinel_channel({name.starts_with('P'), channel});
      });
  auto on_decided = [weak = weak_from_this(), name,
                     args = std::move(args)](const lock::Checked<lock::Privileges>& checked) mutable {
    const auto self = weak.lock();
    if (!self || !self->done_) return;
    if (checked) {
      self->privileges_ = checked.value();
      return self->route(name, std::move(args));
    }
    if (checked.failure().code == lock::Code::too_many_connections) self->is_over_ = true;
    self->refuse(name, failure_of(lock::Reply(checked.failure())));
  };
  if (const auto refusal = context_.shared.sentinel.refusal(name)) return refuse(name, *refusal);
  context_.authorize(identity_, is_for_sentinel ? lock::Need::nothing : need_of(name), std::move(on_decided));
}

void Session::refuse(const std::string& name, const Reply& error) {
  if (name == "EXEC") {
    multi_.reset();
    watched_.clear();
  }
  if (multi_) multi_->abort();
  respond(error);
}

void Session::route(const std::string& name, Arguments args) {
  interpreter_.set_account(privileges_.account(), privileges_.allow(lock::Right::administer, "*"));
  const auto handler = handlers().find(name);
  const bool has_handler = handler != handlers().end();
  const bool is_never_queued = name == "EXEC" || name == "DISCARD" || name == "MULTI" || name == "WATCH" ||
                               name == "QUIT" || name == "RESET";
  if (has_handler && (!multi_ || is_never_queued)) return (this->*handler->second)(args);
  const auto invalid = has_handler                ? error("Command not allowed inside a transaction")
                       : Interpreter::knows(name) ? interpreter_.check(args)
                                                  : unknown_command(args);
  if (invalid) {
    if (multi_) multi_->abort();
    return respond(*invalid);
  }
  multi_ ? respond(multi_->add(std::move(args))) : run_now(std::move(args));
}

Execution::Request Session::request_for(Arguments args) {
  Execution::Request request{.keys = Interpreter::keys_needed(args), .database_prefix = database_prefix_};
  request.run = [this, args = std::move(args)](TransactionBuffer& buffer, const Timing& timing) {
    return interpreter_.run(buffer, args, timing);
  };
  return request;
}

void Session::execute(Execution::Request request, Execution::Done done) {
  // The copy keeps the execution alive if the session ends during this call.
  const auto execution = execution_ = std::make_shared<Execution>(context_.shared, start_calls(), cache_,
                                                                  std::move(request), std::move(done));
  execution->begin();
}

void Session::run_now(Arguments args) {
  const auto name = to_upper(args.front());
  if (protocol_ == 2 && !subscriptions_.empty()) {
    if (name == "PING") return respond({Array{{{"pong"}, {args.size() > 1 ? args[1] : ""}}}});
    return respond(
        error("Can't execute '" + args.front() +
              "': only (P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / RESET are allowed in this context"));
  }
  if (const auto* command = find_command(name); command && command->timeout_at != 0) {
    constexpr double kSecondsMax = 1e9;
    const auto at = command->timeout_at;
    const auto seconds = number_of(at < 0 ? args.back() : args[static_cast<std::size_t>(at)]);
    if (!seconds || *seconds > kSecondsMax) return respond(error("timeout is not a float or out of range"));
    if (*seconds < 0) return respond(error("timeout is negative"));
    return run_blocking(args,
                        std::chrono::milliseconds(static_cast<std::int64_t>(std::ceil(*seconds * 1'000))));
  }
  const bool takes_lock = sets_if_absent(name, args);
  auto request = request_for(std::move(args));
  if (!takes_lock) return execute(std::move(request), responder());
  if (last_lock_was_free_) request.assumed_absent = request.keys.front();
  execute(std::move(request), [weak = weak_from_this()](const Reply& reply) {
    const auto self = weak.lock();
    if (!self) return;
    self->last_lock_was_free_ = reply != Reply{Nil{}} && reply != Reply{std::int64_t{0}};
    self->respond(reply);
  });
}

void Session::run_blocking(const Arguments& args, std::chrono::milliseconds timeout) {
  execute(request_for(args), [weak = weak_from_this(), args, timeout](const Reply& reply) {
    if (const auto self = weak.lock()) self->on_blocking_result(args, timeout, reply);
  });
}

void Session::on_blocking_result(const Arguments& args, std::chrono::milliseconds timeout,
                                 const Reply& reply) {
  const bool found_nothing = reply == Reply{Nil{}} || reply == Reply{NilArray{}};
  // The copy keeps the command alive if it times out during this call.
  // A key that was given another type meanwhile does not end the wait.
  if (const auto blocked = blocked_; blocked && (found_nothing || reply == wrong_type()))
    return blocked->found_nothing();
  const auto weak = weak_from_this();
  const auto unblock = [weak](const Reply& result) {
    const auto self = weak.lock();
    if (!self) return;
    self->blocked_.reset();
    self->respond(result);
  };
  if (!found_nothing || has_hung_up_) return unblock(reply);
  const auto retry = [weak, args, timeout] {
    if (const auto self = weak.lock()) self->run_blocking(args, timeout);
  };
  blocked_ = std::make_shared<BlockedCommand>(
      context_.shared.loop, *driver_, context_.shared.blocked_queues,
      timeout.count() == 0 ? std::nullopt : std::optional(timeout),
      BlockedCommand::Callbacks{retry, [unblock, reply] { unblock(reply); },
                                [unblock](const client::Outcome& outcome) { unblock(failure_of(outcome)); }});
  auto keys = Interpreter::keys_needed(args);
  for (auto& key : keys) key.insert(0, database_prefix_);
  blocked_->begin(keys);
}

void Session::hello(const Arguments& args) {
  int protocol = protocol_;
  std::string key = access_key_, name = name_;
  if (args.size() > 1) {
    if (args[1] != "2" && args[1] != "3") return respond({Failure{"NOPROTO unsupported protocol version"}});
    protocol = args[1] == "2" ? 2 : 3;
  }
  for (std::size_t i = 2; i < args.size(); ++i) {
    const auto option = to_upper(args[i]);
    if (option == "AUTH" && i + 2 < args.size()) {
      key = args[i + 2];
      i += 2;
    } else if (option == "SETNAME" && i + 1 < args.size()) {
      name = args[++i];
    } else {
      return respond(error("Syntax error in HELLO option '" + args[i] + "'"));
    }
  }
  authenticate(key, [this, protocol, name] {
    protocol_ = protocol;
    set_name(name);
    respond(hello_reply(protocol));
  });
}

// The password is an access key. It identifies the account, so a user name is ignored.
void Session::auth(const Arguments& args) {
  if (args.size() != 2 && args.size() != 3)
    return respond(error("wrong number of arguments for 'auth' command"));
  authenticate(args.back(), [this] { respond(ok()); });
}

void Session::quit(const Arguments&) {
  is_over_ = true;
  respond(ok());
}

void Session::reset(const Arguments&) {
  multi_.reset();
  watched_.clear();
  protocol_ = 2;
  are_replies_on_ = true;
  database_prefix_.clear();
  cache_ = {};
  subscriptions_.clear();
  name_.clear();
  authenticate({}, [this] { respond({Status{"RESET"}}); });
}

void Session::select(const Arguments& args) {
  const auto number = args.size() == 2 ? integer_of(args[1]) : std::nullopt;
  if (!number || *number < 0 || *number >= kDatabases)
    return respond(
        error("DB index is out of range: the databases are 0 to " + std::to_string(kDatabases - 1)));
  database_prefix_ = prefix_of_database(static_cast<int>(*number));
  cache_ = {};
  respond(ok());
}

void Session::client(const Arguments& args) {
  const auto subcommand = subcommand_of(args);
  if (subcommand == "SETNAME" && args.size() == 3) {
    set_name(args[2]);
    return respond(ok());
  }
  if (subcommand == "REPLY" && args.size() == 3) {
    const auto mode = to_upper(args[2]);
    if (mode != "ON" && mode != "OFF" && mode != "SKIP") return respond(syntax_error());
    if (mode != "SKIP") are_replies_on_ = mode == "ON";
    replies_to_skip_ = mode == "SKIP" ? 2 : 0;
    return respond(ok());
  }
  if (subcommand == "GETNAME") return respond(name_.empty() ? Reply{Nil{}} : Reply{name_});
  if (subcommand == "ID") return respond({id_});
  if (subcommand == "SETINFO" || subcommand == "NO-EVICT" || subcommand == "NO-TOUCH") return respond(ok());
  respond(unknown_subcommand(args));
}

void Session::info(const Arguments&) {
  const auto& shared = context_.shared;
  respond(info_reply(shared.sessions, shared.blocked_queues.commands, shared.sentinel.is_healthy()));
}

// Every acknowledged write is on the disks of a majority, so at least this many other servers have it.
void Session::wait(const Arguments&) {
  start_calls()->begin(lock::Query(lock::GetHealth{}), [this](const client::Finished& finished) {
    const auto* health = reply_as<lock::Health>(finished);
    respond(health ? Reply{std::int64_t{std::ssize(health->members) / 2}} : failure_of(finished.outcome));
  });
}

void Session::multi(const Arguments&) {
  if (multi_) return respond(error("MULTI calls can not be nested"));
  multi_.emplace();
  respond(ok());
}

void Session::discard(const Arguments& args) {
  if (!std::exchange(multi_, {})) return respond(error("DISCARD without MULTI"));
  unwatch(args);
}

void Session::exec(const Arguments&) {
  if (!multi_) return respond(error("EXEC without MULTI"));
  auto commands = std::exchange(multi_, {}).value().take();
  Execution::Request request{.database_prefix = database_prefix_, .watched = std::exchange(watched_, {})};
  if (!commands) return respond({Failure{"EXECABORT Transaction discarded because of previous errors."}});
  for (const auto& args : *commands) {
    for (auto& key : Interpreter::keys_needed(args)) request.keys.push_back(std::move(key));
  }
  request.run = [this, commands = std::move(*commands)](TransactionBuffer& buffer, const Timing& timing) {
    Array replies;
    ReplySize size;
    for (const auto& args : commands) {
      replies.items.push_back(interpreter_.run(buffer, args, timing));
      size.add(bytes_in(replies.items.back()));
    }
    return Reply{std::move(replies)};
  };
  execute(std::move(request), responder());
}

void Session::watch(const Arguments& args) {
  if (multi_) return respond(error("WATCH inside MULTI is not allowed"));
  if (args.size() < 2) return respond(error("wrong number of arguments for 'watch' command"));
  if (args.size() > lock::kTransactionPartsMax) return respond(transaction_too_large());
  Arguments keys(args.begin() + 1, args.end());
  for (auto& key : keys) key.insert(0, database_prefix_);
  read_keys(start_calls(), keys, true, [this](const KeysRead& read) {
    if (read.failure) return respond(*read.failure);
    for (const auto& [name, key] : read.keys) watched_.emplace(name, key.condition);
    respond(ok());
  });
}

void Session::unwatch(const Arguments&) {
  watched_.clear();
  respond(ok());
}

void Session::subscribe(const Arguments& args) {
  if (args.size() < 2) return respond(error("wrong number of arguments for 'subscribe' command"));
  subscriptions_.subscribe(args, start_calls(), [this](const std::optional<Reply>& failure) {
    failure ? respond(*failure) : finish_command();
  });
}

void Session::unsubscribe(const Arguments& args) {
  subscriptions_.unsubscribe(args);
  finish_command();
}

void Session::flush(const Arguments& args) {
  cache_ = {};
  const bool erases_all = to_upper(args.front()) == "FLUSHALL";
  erase_ranges(start_calls(),
               erases_all ? std::vector{lock::KeyRange{}} : ranges_of_database(database_prefix_),
               responder());
}

}  // namespace redis

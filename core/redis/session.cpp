#include "core/redis/session.hpp"

#include <algorithm>

#include "core/base/heap_bytes.hpp"
#include "core/redis/commands/databases.hpp"
#include "core/redis/flush.hpp"
#include "core/redis/key_reads.hpp"

namespace redis {
namespace {

constexpr lock::Millis kSessionTtl{15'000};
// Pools keep many idle connections, and a new Lua state is cheap.
constexpr std::chrono::seconds kLuaStateLifetime{2};

// A request has the arguments and two copies of the keys among them.
std::size_t memory_of_command(const Arguments& args) {
  auto bytes = 3 * base::heap_bytes(args);
  for (const auto& argument : args) bytes -= argument.size() > lock::kKeyBytesMax ? 2 * argument.size() : 0;
  return bytes;
}

bool sets_if_absent(const std::string& name, const Arguments& args) {
  const auto is_nx = [](const std::string& argument) { return to_upper(argument) == "NX"; };
  return name == "SETNX" || (name == "SET" && std::ranges::any_of(args, is_nx));
}

// Returns false for the commands that run at once between MULTI and EXEC.
bool is_queued_by_multi(const std::string& name) {
  static const std::set<std::string> kImmediate = {"QUIT", "RESET", "EXEC", "DISCARD", "MULTI", "WATCH"};
  return !kImmediate.contains(name);
}

bool frees_memory(const std::string& name) {
  return name == "QUIT" || name == "RESET" || name == "DISCARD" || name.ends_with("UNSUBSCRIBE");
}

lock::Need need_of(const std::string& name) {
  if (name == "SCRIPT" || name.starts_with("EVAL")) return lock::Need::key_right;
  // Clients send these before AUTH, and health checks send them without credentials.
  static const std::set<std::string> kPublic = {"HELLO", "AUTH", "QUIT",  "RESET",   "SELECT",  "CLIENT",
                                                "PING",  "ECHO", "TIME",  "CONFIG",  "COMMAND", "INFO",
                                                "ROLE",  "WAIT", "MULTI", "DISCARD", "SENTINEL"};
  return kPublic.contains(name) ? lock::Need::nothing : lock::Need::account;
}

std::optional<Reply> check_wait(const Arguments& args) {
  const auto timeout = integer_of(args[2]);
  if (!integer_of(args[1])) return not_an_integer();
  if (!timeout) return error("timeout is not an integer or out of range");
  return *timeout < 0 ? std::optional(error("timeout is negative")) : std::nullopt;
}

bool found_nothing(const Reply& reply) {
  return reply == Reply{Nil{}} || reply == Reply{NilArray{}};
}

}  // namespace

const std::map<std::string, Session::Handler>& Session::handlers() {
  using Args = const Arguments&;
  using Buffer = TransactionBuffer&;
  const auto flush_now = [](Session&, Args args, Buffer buffer) { return flush_buffer(buffer, args); };
  static const std::map<std::string, Handler> all = {
      {"HELLO", {-1, &Session::hello}},
      {"AUTH", {-2, &Session::auth}},
      {"QUIT", {-1, &Session::quit}},
      {"RESET", {1, &Session::reset}},
      {"MULTI", {1, &Session::multi}},
      {"EXEC", {1, &Session::exec}},
      {"DISCARD", {1, &Session::discard}},
      {"WATCH", {-2, &Session::watch}},
      {"SUBSCRIBE", {-2, &Session::subscribe}},
      {"PSUBSCRIBE", {-2, &Session::subscribe}},
      {"UNSUBSCRIBE", {-1, &Session::unsubscribe}},
      {"PUNSUBSCRIBE", {-1, &Session::unsubscribe}},
      {"FLUSHDB", {-1, &Session::flush, flush_now}},
      {"FLUSHALL", {-1, &Session::flush, flush_now}},
      {"WAIT",
       {3, &Session::wait,
        [](Session&, Args args, Buffer) { return check_wait(args).value_or(Reply{std::int64_t{0}}); }}},
      {"SELECT",
       {2, nullptr, [](Session&, Args args, Buffer buffer) { return select_database(buffer, args); }}},
      {"UNWATCH", {1, nullptr, [](Session& self, Args, Buffer) { return self.watched_.clear(), ok(); }}},
      {"CLIENT", {-2, nullptr, [](Session& self, Args args, Buffer) { return self.options_.client(args); }}},
      {"SCRIPT",
       {-2, nullptr, [](Session& self, Args args, Buffer) { return self.interpreter_.script(args); }}},
      {"COMMAND",
       {-1, nullptr,
        [](Session&, Args args, Buffer) { return command_reply(args, command_names().size()); }}},
      {"CONFIG", {-2, nullptr, [](Session&, Args args, Buffer) { return config_reply(args); }}},
      {"ROLE",
       {1, nullptr,
        [](Session& self, Args, Buffer) { return role_reply(self.context_.shared.sentinel.is_healthy()); }}},
      {"INFO",
       {-1, nullptr,
        [](Session& self, Args, Buffer) {
          const auto& shared = self.context_.shared;
          return info_reply(shared.sessions, shared.blocked_queues.commands, shared.sentinel.is_healthy());
        }}},
      {"SENTINEL",
       {-2, nullptr,
        [](Session& self, Args args, Buffer) {
          return self.context_.shared.sentinel.reply(args, self.context_.server,
                                                     {self.privileges_.account(), self.options_.id});
        }}},
      {"PUBSUB",
       {-2, nullptr,
        [](Session& self, Args args, Buffer) {
          return self.context_.shared.subscribers.pubsub(args, self.privileges_, self.interpreter_.others());
        }}},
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
      options_{++context_.shared.last_client_id},
      interpreter_(context_.shared.scripts, context_.shared.subscribers, context_.shared.cpu_clock,
                   context_.shared.script_limits),
      subscriptions_(
          context_.shared,
          {.id = options_.id,
           .account = [this] { return privileges_.account(); },
           .send = [this](const Reply& reply) { context_.send(reply, options_.protocol); },
           .may_see = [this](const std::string& names) { return context_.may_see(identity_, names); },
           .disconnect =
               [this](const Reply& error) {
                 const auto self = shared_from_this();
                 is_over_ = true;
                 // The client would take it for the reply to a command that may be applied.
                 if (!done_) context_.send(error, options_.protocol);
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
  context_.authorize(identity_, lock::Need::nothing, [](const auto&) {});
  open_driver();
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
    if (std::exchange(self->options_.access_key, key) != key) self->open_driver();
    then();
  };
  context_.authorize(identity.value(), key.empty() ? lock::Need::nothing : lock::Need::identity, on_decided);
}

client::Config Session::driver_config() const {
  client::Config config;
  config.endpoints = {"this server"};
  config.session_ttl = kSessionTtl;
  config.seed = context_.shared.loop.random_seed();
  return config;
}

client::Driver& Session::open_watch_driver() {
  watch_driver_ = context_.open_driver(driver_config(), identity_);
  return *watch_driver_;
}

// The driver cannot be destroyed inside one of its own callbacks.
void Session::close_watch_driver() {
  if (!watch_driver_) return;
  closing_drivers_.push_back(std::move(watch_driver_));
  context_.shared.loop.post([weak = weak_from_this()] {
    if (const auto self = weak.lock()) self->closing_drivers_.clear();
  });
}

void Session::open_driver() {
  constexpr std::size_t kShownNameBytes = 160;  // A description has at most 256 bytes.
  auto config = driver_config();
  driver_name_ = options_.name;
  config.who = (driver_name_.empty() ? "" : driver_name_.substr(0, kShownNameBytes) + " at ") +
               context_.remote + " by Redis";
  cache_ = {};
  driver_ = context_.open_driver(std::move(config), identity_);
}

std::shared_ptr<CommandCalls> Session::start_calls() {
  // The name is displayed with the client's holds, unless its cluster session was opened earlier.
  if (driver_name_ != options_.name && !driver_->session() && !blocked_) open_driver();
  return start_calls(*driver_);
}

std::shared_ptr<CommandCalls> Session::start_calls(client::Driver& driver) {
  calls_ = std::make_shared<CommandCalls>(
      context_.shared.loop, driver,
      [this] {
        has_hung_up_ = has_hung_up_ || !context_.is_connected();
        return !has_hung_up_;
      },
      [this](std::size_t bytes) { return reserve(bytes); });
  calls_->set_urgent(is_urgent_);
  if (has_hung_up_) calls_->on_hang_up();
  return calls_;
}

std::size_t Session::transaction_bytes() const {
  std::size_t bytes = multi_ ? multi_->bytes() : 0;
  for (const auto& entry : watched_)
    bytes += base::kMapNodeBytes + sizeof(entry) + base::heap_bytes(entry.first) +
             base::heap_bytes(entry.second.key);
  return bytes;
}

std::size_t Session::buffered() const {
  // A blocked command keeps its arguments three more times.
  const std::size_t command_copies = blocked_ ? 4 : 1;
  // The driver has a copy of its name. The identity and the port's gate each have a copy of the access key.
  return command_copies * command_bytes_ + transaction_bytes() + subscriptions_.bytes() +
         interpreter_.memory() + cache_.memory() + base::heap_bytes(options_.name) +
         2 * base::heap_bytes(driver_name_) + 3 * base::heap_bytes(options_.access_key);
}

bool Session::reserve(std::size_t more) {
  if (context_.reserve(buffered() + more)) return true;
  interpreter_.release_lua_state();
  return context_.reserve(buffered() + more);
}

void Session::release_lua_state_later() {
  if (std::exchange(is_lua_timer_running_, true)) return;
  if (!lua_timer_) lua_timer_ = context_.shared.loop.make_timer();
  lua_timer_->start(kLuaStateLifetime, [this] {
    is_lua_timer_running_ = false;
    interpreter_.release_lua_state();
    if (!done_) reserve();
  });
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
  peer_request_.reset();
  subscriptions_.clear();
  close_watch_driver();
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
  lua_timer_.reset();
  driver_.reset();
  closing_drivers_.clear();
  context_.shared.closing.erase(shared_from_this());
}

void Session::count_command(const std::string& name) {
  ++context_.shared.counters.commands;
  if (name.starts_with("EVAL")) ++context_.shared.counters.scripts;
}

void Session::send_reply(const Reply& reply, const std::optional<PollFilter::Call>& script) {
  auto& counters = context_.shared.counters;
  if (reply.is_failure()) ++counters.errors;
  if (reply.is_failure() && calls_ && calls_->is_expired())
    ++(has_hung_up_ ? counters.cancelled : counters.timeouts);
  if (calls_ && calls_->has_written()) {
    polls_.on_write();
  } else if (script && !reply.is_failure()) {
    polls_.on_no_change(*script);
  }
  // This gives the command's memory to its reply.
  command_bytes_ = 0;
  reserve();
  if (options_.are_replies_on && options_.replies_to_skip == 0) context_.send(reply, options_.protocol);
}

void Session::respond(const Reply& reply) {
  send_reply(reply, script_);
  finish_command();
}

void Session::finish_command() {
  command_bytes_ = 0;
  peer_request_.reset();
  interpreter_.set_others({});
  reserve();
  if (interpreter_.memory() > 0) release_lua_state_later();
  if (calls_) std::exchange(calls_, {})->abandon();
  close_watch_driver();
  if (options_.replies_to_skip > 0) --options_.replies_to_skip;
  if (const auto done = std::exchange(done_, {})) done();
}

bool Session::is_renewal_or_release(const Arguments& args) const {
  constexpr std::size_t kShortTransactionCommands = 16;
  const auto is_urgent = [this](const Arguments& command) {
    return interpreter_.is_renewal_or_release(command);
  };
  const bool is_exec =
      multi_ && args.size() == 1 && args.front().size() == 4 && to_upper(args.front()) == "EXEC";
  if (!is_exec) return is_urgent(args) && !polls_.is_poll(PollFilter::call_of(args));
  return multi_->commands().size() <= kShortTransactionCommands &&
         std::ranges::any_of(multi_->commands(), is_urgent);
}

void Session::handle(Arguments args, std::function<void()> done) {
  done_ = std::move(done);
  if (args.empty()) return finish_command();
  command_bytes_ = memory_of_command(args);
  is_urgent_ = is_renewal_or_release(args);
  const auto name = to_upper(args.front());
  count_command(name);
  script_ = is_urgent_ && !multi_ && name.starts_with("EVAL") ? std::optional(PollFilter::call_of(args))
                                                              : std::nullopt;
  // A web page can send an HTTP request to this port, and its lines would run as commands.
  if (name == "POST" || name == "HOST:") {
    is_over_ = true;
    return respond(error("HTTP request on the Redis port; use the address of lockd --http"));
  }
  if (!reserve() && !frees_memory(name)) return refuse(name, no_memory_share());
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
  auto need = is_for_sentinel ? lock::Need::nothing : need_of(name);
  // A client that may not send EXEC queues nothing. MULTI itself succeeds, because the commands that are
  // pipelined after a refused MULTI would run outside a transaction.
  if (multi_ && is_queued_by_multi(name)) need = std::max(need, need_of("EXEC"));
  context_.authorize(identity_, need, std::move(on_decided));
}

bool Session::may_share_commit(const Arguments& args) const {
  if (args.empty() || multi_ || !subscriptions_.empty() || options_.replies_to_skip > 0) return false;
  const auto name = to_upper(args.front());
  if (!Interpreter::knows(name) || handlers().contains(name) || Interpreter::check(args)) return false;
  const auto* command = find_command(name);
  if (need_of(name) == lock::Need::nothing || (command && command->timeout_at != 0)) return false;
  PeerPorts::Request question{{privileges_.account()}};
  question.add(args, context_.shared.scripts, /*is_administrator=*/false);
  return question.is_empty() && !context_.shared.sentinel.refusal(name);
}

struct Session::Batch {
  std::vector<Arguments> commands;
  std::size_t attempted = 0;  // by the last run
  std::size_t answered = 0;
};

void Session::handle_together(std::vector<Arguments> commands, std::function<void(std::size_t)> done) {
  const auto batch = std::make_shared<Batch>(Batch{std::move(commands)});
  done_ = [batch, done = std::move(done)] { done(batch->answered); };
  is_urgent_ = true;
  auto need = lock::Need::nothing;
  for (const auto& args : batch->commands) {
    command_bytes_ += memory_of_command(args);
    is_urgent_ = is_urgent_ && is_renewal_or_release(args);
    need = std::max(need, need_of(to_upper(args.front())));
  }
  if (!reserve()) return finish_command();
  const auto on_decided = [weak = weak_from_this(), batch](const lock::Checked<lock::Privileges>& checked) {
    const auto self = weak.lock();
    if (!self || !self->done_) return;
    if (!checked) return self->finish_command();
    self->privileges_ = checked.value();
    self->run_batch(batch);
  };
  context_.authorize(identity_, need, on_decided);
}

void Session::run_batch(const std::shared_ptr<Batch>& batch) {
  interpreter_.set_account(privileges_.account(), privileges_.allow(lock::Right::administer, "*"));
  Execution::Request request{.database_prefix = options_.database_prefix, .is_shared = true};
  for (const auto& args : batch->commands) {
    for (const auto& key : Interpreter::keys_needed(args))
      request.keys.push_back(request.database_prefix + key);
  }
  batch->attempted = request.commands = batch->commands.size();
  request.run = [this, batch](TransactionBuffer& buffer, const Timing& timing) {
    auto replies = run_together(interpreter_, buffer, batch->commands, timing);
    batch->attempted = replies.items.size();
    return Reply{std::move(replies)};
  };
  execute(std::move(request), [this, batch](const Reply& result) { answer_batch(*batch, result); });
}

// A failure may be due to one command. It counts for all only if they may be applied, or have no time left.
void Session::answer_batch(Batch& batch, const Reply& result) {
  const auto self = shared_from_this();
  const auto* replies = base::get_if<Array>(&result.value);
  const bool is_final = replies || execution_->may_have_written() || calls_->is_expired();
  // Sending a reply may close the connection.
  for (; is_final && done_ && batch.answered < batch.attempted; ++batch.answered) {
    const auto& args = batch.commands[batch.answered];
    const auto name = to_upper(args.front());
    count_command(name);
    send_reply(replies ? replies->items[batch.answered] : result,
               name.starts_with("EVAL") ? std::optional(PollFilter::call_of(args)) : std::nullopt);
  }
  finish_command();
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
  const auto found = handlers().find(name);
  const Handler* handler = found == handlers().end() ? nullptr : &found->second;
  if (!handler) {
    const auto invalid = Interpreter::knows(name) ? Interpreter::check(args) : unknown_command(args);
    if (invalid) return refuse(name, *invalid);
  } else if (handler->arity < 0 ? std::ssize(args) < -handler->arity : std::ssize(args) != handler->arity) {
    if (name != "EXEC") return refuse(name, wrong_arity(name));
    return refuse(
        name,
        {Failure{
            "EXECABORT Transaction discarded because of: wrong number of arguments for 'exec' command"}});
  }
  const bool ends_anything = name == "QUIT" || name == "RESET";
  if (options_.protocol == 2 && !subscriptions_.empty() && !ends_anything && !name.ends_with("SUBSCRIBE")) {
    if (name == "PING") return respond({Array{{{"pong"}, {args.size() > 1 ? args[1] : ""}}}});
    return respond(
        error("Can't execute '" + to_lower(name) +
              "': only (P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / RESET are allowed in this context"));
  }
  if (multi_ && is_queued_by_multi(name)) {
    if (handler && !handler->reply) return refuse(name, error("Command not allowed inside a transaction"));
    return respond(multi_->add(std::move(args)));
  }
  if (!consult_peers(name, args)) run(name, std::move(args));
}

bool Session::consult_peers(const std::string& name, Arguments& args) {
  auto& shared = context_.shared;
  if (shared.peers == nullptr) return false;
  PeerPorts::Request request{{privileges_.account()}};
  const auto add = [&](const Arguments& command) {
    request.add(command, shared.scripts, privileges_.allow(lock::Right::administer, "*"));
  };
  name == "EXEC" && multi_ ? void(std::ranges::for_each(multi_->commands(), add)) : add(args);
  if (request.is_empty()) return false;
  request.done = [this, name, args = std::move(args)](PeerPorts::Answer answer) {
    // A wrong count could give a lock to two clients.
    if (peer_request_->needs_all && !answer.failure.empty()) return refuse(name, error(answer.failure));
    interpreter_.set_others(std::move(answer.state));
    if (!reserve()) return refuse(name, no_memory_share());
    context_.in_turn([self = shared_from_this(), name, args] {
      if (self->done_) self->run(name, args);
    });
  };
  shared.peers->ask(
      std::shared_ptr(peer_request_ = std::make_shared<PeerPorts::Request>(std::move(request))));
  return true;
}

void Session::run(const std::string& name, Arguments args) {
  const auto found = handlers().find(name);
  if (found == handlers().end()) return run_now(std::move(args));
  const Handler* handler = &found->second;
  if (handler->run) return (this->*handler->run)(args);
  TransactionBuffer buffer(options_.database_prefix);
  const auto reply = handler->reply(*this, args, buffer);
  options_.database_prefix = buffer.database_prefix();
  respond(reply);
}

Execution::Request Session::request_for(Arguments args) {
  Execution::Request request{.keys = Interpreter::keys_needed(args),
                             .database_prefix = options_.database_prefix};
  for (auto& key : request.keys) key.insert(0, request.database_prefix);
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
  const auto* command = find_command(name);
  if (const auto timeout = command && command->timeout_at != 0 ? timeout_of(*command, args) : std::nullopt) {
    return execute(request_for(args), [this, args, timeout](const Reply& reply) {
      found_nothing(reply) && !has_hung_up_ ? block(args, *timeout, reply) : respond(reply);
    });
  }
  const bool takes_lock = sets_if_absent(name, args);
  auto request = request_for(std::move(args));
  request.is_atomic = name != "SCAN";
  request.needs_clock = name != "PING" && name != "ECHO";
  if (takes_lock && last_lock_was_free_) request.assumed_absent = request.keys.front();
  execute(std::move(request), [this, takes_lock](const Reply& reply) {
    if (takes_lock) last_lock_was_free_ = reply != Reply{Nil{}} && reply != Reply{std::int64_t{0}};
    respond(reply);
  });
}

void Session::block(const Arguments& args, std::chrono::milliseconds timeout, const Reply& on_timeout) {
  const auto unblock = [this](const Reply& reply) {
    // The reply and this callback may belong to the blocked command.
    const auto blocked = std::exchange(blocked_, {});
    respond(reply);
  };
  auto request = request_for(args);
  request.run = [args](TransactionBuffer& buffer, const Timing& timing) {
    return retry_blocked(buffer, args, timing);
  };
  const auto retry = [this, request, unblock] {
    execute(request, [this, unblock](const Reply& reply) {
      found_nothing(reply) ? std::shared_ptr(blocked_)->found_nothing() : unblock(reply);
    });
  };
  blocked_ = std::make_shared<BlockedCommand>(
      context_.shared.loop, open_watch_driver(), context_.shared.blocked_queues,
      timeout.count() == 0 ? std::nullopt : std::optional(timeout),
      BlockedCommand::Callbacks{retry, [unblock, on_timeout] { unblock(on_timeout); },
                                [unblock](const client::Outcome& outcome) { unblock(failure_of(outcome)); }});
  blocked_->begin(to_upper(args.front()), request.keys);
}

void Session::hello(const Arguments& args) {
  auto chosen = options_;
  if (const auto invalid = chosen.hello(args)) return respond(*invalid);
  authenticate(chosen.access_key, [this, chosen] {
    options_ = chosen;
    respond(hello_reply(chosen.protocol));
  });
}

// The password is an access key. It identifies the account, so a user name is ignored.
void Session::auth(const Arguments& args) {
  if (args.size() > 3) return respond(syntax_error());
  authenticate(args.back(), [this] { respond(ok()); });
}

void Session::quit(const Arguments&) {
  is_over_ = true;
  respond(ok());
}

void Session::reset(const Arguments&) {
  multi_.reset();
  watched_.clear();
  options_ = {.id = options_.id, .access_key = options_.access_key};
  subscriptions_.clear();
  authenticate({}, [this] { respond({Status{"RESET"}}); });
}

// Every acknowledged write is on the disks of a majority, so at least this many other servers have it.
void Session::wait(const Arguments& args) {
  if (const auto invalid = check_wait(args)) return respond(*invalid);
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

void Session::discard(const Arguments&) {
  if (!std::exchange(multi_, {})) return respond(error("DISCARD without MULTI"));
  watched_.clear();
  respond(ok());
}

void Session::exec(const Arguments&) {
  if (!multi_) return respond(error("EXEC without MULTI"));
  command_bytes_ += 3 * transaction_bytes();
  auto commands = std::exchange(multi_, {}).value().take();
  Execution::Request request{.database_prefix = options_.database_prefix,
                             .watched = std::exchange(watched_, {})};
  if (!commands) return respond({Failure{"EXECABORT Transaction discarded because of previous errors."}});
  // This buffer only follows the SELECT commands.
  TransactionBuffer selection(request.database_prefix);
  for (const auto& args : *commands) {
    if (to_upper(args.front()) == "SELECT") select_database(selection, args);
    for (const auto& key : Interpreter::keys_needed(args))
      request.keys.push_back(selection.database_prefix() + key);
  }
  request.commands = commands->size();
  request.run = [this, commands = std::move(*commands)](TransactionBuffer& buffer, Timing timing) {
    Array replies;
    ReplySize size;
    std::size_t memory = 0;
    for (const auto& args : commands) {
      buffer.check_time();
      const auto handler = handlers().find(to_upper(args.front()));
      replies.items.push_back(handler == handlers().end() ? interpreter_.run(buffer, args, timing)
                                                          : handler->second.reply(*this, args, buffer));
      ++timing.offset_us;
      size.add(bytes_in(replies.items.back()));
      memory += memory_of(replies.items.back());
      if (memory > kValueMemoryMax) throw LimitExceeded{values_too_large()};
    }
    return Reply{std::move(replies)};
  };
  execute(std::move(request), [this, selected = selection.database_prefix()](const Reply& reply) {
    if (base::holds_alternative<Array>(reply.value)) options_.database_prefix = selected;
    respond(reply);
  });
}

void Session::watch(const Arguments& args) {
  if (multi_) return respond(error("WATCH inside MULTI is not allowed"));
  // EXEC could not commit with more conditions.
  if (args.size() - 1 > lock::kTransactionPartsMax || watched_.size() >= 2 * lock::kTransactionPartsMax)
    return respond(transaction_too_large());
  Arguments keys(args.begin() + 1, args.end());
  for (auto& key : keys) key.insert(0, options_.database_prefix);
  read_keys(start_calls(), keys, true, [this](const KeysRead& read) {
    if (read.failure) return respond(*read.failure);
    for (const auto& [name, key] : read.keys) watched_.emplace(name, key.condition);
    respond(ok());
  });
}

void Session::subscribe(const Arguments& args) {
  subscriptions_.subscribe(
      args, start_calls(open_watch_driver()),
      [this](const std::optional<Reply>& failure) { failure ? respond(*failure) : finish_command(); });
}

void Session::unsubscribe(const Arguments& args) {
  subscriptions_.unsubscribe(args);
  finish_command();
}

void Session::flush(const Arguments& args) {
  if (const auto invalid = check_flush(args)) return respond(*invalid);
  cache_ = {};
  const bool erases_all = to_upper(args.front()) == "FLUSHALL";
  erase_ranges(start_calls(),
               erases_all ? std::vector{lock::KeyRange{}} : ranges_of_database(options_.database_prefix),
               [this](const Reply& reply) { respond(reply); });
}

}  // namespace redis

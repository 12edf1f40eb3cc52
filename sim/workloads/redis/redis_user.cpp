#include "sim/workloads/redis/redis_user.hpp"

#include <algorithm>
#include <utility>

#include "sim/workloads/redis/redis_batch.hpp"

namespace sim {
namespace {

constexpr std::size_t kKeySetOperationsMax = 40;

observed::Call redis_script(std::vector<observed::Step> steps) {
  return {std::move(steps), observed::Call::Kind::script};
}

std::size_t add_key_set(RedisRun& run) {
  run.history.key_sets.emplace_back();
  return run.history.key_sets.size() - 1;
}

// Returns the names of the events of one key, in the order in which they arrived.
observed::Arguments events_of(const observed::Subscriber& subscriber, const std::string& key) {
  observed::Arguments events;
  for (const auto& delivery : subscriber.deliveries) {
    if (delivery.channel.starts_with("__keyspace")) events.push_back(delivery.payload);
    if (delivery.payload == key) events.push_back(delivery.channel.substr(delivery.channel.find(':') + 1));
  }
  return events;
}

}  // namespace

Duration RedisUser::between_ms(std::int64_t low, std::int64_t high) {
  return std::chrono::microseconds(random_.between(low * 1'000, high * 1'000));
}

Task RedisUser::work() {
  while (!port_.agent.winding_down()) {
    co_await round();
    if (random_.chance(10'000)) connection_.close();
    // The connection has a timer of its own, which the end of the timeline does not interrupt.
    constexpr Duration kLongestSleep = std::chrono::seconds(1);
    for (auto left = tuning_.pace.next(port_.agent); left > Duration(0) && !port_.agent.winding_down();
         left -= kLongestSleep) {
      const auto pause = std::min(left, kLongestSleep);
      co_await connection_.sleep(pause);
    }
  }
  connection_.close();
}

void RedisUser::connect() {
  // A load balancer sends no client to an unhealthy port.
  if (connection_.is_open() || !port_.shared.sentinel.is_healthy()) return;
  connection_.open();
  has_timeout_ = random_.chance(500'000);
  if (random_.chance(300'000)) connection_.expect({"CLIENT", "SETNAME", "worker"}, observed::ok());
}

void RedisUser::draw_hang_up() {
  if (random_.chance(15'000)) {
    connection_.hang_up_after(between_ms(0, 10));
  } else if (has_timeout_) {
    connection_.hang_up_after(std::chrono::milliseconds(400));
  }
}

void RedisUser::start(observed::Operation operation) {
  connection_.start(requests_->key_set(), std::move(operation));
  draw_hang_up();
}

Task RedisUser::replace_key_set(std::uint64_t slot) {
  auto& run = port_.run;
  if (!run.in_use.contains(slot)) run.in_use[slot] = add_key_set(run);
  requests_.emplace(run, run.in_use[slot], random_);
  if (requests_->key_set().size() < kKeySetOperationsMax) co_return;
  run.in_use[slot] = add_key_set(run);
  for (int database = 0; database < 2; ++database) {
    if (std::ranges::count(requests_->key_set(), database, &observed::Operation::database) == 0) continue;
    connection_.select(database);
    connection_.start(requests_->key_set(), requests_->final_read());
    co_await connection_.finish();
  }
  requests_.emplace(run, run.in_use[slot], random_);
}

Task RedisUser::round() {
  connect();
  const auto slot = random_.below(tuning_.keys);
  co_await replace_key_set(slot);
  connection_.select(random_.chance(100'000) ? 1 : 0);
  if (random_.chance(30'000)) {
    const RedisRequests own(port_.run, add_key_set(port_.run), random_);
    co_return co_await compare_with_multi(port_.agent, connection_, own);
  }
  if (random_.chance(10'000)) co_return co_await inspect_server(connection_, *requests_);
  if (random_.chance(60'000)) co_return co_await send_pipeline();
  const auto roll = requests_->is_contended() ? 0 : random_.below(100);
  if (roll < 57) {
    if (roll < 30) {
      start(redis_call(requests_->command()));
    } else if (roll < 45) {
      start(requests_->script());
    } else {
      start(requests_->multi());
    }
    co_await connection_.finish();
  } else if (roll < 69) {
    co_await hold_lock();
  } else if (roll < 73) {
    co_await hold_reentrant_lock();
  } else if (roll < 83) {
    co_await watch_and_execute();
  } else if (roll < 91) {
    co_await pop();
  } else if (roll < 95) {
    co_await listen();
  } else if (roll < 97) {
    co_await listen_to_events();
  } else if (roll < 98 || !own_database_) {
    abandon_multi();
  } else {
    co_await flush();
  }
}

void RedisUser::start_acquiring(const std::string& key, const std::string& owner, const std::string& ttl) {
  const observed::Arguments set{"SET", key, owner, "NX", "PX", ttl};
  const auto style = random_.below(4);
  if (style < 2) return start(redis_call(set));
  auto other = requests_->command();
  if (style == 2) return start(redis_script({{set, observed::ok()}, {std::move(other)}}));
  std::vector calls{redis_call(std::move(other)), redis_call(set), redis_call({"LOCKD.TOKEN", key, owner})};
  if (random_.chance(500'000)) {
    const auto second = requests_->key(RedisKind::lock);
    calls.insert(calls.begin(), {redis_call({"SET", second, owner, "NX", "PX", ttl}),
                                 redis_call({"LOCKD.TOKEN", second, owner})});
  }
  start(observed::Operation{std::move(calls), true});
}

// Some pipelines pass a lock on, which must give it a new token.
Task RedisUser::send_pipeline() {
  std::vector<observed::Call> calls;
  if (!requests_->is_contended() && random_.chance(400'000)) {
    const auto key = requests_->key(RedisKind::lock);
    const auto owner = requests_->value();
    calls = {redis_call({"LOCKD.TOKEN", key}), redis_call({"DEL", key}),
             redis_call({"SET", key, owner, "NX", "PX", requests_->number(20, 400)}),
             redis_call({"LOCKD.TOKEN", key, owner})};
  } else {
    for (auto left = random_.between(2, 4); left > 0; --left)
      calls.push_back(random_.chance(300'000) ? requests_->script() : redis_call(requests_->command()));
  }
  connection_.start_pipeline(requests_->key_set(), calls);
  draw_hang_up();
  co_await connection_.finish();
  const auto& results = connection_.results();
  if (results.size() < calls.size()) co_return;
  port_.agent.note("redis_pipelines");
  const bool has_passed_lock = calls.front().steps.front().command.front() == "LOCKD.TOKEN" &&
                               results.size() == 4 && results[1] == observed::integer(1);
  if (has_passed_lock && results[0].is(observed::Reply::Kind::integer) && results[0] == results[3])
    connection_.fail("erased and acquired a lock in one pipeline, and its token stayed " + results[0].text);
}

// The client may continue without the lock. The scripts must then change nothing.
Task RedisUser::hold_lock() {
  const auto key = requests_->key(RedisKind::lock);
  const auto owner = requests_->value();
  const auto ttl = requests_->number(20, 400);
  start_acquiring(key, owner, ttl);
  co_await connection_.finish();
  const bool is_late =
      connection_.reply() == observed::ok() && connection_.time_after_hang_up() > std::chrono::seconds(2);
  if (is_late) connection_.fail("acquired the lock " + key + " more than 2s after it had hung up");
  if (!connection_.has_succeeded() || connection_.reply() == observed::Reply()) co_return;
  for (auto left = random_.between(0, 2); left > 0; --left) {
    const auto hold = between_ms(1, 60);
    co_await connection_.sleep(hold);
    start_using(key, owner, ttl);
    co_await connection_.finish();
  }
  if (random_.chance(200'000)) co_return;
  start_if_owner(key, owner, nullptr);
  co_await connection_.finish();
}

void RedisUser::start_using(const std::string& key, const std::string& owner, const std::string& ttl) {
  if (random_.chance(500'000)) return start(redis_call({"LOCKD.TOKEN", key, owner}));
  start_if_owner(key, owner, &ttl);
}

void RedisUser::start_if_owner(const std::string& key, const std::string& owner, const std::string* ttl) {
  const auto change = ttl ? observed::Arguments{"PEXPIRE", key, *ttl} : observed::Arguments{"DEL", key};
  start(redis_script({{{"GET", key}, observed::bulk(owner)}, {change}}));
}

std::vector<observed::Call> RedisUser::reentrant_scripts() {
  const auto key = requests_->key(RedisKind::reentrant_lock);
  const auto owner = requests_->value();
  const observed::Step is_owner{{"HEXISTS", key, owner}, observed::integer(1)};
  const observed::Step enter{{"HINCRBY", key, owner, "1"}};
  const observed::Step renew{{"PEXPIRE", key, requests_->number(20, 400)}};
  const auto release = [&] {
    const auto channel = requests_->channel();
    return redis_script({is_owner,
                         {{"HINCRBY", key, owner, "-1"}, observed::integer(0)},
                         {{"DEL", key}},
                         {{"PUBLISH", channel, requests_->value()}}});
  };
  std::vector<observed::Call> scripts{redis_script({{{"EXISTS", key}, observed::integer(0)}, enter, renew})};
  if (random_.chance(500'000)) {
    scripts.push_back(redis_script({is_owner, enter, renew}));
    scripts.push_back(release());
  }
  scripts.push_back(release());
  return scripts;
}

// As in Redisson, the lock is a hash that counts the acquisitions of its holder.
Task RedisUser::hold_reentrant_lock() {
  const auto scripts = reentrant_scripts();
  for (const auto& script : scripts) {
    start(script);
    co_await connection_.finish();
    if (connection_.reply().items.size() < 2) co_return;
    const auto hold = between_ms(0, 20);
    co_await connection_.sleep(hold);
  }
}

Task RedisUser::watch_and_execute() {
  auto operation = requests_->multi();
  operation.watcher = ++port_.run.last_number;
  observed::Arguments keys;
  for (auto left = random_.between(1, 3); left > 0; --left) keys.push_back(requests_->any_key());
  connection_.start_watch(requests_->key_set(), keys, operation.watcher);
  draw_hang_up();
  co_await connection_.finish();
  bool is_watching = connection_.has_succeeded();
  const auto pause = between_ms(0, 80);
  co_await connection_.sleep(pause);
  // A second WATCH of a key has no effect, so it is not recorded.
  if (is_watching && random_.chance(300'000)) {
    keys.insert(keys.begin(), "WATCH");
    connection_.start(keys);
    co_await connection_.finish();
    is_watching = connection_.has_succeeded();
  }
  if (!is_watching || random_.chance(150'000)) {
    stop_watching();
    operation.watcher = 0;
  }
  if (random_.chance(100'000)) connection_.select(1 - connection_.database());
  start(std::move(operation));
  co_await connection_.finish();
  if (connection_.has_succeeded() && connection_.reply() == observed::Reply())
    port_.agent.note("redis_watch_aborts");
}

void RedisUser::stop_watching() {
  const auto how = random_.below(3);
  if (how == 0) return connection_.expect({"UNWATCH"}, observed::ok());
  how == 1 ? connection_.reset() : abandon_multi();
}

// The queued command is not recorded, so its effect would be a violation.
void RedisUser::abandon_multi() {
  connection_.expect({"MULTI"}, observed::ok());
  connection_.expect(requests_->command(), {observed::Reply::Kind::status, "QUEUED"});
  const auto how = random_.below(4);
  if (how == 0) return connection_.expect({"DISCARD"}, observed::ok());
  if (how == 1) return connection_.reset();
  if (how == 2) return connection_.close();
  connection_.expect({"GET"}, observed::error("ERR"));
  connection_.expect({"EXEC"}, observed::error("EXECABORT"));
}

Task RedisUser::pop() {
  const std::int64_t timeout_ms = random_.chance(500'000) ? 0 : random_.between(10, 300);
  const auto command = requests_->blocking_command(std::to_string(timeout_ms) + "e-3");
  const auto began = port_.agent.loop().now();
  connection_.start(requests_->key_set(), observed::Operation{{redis_call(command)}});
  if (random_.chance(200'000)) connection_.hang_up_after(between_ms(0, 100));
  if (timeout_ms == 0) blocked_pop_.emplace(BlockedPop{*requests_, connection_.database(), command});
  co_await connection_.finish();
  blocked_pop_.reset();
  if (!connection_.is_open() || !connection_.has_succeeded()) co_return;
  if (connection_.reply() != observed::Reply()) {
    port_.agent.note("redis_pops");
  } else if (timeout_ms == 0 || port_.agent.loop().now() - began < std::chrono::milliseconds(timeout_ms)) {
    connection_.fail("received nil for " + observed::describe(command) + " before the timeout");
  }
}

Task RedisUser::feed(RedisUser& other) {
  if (!other.blocked_pop_ || !other.connection_.is_blocked()) co_return;
  auto blocked = *other.blocked_pop_;
  const bool is_list = blocked.command.front() != "BZPOPMIN";
  const bool has_two_keys = blocked.command.front() == "BLPOP" && blocked.command.size() > 3;
  const auto key = blocked.command[has_two_keys ? 1 + random_.below(2) : 1];
  connect();
  connection_.select(blocked.database);
  const observed::Step is_empty{{is_list ? "LLEN" : "ZCARD", key}, observed::integer(0)};
  const auto value = blocked.requests.value();
  const auto add =
      is_list ? observed::Arguments{"RPUSH", key, value} : observed::Arguments{"ZADD", key, "1", value};
  connection_.start(blocked.requests.key_set(), observed::Operation{{redis_script({is_empty, {add}})}});
  co_await connection_.finish();
  // The account may be permitted to wait but not to write, or the key may have been given another type.
  const bool cannot_feed = connection_.was_refused() || connection_.reply().code() == "WRONGTYPE";
  if (cannot_feed && other.blocked_pop_) other.connection_.hang_up_after(Duration(0));
}

void RedisUser::unsubscribe(const observed::Subscriber& subscriber) {
  const auto how = random_.below(4);
  if (how == 0 || !connection_.is_listening()) return connection_.close();
  auto command = how == 1 ? subscriber.topics : observed::Arguments();
  command.insert(command.begin(), subscriber.topics.front().ends_with('*') ? "PUNSUBSCRIBE" : "UNSUBSCRIBE");
  how == 2 ? connection_.reset() : void(connection_.call(command));
  connection_.stop_listening();
}

observed::Subscriber& RedisUser::start_listening() {
  auto& subscriber = port_.run.history.subscribers.emplace_back();
  const auto first = requests_->channel(), second = requests_->channel();
  subscriber.topics = {first};
  if (first != second) subscriber.topics.push_back(second);
  if (random_.chance(300'000)) subscriber.topics = {"news/*"};
  connection_.start_listening(subscriber);
  draw_hang_up();
  return subscriber;
}

// With RESP3 the subscriber finally waits for a message of its own, which shows any gap before it.
Task RedisUser::listen() {
  const bool is_resp3 = random_.chance(700'000);
  connection_.call({"HELLO", is_resp3 ? "3" : "2"});
  const auto& subscriber = start_listening();
  co_await connection_.finish();
  const auto time = between_ms(20, 500);
  co_await connection_.sleep(time);
  if (connection_.is_listening() && !is_resp3) connection_.expect({"GET", "a"}, observed::error("ERR"));
  if (connection_.is_listening() && is_resp3) {
    const auto last = requests_->value();
    const auto& topic = subscriber.topics.back();
    start(redis_call({"PUBLISH", topic.ends_with('*') ? requests_->channel() : topic, last}));
    co_await connection_.finish();
    if (connection_.reply() == observed::integer(0) && connection_.is_listening())
      connection_.fail("is subscribed to " + topic + ", but PUBLISH counted no subscriber");
    while (connection_.has_succeeded() && connection_.is_listening() &&
           std::ranges::count(subscriber.deliveries, last, &observed::Subscriber::Delivery::payload) == 0)
      co_await connection_.wait();
  }
  unsubscribe(subscriber);
}

RedisUser::Events RedisUser::draw_events() {
  const auto key = "redis/v/" + requests_->value() + ".";
  const auto database = std::to_string(connection_.database()) + "__:";
  const observed::Arguments topics{"__keyspace@" + database + key, "__keyspace@" + database + key + "*",
                                   "__keyevent@" + database + "*"};
  Events events{key, topics[random_.below(topics.size())]};
  events.commands = {{"RPUSH", key, "1"}, {"DEL", key}, {"SET", key, "2", "PX", "20"}};
  events.names = {"rpush", "del", "set", "expire", "expired"};
  return events;
}

// The client writes a key that no other client uses, and receives its keyspace events.
Task RedisUser::listen_to_events() {
  const auto events = draw_events();
  observed::Subscriber subscriber;
  subscriber.topics.push_back(events.topic);
  connection_.call({"HELLO", "3"});
  connection_.start_listening(subscriber);
  co_await connection_.finish();
  bool has_written = true;
  for (const auto& command : events.commands) {
    connection_.start(command);
    co_await connection_.finish();
    has_written &= connection_.has_succeeded();
  }
  while (has_written && connection_.is_listening()) {
    const auto received = events_of(subscriber, events.key);
    if (received == events.names) break;
    if (std::ranges::mismatch(received, events.names).in1 != received.end()) {
      connection_.fail("received the events \"" + observed::describe(received) + "\" from " + events.topic +
                       " instead of \"" + observed::describe(events.names) + "\"");
      break;
    }
    co_await connection_.wait();
  }
  unsubscribe(subscriber);
}

// FLUSHDB is not atomic, so nothing may follow one that has failed.
Task RedisUser::flush() {
  RedisRequests own(port_.run, add_key_set(port_.run), random_);
  const auto first = own.key(RedisKind::string), second = own.key(RedisKind::counter);
  const std::vector<observed::Arguments> commands = {
      {"MSET", first, "1", second, "2"}, {"FLUSHDB"}, {"GET", first}, {"INCR", second}};
  connection_.select(*own_database_);
  for (const auto& command : commands) {
    connection_.start(own.key_set(), observed::Operation{{redis_call(command)}});
    co_await connection_.finish();
    if (!connection_.has_succeeded()) break;
  }
}

void RedisUser::check_that_port_is_idle() {
  connect();
  connection_.expect({"PUBSUB", "CHANNELS"}, observed::array({}));
  connection_.expect({"PUBSUB", "NUMPAT"}, observed::integer(0));
  connection_.close();
}

}  // namespace sim

#include "sim/workloads/redis/redis_batch.hpp"

#include <algorithm>

namespace sim {
namespace {

// RedisRequests::draw() describes the placeholders. No reply may depend on the time.
struct CommandFamily {
  std::string_view setup;
  std::string_view forms;
};
constexpr CommandFamily kCommandFamilies[] = {
    {"MSET $s %v $n %i",
     "GETRANGE $s %i %i|SUBSTR $s 0 %i|SETRANGE $s %i %m|INCRBYFLOAT $n 0.25|INCRBY $n 9223372036854775807|"
     "SETEX $s 5000 %v|SET $s %v EXAT 9999999999|GETEX $s EX 5000|EXPIRE $s 3000 GT|EXPIRE $s 4000 LT|"
     "PEXPIREAT $s 1|UNLINK $s $n|MSET $s %v $s|MGET $s $n|ECHO %v|PING"},
    {"HMSET $h %m %i %m %i",
     "HMGET $h %m %m|HINCRBYFLOAT $h %m 1.5|HSTRLEN $h %m|HKEYS $h|HVALS $h|HSET $h %m %v %m|HDEL $h %m|"
     "HSCAN $h 0|HSCAN $h 0 MATCH m[0-1] COUNT 10|HSCAN $h 0 MATCH ?[^\\2]"},
    {"RPUSH $l %m %m %m",
     "LINDEX $l %i|LSET $l %i %m|LINSERT $l BEFORE %m %v|LINSERT $l AFTER %m %v|RPOPLPUSH $l $l|"
     "LMPOP 2 $l $l %d|LMPOP 1 $l %d COUNT 2|LREM $l %i %m|LRANGE $l 0 -1"},
    {"SADD $e %m %m",
     "SMISMEMBER $e %m %m|SMOVE $e $s %m|SPOP $e 9|SRANDMEMBER $e 9|SUNION $e $s|SINTER $e $s|SDIFF $e $s|"
     "SUNIONSTORE $s $e $s|SINTERSTORE $s $e $s|SDIFFSTORE $s $e $s|SSCAN $e 0 MATCH m*|SADD $s %m"},
    {"ZADD $z %i m0 %i m1 %i %m",
     "ZINCRBY $z %i %m|ZMSCORE $z %m %m|ZRANK $z %m|ZREVRANK $z %m|ZCOUNT $z (0 +inf|ZLEXCOUNT $z [m1 +|"
     "ZRANGE $z -inf %i BYSCORE LIMIT 0 2|ZRANGE $z + (m0 BYLEX REV|ZREVRANGEBYSCORE $z %i -inf WITHSCORES|"
     "ZREMRANGEBYLEX $z - [m0|ZREMRANGEBYRANK $z %i %i|ZPOPMAX $z 2|ZSCAN $z 0|ZADD $z CH LT INCR %i %m|"
     "ZUNIONSTORE $s 2 $z $s WEIGHTS %i 2|ZINTERSTORE $s 2 $z $s AGGREGATE MAX|ZINTER 2 $z $s WITHSCORES|"
     "ZUNIONSTORE $s 2 $z $z AGGREGATE MIN|ZRANGE $s 0 -1 WITHSCORES"}};

// Lock libraries keep encoded values in keys. Each script decodes the previous value and stores another.
constexpr const char* kEncodingScripts[] = {
    "local v = cjson.decode(redis.call('GET', KEYS[1]) or '{}') v[ARGV[1]] = {1, -2.5, true, cjson.null, "
    "'\"'} "
    "redis.call('SET', KEYS[1], cjson.encode(v)) return #v[ARGV[1]]",
    "local v = cmsgpack.unpack(redis.call('GET', KEYS[1]) or cmsgpack.pack({})) "
    "table.insert(v, {[ARGV[1]] = {-1, -200, 70000, 0.5, false}}) "
    "return {redis.call('SET', KEYS[1], cmsgpack.pack(v)), #v}",
    "local n, s = struct.unpack('dLc0', redis.call('GET', KEYS[1]) or struct.pack('dLc0', 0, 0, '')) "
    "redis.call('SET', KEYS[1], struct.pack('dLc0', n + 1, #ARGV[1], ARGV[1])) "
    "return {n, s, struct.pack('>!4bi2s', -1, bit.band(n, 7), s), struct.size('<hxf')}",
    "local t = {ARGV[1], redis.sha1hex(redis.call('GET', KEYS[1]) or ''), 'c'} table.sort(t) "
    "redis.call('SET', KEYS[1], (table.concat(t):gsub('[a-c]+', '-'))) "
    "return {redis.status_reply(table.remove(t, 1)), redis.error_reply('ERR x'), unpack(t)}"};

constexpr const char* kOddArguments[] = {"", "x", "-1", "1.5", "nan", "99999999999999999999"};

// ARM adds a fraction to a number of 19 digits with another result than x86-64, and so would give a seed
// another digest.
void drop_inexact_sums(std::vector<observed::Arguments>& batch) {
  const auto is_large = [](const std::string& text) {
    return text.size() >= 19 && text.find_first_not_of("0123456789") == std::string::npos;
  };
  if (std::ranges::any_of(batch, [&](const auto& command) { return std::ranges::any_of(command, is_large); }))
    std::erase_if(batch, [](const auto& command) { return command.front().ends_with("BYFLOAT"); });
}

std::vector<observed::Arguments> draw_batch(RedisRequests& requests, RandomStream& random) {
  const auto size = static_cast<std::size_t>(random.between(3, 6));
  std::vector<observed::Arguments> batch;
  const auto family = random.below(std::size(kCommandFamilies) + 1);
  if (family == std::size(kCommandFamilies)) {
    const char* script = kEncodingScripts[random.below(std::size(kEncodingScripts))];
    while (batch.size() < 3)
      batch.push_back({"EVAL", script, "1", requests.key(RedisKind::hash), requests.value()});
    return batch;
  }
  batch.push_back(requests.draw(kCommandFamilies[family].setup));
  while (batch.size() < size) {
    auto& command = batch.emplace_back(requests.draw(kCommandFamilies[family].forms));
    auto& argument = command[random.below(command.size())];
    // With a count of -1, SRANDMEMBER would choose one member.
    if (command.front() != "SRANDMEMBER" && &argument != command.data() && !argument.starts_with("redis/") &&
        random.chance(300'000))
      argument = kOddArguments[random.below(std::size(kOddArguments))];
  }
  drop_inexact_sums(batch);
  return batch;
}

// SPOP and SRANDMEMBER return a whole set in any order.
observed::Reply sort_random_members(observed::Reply replies, const std::vector<observed::Arguments>& batch) {
  for (std::size_t i = 0; i < std::min(batch.size(), replies.items.size()); ++i) {
    if (batch[i].front() == "SPOP" || batch[i].front() == "SRANDMEMBER")
      std::ranges::sort(replies.items[i].items, {}, &observed::Reply::text);
  }
  return replies;
}

void compare(const RedisConnection& connection, const std::vector<observed::Arguments>& batch,
             const observed::Reply& alone, const observed::Reply& together, const std::string& how) {
  if (sort_random_members(together, batch) == sort_random_members(alone, batch)) return;
  std::string sent;
  for (const auto& command : batch) sent += observed::describe(command) + "; ";
  connection.fail("sent " + sent + "and received " + observed::describe(alone) + ", but in " + how + " " +
                  observed::describe(together));
}

}  // namespace

Task compare_with_multi(Agent& agent, RedisConnection& connection, RedisRequests requests) {
  const auto keys_may_expire = agent.world_now() + std::chrono::minutes(10);
  auto batch = draw_batch(requests, agent.random());
  batch.push_back(requests.erase_all());
  auto replies = observed::array({});
  for (const auto& command : batch) {
    connection.start(command);
    co_await connection.finish();
    if (!connection.has_result() || agent.world_now() > keys_may_expire) co_return;
    replies.items.push_back(connection.reply());
  }
  if (agent.random().chance(500'000)) {
    connection.start_pipeline(batch);
    co_await connection.finish();
    if (connection.results().size() < batch.size() || agent.world_now() > keys_may_expire) co_return;
    agent.note("redis_pipelines");
    co_return compare(connection, batch, replies, observed::array(connection.results()), "a pipeline");
  }
  connection.expect({"MULTI"}, observed::ok());
  bool is_queued = true;
  for (const auto& command : batch) is_queued &= connection.call(command).text == "QUEUED";
  if (!is_queued) co_return connection.expect({"EXEC"}, observed::error("EXECABORT"));
  connection.start(observed::Arguments(1, "EXEC"));
  co_await connection.finish();
  if (!connection.has_result()) co_return;
  agent.note("redis_batches_compared");
  compare(connection, batch, replies, connection.reply(), "a MULTI");
}

Task inspect_server(RedisConnection& connection, RedisRequests requests) {
  const auto command = requests.draw(
      "INFO|ROLE|TIME|DBSIZE|SCAN 0 MATCH redis/s/* COUNT 5|WAIT 1 0|COMMAND COUNT|"
      "CONFIG GET *|CONFIG SET notify-keyspace-events KEA|CLIENT GETNAME|CLIENT ID|CLIENT SETINFO lib-name x|"
      "CLIENT REPLY ON|HELLO 2 SETNAME worker|SCRIPT EXISTS %v|PUBSUB NUMSUB %c|PUBSUB CHANNELS news/*|"
      "SENTINEL MASTERS|SENTINEL SENTINELS lockd|SENTINEL REPLICAS lockd");
  connection.start(command);
  co_await connection.finish();
  if (connection.has_result() && !connection.has_succeeded())
    connection.fail("sent " + observed::describe(command) + " and received " + connection.reply().text);
}

}  // namespace sim

#include <algorithm>
#include <map>
#include <sstream>

#include "tests/ports/table.hpp"

namespace ports_test {
namespace {

using Words = std::vector<std::string>;

Words numbered(const std::string& prefix, std::size_t count, const std::string& suffix = "") {
  Words words;
  for (std::size_t i = 0; i < count; ++i) words.push_back(prefix + std::to_string(i).append(suffix));
  return words;
}

// A word that begins with `$` stands for these arguments.
Words expand(const std::string& word) {
  const std::string slow_pattern = "*" + std::string(480, 'a') + "b";
  static const std::map<std::string, Words> kWords = {
      {"$s", {"red/s"}},
      {"$l", {"red/l"}},
      {"$h", {"red/h"}},
      {"$e", {"red/e"}},
      {"$z", {"red/z"}},
      {"$value", {std::string(kLargeBytes, 'v')}},
      {"$empties", Words(90'000)},
      {"$numbers", numbered("", 40'000)},
      {"$large_keys", numbered("red/big/", kLargeKeys)},
      {"$same_string", Words(50'000, "red/s")},
      {"$same_set", Words(50'000, "red/e")},
      {"$same_sorted", Words(50'000, "red/z")},
      {"$pattern", {"red/" + slow_pattern}},
      {"$patterns", numbered("red/" + slow_pattern, 1'000)},
      {"$channels", numbered("red/" + std::string(900, 'c'), 1'000)},
      {"$channel", {"red/" + std::string(980, 'a')}},
      {"$digest", {std::string(40, '0')}},
      {"$spin", {"for i = 1, 4e6 do end"}},
      {"$false_release", {"for i = 1, 4e6 do end return redis.call('del', KEYS[1])"}},
      {"$garbage", {"return #string.rep('x', 400000)"}},
      {"$large_reply", {"redis.call('set', KEYS[1], 1) return string.rep('x', 4000000)"}},
      {"$copies", {"for i = 1, 250 do redis.call('copy', KEYS[1], 'red/copy' .. i, 'replace') end"}},
  };
  return word.starts_with('$') ? kWords.at(word) : Words{word};
}

// A semicolon separates commands. `N*` before a command repeats it.
std::string commands_of(const std::string& shape) {
  std::istringstream commands(shape);
  std::string all;
  for (std::string command; std::getline(commands, command, ';');) {
    std::istringstream words(command);
    Words arguments;
    std::size_t count = 1;
    for (std::string word; words >> word;) {
      if (arguments.empty() && word.ends_with('*')) {
        count = std::stoul(word);
      } else {
        std::ranges::copy(expand(word), std::back_inserter(arguments));
      }
    }
    for (const auto encoded = redis_command(arguments); count > 0; --count) all += encoded;
  }
  return all;
}

// The first word is the name of the row. Commands that erase the test's data come last.
// clang-format off
constexpr const char* kShapes[] = {
    "GET $s", "SET $s $value GET", "SETNX $s $value", "SETEX $s 100 $value", "PSETEX $s 100000 $value",
    "GETSET $s $value", "GETDEL $s", "GETEX $s EX 100", "MGET $large_keys", "MGET $same_string", "MGET $empties",
    "MSET $empties", "MSETNX $empties", "APPEND $s $value", "STRLEN $s", "GETRANGE $s 0 -1", "SUBSTR $s 0 -1",
    "SETRANGE $s 500000 x", "INCR $s", "DECR $s", "INCRBY $s 1", "DECRBY $s 1", "INCRBYFLOAT $s 1",
    "HGET $h 1", "HMGET $h $empties", "HSET $h $empties", "HMSET $h $empties", "HSETNX $h a $value",
    "HDEL $h $empties", "HEXISTS $h 1", "HINCRBY $h 1 1", "HINCRBYFLOAT $h 1 1", "HGETALL $h", "HKEYS $h",
    "HVALS $h", "HLEN $h", "HSTRLEN $h 1", "HSCAN $h 0",
    "LPUSH $l $empties", "RPUSH $l $empties", "LPUSHX $l $empties", "RPUSHX $l $empties", "LPOP $l", "RPOP $l",
    "LLEN $l", "LRANGE $l 0 -1", "LINDEX $l -1", "LREM $l 0 x", "LTRIM $l 1 -1", "LSET $l 1 x",
    "LINSERT $l BEFORE x y", "LMOVE $l $l LEFT RIGHT", "RPOPLPUSH $l $l", "LMPOP 1 $l LEFT",
    "BLPOP $large_keys 0", "BRPOP $l 0", "BLMOVE red/absent $l LEFT RIGHT 0", "BRPOPLPUSH $l $l 0",
    "BLMPOP 0 1 red/absent LEFT",
    "SADD $e $empties", "SREM $e $empties", "SISMEMBER $e 1", "SMISMEMBER $e $empties", "SMEMBERS $e", "SCARD $e",
    "SMOVE $e $e 1", "SPOP $e", "SRANDMEMBER $e -200000", "SSCAN $e 0", "SUNION $same_set", "SINTER $same_set",
    "SDIFF $same_set", "SUNIONSTORE $e $same_set", "SINTERSTORE $e $same_set", "SDIFFSTORE $h $same_set",
    "ZADD $z $numbers", "ZINCRBY $z 1 1", "ZREM $z $empties", "ZSCORE $z 1", "ZMSCORE $z $empties", "ZCARD $z",
    "ZCOUNT $z -inf inf", "ZLEXCOUNT $z - +", "ZRANK $z 1", "ZREVRANK $z 1", "ZSCAN $z 0", "ZPOPMIN $z",
    "ZPOPMAX $z", "BZPOPMIN $z 0", "BZPOPMAX red/absent 0", "ZUNION 50000 $same_sorted",
    "ZINTER 50000 $same_sorted", "ZUNIONSTORE $z 50000 $same_sorted", "ZINTERSTORE $z 50000 $same_sorted",
    "ZRANGE $z 0 -1 WITHSCORES", "ZREVRANGE $z 0 -1 WITHSCORES", "ZRANGEBYSCORE $z -inf inf WITHSCORES",
    "ZREVRANGEBYSCORE $z inf -inf WITHSCORES", "ZRANGEBYLEX $z - +", "ZREVRANGEBYLEX $z + -",
    "ZREMRANGEBYRANK $z 0 0", "ZREMRANGEBYSCORE $z 1 1", "ZREMRANGEBYLEX $z [1 [1",
    "EXISTS $large_keys", "TYPE $l", "RENAME $l $l", "RENAMENX $l $h", "COPY $l $h REPLACE", "TOUCH $large_keys",
    "KEYS $pattern", "KEYS red/*", "SCAN 0 MATCH red/* TYPE string", "DBSIZE", "EXPIRE $l 1000",
    "PEXPIRE $l 1000000", "EXPIREAT $l 4000000000", "PEXPIREAT $l 4000000000000", "TTL $l", "PTTL $l",
    "EXPIRETIME $l", "PEXPIRETIME $l", "PERSIST $l", "LOCKD.TOKEN $s",
    "MULTI; 5* PING $empties", "MULTI; 5000* LRANGE $l 0 -1; EXEC", "MULTI; 5000* LREM $l 0 x; EXEC",
    "EXEC $empties", "DISCARD $empties", "WATCH $large_keys", "UNWATCH $empties",
    "EVAL $spin 0", "EVAL $false_release 1 red/absent", "EVAL $garbage 0", "EVAL $large_reply 1 red/absent",
    "EVAL $copies 1 $l", "EVAL_RO $spin 60 $large_keys", "EVALSHA $digest 0 $empties", "EVALSHA_RO $digest 0",
    "SCRIPT LOAD $value", "SCRIPT EXISTS $empties",
    "SUBSCRIBE $channels", "PSUBSCRIBE $patterns", "UNSUBSCRIBE $empties", "PUNSUBSCRIBE $empties",
    "PUBLISH $channel $value", "HELLO 3; PSUBSCRIBE red/*; PUBLISH $channel $value",
    "HELLO 3; PSUBSCRIBE $patterns; 100* PUBLISH $channel x", "PUBSUB NUMSUB $empties", "PUBSUB CHANNELS $pattern",
    "HELLO 3 SETNAME $value", "AUTH $value", "PING $value", "PING $empties", "ECHO $value", "SELECT $value",
    "CLIENT SETNAME $value", "QUIT $empties", "RESET", "COMMAND $empties", "CONFIG GET $empties", "INFO $empties",
    "TIME", "WAIT 1 0", "ROLE", "SENTINEL MASTER $value",
    "UNLINK $same_string", "DEL $large_keys", "FLUSHDB", "FLUSHALL",
};
// clang-format on

}  // namespace

std::string redis_command(const std::vector<std::string>& arguments) {
  auto text = "*" + std::to_string(arguments.size()) + "\r\n";
  for (const auto& argument : arguments)
    text.append("$").append(std::to_string(argument.size())).append("\r\n").append(argument).append("\r\n");
  return text;
}

std::vector<Row> redis_rows() {
  std::vector<Row> rows;
  for (const std::string shape : kShapes) {
    rows.push_back({Port::redis, shape.substr(0, shape.find_first_of(" ;")),
                    [shape](lock::SessionId) { return pipeline_of(commands_of(shape)); }});
  }
  return rows;
}

}  // namespace ports_test

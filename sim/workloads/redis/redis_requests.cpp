#include "sim/workloads/redis/redis_requests.hpp"

#include <algorithm>
#include <utility>

namespace sim {
namespace {

struct KindOfKeys {
  RedisKind kind;
  int count;
  const char* read;  // the command that reads all of a key
};
constexpr KindOfKeys kRedisKinds[] = {
    {RedisKind::set, 1, "SMEMBERS"}, {RedisKind::hash, 1, "HGETALL"},
    {RedisKind::lock, 2, "GET"},     {RedisKind::list, 2, "LRANGE 0 -1"},
    {RedisKind::counter, 2, "GET"},  {RedisKind::reentrant_lock, 1, "HGETALL"},
    {RedisKind::string, 3, "GET"},   {RedisKind::sorted_set, 1, "ZRANGE 0 -1 WITHSCORES"}};

constexpr std::string_view kStringForms =
    "GET $s|GET $k|GET $n|SET $s %v|SET $s %v PX %t|SET $s %v EX 100|SET $s %v NX|SET $s %v XX GET|"
    "SET $s %v KEEPTTL|SET $s %v NX GET|SETNX $s %v|PSETEX $s %t %v|GETSET $s %v|GETDEL $s|GETEX $s PX %t|"
    "GETEX $s PERSIST|APPEND $s %v|STRLEN $s";
constexpr std::string_view kSeveralKeyForms =
    "MGET $s $s $n|MGET $k $n $n $s|MSET $s %v $s %v|MSET $n %i $s %v|MSETNX $n %i $s %v|DEL $s $*|"
    "EXISTS $* $* $*|RENAME $s $s|RENAMENX $s $s|COPY $s $s|COPY $n $s REPLACE";
constexpr std::string_view kCounterForms = "INCR $n|INCR $n|DECR $n|INCRBY $n %i|DECRBY $n %i";
constexpr std::string_view kExpiryForms =
    "PTTL $s|PTTL $*|PEXPIRE $* %t|PEXPIRE $s %t NX|PEXPIRE $s %t XX|PEXPIRE $s 0|EXPIRE $n 100|PERSIST $*|"
    "TYPE $*";
constexpr std::string_view kListForms =
    "RPUSH $l %v|RPUSH $l %v %v|LPUSH $l %v %m|RPUSHX $l %v|LPOP $l|RPOP $l|LPOP $l 2|LLEN $l|"
    "LRANGE $l %i -1|LTRIM $l 1 -1|LREM $l 0 %m|LMOVE $l $l %d %d";
constexpr std::string_view kCollectionForms =
    "HSET $h %m %v|HSETNX $h %m %i|HINCRBY $h %m %i|HDEL $h %m|HGET $h %m|HGETALL $h|HLEN $h|SADD $e %m %m|"
    "SREM $e %m|SISMEMBER $e %m|SCARD $e|ZADD $z %i %m|ZADD $z NX %i %m|ZADD $z XX %i %m|ZADD $z GT %i %m|"
    "ZREM $z %m|ZSCORE $z %m|ZPOPMIN $z|ZREMRANGEBYSCORE $z 0 %i|ZRANGE $z 0 -1 WITHSCORES";
constexpr std::string_view kMessageForms = "PUBLISH %c %v";
constexpr std::string_view kBlockingForms =
    "BLPOP $l|BLPOP $l|BRPOP $l|BLPOP $l $l|BLMOVE $l $l %d %d|BZPOPMIN $z";

// All clients of a contended key set use one of these, so that their commands race for the same keys.
constexpr std::string_view kContendedForms[] = {
    "MSET $s %v $s %v|MGET $s $s", "LMOVE $l $l %d %d|RPUSH $l %v|LPOP $l|EXISTS $l $l",
    "SET $s %v NX|DEL $s|RENAME $s $s|MSETNX $s %v $s %v|MGET $s $s"};

// Each of these reaches another limit.
constexpr const char* kRunaways[] = {"while true do end", "pcall(function() while true do end end)",
                                     "redis.pcall('SETRANGE', 'redis/absent', 1e6, 'x')", "r[1] = r",
                                     "string.find('a', string.rep('a', 300))"};

std::vector<std::string_view> parts_of(std::string_view text, char separator) {
  std::vector<std::string_view> parts;
  for (std::size_t at = 0; at <= text.size();) {
    parts.push_back(text.substr(at, text.find(separator, at) - at));
    at += parts.back().size() + 1;
  }
  return parts;
}

}  // namespace

std::string RedisRequests::prefix(RedisKind kind) const {
  return std::string("redis/") + static_cast<char>(kind) + "/" + std::to_string(number_) + "/";
}

std::string RedisRequests::key(RedisKind kind) {
  return prefix(kind) + number(0, std::ranges::find(kRedisKinds, kind, &KindOfKeys::kind)->count - 1);
}

std::string RedisRequests::any_key() {
  return key(kRedisKinds[random_.below(std::size(kRedisKinds))].kind);
}

std::string RedisRequests::fill_in(std::string_view word) {
  if (word.starts_with('$')) {
    // A key of another kind usually gives WRONGTYPE.
    return word == "$*" || random_.chance(20'000) ? any_key() : key(RedisKind(word[1]));
  }
  if (word == "%v") return value();
  if (word == "%m") return "m" + number(0, 2);
  if (word == "%i") return number(-2, 5);
  if (word == "%t") return random_.chance(500'000) ? number(1, 150) : number(1'000, 60'000);
  if (word == "%d") return random_.chance(500'000) ? "LEFT" : "RIGHT";
  return word == "%c" ? channel() : std::string(word);
}

observed::Arguments RedisRequests::draw(std::string_view forms) {
  const auto all = parts_of(forms, '|');
  observed::Arguments command;
  for (const auto word : parts_of(all[random_.below(all.size())], ' ')) command.push_back(fill_in(word));
  return command;
}

bool RedisRequests::is_contended() const {
  return number_ % 4 == 1;
}

observed::Arguments RedisRequests::command() {
  if (is_contended()) return draw(kContendedForms[number_ / 4 % std::size(kContendedForms)]);
  constexpr std::string_view kFamilies[] = {kStringForms, kStringForms, kSeveralKeyForms, kCounterForms,
                                            kExpiryForms, kListForms,   kCollectionForms, kMessageForms};
  return draw(kFamilies[random_.below(std::size(kFamilies))]);
}

observed::Arguments RedisRequests::blocking_command(const std::string& timeout) {
  auto command = draw(kBlockingForms);
  command.push_back(timeout);
  return command;
}

observed::Call RedisRequests::script() {
  using Call = observed::Call;
  Call script{{}, random_.chance(100'000) ? Call::Kind::read_only_script : Call::Kind::script};
  for (auto left = random_.between(1, 4); left > 0; --left) {
    if (script.kind == Call::Kind::read_only_script) {
      script.steps.push_back({draw("GET $s|PTTL $s|LLEN $l|HGETALL $h|MGET $n $s|SET $s %v")});
    } else if (random_.chance(100'000)) {
      auto test = draw("EXISTS $*");
      script.steps.push_back({std::move(test), observed::integer(random_.between(0, 1))});
    } else {
      script.steps.push_back({command()});
      script.steps.back().is_protected = random_.chance(300'000);
    }
  }
  if (script.kind == Call::Kind::script && random_.chance(300'000))
    script.ending = random_.chance(500'000) ? Call::Ending::exceeds_limit : Call::Ending::fails;
  return script;
}

observed::Operation RedisRequests::multi() {
  observed::Operation operation{{}, true};
  for (auto left = random_.between(1, 4); left > 0; --left) {
    const auto roll = random_.below(20);
    if (roll < 2) {
      operation.calls.push_back(script());
    } else {
      operation.calls.push_back(redis_call(roll == 2 ? blocking_command("0") : command()));
    }
  }
  // A listing of several pages is a snapshot only if the transaction also reads a key.
  if (random_.chance(150'000)) {
    operation.calls.push_back(redis_call({"KEYS", prefix(RedisKind::string) + "*"}));
    operation.calls.push_back(redis_call(draw("GET $n")));
  }
  return operation;
}

observed::Operation RedisRequests::final_read() const {
  observed::Operation operation{{}, true};
  observed::Arguments erase{"DEL"};
  for (const auto& [kind, count, read] : kRedisKinds) {
    for (int i = 0; i < count; ++i) {
      const auto words = parts_of(read, ' ');
      observed::Arguments command(words.begin(), words.end());
      command.insert(command.begin() + 1, erase.emplace_back(prefix(kind) + std::to_string(i)));
      operation.calls.push_back(redis_call(std::move(command)));
      operation.calls.push_back(redis_call({"PTTL", erase.back()}));
    }
  }
  operation.calls.push_back(redis_call(std::move(erase)));
  return operation;
}

observed::Call redis_call(observed::Arguments command) {
  return {{{std::move(command)}}};
}

observed::Arguments eval_command(const observed::Call& script, RandomStream& random) {
  using Kind = observed::Reply::Kind;
  // The port restarts a script for each key that is not declared.
  const bool declares_keys = random.chance(800'000);
  observed::Arguments keys, arguments;
  const auto pass = [&](const std::string& text) {
    const bool is_key = declares_keys && text.starts_with("redis/");
    auto& list = is_key ? keys : arguments;
    list.push_back(text);
    return (is_key ? "KEYS[" : "ARGV[") + std::to_string(list.size()) + "]";
  };
  std::string source = "local r = {}\n";
  for (const auto& [command, wanted, is_protected] : script.steps) {
    source +=
        std::string("r[#r + 1] = redis.") + (is_protected ? "pcall('" : "call('") + command.front() + "'";
    for (std::size_t i = 1; i < command.size(); ++i) source += ", " + pass(command[i]);
    source += ")\n";
    if (!wanted) continue;
    const auto differs = wanted->is(Kind::status)    ? "not r[#r]"
                         : wanted->is(Kind::integer) ? "r[#r] ~= " + wanted->text
                                                     : "r[#r] ~= " + pass(wanted->text);
    source += "if " + differs + " then return r end\n";
  }
  if (script.ending == observed::Call::Ending::fails) source += "error('failed')\n";
  if (script.ending == observed::Call::Ending::exceeds_limit)
    source += std::string(kRunaways[random.below(std::size(kRunaways))]) + "\n";
  observed::Arguments command{script.kind == observed::Call::Kind::script ? "EVAL" : "EVAL_RO",
                              source + "return r", std::to_string(keys.size())};
  command.insert(command.end(), keys.begin(), keys.end());
  command.insert(command.end(), arguments.begin(), arguments.end());
  return command;
}

}  // namespace sim

// The Redis front end: RESP, the arguments of each command, a whole session, stored values and glob patterns.
#include <algorithm>

#include "core/redis/protocol/limits.hpp"
#include "core/redis/protocol/pattern.hpp"
#include "net/redis/backend.hpp"
#include "tests/fuzz/local_server.hpp"
#include "tests/fuzz/targets.hpp"

namespace fuzz {
namespace {

struct RespCommands {
  std::vector<redis::Arguments> commands;  // up to the first malformed one
  bool is_malformed = false;
};

RespCommands read_resp(std::string_view stream, std::size_t chunk) {
  redis::CommandReader reader(redis::kCommandBytesMax);
  RespCommands read;
  while (!stream.empty() && !read.is_malformed) {
    reader.feed(stream.substr(0, chunk));
    stream.remove_prefix(std::min(chunk, stream.size()));
    auto next = reader.next();
    for (; base::holds_alternative<redis::Arguments>(next); next = reader.next())
      read.commands.push_back(base::get<redis::Arguments>(std::move(next)));
    read.is_malformed = base::holds_alternative<redis::CommandReader::Malformed>(next);
  }
  return read;
}

std::string resp_of(const redis::Arguments& args) {
  auto text = "*" + std::to_string(args.size()) + "\r\n";
  for (const auto& argument : args)
    text += "$" + std::to_string(argument.size()) + "\r\n" + argument + "\r\n";
  return text;
}

// The first byte sets the size of the chunks in which the stream arrives a second time.
bool resp(std::string_view bytes) {
  if (bytes.empty()) return false;
  const auto stream = bytes.substr(1);
  const auto whole = read_resp(stream, stream.size());
  const auto chunked = read_resp(stream, 1 + static_cast<unsigned char>(bytes[0]));
  CHECK(chunked.commands == whole.commands && chunked.is_malformed == whole.is_malformed);
  if (!whole.commands.empty() && stream.size() < 4'096) {
    const auto again = resp_of(whole.commands.front());
    CHECK(read_resp(again, again.size()).commands.at(0) == whole.commands.front());
  }
  return !whole.is_malformed && !whole.commands.empty();
}

Inputs resp_samples() {
  return {"\2*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$0\r\n\r\n*1\r\n$4\r\nPING\r\n", "\1*-1\r\n*0\r\n\r\nPING\n",
          "\7SET \"a\\n\\\"b\" 'c d'\te\r\n"};
}

std::string resp_of_bytes(std::size_t bytes) {
  const auto overhead = resp_of({repeat("x", bytes - 30)}).size() - (bytes - 30);
  return "\xFF" + resp_of({repeat("x", bytes - overhead)});
}

// The keys s, h, l, e and z hold a string, a hash, a list, a set and a sorted set.
const redis::TransactionBuffer& one_key_of_each_type() {
  static const auto buffer = [] {
    const std::map<std::string, redis::Value> values = {{"s", "10"},
                                                        {"h", redis::Hash{{"a", "1"}, {"b", "x"}}},
                                                        {"l", redis::List{"a", "b", "a"}},
                                                        {"e", redis::Set{"a", "b"}},
                                                        {"z", redis::SortedSet{{"a", 1}, {"b", 2.5}}}};
    redis::TransactionBuffer made;
    for (const auto& [key, value] : values) {
      lock::KeyView view;
      view.value = base::Bytes(redis::encode(value));
      view.revision = view.created = lock::Revision(1);
      made.load(key, &view);
    }
    return made;
  }();
  return buffer;
}

// Runs the command as Execution does. Every key that the workspace lacks is read as absent.
redis::Reply run_command(const redis::Command& command, const redis::Arguments& args,
                         redis::TransactionBuffer& keys) {
  for (const auto& key : redis::keys_of(command, args))
    if (!keys.has(key)) keys.load(key, nullptr);
  for (;;) {
    auto before = keys.saved();
    try {
      return command.run(keys, args, {.now_ms = 1'800'000'000'000});
    } catch (const redis::LimitExceeded& exceeded) {
      keys.restore(std::move(before));
      return exceeded.reply;
    } catch (const redis::TransactionBuffer::Missing& missing) {
      // A command that needs a key which keys_of() does not name would be run twice.
      CHECK(missing.is_prefix);
      keys.restore(std::move(before));
      keys.load(missing.key, redis::TransactionBuffer::Listing{});
    }
  }
}

// The input is one command, with a blank between its arguments.
bool redis_command(std::string_view bytes) {
  const auto args = split(bytes, ' ');
  const auto* command = redis::find_command(redis::to_upper(args.front()));
  if (!command || redis::check_arity(*command, args) || args.size() > redis::kArgumentsMax) return false;
  auto keys = one_key_of_each_type();
  const auto reply = run_command(*command, args, keys);
  std::string written;
  for (const int protocol : {2, 3}) redis::write(reply, protocol, written);
  if (reply.is_failure()) CHECK(!keys.has_changes());
  for (const auto& name : keys.names()) {
    const auto& value = keys.read(name).value;
    if (value) CHECK(redis::decode(redis::encode(*value)) == *value);
  }
  (void)keys.transaction();
  return !reply.is_failure();
}

// Returns the command with the first plain arguments that it accepts.
std::string plain_sample(const std::string& name) {
  for (const char* rest : {"", " 1", " a", " 1 a", " 0 1", " a 1", " - +", " s", " l", " l 1", " e a"}) {
    for (const char* key : {" s", " h", " l", " e", " z", ""}) {
      auto sample = name + key + rest;
      if (redis_command(sample)) return sample;
    }
  }
  throw std::logic_error("no sample for " + name);
}

Inputs redis_command_samples() {
  auto samples = split(
      "SET s v XX GET EX 10|SET k v NX PXAT 1900000000000|SET s v KEEPTTL|GETEX s PX 5|GETEX s PERSIST|"
      "GETEX s EXAT 1900000000|EXPIRE s 10 NX|PEXPIREAT s 1900000000000 GT|COPY h k REPLACE|MSET s 1 k 2|"
      "SCAN 0 MATCH [a-z]* COUNT 5 TYPE hash|HSCAN h 0 MATCH a? COUNT 1|HINCRBYFLOAT h a 0.5|LPOP l 2|"
      "LINSERT l BEFORE b c|LMOVE l k LEFT RIGHT|BLMOVE l l RIGHT LEFT 0|LMPOP 2 k l LEFT COUNT 2|"
      "BLMPOP 0 1 l RIGHT|LREM l -1 a|SPOP e 1|SRANDMEMBER e -3|SUNIONSTORE k e e|ZADD z XX GT CH INCR 1 a|"
      "ZADD z NX 1 c 2 d|ZRANGE z (1 +inf BYSCORE LIMIT 0 1 WITHSCORES|ZRANGE z [b (a BYLEX REV|"
      "ZREVRANGEBYSCORE z 3 -inf WITHSCORES LIMIT 1 -1|ZRANGEBYLEX z - + LIMIT 1 1|ZPOPMIN z 2|"
      "ZUNIONSTORE k 2 z e WEIGHTS 2 3 AGGREGATE MAX|ZINTERSTORE k 2 z z WEIGHTS 1 -1 AGGREGATE SUM",
      '|');
  for (const auto commands : {redis::string_commands(), redis::expiry_commands(), redis::hash_commands(),
                              redis::list_commands(), redis::set_commands(), redis::sorted_set_commands(),
                              redis::combination_commands(), redis::keyspace_commands()}) {
    for (const auto& command : commands) {
      const auto is_its = [&](const std::string& sample) {
        return sample.starts_with(command.name + std::string(" "));
      };
      if (std::none_of(samples.begin(), samples.end(), is_its)) samples.push_back(plain_sample(command.name));
    }
  }
  return samples;
}

// The input is inline commands. The client hangs up after the last one, or at one that blocks.
bool redis_session(std::string_view bytes) {
  LocalServer server;
  net::redis::Backend backend(server.io(), server.admission());
  bool is_accepted = true;
  const auto session = std::make_shared<redis::Session>(redis::Session::Context{
      .shared = backend.shared(),
      .remote = "a",
      .server = {"host", "1"},
      .identify = [](const std::string&) { return lock::Identity{}; },
      .open_driver = std::bind_front(&net::redis::Backend::open_driver, &backend, server.admission()),
      .send =
          [&](const redis::Reply& reply, int protocol) {
            std::string written;
            redis::write(reply, protocol, written);
            is_accepted &= !reply.is_failure();
          },
      .is_connected = [] { return true; }});
  CHECK(session->begin().ok());
  bool is_done = true;
  for (auto& args : read_resp(bytes, bytes.size()).commands) {
    is_done = false;
    session->handle(std::move(args), [&] { is_done = true; });
    if (!is_done) server.settle();
    if (!is_done || session->is_over()) break;
  }
  CHECK(is_done || session->is_blocked());
  session->end();
  server.settle();
  session->abandon();
  server.settle();
  return is_accepted;
}

Inputs redis_session_samples() {
  return {
      "HELLO 3 AUTH user key SETNAME n\nAUTH key\nCLIENT GETNAME\nCLIENT SETNAME m\nRESET\nQUIT\n",
      "CLIENT REPLY SKIP\nCOMMAND COUNT\nCONFIG GET max* save\nCONFIG SET notify-keyspace-events K\nINFO\n",
      "ROLE\nWAIT 1 0\nSENTINEL MASTER m\nSENTINEL SENTINELS m\nCLIENT REPLY OFF\n",
      "SELECT 2\nSET k v NX PX 500\nWATCH k\nMULTI\nINCRBY n 5\nHSET h a 1\nEXEC\nKEYS *\nFLUSHDB\n",
      "MULTI\nPUBLISH c m\nDISCARD\nUNWATCH\nSET __message__/c/0 v\nSCAN 0 MATCH k*\nFLUSHALL\n",
      "HELLO 3\nSUBSCRIBE c __keyspace@0__:k\nPSUBSCRIBE c* __keyevent@0__:*\nPUBLISH c m\nSET k v\n"
      "PUBSUB CHANNELS c*\nPUBSUB NUMSUB c\nUNSUBSCRIBE c\nPUNSUBSCRIBE\n",
      "RPUSH l a\nBLPOP k l 0.5\nBZPOPMIN z 0\n",
      "SCRIPT LOAD 'return 1'\nEVALSHA e0e1f9fabfc9d4800c877a703b823ac0578ff8db 0\nSCRIPT EXISTS a\n",
      "EVAL \"return redis.call('SET',KEYS[1],ARGV[1])\" 1 k v\nEVAL_RO 'return KEYS' 2 a b\nSCRIPT FLUSH\n"};
}

bool redis_value(std::string_view bytes) {
  const auto value = redis::decode(bytes);
  CHECK(redis::decode(redis::encode(value)) == value);
  return !base::holds_alternative<std::string>(value);
}

Inputs redis_value_samples() {
  return {redis::encode(std::string(1, '\0')), redis::encode(redis::Hash{{"a", "1"}}),
          redis::encode(redis::List{"a", ""}), redis::encode(redis::Set{"a", "b"}),
          redis::encode(redis::SortedSet{{"a", 0.1}})};
}

// The first line is the pattern, and the last line is the text.
bool redis_pattern(std::string_view bytes) {
  const auto lines = split(bytes, '\n');
  const auto &pattern = lines.front(), &text = lines.back();
  if (redis::check_pattern(pattern) || !redis::matches(pattern, text)) return false;
  CHECK(text.starts_with(redis::literal_prefix(pattern)));
  CHECK(redis::matches("*" + pattern, "x" + text));
  return true;
}

const Registration kRedisTargets({
    {.name = "resp",
     .run = resp,
     .samples = resp_samples,
     .bytes_max = redis::kCommandBytesMax,
     .limits = {{"command bytes", redis::kCommandBytesMax, resp_of_bytes},
                {"inline bytes", redis::kCommandBytesMax,
                 [](std::size_t n) { return "\xFF" + padded("ECHO ", 'x', "\n", n); }},
                {"arguments", redis::kArgumentsMax,
                 [](std::size_t n) {
                   return "\xFF*" + std::to_string(n) + "\r\n" + repeat("$0\r\n\r\n", n);
                 }}}},
    {.name = "redis_command",
     .run = redis_command,
     .samples = redis_command_samples,
     .bytes_max = redis::kCommandBytesMax,
     .limits = {{"value bytes", lock::kTransactionBytesMax,
                 [](std::size_t n) { return "SET k " + repeat("v", n); }}}},
    {.name = "redis_session",
     .run = redis_session,
     .samples = redis_session_samples,
     .limits = {{"queued commands", redis::kQueuedMax,
                 [](std::size_t n) { return "MULTI\n" + repeat("PING\n", n); }},
                {"key bytes", lock::kKeyBytesMax,
                 [](std::size_t n) { return "SET " + repeat("k", n) + " v\n"; }}},
     .cost = 10},
    {.name = "redis_value",
     .run = redis_value,
     .samples = redis_value_samples,
     .bytes_max = lock::kTransactionBytesMax},
    {.name = "redis_pattern",
     .run = redis_pattern,
     .samples =
         [] {
           return Inputs{"a*b?[c-e][^x]\\*\naxxbydy*", "*[\\]z-a]*\n]"};
         },
     .limits = {{"pattern bytes", lock::kKeyBytesMax,
                 [](std::size_t n) {
                   return padded("*", 'a', "b", n) + "\n" + padded("", 'a', "b", lock::kKeyBytesMax + 1);
                 }}}},
});

}  // namespace
}  // namespace fuzz

// What Redis clients sent and received. Times are nanoseconds of simulated time.
#pragma once

#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <vector>

namespace check::redis {

using Arguments = std::vector<std::string>;

// A reply as RESP2 has it.
struct Reply {
  enum class Kind : std::uint8_t {
    nil,
    status,
    error,
    integer,
    text,
    array,
    // Only the model produces these.
    range,  // any integer from items[0] to items[1]
    token,  // the fencing token of the key `text`
  };

  Kind kind = Kind::nil;
  std::string text = {};  // an integer is in decimal
  std::vector<Reply> items = {};
  bool operator==(const Reply& other) const;

  bool is(Kind wanted) const { return kind == wanted; }
  // Returns the first word of an error, such as WRONGTYPE.
  std::string code() const { return text.substr(0, text.find(' ')); }
};

Reply ok();
Reply error(std::string text);
Reply integer(std::int64_t number);
Reply bulk(std::string text);
Reply array(std::vector<Reply> items);

struct Step {
  Arguments command;
  std::optional<Reply> continues_if = {};  // After any other reply, the script returns.
  bool is_protected = false;               // The script uses redis.pcall.
};

// A command, which has one step, or a script, which returns the replies of the steps that it ran.
struct Call {
  enum class Kind : std::uint8_t { command, script, read_only_script };
  // What a script does after its last step.
  enum class Ending : std::uint8_t { returns, fails, exceeds_limit };

  std::vector<Step> steps;
  Kind kind = Kind::command;
  Ending ending = Ending::returns;
};

// A call, or the calls of a MULTI. It must take effect atomically, or not at all.
struct Operation {
  enum class Outcome : std::uint8_t { unknown, no_effect, replied };

  std::vector<Call> calls;
  bool is_multi = false;
  std::uint64_t watcher = 0;  // connects a WATCH of one key with its EXEC; 0: none
  std::string client = {};
  int database = 0;
  std::int64_t start = 0;
  std::int64_t end = 0;  // unless the outcome is unknown
  Outcome outcome = Outcome::unknown;
  Reply reply = {};
};

// The operations on a set of keys that are absent at first, and that no other operation uses.
using KeySet = std::deque<Operation>;

// A client from its SUBSCRIBE until it unsubscribes. Every message has a unique payload.
struct Subscriber {
  struct Delivery {
    std::string topic;
    std::string channel;
    std::string payload;
    std::int64_t at = 0;
  };

  std::string client;
  Arguments topics;  // channels, or prefixes followed by `*`
  std::int64_t start = 0;
  std::optional<std::int64_t> confirmed = {};
  std::vector<Delivery> deliveries = {};
};

struct History {
  std::deque<KeySet> key_sets;
  std::deque<Subscriber> subscribers;
};

std::string describe(const Arguments& command);
std::string describe(const Reply& reply);
// Returns the client, the times, the calls and the outcome.
std::string describe(const Operation& operation);

}  // namespace check::redis

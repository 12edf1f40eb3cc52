// Generates limits.md from the settings of lock::Limits and from constants in the sources.
#include "core/api/limits.hpp"

#include <gtest/gtest.h>
#include <limits>
#include <map>

#include "core/base/duration.hpp"
#include "core/raft/configuration.hpp"
#include "tests/reference/page.hpp"
#include "tests/rules/source_tree.hpp"

namespace reference {
namespace {

using Format = std::string (*)(std::uint64_t);

std::string as_count(std::uint64_t number) {
  auto text = std::to_string(number);
  for (auto at = text.size(); at > 3; at -= 3) text.insert(at - 3, ",");
  return text;
}

std::string as_size(std::uint64_t bytes) {
  std::size_t unit = 0;
  for (; unit < 3 && bytes > 0 && bytes % 1024 == 0; ++unit) bytes /= 1024;
  return as_count(bytes) + " " + Row{bytes == 1 ? "byte" : "bytes", "KiB", "MiB", "GiB"}[unit];
}

std::string as_time(std::uint64_t milliseconds) {
  return base::format_duration(lock::Millis(static_cast<std::int64_t>(milliseconds)));
}

Table adjustable_limits() {
  Table table{{"Name", "Default", "Range", "Meaning"}};
  lock::Limits limits;
  for (const auto& [name, value] : settings_of(limits)) {
    const auto has = [&text = name](const char* part) { return text.find(part) != std::string::npos; };
    const Format format = has("ttl") || has("delay") ? as_time : has("bytes") ? as_size : as_count;
    // The refusal of a value that is too large has the arguments name, minimum and maximum.
    const auto range = apply_setting(limits, {name, std::numeric_limits<std::uint64_t>::max()}).failure();
    table.rows.push_back(
        {code(name), format(value),
         format(std::stoull(range.arguments.at(1))) + " to " + format(std::stoull(range.arguments.at(2)))});
  }
  return table;
}

// Evaluates an initializer made of integers, `*`, `<<` and types of std::chrono. A duration is returned in
// milliseconds. Throws for anything else.
std::uint64_t evaluate(std::string text) {
  std::erase(text, '\'');
  for (char& c : text) c = std::string_view("(){}:").find(c) == std::string_view::npos ? c : ' ';
  const std::map<std::string, std::uint64_t> factors = {
      {"*", 1},      {"std", 1},          {"int64_t", 1},     {"uint64_t", 1},     {"size_t", 1},
      {"chrono", 1}, {"milliseconds", 1}, {"seconds", 1'000}, {"minutes", 60'000}, {"hours", 3'600'000}};
  std::uint64_t value = 1;
  std::istringstream tokens(text);
  for (std::string token; tokens >> token;) {
    if (token == "<<" && tokens >> token) {
      value <<= std::stoul(token);
    } else if (factors.contains(token)) {
      value *= factors.at(token);
    } else if (token.find_first_not_of("0123456789u") == std::string::npos) {
      value *= std::stoull(token);
    } else {
      throw std::runtime_error("cannot evaluate '" + token + "' in '" + text + "'");
    }
  }
  return value;
}

// Most of these constants are private to one source file, so their values are read from its text.
std::uint64_t constant(const std::string& file, const std::string& name) {
  std::string text;
  for (const auto& line : lines_of(rules::read(LOCKD_SOURCE_DIR "/" + file)))
    text += rules::code_of(line) + " ";
  for (const auto& statement : split(text, ";")) {
    for (const char* assignment : {" = ", "{"}) {
      const auto parts = split(statement, " " + name + assignment);
      if (parts.size() != 2) continue;
      // In `std::chrono::hours kName{1}`, the unit is part of the type.
      const auto type = split(parts[0], " ").back();
      const auto unit = type.starts_with("std::chrono::") ? type : "";
      return evaluate(unit + " " + split(parts[1], ",").front());
    }
  }
  throw std::runtime_error(file + " does not define " + name + "; update tests/reference/limits_test.cpp");
}

struct FixedLimit {
  const char* what;
  Format format;
  const char* file;
  const char* constant;
};

Table table_of(std::initializer_list<FixedLimit> limits) {
  Table table{{"Limit", "Value"}};
  for (const auto& limit : limits)
    table.rows.push_back({limit.what, limit.format(constant(limit.file, limit.constant))});
  return table;
}

Table lock_limits() {
  return table_of({
      {"Lock name", as_size, "core/api/limits.hpp", "name_bytes"},
      {"Members of a pool, or names of `--any`", as_count, "core/api/limits.hpp", "names_per_pool"},
      {"Members of all pools in one Raft group", as_count, "core/api/limits.hpp", "pool_members"},
      {"Labels of a member or a request", as_count, "core/api/limits.hpp", "labels"},
      {"Key or value of a label", as_size, "core/api/limits.hpp", "label_bytes"},
      {"Listed jobs in one Raft group", as_count, "core/api/limits.hpp", "jobs"},
      {"Runs in the history of a job", as_count, "core/api/limits.hpp", "job_runs"},
      {"Periods whose state a job keeps", as_count, "core/state/types/job_periods.hpp", "kPeriodEntriesMax"},
      {"Standard error that a job keeps", as_size, "core/api/jobs.hpp", "kErrorOutputBytes"},
      {"Jobs in the metrics", as_count, "net/render/job_metrics.hpp", "kJobsInMetricsMax"},
      {"Nesting depth of sessions", as_count, "core/api/limits.hpp", "ancestors"},
      {"Links shown of a deadlock", as_count, "core/api/limits.hpp", "deadlock_links"},
      {"State of a status record", as_size, "core/state/types/record.hpp", "kStateBytes"},
      {"Late results kept with a status record", as_count, "core/api/limits.hpp", "late_results"},
      {"Output that `once` captures; `value_bytes` also applies", as_size, "cli/lockctl/run/job_capture.cpp",
       "kKeptBytes"},
      {"Missed periods that `once --catch-up` runs", as_count, "core/api/jobs.hpp", "kMissedPeriodsMax"},
      {"One page of a listing", as_size, "core/api/limits.hpp", "listed_bytes"},
  });
}

Table key_limits() {
  const char* file = "core/api/keys.hpp";
  return table_of({
      {"Key", as_size, file, "kKeyBytesMax"},
      {"Value of a key", as_size, "core/api/keys.cpp", "kValueBytesMax"},
      {"TTL of a key", as_time, file, "kKeyTtlMax"},
      {"Writes in a transaction, and also its conditions", as_count, file, "kTransactionPartsMax"},
      {"Keys and values of a transaction together", as_size, file, "kTransactionBytesMax"},
      {"Keys in the ranges that a transaction has read", as_count, file, "kKeysReadMax"},
  });
}

Table access_limits() {
  const char *header = "core/api/policy.hpp", *source = "core/api/policy.cpp";
  return table_of({
      {"Account name", as_size, source, "kAccountBytesMax"},
      {"Key pattern in a rule or a quota", as_size, "core/api/rights.cpp", "kBytesMax"},
      {"Rules", as_count, header, "kRulesMax"},
      {"Rules of one account or group", as_count, header, "kNamesMax"},
      {"Members of all account groups together", as_count, header, "kMembersMax"},
      {"Quotas", as_count, header, "kQuotasMax"},
      {"Access keys", as_count, header, "kKeysMax"},
      {"Lifetime of an access key that expires", as_time, source, "kKeyLastsMax"},
      {"Note of an access key", as_size, source, "kKeyNoteBytesMax"},
      {"Access key that a client presents", as_size, "net/tls/client_security.cpp", "kAccessKeyBytesMax"},
      {"PEM file", as_size, "net/pki/pem_file.hpp", "kPemBytesMax"},
      {"Certificate chain of a peer or client", as_size, "net/tls/credentials.cpp", "kChainBytesMax"},
      {"Depth of a certificate chain", as_count, "net/tls/credentials.cpp", "kChainDepthMax"},
  });
}

Table cluster_limits() {
  const char *admin = "core/node/admin/admin_queue.cpp", *tuning = "core/node/step/tuning.hpp";
  auto table = table_of({
      {"Voters, and replicas of a Raft group", as_count, "core/api/group_map.hpp", "kVotersMax"},
      {"Raft groups", as_count, "core/api/placement.hpp", "kGroups"},
      {"Address of a server", as_size, admin, "kAddressBytesMax"},
      {"Administrative requests in progress", as_count, tuning, "admin_requests"},
      {"Backups in progress on one server", as_count, tuning, "backups"},
      {"Names that move to another group together", as_count, "core/api/limits.hpp", "tied_names"},
      {"Log entry, and therefore one write request", as_size, tuning, "entry_bytes"},
  });
  table.rows.insert(table.rows.begin(),
                    {"Servers, including learners", as_count(raft::members_max(base::kLevelNewest))});
  return table;
}

Table connection_limits() {
  const char *server = "net/server/server.hpp", *frame = "core/wire/frame.hpp";
  const char* memory = "net/transport/memory_shares.hpp";
  return table_of({
      {"Short-lived connections above the limit of clients", as_count, server, "visitors_max"},
      {"Connections that have not completed the handshake", as_count, server, "strangers_max"},
      {"Time to complete the handshake", as_time, server, "hello_within"},
      {"Payload of a hello", as_size, "net/server/server.cpp", "kHelloBytesMax"},
      {"Payload of a request", as_size, frame, "kClientPayloadBytesMax"},
      {"Payload of any other frame", as_size, frame, "kPayloadBytesMax"},
      {"Message in several frames", as_size, frame, "kMessageBytesMax"},
      {"Unread replies of one client; above a quarter, large reads wait", as_size, server,
       "client_unsent_bytes_max"},
      {"Memory for the clients of all ports", as_size, server, "clients_held_bytes_max"},
      {"Memory that each connection may use besides that", as_size, memory, "kAllowanceBytes"},
      {"Memory for all clients without a permission", as_size, memory, "kBytesWithoutRights"},
  });
}

Table http_limits() {
  const char *reader = "net/http/request_reader.hpp", *connection = "net/http/connection.hpp";
  return table_of({
      {"Request headers", as_count, reader, "headers"},
      {"Size of the request headers", as_size, reader, "header_bytes"},
      {"Request body", as_size, reader, "body_bytes"},
      {"Nesting depth of a JSON body", as_count, "core/json/limits.hpp", "kDepthMax"},
      {"Values in a JSON body", as_count, "core/json/limits.hpp", "kRequestValuesMax"},
      {"Time until the first byte, including the TLS handshake", as_time, connection, "handshake_timeout"},
      {"Time from the first to the last byte of a request", as_time, connection, "request_timeout"},
      {"Idle time between requests", as_time, connection, "idle_timeout"},
      {"Time for one write to the client", as_time, connection, "write_timeout"},
      {"Unread data of a stream", as_size, connection, "unsent_bytes_max"},
  });
}

Table redis_limits() {
  const char *protocol = "core/redis/protocol/limits.hpp", *script = "core/redis/lua/script.cpp";
  const char *budget = "core/redis/lua/script_budget.hpp", *tables = "core/redis/lua/script_tables.hpp";
  const char* guards = "core/redis/lua/script_guards.cpp";
  return table_of({
      {"Command", as_size, protocol, "kCommandBytesMax"},
      {"Arguments of a command", as_count, protocol, "kArgumentsMax"},
      {"Commands in a `MULTI`", as_count, protocol, "kQueuedMax"},
      {"Memory of the commands in a `MULTI`", as_size, protocol, "kQueuedMemoryMax"},
      {"Reply of a script or `MULTI`", as_size, "core/redis/commands/transaction_buffer.hpp",
       "kReplyBytesMax"},
      {"Unread replies and messages of a client", as_size, "net/redis/connection.cpp", "kUnsentBytesMax"},
      {"Further commands that such a client may send before it reads", as_size, "net/redis/connection.cpp",
       "kReadAheadBytesMax"},
      {"Time to start reading beyond that", as_time, "net/redis/connection.cpp", "kDeadlockTimeout"},
      {"Time of a command, with its retries", as_time, "core/redis/command_calls.hpp", "kCommandTimeout"},
      {"Time of a command whose client has hung up", as_time, "core/redis/command_calls.hpp", "kHangUpGrace"},
      {"Keyspace events of one key in a script or `MULTI`", as_count,
       "core/redis/commands/transaction_buffer.hpp", "kEventsPerKeyMax"},
      {"Deleted keys remembered for `WATCH`", as_count, "core/api/limits.hpp", "erased_keys"},
      {"Subscriptions of a client", as_count, "core/redis/subscriptions.cpp", "kSubscriptionsMax"},
      {"Script cache of a server", as_size, "core/redis/lua/script_cache.hpp", "kBytesMax"},
      {"Memory of the values of one command", as_size, "core/redis/commands/transaction_buffer.hpp",
       "kValueMemoryMax"},
      {"CPU time of one command, script or `MULTI`", as_time, "core/redis/execution.cpp", "kCpuTimeMax"},
      {"Instructions of a script", as_count, budget, "instructions"},
      {"Memory of a script", as_size, budget, "bytes"},
      {"Elements in the reply of a script", as_count, script, "kReplyElementsMax"},
      {"Nesting depth of the reply of a script", as_count, script, "kReplyDepthMax"},
      {"Arguments of one `redis.call`", as_size, script, "kArgumentBytesMax"},
      {"Output of `cjson`, `cmsgpack` and `struct`", as_size, tables, "kWrittenMax"},
      {"Nesting depth that `cjson` and `cmsgpack` decode", as_count, tables, "kNestedMax"},
      {"Elements that `table.insert` or `table.remove` shifts", as_count, guards, "kShiftedMax"},
      {"Lua pattern", as_size, guards, "kPatternBytesMax"},
  });
}

Table local_cluster_limits() {
  const char* relay = "net/relay/relay.hpp";
  return table_of({
      {"Named clients", as_count, "cli/lockctl/dev/client_endpoints.cpp", "kNamedClientsMax"},
      {"Faults", as_count, "cli/lockctl/dev/faults.cpp", "kDevFaultsMax"},
      {"Delay", as_time, "cli/lockctl/cluster/dev_fault.hpp", "kDevDelayMax"},
      {"Connections through the relay", as_count, relay, "kConnectionsMax"},
      {"Held data in one direction of a connection", as_size, relay, "kQueueBytesMax"},
      {"Held data of all connections", as_size, relay, "kTotalBytesMax"},
  });
}

Table file_limits() {
  const char* file = "cli/common/config_text.hpp";
  return table_of({
      {"Size", as_size, file, "kConfigBytesMax"},
      {"Lines", as_count, file, "kConfigLinesMax"},
      {"Words, dots, commas and opening brackets outside of comment lines", as_count, file,
       "kConfigTokensMax"},
  });
}

TEST(Reference, ShowsTheValueOfEveryLimit) {
  Page page("limits.md");
  page.fill("adjustable", adjustable_limits());
  page.fill("locks", lock_limits());
  page.fill("keys", key_limits());
  page.fill("access", access_limits());
  page.fill("cluster", cluster_limits());
  page.fill("connections", connection_limits());
  page.fill("http", http_limits());
  page.fill("redis", redis_limits());
  page.fill("local", local_cluster_limits());
  page.fill("files", file_limits());
  page.check();
}

TEST(ReferenceConstant, IsEvaluatedOrRefused) {
  EXPECT_EQ(evaluate("640u << 10"), 640u << 10);
  EXPECT_EQ(evaluate("std::chrono::hours(24 * 36'500)"), 3'153'600'000'000u);
  EXPECT_THROW(evaluate("1 + 2"), std::runtime_error);
  EXPECT_THROW(evaluate("kOther"), std::runtime_error);
}

}  // namespace
}  // namespace reference

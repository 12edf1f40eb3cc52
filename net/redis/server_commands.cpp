// What clients ask about the server and themselves, most of it without their users' knowledge.
#include <algorithm>

#include "net/redis/commands/databases.hpp"
#include "net/redis/protocol/pattern.hpp"
#include "net/redis/session.hpp"

namespace net::redis {
namespace {

// What clients look at before they use a command: everything that is there is as of that version.
constexpr const char* kVersion = "7.0.0";

Answer unknown_subcommand(const Words& words) {
  const auto what = words.size() > 1 ? words[1] : "";
  return error("unknown subcommand '" + what + "' of '" + words.front() + "'");
}

}  // namespace

const std::map<std::string, Conversation::Handler>& Conversation::handlers() {
  static const std::map<std::string, Handler> all = {
      {"HELLO", &Conversation::hello},
      {"AUTH", &Conversation::auth},
      {"QUIT", &Conversation::quit},
      {"RESET", &Conversation::reset},
      {"SELECT", &Conversation::select},
      {"CLIENT", &Conversation::client},
      {"COMMAND", &Conversation::command},
      {"CONFIG", &Conversation::config},
      {"INFO", &Conversation::info},
      {"ROLE", &Conversation::role},
      {"WAIT", &Conversation::wait},
      {"SENTINEL", &Conversation::sentinel},
      {"MULTI", &Conversation::multi},
      {"EXEC", &Conversation::exec},
      {"DISCARD", &Conversation::discard},
      {"WATCH", &Conversation::watch},
      {"UNWATCH", &Conversation::unwatch},
      {"SCRIPT", &Conversation::script},
      {"SUBSCRIBE", &Conversation::subscribe},
      {"PSUBSCRIBE", &Conversation::subscribe},
      {"UNSUBSCRIBE", &Conversation::unsubscribe},
      {"PUNSUBSCRIBE", &Conversation::unsubscribe},
      {"PUBSUB", &Conversation::pubsub},
      {"FLUSHDB", &Conversation::flush},
      {"FLUSHALL", &Conversation::flush},
  };
  return all;
}

void Conversation::hello(const Words& words) {
  int protocol = protocol_;
  std::string key = key_, name = name_;
  if (words.size() > 1) {
    if (words[1] != "2" && words[1] != "3") return answer({Failure{"NOPROTO unsupported protocol version"}});
    protocol = words[1] == "2" ? 2 : 3;
  }
  for (std::size_t i = 2; i < words.size(); ++i) {
    const auto option = capitals(words[i]);
    if (option == "AUTH" && i + 2 < words.size()) {
      key = words[i + 2];
      i += 2;
    } else if (option == "SETNAME" && i + 1 < words.size()) {
      name = words[++i];
    } else {
      return answer(error("Syntax error in HELLO option '" + words[i] + "'"));
    }
  }
  if (key != key_) {
    if (const auto status = become(key); !status) return answer({Failure{"WRONGPASS " + status.error()}});
  }
  protocol_ = protocol;
  set_name(name);
  answer({Map{{{"server"},
               {"redis"},
               {"version"},
               {kVersion},
               {"proto"},
               {std::int64_t{protocol}},
               {"id"},
               {std::int64_t{1}},
               {"mode"},
               {"standalone"},
               {"role"},
               {"master"},
               {"modules"},
               {Array{}}}}});
}

// The password is an access key. A name beside it says nothing: the key is somebody's.
void Conversation::auth(const Words& words) {
  if (words.size() != 2 && words.size() != 3)
    return answer(error("wrong number of arguments for 'auth' command"));
  const auto status = become(words.back());
  answer(status ? ok() : Answer{Failure{"WRONGPASS " + status.error()}});
}

void Conversation::quit(const Words&) {
  is_over_ = true;
  answer(ok());
}

void Conversation::reset(const Words&) {
  is_queueing_ = false;
  watched_.clear();
  protocol_ = 2;
  is_answered_ = true;
  beginning_.clear();
  memory_ = {};
  for (const bool patterns : {false, true}) {
    for (const auto& channel : subscriptions_->all(patterns)) subscriptions_->remove(channel, patterns);
  }
  name_.clear();
  const auto status = become({});
  answer(status ? Answer{Status{"RESET"}} : Answer{Failure{"WRONGPASS " + status.error()}});
}

void Conversation::select(const Words& words) {
  const auto number = words.size() == 2 ? integer_of(words[1]) : std::nullopt;
  if (!number || *number < 0 || *number >= kDatabases)
    return answer(error("DB index is out of range: there are 0 to " + std::to_string(kDatabases - 1)));
  beginning_ = beginning_of_database(static_cast<int>(*number));
  memory_ = {};
  answer(ok());
}

// Shown to people with what he holds, unless his session has begun without it.
void Conversation::set_name(const std::string& name) {
  if (std::exchange(name_, name) != name && !driver_->session() && subscriptions_->empty()) open_driver();
}

void Conversation::client(const Words& words) {
  const auto what = words.size() > 1 ? capitals(words[1]) : "";
  if (what == "SETNAME" && words.size() == 3) {
    set_name(words[2]);
    return answer(ok());
  }
  if (what == "REPLY" && words.size() == 3) {
    const auto how = capitals(words[2]);
    if (how != "ON" && how != "OFF" && how != "SKIP") return answer(syntax_error());
    if (how != "SKIP") is_answered_ = how == "ON";
    unanswered_ = how == "SKIP" ? 2 : 0;
    return answer(ok());
  }
  if (what == "GETNAME") return answer(name_.empty() ? Answer{Nil{}} : Answer{name_});
  if (what == "ID") return answer({std::int64_t{1}});
  if (what == "SETINFO" || what == "NO-EVICT" || what == "NO-TOUCH") return answer(ok());
  answer(unknown_subcommand(words));
}

void Conversation::command(const Words& words) {
  const auto what = words.size() > 1 ? capitals(words[1]) : "";
  if (what == "DOCS") return answer({Map{}});
  answer(what == "COUNT" ? Answer{static_cast<std::int64_t>(handlers().size() + command_count())}
                         : Answer{Array{}});
}

// As it is, in the words of Redis' own settings.
void Conversation::config(const Words& words) {
  static const std::map<std::string, std::string> kSettings = {{"appendfsync", "always"},
                                                               {"appendonly", "yes"},
                                                               {"databases", std::to_string(kDatabases)},
                                                               {"maxmemory", "0"},
                                                               {"maxmemory-policy", "noeviction"},
                                                               {"notify-keyspace-events", "AKE"},
                                                               {"save", ""}};
  const auto what = words.size() > 2 ? capitals(words[1]) : "";
  if (what == "SET" && words.size() == 4 && words[2] == "notify-keyspace-events") return answer(ok());
  if (what != "GET") return answer(error("settings can't be changed here: `lockctl limits` does"));
  Map found;
  for (const auto& [name, value] : kSettings) {
    const auto asks = [&, &its = name](const std::string& pattern) {
      return !mistake_in_pattern(pattern) && matches(pattern, its);
    };
    if (std::any_of(words.begin() + 2, words.end(), asks))
      found.items.insert(found.items.end(), {Answer{name}, Answer{value}});
  }
  answer({std::move(found)});
}

void Conversation::info(const Words&) {
  answer({"# Server\r\nredis_version:" + std::string(kVersion) +
          "\r\nredis_mode:standalone\r\narch_bits:64\r\nlockd_version:" LOCKD_VERSION "\r\n\r\n"
          "# Clients\r\nconnected_clients:" +
          std::to_string(surroundings_.shared.conversations) +
          "\r\n\r\n# Memory\r\nmaxmemory:0\r\nmaxmemory_policy:noeviction\r\n\r\n# "
          "Persistence\r\nloading:0\r\n\r\n# "
          "Replication\r\nrole:master\r\nconnected_slaves:0\r\n\r\n"
          "# Cluster\r\ncluster_enabled:0\r\n\r\n# Keyspace\r\n"});
}

void Conversation::role(const Words&) {
  answer({Array{{{"master"}, {std::int64_t{0}}, {Array{}}}}});
}

// Whatever was answered is on the disks of a majority: at least so many others have it.
void Conversation::wait(const Words&) {
  ask(lock::Query(lock::GetHealth{}), [](const lock::Reply& reply) {
    const auto* health = base::get_if<lock::Health>(&reply);
    return Answer{health ? static_cast<std::int64_t>(health->members.size() / 2) : std::int64_t{0}};
  });
}

// Every server leads to the whole cluster: the one that answers is one that lives. The others are taken to
// speak at the same port.
void Conversation::sentinel(const Words& words) {
  const auto what = words.size() > 1 ? capitals(words[1]) : "";
  const Words place{surroundings_.host, surroundings_.port};
  if (what == "GET-MASTER-ADDR-BY-NAME") return answer(texts(place));
  const auto described = [port = place[1]](const std::string& name, const std::string& host, const char* is) {
    Map its;
    for (const auto& text : Words{"name", name, "ip", host, "port", port, "runid", name, "flags", is,
                                  "num-other-sentinels", "0", "num-slaves", "0", "quorum", "1"})
      its.items.push_back({text});
    return Answer{std::move(its)};
  };
  // Some clients look there for the name that they were given: these two can be.
  if (what == "MASTERS") {
    return answer(
        {Array{{described("lockd", place[0], "master"), described("mymaster", place[0], "master")}}});
  }
  if (what == "MASTER" && words.size() == 3) return answer(described(words[2], place[0], "master"));
  if (what == "SLAVES" || what == "REPLICAS") return answer({Array{}});
  if (what == "SENTINELS") {
    return ask(lock::Query(lock::GetHealth{}), [described, own = place[0]](const lock::Reply& reply) {
      Array others;
      const auto* health = base::get_if<lock::Health>(&reply);
      for (const auto& member : health ? health->members : Words()) {
        const auto host = member.substr(0, member.rfind(':'));
        if (host != own) others.items.push_back(described(member, host, "sentinel"));
      }
      return Answer{std::move(others)};
    });
  }
  answer(unknown_subcommand(words));
}

}  // namespace net::redis

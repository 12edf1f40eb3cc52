// What clients ask about the server and themselves, most of it without their users' knowledge.
#include <algorithm>

#include "net/redis/commands/databases.hpp"
#include "net/redis/protocol/pattern.hpp"
#include "net/redis/session.hpp"

namespace net::redis {
namespace {

// What clients look at before they use a command: everything that is there is as of that version.
constexpr const char* kVersion = "7.0.0";

Reply unknown_subcommand(const Arguments& args) {
  const auto what = args.size() > 1 ? args[1] : "";
  return error("unknown subcommand '" + what + "' of '" + args.front() + "'");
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

void Session::hello(const Arguments& args) {
  int protocol = protocol_;
  std::string key = key_, name = name_;
  if (args.size() > 1) {
    if (args[1] != "2" && args[1] != "3") return answer({Failure{"NOPROTO unsupported protocol version"}});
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
      return answer(error("Syntax error in HELLO option '" + args[i] + "'"));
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
void Session::auth(const Arguments& args) {
  if (args.size() != 2 && args.size() != 3)
    return answer(error("wrong number of arguments for 'auth' command"));
  const auto status = become(args.back());
  answer(status ? ok() : Reply{Failure{"WRONGPASS " + status.error()}});
}

void Session::quit(const Arguments&) {
  is_over_ = true;
  answer(ok());
}

void Session::reset(const Arguments&) {
  is_queueing_ = false;
  watched_.clear();
  protocol_ = 2;
  is_answered_ = true;
  database_prefix_.clear();
  cache_ = {};
  for (const bool patterns : {false, true}) {
    for (const auto& channel : subscriptions_->all(patterns)) subscriptions_->remove(channel, patterns);
  }
  name_.clear();
  const auto status = become({});
  answer(status ? Reply{Status{"RESET"}} : Reply{Failure{"WRONGPASS " + status.error()}});
}

void Session::select(const Arguments& args) {
  const auto number = args.size() == 2 ? integer_of(args[1]) : std::nullopt;
  if (!number || *number < 0 || *number >= kDatabases)
    return answer(error("DB index is out of range: there are 0 to " + std::to_string(kDatabases - 1)));
  database_prefix_ = prefix_of_database(static_cast<int>(*number));
  cache_ = {};
  answer(ok());
}

// Shown to people with what he holds, unless his session has begun without it.
void Session::set_name(const std::string& name) {
  if (std::exchange(name_, name) != name && !driver_->session() && subscriptions_->empty()) open_driver();
}

void Session::client(const Arguments& args) {
  const auto what = args.size() > 1 ? to_upper(args[1]) : "";
  if (what == "SETNAME" && args.size() == 3) {
    set_name(args[2]);
    return answer(ok());
  }
  if (what == "REPLY" && args.size() == 3) {
    const auto how = to_upper(args[2]);
    if (how != "ON" && how != "OFF" && how != "SKIP") return answer(syntax_error());
    if (how != "SKIP") is_answered_ = how == "ON";
    unanswered_ = how == "SKIP" ? 2 : 0;
    return answer(ok());
  }
  if (what == "GETNAME") return answer(name_.empty() ? Reply{Nil{}} : Reply{name_});
  if (what == "ID") return answer({std::int64_t{1}});
  if (what == "SETINFO" || what == "NO-EVICT" || what == "NO-TOUCH") return answer(ok());
  answer(unknown_subcommand(args));
}

void Session::command(const Arguments& args) {
  const auto what = args.size() > 1 ? to_upper(args[1]) : "";
  if (what == "DOCS") return answer({Map{}});
  answer(what == "COUNT" ? Reply{static_cast<std::int64_t>(handlers().size() + command_count())}
                         : Reply{Array{}});
}

// As it is, in the words of Redis' own settings.
void Session::config(const Arguments& args) {
  static const std::map<std::string, std::string> kSettings = {{"appendfsync", "always"},
                                                               {"appendonly", "yes"},
                                                               {"databases", std::to_string(kDatabases)},
                                                               {"maxmemory", "0"},
                                                               {"maxmemory-policy", "noeviction"},
                                                               {"notify-keyspace-events", "AKE"},
                                                               {"save", ""}};
  const auto what = args.size() > 2 ? to_upper(args[1]) : "";
  if (what == "SET" && args.size() == 4 && args[2] == "notify-keyspace-events") return answer(ok());
  if (what != "GET") return answer(error("settings can't be changed here: `lockctl limits` does"));
  Map found;
  for (const auto& [name, value] : kSettings) {
    const auto asks = [&, &its = name](const std::string& pattern) {
      return !check_pattern(pattern) && matches(pattern, its);
    };
    if (std::any_of(args.begin() + 2, args.end(), asks))
      found.items.insert(found.items.end(), {Reply{name}, Reply{value}});
  }
  answer({std::move(found)});
}

void Session::info(const Arguments&) {
  answer({"# Server\r\nredis_version:" + std::string(kVersion) +
          "\r\nredis_mode:standalone\r\narch_bits:64\r\nlockd_version:" LOCKD_VERSION "\r\n\r\n"
          "# Clients\r\nconnected_clients:" +
          std::to_string(context_.shared.sessions) +
          "\r\n\r\n# Memory\r\nmaxmemory:0\r\nmaxmemory_policy:noeviction\r\n\r\n# "
          "Persistence\r\nloading:0\r\n\r\n# "
          "Replication\r\nrole:master\r\nconnected_slaves:0\r\n\r\n"
          "# Cluster\r\ncluster_enabled:0\r\n\r\n# Keyspace\r\n"});
}

void Session::role(const Arguments&) {
  answer({Array{{{"master"}, {std::int64_t{0}}, {Array{}}}}});
}

// Whatever was answered is on the disks of a majority: at least so many others have it.
void Session::wait(const Arguments&) {
  ask(lock::Query(lock::GetHealth{}), [](const lock::Reply& reply) {
    const auto* health = base::get_if<lock::Health>(&reply);
    return Reply{health ? static_cast<std::int64_t>(health->members.size() / 2) : std::int64_t{0}};
  });
}

// Every server leads to the whole cluster: the one that answers is one that lives. The others are taken to
// speak at the same port.
void Session::sentinel(const Arguments& args) {
  const auto what = args.size() > 1 ? to_upper(args[1]) : "";
  const Arguments place{context_.host, context_.port};
  if (what == "GET-MASTER-ADDR-BY-NAME") return answer(texts(place));
  const auto described = [port = place[1]](const std::string& name, const std::string& host, const char* is) {
    Map its;
    for (const auto& text : Arguments{"name", name, "ip", host, "port", port, "runid", name, "flags", is,
                                      "num-other-sentinels", "0", "num-slaves", "0", "quorum", "1"})
      its.items.push_back({text});
    return Reply{std::move(its)};
  };
  // Some clients look there for the name that they were given: these two can be.
  if (what == "MASTERS") {
    return answer(
        {Array{{described("lockd", place[0], "master"), described("mymaster", place[0], "master")}}});
  }
  if (what == "MASTER" && args.size() == 3) return answer(described(args[2], place[0], "master"));
  if (what == "SLAVES" || what == "REPLICAS") return answer({Array{}});
  if (what == "SENTINELS") {
    return ask(lock::Query(lock::GetHealth{}), [described, own = place[0]](const lock::Reply& reply) {
      Array others;
      const auto* health = base::get_if<lock::Health>(&reply);
      for (const auto& member : health ? health->members : Arguments()) {
        const auto host = member.substr(0, member.rfind(':'));
        if (host != own) others.items.push_back(described(member, host, "sentinel"));
      }
      return Reply{std::move(others)};
    });
  }
  answer(unknown_subcommand(args));
}

}  // namespace net::redis

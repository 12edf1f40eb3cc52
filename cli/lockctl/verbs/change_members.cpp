#include "cli/lockctl/verbs/change_members.hpp"

#include <algorithm>

#include "cli/common/exit_code.hpp"
#include "cli/lockctl/args/values.hpp"
#include "cli/lockctl/cluster/one_shot.hpp"
#include "cli/lockctl/cluster/server_health.hpp"
#include "cli/lockctl/output/diagnostics.hpp"
#include "cli/lockctl/output/json.hpp"
#include "net/dns/endpoint.hpp"

namespace lockctl {
namespace {

using namespace std::chrono_literals;

struct AlterMembers {
  lock::ChangeMembers change;
  std::string done;  // printed on success
  std::optional<base::Duration> wait;
};

// The servers time out earlier than the client, so that their reason for waiting arrives in time.
lock::Millis server_timeout_for(base::Duration within) {
  const auto timeout = std::min<base::Duration>(within - std::min<base::Duration>(within / 4, 1s), 24h);
  return std::max(std::chrono::floor<lock::Millis>(timeout), lock::Millis(1));
}

int execute(const Global& global, const AlterMembers& alter) {
  auto change = alter.change;
  change.patience = server_timeout_for(alter.wait.value_or(global.timeout));
  const OneShot request{"members", lock::Admin(change), alter.wait, lock::Consistency::linearizable,
                        cli::kNo};
  return request_once(global, request, [&](const lock::Reply& reply) -> int {
    if (!base::holds_alternative<lock::MembersChanged>(reply)) return unexpected(reply);
    if (global.output == Output::json) print(json_object({{"changed", true}}));
    print_notice(global.quiet, alter.done);
    return cli::kYes;
  });
}

struct MoveServer {
  base::NodeId member;
  std::string address;
  bool unseen = false;  // proceed even if no server replies at the address
  std::optional<base::Duration> wait;
};

// A wrong address makes the member unreachable, which may cost the majority.
std::optional<std::string> why_not_there(const Global& global, const MoveServer& move) {
  const auto there = health_of({move.address}, global.timeout).front();
  const auto server = "server " + std::to_string(move.member.value);
  if (!there.health) return server + " does not answer at " + move.address + ": start it there first";
  if (there.health->node != move.member.value)
    return "at " + move.address + " answers server " + std::to_string(there.health->node) + ", not " + server;
  return std::nullopt;
}

int execute(const Global& global, const MoveServer& move) {
  if (const auto why = move.unseen ? std::nullopt : why_not_there(global, move))
    return fail(*why + "; --unseen where only the other servers reach it", cli::kNo);
  AlterMembers alter{
      {}, "server " + std::to_string(move.member.value) + " is known at " + move.address, move.wait};
  alter.change.addresses.push_back({move.member, move.address});
  return execute(global, alter);
}

struct RaiseLevel {
  std::optional<base::Duration> wait;
};

int execute(const Global& global, const RaiseLevel& raise) {
  const OneShot request{"members", lock::Admin(lock::RaiseLevel{}), raise.wait,
                        lock::Consistency::linearizable, cli::kNo};
  return request_once(global, request, [&](const lock::Reply& reply) -> int {
    const auto* raised = base::get_if<lock::LevelRaised>(&reply);
    if (!raised) return unexpected(reply);
    if (global.output == Output::json) print(json_object({{"level", raised->level.value}}));
    print_notice(global.quiet, "the cluster runs level " + std::to_string(raised->level.value));
    return cli::kYes;
  });
}

std::vector<base::NodeId> ids(const std::vector<std::string>& arguments) {
  std::vector<base::NodeId> out;
  for (const auto& argument : arguments) out.push_back(read_server_id(argument));
  return out;
}

std::string named(const std::vector<base::NodeId>& servers, const char* one, const char* several) {
  std::string list;
  for (std::size_t i = 0; i < servers.size(); ++i) {
    list += (i == 0 ? "" : i + 1 == servers.size() ? " and " : ", ") + std::to_string(servers[i].value);
  }
  return servers.size() == 1 ? "server " + list + " " + one : "servers " + list + " " + several;
}

struct ChangeFlags {
  std::string wait;

  void declare_wait(Flags& flags) {
    flags.value("-w,--wait", wait, "DUR", "At most so long, also for another change to end (--timeout)");
  }
  std::optional<base::Duration> read_wait() const { return read_maybe_duration("-w", wait); }
};

struct SeveralFlags : ChangeFlags {
  std::vector<std::string> members;

  void declare(Flags& flags) {
    flags.operand("ID", members, "As `lockctl members` shows it");
    declare_wait(flags);
  }
};

// Here and below, calls that may throw come before the braces: GCC 12 destroys the members of an aggregate
// twice if a later initialiser throws.
struct PromoteFlags : SeveralFlags {
  Action read(const Global& global) const {
    const auto at_most = read_wait();
    const auto who = ids(members);
    return action_for(global, AlterMembers{{who, {}, {}}, named(who, "votes", "vote"), at_most});
  }
};

struct RemoveFlags : SeveralFlags {
  Action read(const Global& global) const {
    const auto at_most = read_wait();
    const auto who = ids(members);
    return action_for(global, AlterMembers{{{}, who, {}}, named(who, "is removed", "are removed"), at_most});
  }
};

struct ReplaceFlags : ChangeFlags {
  std::string former, next;

  void declare(Flags& flags) {
    flags.operand("OLD", former, "Leaves the cluster");
    flags.operand("NEW", next, "Votes from now on; it has joined with `lockd --join`");
    declare_wait(flags);
  }
  Action read(const Global& global) const {
    const auto leaving = read_server_id(former), joining = read_server_id(next);
    if (leaving == joining)
      throw UsageError("server " + former + " can't replace itself: start another with `lockd --join`");
    const auto done = "server " + next + " votes in the place of " + former;
    const auto at_most = read_wait();
    return action_for(global, AlterMembers{{{joining}, {leaving}, {}}, done, at_most});
  }
};

struct PriorityFlags : ChangeFlags {
  std::string member, priority;

  void declare(Flags& flags) {
    flags.operand("ID", member, "As `lockctl members` shows it");
    flags.operand("N", priority, "0 to 255: the higher stands for election sooner");
    declare_wait(flags);
  }
  Action read(const Global& global) const {
    const auto at_most = read_wait();
    const auto who = read_server_id(member);
    const auto level =
        static_cast<std::uint8_t>(read_number<std::uint32_t>("the priority", priority, 0, 255));
    const auto done = "server " + member + " has priority " + priority;
    return action_for(global, AlterMembers{{{}, {}, {{who, level}}}, done, at_most});
  }
};

struct AddressFlags : ChangeFlags {
  std::string member, address;
  bool unseen = false;

  void declare(Flags& flags) {
    flags.operand("ID", member, "As `lockctl members` shows it");
    flags.operand("HOST:PORT", address, "Where the other servers reach it now");
    flags.toggle("--unseen", unseen, "Also where it doesn't answer from here");
    declare_wait(flags);
  }
  Action read(const Global& global) const {
    const auto at_most = read_wait();
    const auto who = read_server_id(member);
    const auto endpoint = net::parse_endpoint(address);
    if (!endpoint) throw UsageError(endpoint.error());
    const auto place = net::to_string(endpoint.value());
    return action_for(global, MoveServer{who, place, unseen, at_most});
  }
};

struct RaiseLevelFlags : ChangeFlags {
  void declare(Flags& flags) { declare_wait(flags); }
  Action read(const Global& global) const { return action_for(global, RaiseLevel{read_wait()}); }
};

}  // namespace

Verb promote_verb() {
  return {.name = "promote",
          .about = "Let learners vote",
          .help = kMembersHelp,
          .declare = declare<PromoteFlags>};
}

Verb remove_verb() {
  return {.name = "remove",
          .about = "Take servers out of the cluster",
          .help = kMembersHelp,
          .declare = declare<RemoveFlags>};
}

Verb replace_verb() {
  return {.name = "replace",
          .about = "Let one vote in the place of another, in one step",
          .help = kMembersHelp,
          .declare = declare<ReplaceFlags>};
}

Verb priority_verb() {
  return {.name = "priority",
          .about = "Whom to prefer as leader",
          .help = kMembersHelp,
          .declare = declare<PriorityFlags>};
}

Verb address_verb() {
  return {.name = "address",
          .about = "Where to find a server that has moved",
          .help = kMembersHelp,
          .declare = declare<AddressFlags>};
}

Verb raise_level_verb() {
  return {.name = "raise-level",
          .about = "Finish an upgrade that --hold-level holds",
          .help = kMembersHelp,
          .declare = declare<RaiseLevelFlags>};
}

}  // namespace lockctl

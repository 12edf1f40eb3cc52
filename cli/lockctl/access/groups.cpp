// lockctl access join, leave: changes the members of an account group.
#include "cli/common/exit_code.hpp"
#include "cli/common/join.hpp"
#include "cli/lockctl/access/change_policy.hpp"
#include "cli/lockctl/access/verbs.hpp"
#include "cli/lockctl/args/values.hpp"

namespace lockctl {
namespace {

constexpr const char* kJoinHelp = R"(
  lockctl access join ops alice bob       alice and bob have the rights of @ops
  lockctl access leave ops bob

A group is there as long as somebody is in it. Exit 1: refused.)";

struct GroupFlags {
  std::string group;
  std::vector<std::string> accounts;

  void declare(Flags& flags) {
    flags.operand("GROUP", group, "Its name");
    flags.operand("ACCOUNT", accounts, "Who");
  }

  template <class Change>
  Action read_as(const Global& global, const char* verb) const {
    const auto name = group.starts_with('@') ? group.substr(1) : group;
    std::vector<lock::PolicyChange> changes;
    for (const auto& account : accounts) {
      if (account == "everybody" || account.starts_with('@'))
        throw UsageError("'" + account + "' is no account, and only accounts belong to a group");
      changes.push_back(Change{name, read_principal(account)});
    }
    const auto done = cli::join(accounts, ", ") + " " + verb + " @" + read_principal(name);
    return action_for(global, PolicyRequest{changes, done});
  }
};

struct JoinFlags : GroupFlags {
  Action read(const Global& global) const { return read_as<lock::JoinGroup>(global, "in"); }
};
struct LeaveFlags : GroupFlags {
  Action read(const Global& global) const { return read_as<lock::LeaveGroup>(global, "not in"); }
};

}  // namespace

Verb access_join_verb() {
  return {
      .name = "join", .about = "Put accounts into a group", .help = kJoinHelp, .declare = declare<JoinFlags>};
}

Verb access_leave_verb() {
  return {.name = "leave", .about = "Take them out of it", .help = kJoinHelp, .declare = declare<LeaveFlags>};
}

}  // namespace lockctl

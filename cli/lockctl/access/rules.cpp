// lockctl access allow, disallow: changes the access rules.
#include "cli/common/exit_code.hpp"
#include "cli/common/join.hpp"
#include "cli/lockctl/access/change_policy.hpp"
#include "cli/lockctl/access/verbs.hpp"
#include "cli/lockctl/args/values.hpp"

namespace lockctl {
namespace {

constexpr const char* kAllowHelp = R"(
  lockctl access allow alice to administer        everything; the first rule has to be of this kind
  lockctl access allow ci to lock,write deploy/   all names below deploy/
  lockctl access allow @ops to break gpu1 gpu2
  lockctl access allow everybody to see           also who shows no certificate and no key

Once there is a rule, nothing is allowed that no rule allows. Rights: see; lock (also: run a job once);
write (records); break (somebody's hold); administer (all of these, and giving rights on the names away;
of all names: the cluster, too). Each lets its owner see the names. Exit 1: refused.)";

constexpr const char* kDisallowHelp = R"(
  lockctl access disallow ci to write deploy/     what an `allow` of the same names gave
  lockctl access disallow ci                      all that ci was given for every name

Who holds a lock keeps it, and can still give it back. Exit 1: refused.)";

lock::Rights read_rights(const std::string& text) {
  lock::Rights rights;
  for (std::size_t from = 0; from <= text.size();) {
    const auto comma = std::min(text.find(',', from), text.size());
    rights.add(read_right(text.substr(from, comma - from)));
    from = comma + 1;
  }
  return rights;
}

struct RuleFlags {
  std::string who, rights;
  std::vector<std::string> names;

  void declare(Flags& flags) {
    flags.operand("WHO", who, "An account, a @group, or everybody");
    flags.optional_operand("RIGHTS", rights, "With commas between them");
    flags.optional_operand("NAMES", names, "deploy/ is all below it, gpu* all that begin so");
  }

  // `otherwise` is the default if no rights are given.
  template <class Change>
  PolicyRequest read_changes(const Global& global, lock::Rights otherwise, const char* verb) const {
    // The operands are RIGHTS NAMES…, optionally preceded by `to`.
    std::vector<std::string> operands = names;
    if (rights != "to") operands.insert(operands.begin(), rights);
    if (operands.empty()) operands.emplace_back();
    if (operands.front().empty() && otherwise.empty())
      throw UsageError("say what " + who + " may do: see, lock, write, break or administer");
    const auto given = operands.front().empty() ? otherwise : read_rights(operands.front());
    operands.erase(operands.begin());
    if (operands.empty()) operands.emplace_back();
    const auto principal = read_principal(who);
    std::vector<lock::PolicyChange> changes;
    std::vector<std::string> patterns;
    for (const auto& name : operands) {
      patterns.push_back(read_pattern(name, global));
      changes.push_back(Change{principal, patterns.back(), given});
    }
    return {changes, principal_text(principal) + " " + verb + " " + lock::to_string(given) + " " +
                         cli::join(patterns)};
  }
};

struct AllowFlags : RuleFlags {
  Action read(const Global& global) const {
    return action_for(global, read_changes<lock::Allow>(global, {}, "may"));
  }
};

struct DisallowFlags : RuleFlags {
  Action read(const Global& global) const {
    constexpr lock::Rights all(0b11111);
    return action_for(global,
                      read_changes<lock::Disallow>(global, all, "has no rule any more that allows to"));
  }
};

}  // namespace

Verb access_allow_verb() {
  return {.name = "allow",
          .about = "Let somebody do something",
          .help = kAllowHelp,
          .declare = declare<AllowFlags>};
}

Verb access_disallow_verb() {
  return {.name = "disallow",
          .about = "Take that back",
          .help = kDisallowHelp,
          .declare = declare<DisallowFlags>};
}

}  // namespace lockctl

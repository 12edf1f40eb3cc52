#include "cli/lockd/recover.hpp"

#include <CLI/CLI.hpp>
#include <cstdio>
#include <iostream>
#include <map>
#include <optional>
#include <string>
#include <sysexits.h>
#include <unistd.h>
#include <vector>

#include "cli/lockd/recovery_command.hpp"
#include "cli/lockd/removed.hpp"
#include "core/base/hex.hpp"
#include "core/store/store.hpp"

namespace lockd {
namespace {

using node::Remains;

constexpr const char* kAbout =
    "lockd recover: makes a new cluster of one server's folder, when a majority of its cluster is gone for "
    "good.";
constexpr const char* kFooter = R"(
Stop every server of the old cluster that still runs. Choose the survivor whose log is the newest: run
`lockd recover --data DIR` on each and compare term and last entry; without --yes nothing is changed. Then,
for the one that was chosen:

  lockd recover --data three --yes
  lockd --data three

The others come back with empty folders: lockd --join. Where names lived in several groups, give copies of all
folders that are left: --with four --with five.

Exit codes: 0 done; 1 not confirmed, nothing was changed; 64 wrong usage; 65 the store is damaged; 74 the disk
refuses, or a server works in the folder; 78 the folder holds nothing to go on from.
)";

constexpr int kNotConfirmed = 1;

struct RecoverWords {
  std::string data;
  std::vector<std::string> with;
  bool yes = false;
  std::string grant_after;
};

std::string role_of(const raft::Member& member) {
  if (member.suffrage == raft::Suffrage::learner) return "learner";
  return member.suffrage == raft::Suffrage::leaving ? "leaving" : "voter";
}

std::string describe(base::ClusterId cluster, const Remains& remains) {
  std::string text = "cluster    " + base::hex(cluster.value) + "\nserver     " +
                     std::to_string(remains.self.value) + " at " + remains.address + "\nterm       " +
                     std::to_string(remains.hard_state.term.value) + "\nsnapshot   " +
                     (remains.snapshot ? "up to entry " + std::to_string(remains.snapshot.value) : "none") +
                     "\nlast entry " + std::to_string(remains.last.index.value) + " of term " +
                     std::to_string(remains.last.term.value) + "\n";
  const char* title = "members    ";
  for (const auto& member : remains.members.members) {
    text += title + std::to_string(member.id.value) + " at " + member.address + ", " + role_of(member) +
            (member.id == remains.self ? ", this one" : "") + "\n";
    title = "           ";
  }
  return text + "state      " + describe_state(remains) + "\n";
}

std::string warn(const Remains& remains, lock::Token epoch, lock::Millis grant_after) {
  std::string others;
  for (const auto& member : remains.members.members) {
    if (member.id == remains.self) continue;
    others += (others.empty() ? "" : ", ") + std::to_string(member.id.value);
  }
  std::string text =
      "\nFrom here this server goes on alone, as a new cluster:\n"
      "* Everything that was acknowledged after entry " +
      std::to_string(remains.last.index.value) +
      " is lost: grants, releases, outcomes, statuses.\n"
      "  If another server's folder is left, look there first: a higher term of the last entry wins, then a\n"
      "  higher last entry. What nobody had acknowledged yet may count from now on.\n";
  if (!others.empty()) {
    text += "* The other servers (" + others +
            ") must never be started again: they would go on as the old cluster and grant the\n"
            "  same locks. Delete their folders; they come back empty, by lockd --join.\n";
  }
  for (const auto& [group, servers] : remains.missing) {
    text += "* The names of group " + std::to_string(group.value) + " are lost: it was on servers " +
            lock::list_of(servers) + ". Give --with and the folder of one of them.\n";
  }
  text += "* Tokens go on above " + std::to_string(epoch.value) +
          ", so that fencing refuses whoever still works under an old one.\n";
  return text + describe_grants(remains, grant_after, "behind the log's end");
}

std::string note_for(base::ClusterId cluster, const Remains& remains) {
  return "recovered at " + date_of(now_ms()) + " from server " + std::to_string(remains.self.value) +
         " of cluster " + base::hex(cluster.value) + "; what it had acknowledged after entry " +
         std::to_string(remains.last.index.value) + " of term " + std::to_string(remains.last.term.value) +
         " is lost";
}

int fail(const std::string& message, int code) {
  return lockd::fail("recover", message, code);
}
int fail(const Failed& why) {
  return lockd::fail("recover", why);
}

bool is_confirmed() {
  std::fputs("\nType yes to go on: ", stdout);
  std::fflush(stdout);
  std::string answer;
  std::getline(std::cin, answer);
  return answer == "yes";
}

int carry_out(store::Store& store, const Remains& remains, const NewCluster& cluster,
              lock::Millis grant_after) {
  const auto failure = store.refound(
      cluster.id,
      node::refounding(remains, cluster.epoch, grant_after, note_for(store.identity().cluster, remains)));
  if (failure) return fail(failed(*failure));
  std::printf("\nDone: cluster %s of this server alone. Start it: lockd --data DIR, without --bootstrap.\n",
              base::hex(cluster.id.value).c_str());
  return EX_OK;
}

std::optional<Failed> take_groups_of(const std::string& folder, base::ClusterId cluster,
                                     std::map<base::GroupId, raft::Recovered>& groups) {
  auto opened = store::Store::open(folder);
  if (const auto* failure = base::get_if<store::Failure>(&opened)) return failed(*failure);
  auto& store = *base::get<std::unique_ptr<store::Store>>(opened);
  if (store.identity().cluster != cluster)
    return Failed{folder + " is of another cluster: give folders of the same one", EX_CONFIG};
  for (const auto group : store.groups()) node::take_newer(groups, group, store.recover(group));
  return std::nullopt;
}

int run(const RecoverWords& words, std::optional<lock::Millis> told) {
  if (const auto removed = check_not_removed(words.data)) return fail(*removed);
  auto opened = store::Store::open(words.data);
  if (const auto* failure = base::get_if<store::Failure>(&opened)) return fail(failed(*failure));
  auto& store = *base::get<std::unique_ptr<store::Store>>(opened);
  std::map<base::GroupId, raft::Recovered> groups;
  for (const auto group : store.groups()) groups.emplace(group, store.recover(group));
  for (const auto& folder : words.with) {
    if (const auto failure = take_groups_of(folder, store.identity().cluster, groups)) return fail(*failure);
  }
  const auto remains = node::look_at(store.identity().node, store.identity().address, std::move(groups));
  if (!remains) return fail(words.data + ": " + remains.error(), EX_DATAERR);
  if (remains->members.members.empty()) {
    return fail(words.data + " holds nothing to go on from: this server has never heard from its cluster",
                EX_CONFIG);
  }
  // Nobody's lease is longer, unless the bound was raised behind the end of this log.
  const auto grant_after = told.value_or(remains->longest_lease);
  const auto drawn = draw_cluster(remains->highest);
  if (const auto* failure = base::get_if<Failed>(&drawn)) return fail(*failure);
  const auto& cluster = base::get<NewCluster>(drawn);
  std::fputs((describe(store.identity().cluster, remains.value()) +
              warn(remains.value(), cluster.epoch, grant_after))
                 .c_str(),
             stdout);
  if (words.yes) return carry_out(store, remains.value(), cluster, grant_after);
  if (::isatty(STDIN_FILENO) == 0) {
    std::fflush(stdout);
    return fail("nothing was changed: give --yes to go on", kNotConfirmed);
  }
  if (is_confirmed()) return carry_out(store, remains.value(), cluster, grant_after);
  return fail("nothing was changed", kNotConfirmed);
}

}  // namespace

int recover(int argc, char** argv) {
  CLI::App app(kAbout, "lockd recover");
  RecoverWords words;
  app.footer(kFooter);
  app.add_option("--data", words.data, "The survivor's folder")->type_name("DIR")->required();
  app.add_option("--with", words.with,
                 "Another survivor's: of each group but the first the newest log counts")
      ->type_name("DIR");
  app.add_flag("--yes", words.yes, "Do it; else it is asked for on a terminal");
  describe_grant_after(app, words.grant_after);
  if (const auto code = parse(app, argc, argv)) return *code;
  const auto grant_after = read_grant_after(words.grant_after);
  if (!grant_after) return fail(grant_after.error(), EX_USAGE);
  return run(words, grant_after.value());
}

}  // namespace lockd

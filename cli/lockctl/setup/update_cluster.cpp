#include "cli/lockctl/setup/update_cluster.hpp"

#include <algorithm>
#include <filesystem>
#include <set>
#include <unistd.h>

#include "cli/common/environment.hpp"
#include "cli/common/exit_code.hpp"
#include "cli/common/join.hpp"
#include "cli/common/shell_word.hpp"
#include "cli/lockctl/access/change_policy.hpp"
#include "cli/lockctl/cert/issued.hpp"
#include "cli/lockctl/cluster/one_shot.hpp"
#include "cli/lockctl/output/diagnostics.hpp"
#include "cli/lockctl/output/json.hpp"
#include "cli/lockctl/setup/client_files.hpp"
#include "core/base/plural.hpp"
#include "net/dns/endpoint.hpp"
#include "net/os/users.hpp"
#include "net/pki/names.hpp"
#include "net/tls/credentials.hpp"

namespace lockctl {
namespace {

constexpr const char* kNoCluster =
    "no cluster found; run this in the directory of `lockctl cluster init`, or use --dir";
// A notice only counts more files than this.
constexpr std::size_t kNamedFilesMax = 40;

base::Status create_directory_of(const std::string& file) {
  const auto directory = std::filesystem::path(file).parent_path();
  std::error_code error;
  if (!directory.empty()) std::filesystem::create_directories(directory, error);
  if (error) return base::Error{"cannot create directory " + directory.string() + ": " + error.message()};
  return base::Done{};
}

// `next` returns the commands that use the files which were written.
int update_and_report(const Global& global, const std::vector<cli::WantedFile>& files,
                      const std::function<std::string(const std::set<std::string>&)>& next) {
  for (const auto& file : files) {
    if (const auto created = create_directory_of(file.path); !created) return fail(created.failure());
  }
  const auto written = cli::update_files(files);
  if (!written) return fail(written.failure());
  print_notice(global.quiet, written->empty() ? "nothing changed"
                             : written->size() > kNamedFilesMax
                                 ? "wrote " + std::to_string(written->size()) + " files"
                                 : "wrote " + cli::join(written.value(), ", "));
  if (global.output == Output::json) {
    print(json_object({{"changed", !written->empty()}, {"written", std::uint64_t{written->size()}}}));
  } else if (!global.quiet) {
    print(next({written->begin(), written->end()}));
  }
  return cli::kYes;
}

std::string install_command(const std::string& bundle) {
  return "ssh HOST lockctl cluster install - <" + cli::shell_word(bundle) + "\n";
}

base::Result<ClusterList> merge_lists(ClusterList list, const ClusterList& wanted) {
  if (!list.name.empty() && list.name != wanted.name)
    return base::Error{"this directory has the cluster '" + list.name + "'; use another one with --dir"};
  list.name = wanted.name;
  list.servers = wanted.servers;
  for (const auto& san : wanted.sans) {
    if (std::ranges::count(list.sans, san) == 0) list.sans.push_back(san);
  }
  for (const auto& setting : wanted.settings) {
    const auto prefix = setting.substr(0, setting.find('=') + 1);
    std::erase_if(list.settings, [&](const std::string& former) { return former.starts_with(prefix); });
    list.settings.push_back(setting);
  }
  std::ranges::sort(list.settings);
  if (!wanted.user.empty()) list.user = wanted.user;
  if (const auto user = net::find_user(::geteuid()); list.user.empty())
    list.user = user ? user->name : cli::environment("USER");
  if (!pki::check_client_name(list.user))
    return base::Error{"this user has no usable name; give one with --user"};
  return list;
}

base::Result<std::vector<cli::WantedFile>> own_files(const cli::Bundle& bundle, bool force,
                                                     const std::string& advice) {
  const auto directory = net::home_folder();
  if (!directory) return directory.failure();
  const auto other = force ? "" : describe_other_setup(directory.value(), bundle);
  if (!other.empty())
    return base::Error{"the bundle does not fit this user's set-up: " + other + "; " + advice +
                       ", or replace that set-up with --force"};
  return client_files(directory.value(), bundle);
}

std::string install_steps(const ClusterFiles& all, bool installs, const std::set<std::string>& written) {
  const auto& list = all.list();
  std::string servers, clients;
  for (const auto& host : list.hosts()) {
    if (written.contains(all.bundle_path(host)))
      servers += "ssh " + cli::shell_word(host) + " sudo lockd setup - <" +
                 cli::shell_word(all.bundle_path(host)) + "\n";
  }
  for (const auto& client : all.further_clients()) {
    if (written.contains(all.bundle_path(client))) clients += "# " + install_command(all.bundle_path(client));
  }
  if (!servers.empty()) {
    servers = "# Set up the servers, in any order, and wait for them:\n" + servers + "lockctl" +
              (installs ? "" : " --config " + cli::shell_word(all.bundle_path(list.user))) +
              " health --wait 1m --voters " + std::to_string(list.servers.size()) + "\n";
  }
  return servers + (clients.empty() ? "" : "# Update the clients:\n" + clients);
}

// Writes the directory, and this user's set-up if `installs`.
int write_cluster(const Global& global, const ClusterFiles& all, ClusterFiles::Plan plan, bool installs,
                  bool force, const std::string& last_step = {}) {
  if (installs) {
    const auto own = own_files(plan.founder, force,
                               "run this in that cluster's directory, add --no-install for a second cluster");
    if (!own) return fail(own.failure());
    plan.files.insert(plan.files.end(), own->begin(), own->end());
  }
  return update_and_report(global, plan.files, [&](const auto& written) {
    return install_steps(all, installs, written) + last_step;
  });
}

std::string next_rotation_step(const ChangeKeys& change, bool has_list) {
  if (!has_list) return "# Now run `lockctl cluster init` with the cluster's name, hosts and founder.\n";
  if (change.rotation != Rotation::start && change.rotation != Rotation::switch_keys) return {};
  return std::string("# Once every machine has its bundle: lockctl cluster rotate ") +
         (change.rotation == Rotation::start ? "switch" : "finish") + change.directory.flag() + "\n";
}

// The founder changes the rules, whichever cluster this user is set up for.
Global as_founder(Global global, const CertDirectory& directory, const ClusterList& list) {
  const auto founder = directory.file(file_stem(list.user));
  global.endpoints = cli::join(list.servers, ",");
  global.origins.clear();
  global.security = {founder + ".crt", founder + ".key", directory.ca_certificate(), {}};
  return global;
}

std::vector<std::string> revoked_accounts(const ChangeKeys& change, const ClusterList& list) {
  auto accounts = change.revoked;
  std::erase_if(accounts, [&](const auto& name) { return std::ranges::count(list.hosts(), name) > 0; });
  return accounts;
}

std::string access_steps(const ChangeKeys& change, const ClusterList& list) {
  std::string steps;
  for (const auto& name : revoked_accounts(change, list)) {
    if (name != list.user) steps += "# lockctl access disallow " + cli::shell_word(name) + " --all\n";
  }
  if (steps.empty()) return "";
  return (change.is_offline ? "# Access keys still work. This ends them, and the rules of the account:\n"
                            : "# If the account is to lose its rules too:\n") +
         steps;
}

// An access key works without a certificate.
int revoke_access_keys(const Global& founder, const std::vector<std::string>& accounts) {
  std::vector<lock::PolicyChange> changes;
  const OneShot request{"cluster revoke", lock::Query(lock::GetPolicy{})};
  const int code = request_once(founder, request, [&](const lock::Reply& reply) -> int {
    const auto* policy = base::get_if<lock::PolicyView>(&reply);
    if (policy == nullptr) return unexpected(reply);
    if (!policy->is_whole) return fail("the founder no longer administers the cluster", cli::kNo);
    for (const auto& key : policy->keys) {
      if (std::ranges::count(accounts, key.account) > 0) changes.emplace_back(lock::RevokeKey{key.number});
    }
    return cli::kYes;
  });
  if (code != cli::kYes || changes.empty()) return code;
  return change_policy(founder, changes, [&](const auto&) {
    print_notice(founder.quiet, "revoked " + base::count_of(changes.size(), "access key"));
  });
}

int make_administrator(const Global& global, const std::string& account) {
  const OneShot request{"cluster client", lock::Query(lock::GetPolicy{})};
  return request_once(global, request, [&](const lock::Reply& reply) -> int {
    // A first rule would lock all other clients out.
    if (const auto* policy = base::get_if<lock::PolicyView>(&reply); policy != nullptr && policy->is_open) {
      print_notice(global.quiet, "the cluster has no access rules, so every client administers it");
      return cli::kYes;
    }
    return change_policy(global, {lock::Allow{account, "*", {lock::Right::administer}}}, [&](const auto&) {
      print_notice(global.quiet, account + " administers the cluster");
    });
  });
}

}  // namespace

int execute(const Global& global, const InitCluster& init) {
  const auto former = read_cluster_list(init.directory);
  const auto list = former ? merge_lists(former.value(), init.wanted) : former.failure();
  if (!list) return fail(list.failure());
  auto all = ClusterFiles::open(init.directory, list.value(), init.lifetime);
  if (!all) return fail(all.failure());
  std::string removals;
  for (const auto& host : former->hosts()) {
    if (std::ranges::count(list->hosts(), host) == 0 && all->revoke(host))
      removals += (removals.empty() ? "" : ", ") + host;
  }
  // The revocation takes effect in this user's set-up at once, and cannot be undone.
  if (!removals.empty() && !init.force) {
    return fail(
        "nothing was written, because the list lacks " + removals +
        "; list every server, or add --force to revoke the keys of those that are removed or have moved");
  }
  const auto added = all->add_all();
  const auto plan = added ? all->plan() : added.failure();
  if (!plan) return fail(plan.failure());
  const int code = write_cluster(global, all.value(), plan.value(), init.installs, init.force);
  if (code == cli::kYes && !removals.empty()) {
    print_notice(global.quiet,
                 "the bundles revoke the key of " + removals +
                     "; unless it only moves, run `lockctl members remove` before you install them");
  }
  return code;
}

int execute(const Global& global, const ChangeKeys& change) {
  const auto list = read_cluster_list(change.directory);
  if (!list) return fail(list.failure());
  // After the loss of the directory, a rotation starts from ca.crt alone.
  const bool has_list = !list->name.empty();
  if (!has_list && change.rotation != Rotation::start) return fail(kNoCluster);
  auto all = ClusterFiles::open(change.directory, list.value(), pki::days(kIssuedDays), change.rotation);
  if (!all) return fail(all.failure());
  // A machine can then have two keys, and the directory knows only one.
  if (!change.revoked.empty() && all->is_rotating()) {
    return fail(
        "nothing was revoked, because a rotation is in progress; finish it without giving that machine "
        "its bundles, which locks it out, and then repeat this");
  }
  for (const auto& name : change.revoked) {
    if (const auto revoked = all->revoke(name); !revoked) return fail(revoked.failure());
  }
  const auto added = has_list ? all->add_all() : base::Done{};
  const auto plan = added ? all->plan() : added.failure();
  if (!plan) return fail(plan.failure());
  if (const auto accounts = revoked_accounts(change, list.value()); !accounts.empty() && !change.is_offline) {
    const int code = revoke_access_keys(as_founder(global, change.directory, list.value()), accounts);
    if (code != cli::kYes)
      return fail(
          "no certificate was revoked, because access keys may still work; repeat this, or add "
          "--offline and end the keys with `lockctl access disallow " +
              cli::shell_word(accounts.front()) + " --all`",
          code);
  }
  const auto home = net::home_folder();
  const bool installs = has_list && home && is_set_up_as(home.value(), list->user, plan->founder);
  return write_cluster(global, all.value(), plan.value(), installs, false,
                       access_steps(change, list.value()) + next_rotation_step(change, has_list));
}

int execute(const Global& global, const AddClient& client) {
  const auto list = read_cluster_list(client.directory);
  if (!list) return fail(list.failure());
  if (list->name.empty()) return fail(kNoCluster);
  auto all = ClusterFiles::open(client.directory, list.value(), client.lifetime);
  if (!all) return fail(all.failure());
  const auto added = all->add_client(client.name);
  const auto plan = added ? all->plan() : added.failure();
  if (!plan) return fail(plan.failure());
  if (client.is_admin) {
    const int code = make_administrator(as_founder(global, client.directory, list.value()), client.name);
    if (code != cli::kYes) return code;
  }
  return update_and_report(global, plan->files, [&](const auto& written) {
    return "# Install it on the client's machine:\n" + install_command(all->bundle_path(client.name)) +
           (written.contains(client.directory.ca_certificate()) ? client.directory.copy_advice("") : "");
  });
}

int execute(const Global& global, const InstallClient& install) {
  const auto bundle = cli::read_bundle(install.path, cli::Bundle::Role::client);
  if (!bundle) return fail(bundle.failure());
  const auto endpoints = net::parse_client_endpoints(cli::join(bundle->servers, ","));
  const auto usable = endpoints ? net::Credentials::load({bundle->cert, bundle->key, bundle->ca},
                                                         net::Credentials::Role::client)
                                : endpoints.failure();
  if (!usable) return fail("the bundle is not usable: " + usable.error());
  const auto files = own_files(bundle.value(), install.force, "use the bundle with --config");
  if (!files) return fail(files.failure());
  return update_and_report(global, files.value(), [](const auto&) { return std::string(); });
}

}  // namespace lockctl

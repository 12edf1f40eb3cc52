#include "cli/lockd/join.hpp"

#include <utility>

#include "cli/lockd/open_store.hpp"
#include "core/base/overload.hpp"
#include "core/store/folder.hpp"
#include "net/os/random.hpp"
#include "net/peers/join.hpp"
#include "net/process/run_server.hpp"

namespace lockd {

namespace {

// A cluster that is down must not keep its members from starting.
constexpr base::Duration kCheckFor = std::chrono::seconds(1);

// The file exists from the first request to join until there is a store. Its content is not read.
constexpr const char* kIncarnationName = "incarnation";

std::vector<std::string> asked(const Join& join) {
  std::vector<std::string> endpoints;
  for (const auto& endpoint : join.cluster) endpoints.push_back(to_string(endpoint));
  return endpoints;
}

std::optional<Failed> check_can_serve(const Options& options) {
  const auto listen = options.listen.value_or(options.join->address);
  if (auto allowed = net::check_allowed(listen, options.serves_everywhere()); !allowed)
    return Failed{allowed.error(), EX_USAGE, options.listen_setting()};
  if (auto possible = net::check_listen(listen, options.serves_everywhere()); !possible)
    return Failed{possible.error(), EX_UNAVAILABLE, options.listen_setting()};
  return std::nullopt;
}

// The directory may be a copy, so each start has a new incarnation and gets a new id. A repeated attempt
// replaces the member that an earlier one may have added.
base::Variant<lock::MemberAdded, Failed> ask(const net::Log& log, const Options& options,
                                             const net::Security& security, bool is_repeated) {
  const auto& join = *options.join;
  const lock::AddMember request{.address = to_string(join.address),
                                .incarnation = net::random_number() | 1U,
                                .promote = !join.learner,
                                .priority = join.priority,
                                .newest = base::kLevelNewest,
 .replaces = is_repeated,
 .cluster_name = options.cluster_name};
  using Answer = base::Variant<lock::MemberAdded, Failed>;
  return base::visit(
      base::Overload{
          [](const lock::MemberAdded& added) { return Answer(added); },
          [](const net::JoinRefused& refused) {
            return Answer(Failed{"the cluster refused this server: " + refused.why, EX_CONFIG, "join"});
          },
          [](const net::JoinMixture& mixture) {
            return Answer(Failed{mixture.why, EX_CONFIG, "join"});
          },
          [](const net::NoAnswer&) {
            return Answer(
                Failed{"no reply from a leader of the cluster; check the addresses and that a majority of "
                       "its servers is running, then retry with the same settings",
                       EX_UNAVAILABLE, "join"});
          },
      },
      net::ask_to_join(log, asked(join), security, request, join.within));
}

}  // namespace

base::Variant<std::unique_ptr<store::Store>, Failed> join(const net::Log& log, const Options& options,
                                                          const net::Security& security) {
  if (auto used = store::Store::check_unused(options.data)) return failed(*used);
  if (auto cannot = check_can_serve(options)) return *cannot;
  store::OsFiles files;
  const bool is_repeated = files.exists(options.data + "/" + kIncarnationName);
  const auto unwritten = write_once_there_is_space(log, [&] {
    const auto unmade = store::make_folder(files, options.data);
    return unmade ? unmade : store::write_file(files, options.data, kIncarnationName, "joining\n");
  });
  if (unwritten) return failed(*unwritten);
  const auto answer = ask(log, options, security, is_repeated);
  // A refused attempt has added no member.
  const auto* refused = base::get_if<Failed>(&answer);
  if (refused != nullptr && refused->code == EX_CONFIG && !is_repeated) {
    if (auto kept = store::remove_file(files, options.data, kIncarnationName)) return failed(*kept);
  }
  if (refused != nullptr) return *refused;
  const auto& added = base::get<lock::MemberAdded>(answer);
  log.event("joined as server " + std::to_string(added.id.value));
  const store::Identity identity{added.cluster, added.id, to_string(options.join->address)};
  auto made = create_once_there_is_space(log, options.data, identity);
  if (const auto* failure = base::get_if<store::Failure>(&made)) return failed(*failure);
  if (auto kept = store::remove_file(files, options.data, kIncarnationName)) return failed(*kept);
  return base::get<std::unique_ptr<store::Store>>(std::move(made));
}

std::optional<Failed> check_joined(const Options& options, const net::Security& security,
                                   const store::Store& store) {
  store::OsFiles files;
  if (auto kept = store::remove_file(files, options.data, kIncarnationName)) return failed(*kept);
  if (!options.join) return std::nullopt;
  const auto instead = "; start without " + options.origins.name("join") + ", or use another data directory";
  if (!store.origin().configuration.members.empty()) {
    return Failed{options.data + " belongs to server " + std::to_string(store.identity().node.value) +
                      ", which founded its cluster" + instead,
                  EX_CONFIG};
  }
  const auto cluster = net::cluster_at(asked(*options.join), security, kCheckFor);
  if (!cluster || *cluster == store.identity().cluster) return std::nullopt;
  return Failed{options.data + " belongs to a server of another cluster" + instead, EX_CONFIG};
}

}  // namespace lockd

#include "cli/lockd/join.hpp"

#include <random>
#include <utility>

#include "core/base/overload.hpp"
#include "core/base/parse_integer.hpp"
#include "core/store/folder.hpp"
#include "net/peers/join.hpp"
#include "net/process/run_server.hpp"

namespace lockd {

namespace {

// A cluster that is down must not keep its members from starting.
constexpr base::Duration kCheckFor = std::chrono::seconds(1);

constexpr const char* kIncarnationName = "incarnation";

base::Result<std::uint64_t> parse_incarnation(const std::string& path, const std::string& text) {
  const auto digits = text.ends_with('\n') ? text.substr(0, text.size() - 1) : "";
  const auto incarnation = base::parse_integer<std::uint64_t>(digits).value_or(0);
  if (incarnation == 0) return base::Error{path + " is corrupt; use an empty data directory"};
  return incarnation;
}

// Durable before the cluster hears of it. Forgotten once there is a store: a server that lost it has
// forgotten its votes, and must not get its id again.
base::Variant<std::uint64_t, Failed> incarnation_of(store::Files& files, const Options& options) {
  const auto path = options.data + "/" + kIncarnationName;
  const auto found = store::read_file(files, path);
  if (const auto* failure = base::get_if<store::Failure>(&found)) return failed(*failure);
  if (const auto& text = base::get<std::string>(found); !text.empty()) {
    const auto parsed = parse_incarnation(path, text);
    if (!parsed) return Failed{parsed.error(), EX_DATAERR};
    return parsed.value();
  }
  std::random_device device;
  const auto drawn = (std::uint64_t{device()} << 32 | device()) | 1;
  const auto text = std::to_string(drawn) + "\n";
  if (auto failure = store::write_file(files, options.data, kIncarnationName, text)) return failed(*failure);
  return drawn;
}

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

base::Variant<lock::MemberAdded, Failed> ask(const net::Log& log, const Join& join,
                                             const net::Security& security, std::uint64_t incarnation) {
  const lock::AddMember request{.address = to_string(join.address),
                                .incarnation = incarnation,
                                .promote = !join.learner,
                                .priority = join.priority,
                                .newest = base::kLevelNewest};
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
  if (auto unmade = store::make_folder(files, options.data)) return failed(*unmade);
  const auto incarnation = incarnation_of(files, options);
  if (const auto* wrong = base::get_if<Failed>(&incarnation)) return *wrong;
  const auto answer = ask(log, *options.join, security, base::get<std::uint64_t>(incarnation));
  if (const auto* wrong = base::get_if<Failed>(&answer)) return *wrong;
  const auto& added = base::get<lock::MemberAdded>(answer);
  log.event("joined as server " + std::to_string(added.id.value));
  auto made = store::Store::create(
      options.data, {.cluster = added.cluster, .node = added.id, .address = to_string(options.join->address)},
      {});
  if (const auto* failure = base::get_if<store::Failure>(&made)) return failed(*failure);
  if (auto kept = store::remove_file(files, options.data, kIncarnationName)) return failed(*kept);
  return base::get<std::unique_ptr<store::Store>>(std::move(made));
}

std::optional<Failed> check_not_joining(const Options& options) {
  store::OsFiles files;
  if (!files.exists(options.data + "/" + kIncarnationName)) return std::nullopt;
  return Failed{options.data +
                    " belongs to a server that has not finished joining; start it with --join, or use an "
                    "empty data directory for " +
                    options.origins.name("bootstrap"),
                EX_CONFIG};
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

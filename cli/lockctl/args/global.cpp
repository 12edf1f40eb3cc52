#include "cli/lockctl/args/global.hpp"

#include <CLI/CLI.hpp>

#include "cli/common/environment.hpp"
#include "cli/lockctl/args/values.hpp"
#include "core/api/transaction.hpp"
#include "net/tls/redact.hpp"

namespace lockctl {
namespace {

std::string prefix_of(const std::string& ns) {
  return ns.empty() || ns.ends_with('/') ? ns : ns + "/";
}

}  // namespace

std::string Global::full_name(const std::string& name) const {
  // For a key, the namespace follows the prefix that distinguishes keys from names.
  if (lock::is_scoped(name)) return lock::scoped(prefix_of(ns) + name.substr(lock::kKeyScope.size()));
  return prefix_of(ns) + name;
}

std::string Global::short_name(const std::string& full) const {
  const auto prefix = prefix_of(ns);
  return full.starts_with(prefix) ? full.substr(prefix.size()) : full;
}

void GlobalFlags::describe(CLI::App& app) {
  app.add_option("--endpoints", endpoints, "Where the cluster is")
      ->type_name("HOST:PORT,...")
      ->envname("LOCKD_ENDPOINTS");
  app.add_option("--cert", security.certificate, "Who you are, to servers that speak TLS")
      ->type_name("FILE")
      ->envname("LOCKD_CERT");
  app.add_option("--key", security.key,
                 "With --cert: its private key. --cert, --key and --ca also take PEM text")
      ->type_name("FILE")
      ->envname("LOCKD_KEY");
  app.add_option("--ca", security.authorities, "Speak TLS with servers that it vouches for; none: plainly")
      ->type_name("FILE")
      ->envname("LOCKD_CA");
  app.add_option("--access-key-file", security.access_key, "Who you are without --cert; or LOCKD_ACCESS_KEY")
      ->type_name("FILE")
      ->envname("LOCKD_ACCESS_KEY_FILE");
  app.add_option("--ns", ns, "Put this and a slash before every name")
      ->type_name("PREFIX")
      ->envname("LOCKD_NS");
  app.add_option("--output", output, "text or json: one object a line")
      ->type_name("text|json")
      ->envname("LOCKD_OUTPUT");
  app.add_option("--timeout", timeout, "How long the cluster may not answer (10s)")
      ->type_name("DUR")
      ->envname("LOCKD_TIMEOUT");
  app.add_option("--history", history, "Add what this client saw to it, for `raftsim check`")
      ->type_name("FILE")
      ->envname("LOCKD_HISTORY");
  app.add_flag("-q,--quiet", quiet, "Say nothing but errors")->envname("LOCKD_QUIET");
  app.add_flag("-v,--verbose", verbose, "Say at once for whom it waits, and each change")
      ->envname("LOCKD_VERBOSE");
  app.set_version_flag("--version", "lockctl " LOCKD_VERSION);
}

Global GlobalFlags::read(const std::vector<std::string>& forms) const {
  // An empty --endpoints, as from an unset shell variable, must not override LOCKD_ENDPOINTS.
  const auto where = endpoints.empty() ? cli::environment("LOCKD_ENDPOINTS") : endpoints;
  const char* timeout_source = timeout == cli::environment("LOCKD_TIMEOUT") ? "LOCKD_TIMEOUT" : "--timeout";
  Global global{where,   ns,      Output::text, quiet, verbose, read_duration(timeout_source, timeout),
                history, security};
  read_one_of("--output", output, forms);
  if (output == "json") global.output = Output::json;
  if (output == "result") global.output = Output::result;
  if (global.timeout <= base::Duration(0)) throw UsageError("--timeout: give more than 0");
  if (const auto checked = lock::check_name(global.full_name("x")); !checked && !ns.empty())
    throw UsageError("--ns: " + checked.error());
  // Other clients see the namespace as part of every name.
  if (net::contains_access_key(ns))
    throw UsageError("--ns or LOCKD_NS holds an access key, which belongs in LOCKD_ACCESS_KEY");
  return global;
}

}  // namespace lockctl

#include "cli/lockctl/args/lock_flags.hpp"

#include "cli/common/environment.hpp"
#include "cli/common/held.hpp"
#include "cli/lockctl/args/values.hpp"
#include "core/base/duration.hpp"

namespace lockctl {

const char* const kConsistencyHelp = R"(
Consistency levels:
  linearizable  The result is current. A majority of the servers must be reachable.
  lease         The same, but faster: the leader replies alone while its lease is valid. Unsafe if
                the rate of a server's clock is off by more than 0.05%.
  stale         One server replies from its own state, which can be arbitrarily old while it is cut
                off. Never use this level to decide whether a client may work.)";

void declare_name(Flags& flags, std::string& name) {
  flags.operand("NAME", name, "Lock name, such as builds/site");
}

std::string read_name(const std::string& name, const Global& global) {
  if (name.find(',') != std::string::npos || name.ends_with(":s")) {
    throw UsageError("'" + name +
                     "': expected one lock name, without `,` or `:s`; any one name of a hold identifies it");
  }
  check_name(name, global);
  return name;
}

void check_name(const std::string& name, const Global& global) {
  if (lock::is_scoped(name))
    throw UsageError("'" + name + "' is a key, not a lock name; see `lockctl kv --help`");
  if (const auto checked = lock::check_name(global.full_name(name)); !checked)
    throw UsageError(checked.error());
}

void declare_token(Flags& flags, std::string& token) {
  flags.value("--token", token, "TOKEN",
              "Fencing token of the hold (default: from LOCKD_HELD or LOCKD_TOKEN)");
}

void check_owner(const std::string& owner) {
  if (owner.size() > lock::kOwnerBytesMax)
    throw UsageError("--owner: the ID is too long; the limit is " + std::to_string(lock::kOwnerBytesMax) +
                     " bytes");
}

lock::Token read_token(const std::string& token, const std::string& name) {
  const auto found = read_optional_token(token, name);
  if (!found) throw UsageError("missing token; pass --token or set LOCKD_TOKEN");
  return found;
}

lock::Token read_optional_token(const std::string& token, const std::string& name) {
  // Each enclosing lock has its own token. LOCKD_TOKEN is that of the innermost lock, or of a hold that a
  // script acquired itself.
  const auto own = token.empty() ? cli::token_held(cli::environment("LOCKD_HELD"), name) : std::nullopt;
  if (own) return lock::Token(*own);
  const auto text = token.empty() ? cli::environment("LOCKD_TOKEN") : token;
  if (text.empty()) return {};
  const auto parsed = cli::parse_token(text);
  if (!parsed) throw UsageError((token.empty() ? "LOCKD_TOKEN: " : "--token: ") + parsed.error());
  return lock::Token(parsed.value());
}

// This checks only the widest limits that an operator can set. The servers enforce the current ones.
lock::Millis read_ttl(const std::string& ttl, const char* otherwise, lock::Millis at_most) {
  return read_millis("-t/--ttl", ttl.empty() ? otherwise : ttl, lock::Limits().ttl_min, at_most);
}

lock::Millis read_millis(const char* flag, const std::string& text, lock::Millis least, lock::Millis most) {
  const auto length = read_duration(flag, text);
  if (length < least || length > most) {
    throw UsageError(std::string(flag) + ": " + text + " is out of range; use " +
                     base::format_duration(least) + " to " + base::format_duration(most));
  }
  return std::chrono::duration_cast<lock::Millis>(length);
}

void check_text(const char* flag, const std::string& text) {
  const auto most = lock::widest_limits(lock::Limits()).text_bytes;
  if (text.size() > most)
    throw UsageError(std::string(flag) + ": the text is too long; the limit is " + std::to_string(most) +
                     " bytes");
}

void ConsistencyFlags::declare(Flags& flags) {
  flags.value("--consistency", consistency, "linearizable|lease|stale",
              "Consistency level of the read, see below (default: linearizable)");
  flags.toggle("--stale", stale, "Same as --consistency stale");
}

lock::Consistency ConsistencyFlags::read() const {
  if (stale && !consistency.empty() && consistency != "stale") {
    throw UsageError("--stale cannot be combined with --consistency " + consistency);
  }
  if (stale) return lock::Consistency::stale;
  if (consistency.empty()) return lock::Consistency::linearizable;
  read_one_of("--consistency", consistency, {"linearizable", "lease", "stale"});
  return consistency == "linearizable" ? lock::Consistency::linearizable
         : consistency == "lease"      ? lock::Consistency::lease
                                       : lock::Consistency::stale;
}

}  // namespace lockctl

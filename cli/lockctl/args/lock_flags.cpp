#include "cli/lockctl/args/lock_flags.hpp"

#include "cli/common/environment.hpp"
#include "cli/common/held.hpp"
#include "cli/lockctl/args/values.hpp"
#include "core/base/duration.hpp"

namespace lockctl {

const char* const kConsistencyHelp = R"(
--consistency linearizable  what was so when the answer was given; a majority must be reached
              lease         the same, from the leader alone while a majority has just confirmed it: quicker;
                            at risk where a machine's clock runs wrong by more than 0.05 %
              stale         what the asked server knows, without asking anybody: it may lag behind by any
                            time while it is cut off, so never decide by it who may work)";

void declare_name(Flags& flags, std::string& name) {
  flags.operand("NAME", name, "The lock's name, such as builds/site");
}

std::string read_name(const std::string& name, const Global& global) {
  if (name.find(',') != std::string::npos || name.ends_with(":s")) {
    throw UsageError("'" + name + "': one name here, without `,` and `:s`; any name of a hold stands for it");
  }
  check_name(name, global);
  return name;
}

void check_name(const std::string& name, const Global& global) {
  if (lock::is_scoped(name))
    throw UsageError("'" + name + "' is a key, and no lock of lockctl's: see `lockctl kv --help`");
  if (const auto checked = lock::check_name(global.full_name(name)); !checked)
    throw UsageError(checked.error());
}

void declare_token(Flags& flags, std::string& token) {
  flags.value("--token", token, "T", "The hold's token");
}

lock::Token read_token(const std::string& token, const std::string& name) {
  // Each enclosing lock has its own token. LOCKD_TOKEN is that of the innermost lock, or of a hold that a
  // script acquired itself.
  const auto own = token.empty() ? cli::token_held(cli::environment("LOCKD_HELD"), name) : std::nullopt;
  if (own) return lock::Token(*own);
  const auto text = token.empty() ? cli::environment("LOCKD_TOKEN") : token;
  if (text.empty()) throw UsageError("which hold? Give --token, or set LOCKD_TOKEN");
  const auto parsed = cli::parse_token(text);
  if (!parsed) throw UsageError("--token: " + parsed.error());
  return lock::Token(parsed.value());
}

// This checks only the widest limits that an operator can set. The servers enforce the current ones.
lock::Millis read_ttl(const std::string& ttl, const char* otherwise, lock::Millis at_most) {
  return read_millis("-t/--ttl", ttl.empty() ? otherwise : ttl, lock::Limits().ttl_min, at_most);
}

lock::Millis read_millis(const char* flag, const std::string& text, lock::Millis least, lock::Millis most) {
  const auto length = read_duration(flag, text);
  if (length < least || length > most) {
    throw UsageError(std::string(flag) + ": " + text + " is out of bounds: give " +
                     base::format_duration(least) + " to " + base::format_duration(most));
  }
  return std::chrono::duration_cast<lock::Millis>(length);
}

void check_text(const char* flag, const std::string& text) {
  const auto most = lock::widest_limits(lock::Limits()).text_bytes;
  if (text.size() > most)
    throw UsageError(std::string(flag) + ": at most " + std::to_string(most) + " bytes");
}

void ConsistencyFlags::declare(Flags& flags) {
  flags.value("--consistency", consistency, "linearizable|lease|stale",
              "What the answer may rest on (linearizable); see below");
  flags.toggle("--stale", stale, "The same as --consistency stale");
}

lock::Consistency ConsistencyFlags::read() const {
  if (stale && !consistency.empty() && consistency != "stale") {
    throw UsageError("--stale and --consistency " + consistency + " contradict each other: give one of them");
  }
  if (stale) return lock::Consistency::stale;
  if (consistency.empty()) return lock::Consistency::linearizable;
  read_one_of("--consistency", consistency, {"linearizable", "lease", "stale"});
  return consistency == "linearizable" ? lock::Consistency::linearizable
         : consistency == "lease"      ? lock::Consistency::lease
                                       : lock::Consistency::stale;
}

}  // namespace lockctl

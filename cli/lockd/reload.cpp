#include "cli/lockd/reload.hpp"

#include <algorithm>
#include <array>
#include <string_view>
#include <unistd.h>
#include <utility>

#include "cli/lockd/settings_check.hpp"
#include "net/log/log_writer.hpp"

namespace lockd {

namespace {

constexpr std::array<std::string_view, 7> kFirstStartOnly{
    "id", "clock-tokens", "administrator", "join", "join-within", "learner", "priority"};

constexpr const char* kCannotReload = "cannot reload the configuration, keeping the current settings: ";

bool is_member_list(std::string_view setting) {
  return setting == "members" || setting == "bootstrap";
}

void append(std::string& list, const std::string& name) {
  list += (list.empty() ? "" : ", ") + name;
}

}  // namespace

OnReload on_reload(std::string_view setting) {
  if (setting == "verbose" || setting == "quiet" || setting == "log-format" || is_member_list(setting))
    return OnReload::applied;
  if (setting == "cert" || setting == "key" || setting == "ca") return OnReload::applied_if_tls;
  const bool is_first_start_only = std::ranges::find(kFirstStartOnly, setting) != kFirstStartOnly.end();
  return is_first_start_only ? OnReload::first_start_only : OnReload::needs_restart;
}

Reload::Reload(Read read, const Options& in_force, net::Log& log,
               std::shared_ptr<net::CredentialSource> credentials)
    : read_(std::move(read)),
      in_force_(in_force.settings),
      has_members_(in_force.members.has_value()),
      log_(log),
      credentials_(std::move(credentials)) {}

bool Reload::apply(const std::string& name, const Options& wanted) {
  if (is_member_list(name)) return has_members_ && wanted.members;
  if (on_reload(name) == OnReload::applied) {
    log_.use(wanted.verbosity);
    net::LogWriter::standard_error().use(wanted.log_format.value_or(net::format_for(STDERR_FILENO)));
    return true;
  }
  if (on_reload(name) != OnReload::applied_if_tls || !credentials_ || !wanted.credentials) return false;
  credentials_->follow(*wanted.credentials);
  return true;
}

std::optional<std::vector<std::string>> Reload::operator()() {
  if (credentials_) credentials_->request_reload();
  const auto read = read_();
  const auto* wanted = base::get_if<Options>(&read);
  if (!wanted) {
    const auto* wrong = base::get_if<UsageError>(&read);
    log_.error(kCannotReload + (wrong ? wrong->message : "the new ones do not start a server"));
    return std::nullopt;
  }
  // The files in use report their own faults, and may be pipes that cannot be read again.
  const auto load =
      [&](const net::CredentialFiles& files) -> base::Result<std::shared_ptr<const net::Credentials>> {
    const auto is_in_force = [&](const char* name) { return in_force_[name] == wanted->settings.at(name); };
    if (credentials_ && is_in_force("cert") && is_in_force("key") && is_in_force("ca"))
      return credentials_->current();
    return read_credentials(files);
  };
  if (const auto failure = check_settings(*wanted, load)) {
    log_.error(kCannotReload + line_of(wanted->origins, *failure));
    return std::nullopt;
  }
  for (const auto& warning : wanted->warnings) log_.error(warning);
  bool has_new_list = false;
  std::string taken, later, first_start_only;
  for (const auto& [name, value] : wanted->settings) {
    if (in_force_[name] == value) continue;
    if (on_reload(name) == OnReload::first_start_only) {
      append(first_start_only, name);
    } else if (apply(name, *wanted)) {
      in_force_[name] = value;
      append(taken, name);
      has_new_list = has_new_list || is_member_list(name);
    } else {
      append(later, name);
    }
  }
  std::string summary = taken.empty() ? "" : "; applied: " + taken;
  if (!later.empty()) summary += "; requires a restart: " + later;
  if (!first_start_only.empty()) summary += "; used only with an empty data directory: " + first_start_only;
  log_.event("reloaded the configuration" + (summary.empty() ? "; no changes" : summary));
  if (!has_new_list) return std::nullopt;
  return wanted->members->addresses();
}

}  // namespace lockd

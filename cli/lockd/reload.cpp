#include "cli/lockd/reload.hpp"

#include <algorithm>
#include <array>
#include <string_view>
#include <unistd.h>
#include <utility>

#include "net/log/log_writer.hpp"

namespace lockd {

namespace {

// These settings apply only while the server's folder is empty.
constexpr std::array<std::string_view, 7> kFirstStartOnly{"bootstrap",   "id",      "cluster", "join",
                                                          "join-within", "learner", "priority"};

void append(std::string& list, const std::string& name) {
  list += (list.empty() ? "" : ", ") + name;
}

}  // namespace

Reload::Reload(Read read, const Options& in_force, net::Log& log,
               std::shared_ptr<net::CredentialSource> credentials)
    : read_(std::move(read)), in_force_(in_force.settings), log_(log), credentials_(std::move(credentials)) {}

bool Reload::apply(const std::string& name, const Options& wanted) {
  if (name == "verbose" || name == "quiet") {
    log_.use(wanted.verbosity);
    return true;
  }
  if (name == "log-format") {
    net::LogWriter::standard_error().use(wanted.log_format.value_or(net::format_for(STDERR_FILENO)));
    return true;
  }
  const bool is_of_tls = name == "cert" || name == "key" || name == "ca";
  if (!is_of_tls || !credentials_ || !wanted.credentials) return false;
  credentials_->follow(*wanted.credentials);
  return true;
}

void Reload::operator()() {
  const auto read = read_();
  const auto* wanted = base::get_if<Options>(&read);
  if (!wanted) {
    const auto* wrong = base::get_if<UsageError>(&read);
    return log_.error("HUP: the former settings stay: " + (wrong ? wrong->message : "these start no server"));
  }
  std::string taken, later, first_start_only;
  for (const auto& [name, value] : wanted->settings) {
    if (in_force_[name] == value) continue;
    if (std::ranges::find(kFirstStartOnly, name) != kFirstStartOnly.end()) {
      append(first_start_only, name);
    } else if (apply(name, *wanted)) {
      in_force_[name] = value;
      append(taken, name);
    } else {
      append(later, name);
    }
  }
  std::string summary = taken.empty() ? "" : "; taken over: " + taken;
  if (!later.empty()) summary += "; not before a restart: " + later;
  if (!first_start_only.empty()) summary += "; only with an empty folder: " + first_start_only;
  log_.event("HUP: " + (summary.empty() ? "no setting has changed" : summary.substr(2)));
}

}  // namespace lockd

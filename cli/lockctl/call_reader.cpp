#include "cli/lockctl/call_reader.hpp"

#include <algorithm>
#include <ctime>
#include <unistd.h>
#include <utility>

#include "cli/common/environment.hpp"
#include "cli/lockctl/args/call_action.hpp"
#include "cli/lockctl/args/command_line.hpp"
#include "cli/lockctl/flock/verbs.hpp"
#include "cli/lockctl/run/verbs.hpp"
#include "cli/lockctl/verbs/verbs.hpp"

namespace lockctl {
namespace {

constexpr const char* kSupportedCalls =
    "a scenario supports run (without --red and --redis-key), once (without --again, --declare, "
    "--dry-run and --not-run-code), elect, flock with a file, acquire, release with a name, and status "
    "(without --held, --wait, --watch, --field and --owner)";

std::vector<char*> null_terminated(std::vector<std::string>& strings) {
  std::vector<char*> pointers(strings.size() + 1);
  std::ranges::transform(strings, pointers.begin(), [](std::string& one) { return one.data(); });
  return pointers;
}

// Replaces the environment while it exists.
class BareEnvironment {
 public:
  explicit BareEnvironment(const std::string& zone)
      : variables_{"LOCKCTL_CONFIG=none", "TZ=" + zone, "TZDIR=" + cli::environment("TZDIR")},
        pointers_(null_terminated(variables_)),
        former_(std::exchange(environ, pointers_.data())) {}
  BareEnvironment(const BareEnvironment&) = delete;
  BareEnvironment& operator=(const BareEnvironment&) = delete;
  ~BareEnvironment() {
    environ = former_;
    ::tzset();
  }

 private:
  std::vector<std::string> variables_;
  std::vector<char*> pointers_;
  char** former_;
};

// This comes before the parser, which reads some of these files at once.
base::Status refuse_files_and_servers(const std::vector<std::string>& arguments) {
  for (auto word = arguments.begin(); word != arguments.end() && *word != "--"; ++word) {
    const auto flag = word->substr(0, word->find('='));
    const auto value = flag != *word                 ? word->substr(flag.size() + 1)
                       : word + 1 != arguments.end() ? word[1]
                                                     : "";
    if (flag == "--endpoints")
      return base::Error{"--endpoints is not supported; remove it, because the scenario has its own cluster"};
    const bool names_file = flag == "--value"
                                ? value.starts_with('@') || value == "-"
                                : flag == "--config" || flag == "--history" || flag == "--ca" ||
                                      flag == "--cert" || flag == "--key" || flag == "--access-key-file";
    if (names_file)
      return base::Error{flag + " would read or write a file, which a scenario may not do; remove it"};
  }
  return base::Done{};
}

}  // namespace

base::Result<ReadCall> read_call(const std::vector<std::string>& arguments, const std::string& zone) {
  if (const auto allowed = refuse_files_and_servers(arguments); !allowed) return allowed.failure();
  auto words = arguments;
  words.insert(words.begin(), "lockctl");
  const BareEnvironment environment(zone);
  const std::vector<Verb> verbs{run_verb(),     once_verb(),    elect_verb(), flock_verb(),
                                acquire_verb(), release_verb(), status_verb()};
  const auto line = read_command_line(verbs, static_cast<int>(words.size()), null_terminated(words).data());
  const auto is_named = [&](const Verb& verb) { return std::ranges::count(arguments, verb.name) > 0; };
  const auto* usage = base::get_if<InvalidUsage>(&line);
  if (usage != nullptr && std::ranges::any_of(verbs, is_named)) return base::Error{usage->message};
  const auto* invocation = base::get_if<Invocation>(&line);
  const auto* action = invocation != nullptr ? invocation->action.target<CallAction>() : nullptr;
  if (action == nullptr) return base::Error{std::string("this call is not supported; ") + kSupportedCalls};
  if (!action->usage_error.empty()) return base::Error{action->usage_error};
  return ReadCall{static_cast<const holder::Settings&>(invocation->global), action->call};
}

}  // namespace lockctl

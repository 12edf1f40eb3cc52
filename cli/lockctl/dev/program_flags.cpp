#include "cli/lockctl/dev/program_flags.hpp"

#include <filesystem>
#include <map>

#include "cli/lockctl/args/values.hpp"
#include "net/os/find_program.hpp"

namespace lockctl {
namespace {

void refuse_flag_of_dev(const std::string& argument) {
  constexpr const char* kIsChosen = "it is chosen for each server";
  constexpr const char* kUseTls = "use `lockctl dev up --tls`";
  static const std::map<std::string, const char*> kReasons = {
      {"--data", "use --dir to choose the directory of the cluster"},
      {"--listen", "use --port to choose the ports"},
      {"--http", "put --http, without an address, before the `--`"},
      {"--redis", "put --redis, without an address, before the `--`"},
      {"--socket", "the servers cannot share one socket"},
      {"--cert", kUseTls},
      {"--key", kUseTls},
      {"--ca", kUseTls},
      {"--advertise", kIsChosen},
      {"--redis-advertise", kIsChosen},
      {"--members", kIsChosen},
      {"--bootstrap", kIsChosen},
      {"--join", kIsChosen},
      {"--id", kIsChosen},
      {"--cluster", "a local cluster gets a random name"}};
  const auto reason = kReasons.find(argument.substr(0, argument.find('=')));
  if (reason != kReasons.end())
    throw UsageError(reason->first + " cannot be passed to the servers of a local cluster; " +
                     reason->second);
}

}  // namespace

DevProgram ProgramChange::applied_to(const DevCluster& cluster) const {
  auto program = cluster.settings.program;
  if (!path.empty()) program.path = path;
  if (!flags || *flags == program.flags) return program;
  program.flags = *flags;
  std::error_code unknown;
  program.directory =
      std::filesystem::relative(".", std::filesystem::path(cluster.folder).parent_path(), unknown);
  return program;
}

void ProgramFlags::declare(Flags& flags) {
  flags.value("--lockd", path, "PATH", "Program of the servers (default: lockd next to lockctl, or on PATH)");
}

ProgramChange ProgramFlags::read() const {
  for (const auto& argument : server_flags.value_or(std::vector<std::string>())) refuse_flag_of_dev(argument);
  if (path.empty()) return {"", server_flags};
  std::error_code unknown;
  const bool is_path = path.find('/') != std::string::npos || std::filesystem::exists(path, unknown);
  const auto program = is_path ? path : net::find_program(path).value_or(path);
  return {std::filesystem::absolute(program, unknown).lexically_normal(), server_flags};
}

}  // namespace lockctl

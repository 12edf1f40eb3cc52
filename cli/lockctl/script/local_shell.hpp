// Tells core/holder what /proc shows about the script that has called this process.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "cli/lockctl/process/abstract_sockets.hpp"
#include "cli/lockctl/script/hold_notes.hpp"
#include "cli/lockctl/script/renewer_socket.hpp"
#include "cli/lockctl/script/started_work.hpp"
#include "core/holder/own_entry.hpp"

namespace lockctl {

struct ShellServers {
  std::function<client::Outcome(client::Question)> ask;
  std::function<base::ClusterId()> cluster;  // It is 0 until a server has replied.
  std::vector<std::string> endpoints;
};

class LocalShell : public holder::Shell {
 public:
  // It reads the caller's ancestors at once, so it still knows them after they have exited.
  explicit LocalShell(ShellServers servers);

  // The holds of the scripts above the caller count as its own too.
  void include_ancestors();
  // An entry whose release is under way then counts as ended.
  void skip_pending_releases() { skips_pending_releases_ = true; }
  // Returns what the last has_work() has found.
  std::optional<StartedWork>& work() { return work_; }
  // Returns the socket that exists while the release of an entry is under way.
  static SocketName pending_release_of(const holder::NamedEntry& entry);

  base::Task<client::Outcome> ask(const client::Question& question) override;
  holder::Kinship kinship_of(const std::string& origin) const override;
  std::vector<lock::Token> known_holds(const std::string& name) const override;
  bool is_being_released(const holder::NamedEntry& entry) const override;
  bool has_work(const holder::NamedEntry& entry) override;
  bool dismiss_renewer(const holder::NamedEntry& entry) override;

 private:
  std::size_t distance_to(const std::optional<cli::Process>& process) const;
  std::size_t distance_to_starter(const cli::Process& job) const;
  const std::vector<HoldNote>& notes_of(const std::string& name) const;
  const HoldNote* find_note(const holder::NamedEntry& entry) const;
  std::vector<RenewerSocket> possible_renewers_of(const holder::NamedEntry& entry) const;

  ShellServers servers_;
  std::vector<cli::Process> lineage_;
  std::vector<cli::Process> shells_;                            // as holder::Kinship numbers them
  mutable std::map<std::string, std::vector<HoldNote>> notes_;  // by name
  std::optional<StartedWork> work_;
  bool skips_pending_releases_ = false;
};

}  // namespace lockctl

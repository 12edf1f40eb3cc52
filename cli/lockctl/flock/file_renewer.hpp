// The lease renewer of `lockctl flock`. It blocks on another description of the file, downgrades the hold
// when only shared locks are left, and releases it when none is.
//
// Other processes can make it look at the file at once, and wait until it has acted. The renewer believes
// only the kernel, so any user may do that.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "cli/lockctl/held_work/file_lock.hpp"
#include "cli/lockctl/process/abstract_sockets.hpp"
#include "core/holder/confirmation.hpp"

namespace lockctl {

struct FileHold {
  int descriptor;  // has the kernel's lock
  holder::Grant grant;
  std::string title;  // for messages
  std::vector<std::string> endpoints;
  cli::Process script;     // Other clients see this process as the holder.
  bool kills = true;       // the holders if the lock is lost
  bool is_parent = false;  // This process waits for a command, and reports its end.
};

class FileRenewer {
 public:
  // Returns nullopt and sets errno on failure. ENOLCK means that /proc does not show the lock.
  static std::optional<FileRenewer> start(const FileHold& hold);

  // Waits until the hold has been released, unless the file is still locked.
  void settle() const;
  // Requires that no process has the description any more. The hold then ends although other readers remain.
  void report_closed() const;
  // Returns whether the holders have been signaled because the lock was at risk.
  bool has_stopped_work() const;

 private:
  FileRenewer(SocketName socket, int channel) : socket_(std::move(socket)), channel_(channel) {}

  SocketName socket_;
  int channel_;  // See FileHolders::Config::to_parent.
};

struct RenewedFileLock {
  FileLockMode mode;
  bool has_name;
};
// Does FileRenewer::settle() for every renewer on this machine that has the descriptor's file or the lock
// name. Returns the holds of that file which remain.
std::vector<RenewedFileLock> settle_renewers(int descriptor, const std::string& name);

}  // namespace lockctl

// Reads a whole file that `lockctl backup` has written.
#pragma once

#include <string>

#include "cli/lockd/failed.hpp"
#include "core/base/variant.hpp"
#include "core/recovery/restore.hpp"

namespace lockd {

// `path` may be - for standard input. All checksums and all invariants of the state are verified.
// The error for a compressed file suggests a pipe into `piped_command`, such as `lockd check -`.
// The chunks go into `spool` unless that is null.
base::Variant<node::Backup, Failed> read_backup(const std::string& path, const std::string& piped_command,
                                                node::Spool* spool);

// Describes the origin and age of the backup.
std::string describe_backup(const wire::BackupHead& head);

}  // namespace lockd

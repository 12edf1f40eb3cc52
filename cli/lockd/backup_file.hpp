// What `lockctl backup` has written, read as a whole.
#pragma once

#include <string>

#include "cli/lockd/failed.hpp"
#include "core/base/variant.hpp"
#include "core/recovery/restore.hpp"

namespace lockd {

// `path` may be -, for standard input. Every checksum and every rule of the state is checked.
base::Variant<node::Backup, Failed> read_backup(const std::string& path);

// For people: where it comes from and how old it is.
std::string describe_backup(const wire::BackupHead& head);

}  // namespace lockd

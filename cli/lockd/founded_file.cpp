#include "cli/lockd/founded_file.hpp"

#include <filesystem>

#include "cli/common/file_update.hpp"
#include "cli/common/read_input.hpp"
#include "cli/common/shell_word.hpp"
#include "cli/lockd/open_store.hpp"
#include "core/base/hex.hpp"
#include "core/store/folder.hpp"

namespace lockd {
namespace {

constexpr std::size_t kCommandBytesMax = 256;
constexpr std::size_t kListBytesMax = 1U << 20;

std::string directory_of(const std::string& path) {
  const auto directory = std::filesystem::path(path).parent_path();
  return directory.empty() ? "." : directory.string();
}

}  // namespace

std::optional<Failed> create_founded_file(const net::Log& log, const std::string& path) {
  store::OsFiles files;
  if (path.empty() || files.exists(path)) return std::nullopt;
  const auto failure = write_once_there_is_space(log, [&] {
    const int error = files.write(path, "");
    return error != 0 ? store::disk_failure("create", path, error)
                      : store::sync_folder(files, directory_of(path));
  });
  if (!failure) return std::nullopt;
  return Failed{failure->message + "; the server's user must be able to create this file", EX_IOERR,
                "founded-file"};
}

std::optional<Failed> record_cluster(const std::string& path, base::ClusterId cluster) {
  std::error_code ignored;
  if (path.empty() || std::filesystem::file_size(path, ignored) != 0) return std::nullopt;
  const auto list = path + ".clusters", own = base::hex(cluster.value) + "\n";
  const auto text = store::OsFiles().exists(list) ? cli::read_input(list, kListBytesMax) : std::string();
  if (!text) return Failed{text.error(), EX_IOERR, "founded-file"};
  if (text->ends_with(own)) return std::nullopt;
  if (text->find(own) != std::string::npos) {
    return Failed{
        "this directory has an earlier cluster than the one that this machine served last; mount the "
        "current data directory. If this one is right, run `rm " +
            cli::shell_word(list) + "`",
        EX_CONFIG, "data"};
  }
  const auto written = cli::update_files({{list, text.value() + own, 0600}});
  return written ? std::nullopt : std::optional(Failed{written.error(), EX_IOERR, "founded-file"});
}

std::string read_reset_command(const std::string& path) {
  if (path.empty() || !store::OsFiles().exists(path)) return {};
  const auto text = cli::read_input(path, kCommandBytesMax);
  const auto command = text ? text->substr(0, text->find('\n')) : "";
  return command.empty() ? "rm " + cli::shell_word(path) : command;
}

std::optional<Failed> remove_founded_file(const std::string& path) {
  store::OsFiles files;
  if (path.empty() || !files.exists(path)) return std::nullopt;
  const auto failure = store::remove_file(files, directory_of(path), std::filesystem::path(path).filename());
  return failure ? std::optional(failed(*failure)) : std::nullopt;
}

}  // namespace lockd

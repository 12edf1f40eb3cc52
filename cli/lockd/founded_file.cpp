#include "cli/lockd/founded_file.hpp"

#include <filesystem>

#include "cli/common/read_input.hpp"
#include "cli/common/shell_word.hpp"
#include "cli/lockd/open_store.hpp"
#include "core/store/folder.hpp"

namespace lockd {
namespace {

constexpr std::size_t kCommandBytesMax = 256;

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

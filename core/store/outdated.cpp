#include "core/store/outdated.hpp"

#include <cerrno>
#include <sstream>
#include <utility>

#include "core/base/hex.hpp"
#include "core/store/commit_mark.hpp"
#include "core/store/folder.hpp"

namespace store {
namespace {

std::string mark_text(const Identity& identity) {
  return "cluster " + base::hex(identity.cluster.value) + "\nserver " + std::to_string(identity.node.value) +
         "\n";
}

}  // namespace

std::optional<Failure> mark_outdated(Files& files, const std::string& folder, const Identity& identity) {
  auto failure = write_file(files, folder, kOutdatedName, mark_text(identity));
  if (!failure || failure->cause != Cause::no_space) return failure;
  // A rename needs no space, and the identity file begins with the text of the mark.
  if (files.rename(folder + "/" + kIdentityName, folder + "/" + kOutdatedName) != 0) return failure;
  return sync_folder(files, folder);
}

base::Variant<std::optional<Identity>, Failure> read_outdated_mark(Files& files, const std::string& folder) {
  const auto path = folder + "/" + kOutdatedName;
  if (!files.exists(path)) return std::optional<Identity>();
  auto text = read_file(files, path);
  if (auto* failure = base::get_if<Failure>(&text)) return std::move(*failure);
  std::istringstream words(base::get<std::string>(text));
  std::string label;
  Identity identity;
  words >> label >> std::hex >> identity.cluster.value >> label >> std::dec >> identity.node.value;
  if (identity.cluster && base::get<std::string>(text).starts_with(mark_text(identity)))
    return std::optional(identity);
  return damage_failure(path, "it does not name a cluster and a server");
}

std::optional<Failure> check_not_outdated(Files& files, const std::string& folder) {
  auto mark = read_outdated_mark(files, folder);
  if (auto* failure = base::get_if<Failure>(&mark)) return std::move(*failure);
  const auto& identity = base::get<std::optional<Identity>>(mark);
  if (!identity) return std::nullopt;
  return Failure{
      Fault::identity,
      folder + " lacks data that server " + std::to_string(identity->node.value) +
          " had acknowledged, so that server must never vote again; start it with --members, which "
          "sets these files aside and joins the cluster as a new member"};
}

base::Variant<std::string, Failure> set_aside(Files& files, const std::string& folder,
                                              const Identity& identity) {
  // A subdirectory that has the mark is complete. A restored disk snapshot may contain one.
  const auto stem = folder + "/outdated-server-" + std::to_string(identity.node.value);
  auto target = stem;
  for (int number = 2; files.exists(target + "/" + kOutdatedName); ++number)
    target = stem + "." + std::to_string(number);
  if (auto failure = make_folder(files, target)) return *failure;
  for (const char* name : {"lockd.db", "lockd.db-wal", kCommitMarkName, kIdentityName, kOutdatedName}) {
    if (auto failure = move_file(files, folder, target, name)) return *failure;
  }
  return target;
}

}  // namespace store

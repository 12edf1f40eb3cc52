#include "cli/lockctl/verbs/status_write.hpp"

#include "cli/common/exit_code.hpp"
#include "cli/lockctl/cluster/one_shot.hpp"
#include "cli/lockctl/output/diagnostics.hpp"
#include "cli/lockctl/output/json.hpp"

namespace lockctl {
namespace {

int mismatch(const Global& global, const std::string& name, const lock::RevisionMismatch& reply) {
  print_notice(global.quiet, name + ": not written: --if-index does not match: " +
                                 (reply.actual ? "the index is " + std::to_string(reply.actual.value)
                                               : std::string("there is no record")));
  return cli::kNo;
}

std::optional<lock::Revision> revision_of(std::optional<std::uint64_t> index) {
  return index ? std::optional(lock::Revision(*index)) : std::nullopt;
}

}  // namespace

int execute(const Global& global, const SetStatus& set) {
  const lock::Operation operation =
      lock::SetStatus{global.full_name(set.name), set.state, set.code, set.value, set.token,
                      revision_of(set.if_index),  set.ttl};
  return request_once(global, {"status --set " + set.name, operation}, [&](const lock::Reply& reply) -> int {
    if (const auto* other = base::get_if<lock::RevisionMismatch>(&reply))
      return mismatch(global, set.name, *other);
    if (base::holds_alternative<lock::StaleToken>(reply)) {
      print_notice(global.quiet, set.name + ": not written: token " +
                                     std::to_string(set.token.value_or(lock::Token()).value) +
                                     " no longer holds the lock");
      return cli::kNo;
    }
    const auto* written = base::get_if<lock::StatusSet>(&reply);
    if (!written) return unexpected(reply);
    const auto index = written->revision.value;
    print(global.output == Output::json ? json_object({{"name", set.name}, {"index", index}})
                                        : std::to_string(index) + "\n");
    return cli::kYes;
  });
}

int execute(const Global& global, const ClearStatus& clear) {
  const lock::Operation operation =
      lock::ClearStatus{global.full_name(clear.name), revision_of(clear.if_index)};
  return request_once(global, {"status --clear " + clear.name, operation},
                      [&](const lock::Reply& reply) -> int {
                        if (const auto* other = base::get_if<lock::RevisionMismatch>(&reply))
                          return mismatch(global, clear.name, *other);
                        const auto* cleared = base::get_if<lock::StatusCleared>(&reply);
                        if (!cleared) return unexpected(reply);
                        if (global.output == Output::json)
                          print(json_object({{"name", clear.name}, {"existed", cleared->existed}}));
                        if (!cleared->existed) print_notice(global.quiet, clear.name + " has no record");
                        return cleared->existed ? cli::kYes : cli::kNo;
                      });
}

}  // namespace lockctl

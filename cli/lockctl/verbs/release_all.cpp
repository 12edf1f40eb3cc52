#include "cli/lockctl/verbs/release_all.hpp"

#include <algorithm>
#include <vector>

#include "cli/common/shell_word.hpp"
#include "cli/lockctl/cluster/partial_replies.hpp"
#include "cli/lockctl/output/diagnostics.hpp"
#include "cli/lockctl/output/suggested_command.hpp"

namespace lockctl {
namespace {

// A server below level 7 lists the locks of all owners.
// A listing shows only the first holders and the first owner of each. A broken hold waits for its owner too.
bool may_belong_to(const lock::NameView& view, const std::string& owner) {
  const auto may_be_owned = [&](const lock::Holder& holder) {
    return holder.owner == owner || (!holder.owner.empty() && holder.entries > 1);
  };
  return view.holders.size() < view.holder_count || !view.blocks.empty() ||
         std::ranges::any_of(view.holders, may_be_owned);
}

}  // namespace

int release_all(const Global& global, const std::string& owner,
                const std::function<int(const Hold&)>& release) {
  lock::List query{global.full_name(""), "", true};
  query.only = lock::NameKind::locks;
  query.owner = owner;
  std::vector<std::string> names;
  PartialReplies replies;
  const int listed =
      replies.list(global, query, lock::Consistency::linearizable, [&](const lock::NameView& view) {
        if (may_belong_to(view, owner)) names.push_back(global.short_name(view.name));
      });
  if (listed == cli::kNotInTime) {
    print_notice(/*quiet=*/false, "the locks of " + owner + " may stay held; when the cluster is back, `" +
                                      suggested_command(global, "release --owner=" + cli::shell_word(owner)) +
                                      "` frees them");
  }
  if (listed != cli::kYes) return listed;
  int result = cli::kNo;
  for (const auto& name : names) {
    const int code = release({.name = name, .token = {}, .owner = owner});
    // The first failure stands.
    if (code != cli::kNo && (result == cli::kNo || result == cli::kYes)) result = code;
  }
  result = replies.finish(result, "locks");
  if (result == cli::kNo) print_notice(global.quiet, "the owner " + owner + " holds no lock");
  return result;
}

}  // namespace lockctl

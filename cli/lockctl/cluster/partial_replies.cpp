#include "cli/lockctl/cluster/partial_replies.hpp"

#include <algorithm>
#include <thread>

#include "cli/common/join.hpp"
#include "cli/lockctl/output/diagnostics.hpp"
#include "net/os/clock.hpp"

namespace lockctl {
namespace {

constexpr base::Duration kElectionTime = std::chrono::seconds(3);
constexpr std::chrono::milliseconds kRetryInterval{100};

std::vector<base::GroupId> missing_in(const lock::Reply& reply) {
  if (const auto* listing = base::get_if<lock::Listing>(&reply)) return listing->missing;
  if (const auto* trail = base::get_if<lock::AuditTrail>(&reply)) return trail->missing;
  const auto* policy = base::get_if<lock::PolicyView>(&reply);
  return policy != nullptr ? policy->missing : std::vector<base::GroupId>();
}

}  // namespace

int PartialReplies::request(const Global& global, const OneShot& query,
                            const std::function<int(const lock::Reply&)>& on_reply) {
  const auto until = net::now() + std::min(kElectionTime, global.timeout / 2);
  for (;; std::this_thread::sleep_for(kRetryInterval)) {
    bool is_accepted = true;
    const int code = request_once(global, query, [&](const lock::Reply& reply) -> int {
      const auto missing = missing_in(reply);
      is_accepted = std::ranges::includes(missing_, missing) || net::now() >= until;
      if (!is_accepted) return cli::kYes;
      missing_.insert(missing.begin(), missing.end());
      return on_reply(reply);
    });
    if (is_accepted) return code;
  }
}

int PartialReplies::list(const Global& global, lock::List query, lock::Consistency consistency,
                         const std::function<void(const lock::NameView&)>& on_name) {
  for (bool more = true; more;) {
    const int code =
        request(global, {"ls", lock::Query(query), {}, consistency}, [&](const lock::Reply& reply) -> int {
          const auto* page = base::get_if<lock::Listing>(&reply);
          if (!page) return unexpected(reply);
          for (const auto& view : page->names) on_name(view);
          more = page->more && !page->names.empty();
          if (more) query.after = page->names.back().name;
          return cli::kYes;
        });
    if (code != cli::kYes) return code;
  }
  return cli::kYes;
}

int PartialReplies::finish(int code, const std::string& what, int code_if_partial) const {
  if (missing_.empty()) return code;
  std::vector<std::string> groups;
  for (const auto group : missing_) groups.push_back(std::to_string(group.value));
  print_error("incomplete: the " + what + " of " + (groups.size() == 1 ? "group " : "groups ") +
              cli::join(groups, ", ") + " are missing, because no leader replied; see `lockctl groups`");
  return code_if_partial;
}

}  // namespace lockctl

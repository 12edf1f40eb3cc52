#include "cli/lockctl/pool/drain_wait.hpp"

#include <algorithm>
#include <set>
#include <thread>

#include "cli/common/environment.hpp"
#include "cli/common/held.hpp"
#include "cli/lockctl/cluster/one_shot.hpp"
#include "cli/lockctl/output/diagnostics.hpp"
#include "cli/lockctl/output/wait_progress.hpp"
#include "net/os/clock.hpp"

namespace lockctl {
namespace {

constexpr base::Duration kHolderPollInterval = std::chrono::milliseconds(200);

// The holder of a hold that still blocks the name may still be working.
std::set<lock::Token> unfinished_holds(const lock::NameView& view) {
  std::set<lock::Token> tokens;
  for (const auto& holder : view.holders) tokens.insert(holder.token);
  for (const auto& block : view.blocks) tokens.insert(block.token);
  return tokens;
}

class HolderWait {
 public:
  HolderWait(const Global& global, std::optional<base::Duration> limit)
      : global_(global), progress_(global), limit_(limit) {}

  int await(const std::string& full_name) {
    const auto name = global_.short_name(full_name);
    const auto own = cli::token_held(cli::environment("LOCKD_HELD"), name);
    std::optional<std::set<lock::Token>> awaited;
    for (;; std::this_thread::sleep_for(kHolderPollInterval)) {
      if (const int code = read(full_name); code != cli::kYes) return code;
      const auto current = unfinished_holds(view_);
      if (!awaited) awaited = current;
      std::erase_if(*awaited,
                    [&](lock::Token token) { return !current.contains(token) || token.value == own; });
      if (awaited->empty()) return cli::kYes;
      const auto state = view_.holders.empty() ? "blocked by a hold that did not end cleanly"
                                               : "held by " + view_.holders.front().who;
      if (limit_ && net::now() - begun_ >= *limit_) {
        print_notice(global_.quiet, name + " is drained, but still " + state);
        return cli::kNotInTime;
      }
      progress_.report("waiting for " + name + ": " + state, name + state);
    }
  }

 private:
  int read(const std::string& full_name) {
    const OneShot request{"pool drain", lock::Query(lock::GetStatus{full_name})};
    return request_once(global_, request, [&](const lock::Reply& reply) -> int {
      const auto* view = base::get_if<lock::NameView>(&reply);
      if (!view) return unexpected(reply);
      view_ = *view;
      return cli::kYes;
    });
  }

  const Global& global_;
  WaitProgress progress_;
  std::optional<base::Duration> limit_;
  base::Instant begun_ = net::now();
  lock::NameView view_;
};

}  // namespace

int await_holders(const Global& global, const std::vector<std::string>& full_names,
                  std::optional<base::Duration> limit) {
  if (!limit) hint_if_timeout_mistaken(global);
  HolderWait wait(global, limit);
  for (const auto& name : full_names) {
    if (const int code = wait.await(name); code != cli::kYes) return code;
  }
  return cli::kYes;
}

}  // namespace lockctl

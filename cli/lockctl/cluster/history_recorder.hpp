// What the clients of this process saw, added to the file of --history: the form that `raftsim check` reads.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "cli/lockctl/cluster/history_lines.hpp"
#include "core/history/history.hpp"

namespace lockctl {

// One client's part: which operations it began, and what it holds by them. Without a file it records nothing.
class HistoryRecorder final : private client::Recorder {
 public:
  HistoryRecorder();
  ~HistoryRecorder() override;

  // What is told after its session's end was asked by that session.
  void set_asker(client::Asker asker);
  // Reports that the last session has ended, so that no later request releases its grants.
  void forget_grants() { bound_.clear(); }
  struct Call {
    base::Instant begun;
    std::optional<Placeholder> placeholder = {};  // the call with an unknown outcome
  };
  // Records the call before it is sent. Pass the result to finish(), with the same question.
  Call begin(const client::Question& question);
  // `stands_until`: of a hold bound to the session, as far as is known now.
  void finish(const client::Question& question, const Call& call, const client::Finished& finished,
              std::optional<base::Instant> stands_until);

 private:
  // A grant is recorded with the time at which it may end, which depends on its confirmation.
  struct ProvisionalGrant {
    client::Recorded recorded;
    lock::Sequence sequence;
    std::optional<base::Instant> holds_until;
    std::optional<Placeholder> placeholder;
  };

  struct BoundGrant {
    client::Grant grant;
    lock::Sequence sequence;
  };

  std::optional<client::Grant> take_grant(lock::Sequence sequence);
  void follow_confirmation(const client::Recorded& next);
  void add_provisional(bool is_confirmed);
  void add(const client::Recorded& recorded) override;
  void add_expiry(std::uint64_t client, const std::string& name, lock::Token token, std::int64_t start_ns,
                  bool closed) override;
  void flush(const std::optional<Placeholder>& instead_of);
  void granted(const client::Recorded& taken, lock::Sequence sequence,
               std::optional<base::Instant> stands_until);
  void add_leaves(const client::Recorded& close);
  void closed(const client::Recorded& close);

  std::uint64_t client_ = 0;  // 0: nothing is recorded
  std::string lines_;         // since the last flush()
  std::optional<client::Asker> asker_;
  std::optional<ProvisionalGrant> provisional_;
  std::vector<BoundGrant> bound_;  // what ends with the session
};

}  // namespace lockctl

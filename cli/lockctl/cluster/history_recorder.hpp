// What the clients of this process saw, added to the file of --history: the form that `raftsim check` reads.
// Any number of processes may add to one file.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "core/base/result.hpp"
#include "core/history/history.hpp"

namespace lockctl {

// From here on every client of this process, and of those it forks, records. The error names the file.
// `origin` names the flag, variable or file line in errors.
base::Status begin_history(const std::string& path, const std::string& origin);

// One client's part: which operations it began, and what it holds by them. Without a file it records nothing.
class HistoryRecorder final : private client::Recorder {
 public:
  HistoryRecorder();
  ~HistoryRecorder() override;

  // What is told after its session's end was asked by that session.
  void set_asker(client::Asker asker) { asker_ = std::move(asker); }
  // To be handed back to finish(), with the same question.
  base::Instant begin(const client::Question& question);
  // `stands_until`: of a hold bound to the session, as far as is known now.
  void finish(const client::Question& question, base::Instant begun, const client::Finished& finished,
              std::optional<base::Instant> stands_until);

 private:
  // A grant is recorded with the time at which it may end, which depends on its confirmation.
  struct ProvisionalGrant {
    client::Recorded recorded;
    lock::Sequence sequence;
    std::optional<base::Instant> holds_until;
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
  void write(const std::vector<std::string>& lines);
  void granted(const client::Recorded& taken, lock::Sequence sequence,
               std::optional<base::Instant> stands_until);
  void closed(const client::Recorded& close);

  std::uint64_t client_ = 0;  // 0: nothing is recorded
  bool has_lost_lines_ = false;
  std::optional<client::Asker> asker_;
  std::optional<ProvisionalGrant> provisional_;
  std::vector<BoundGrant> bound_;  // what ends with the session
};

}  // namespace lockctl

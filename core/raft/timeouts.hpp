// Lengthens Raft's timeouts on slow disks and links, by what this server has measured. No safety property
// depends on these times, and a healthy cluster measures next to nothing.
#pragma once

#include <cstdint>

#include "core/raft/types.hpp"

namespace raft {

class Timeouts {
 public:
  explicit Timeouts(const Tuning& tuning)
      : election_min_(tuning.election_min),
        election_max_(tuning.election_max),
        write_max_(tuning.write_max) {}

  void on_write(Duration took) { write_ = took; }
  void on_term_entered() { ++terms_without_commit_; }
  // An entry of the current term is committed.
  void on_commit();
  void on_election_started(Instant now) { election_started_ = now; }
  // A vote for the latest election of this server has arrived, possibly too late.
  void on_vote(Instant now);
  void on_round_trip(Duration took);
  // The leader has replied to a forwarded read.
  void on_read(Duration took);
  // The leader has replied to a forwarded read that had timed out.
  void on_late_read();

  // Returns how much longer a candidate and its voters wait for the result of an election.
  Duration election_extension() const;
  // Returns how long a peer needs to reply, by the latest heartbeat or vote.
  Duration round_trip() const { return round_trip_; }
  Duration read_timeout() const;
  Duration last_write() const { return write_; }
  bool has_uncommitted_term() const { return terms_without_commit_ != 0; }

 private:
  Duration election_min_, election_max_, write_max_;
  Duration write_{0};
  Duration vote_{0};
  Duration round_trip_{0};
  Instant election_started_;
  std::uint32_t terms_without_commit_ = 0;
  std::uint32_t late_reads_ = 0;
};

}  // namespace raft

// What the clients of a load measure, together.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "core/base/random.hpp"
#include "core/base/time.hpp"

namespace lockctl {

// Microseconds, of which it keeps a bounded number: each has the same chance to be among them (Vitter's
// algorithm R), so that percentiles stay true and memory does not grow with the run.
class Latencies {
 public:
  explicit Latencies(std::size_t kept_max = std::size_t{1} << 20) : kept_max_(kept_max) {}
  void add(base::Duration latency);
  std::uint64_t count() const { return count_; }
  const std::vector<float>& kept() const { return kept_; }
  void sort();

 private:
  std::size_t kept_max_;
  std::vector<float> kept_;
  std::uint64_t count_ = 0;
  base::Random random_{1};
};

// The same over time, in even slots.
class Course {
 public:
  // Without it nothing is kept.
  void begin(base::Instant now, base::Duration length);
  void add(base::Instant now, base::Duration latency);
  base::Instant began() const { return began_; }
  base::Duration slot() const { return slot_; }
  std::vector<Latencies>& slots() { return slots_; }

  struct Stall {
    base::Instant from;
    base::Duration length;
  };
  // Returns the periods in which no operation finished for 100 ms, and for four times the lowest latency.
  std::vector<Stall> stalls() const;

 private:
  base::Instant began_;
  base::Duration slot_{1};
  std::vector<Latencies> slots_;
  base::Instant last_;  // when the latest operation finished
  std::optional<base::Duration> fastest_;
  std::vector<Stall> gaps_;
};

struct Samples {
  bool measuring = false;  // It stays set, because the slowest rounds may be those that outlast the run.
  bool stopping = false;
  bool reached = false;  // the servers have answered something
  Latencies acquire, pair, handoff;
  std::uint64_t finished_in_time = 0;  // the rounds of `pair` that have ended before `stopping`
  std::uint64_t failed = 0;
  std::string failure;  // of the last that failed
  std::uint64_t unanswered = 0;  // These do not stop a mixed client, and count as failed at the end.
  std::uint64_t unknown = 0;
  std::uint64_t timed_out = 0;
  std::optional<base::Instant> let_go;  // contended: when the last holder asked to release
  std::size_t busy = 0;
  Course course;  // of pair

  // One round of a client, and its first request alone.
  void add(base::Instant now, base::Duration whole, base::Duration first);
};

}  // namespace lockctl

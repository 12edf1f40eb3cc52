// The measurement that the C++ drivers of tests/bench.sh share.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <ctime>
#include <err.h>
#include <optional>
#include <utility>
#include <vector>

namespace bench {

using Clock = std::chrono::steady_clock;
using Seconds = std::chrono::duration<double>;

// Exits unless the text is a number from `least` to `most`.
inline double number_in(const char* text, double least, double most) {
  char* end = nullptr;
  const double number = std::strtod(text, &end);
  if (end == text || *end != '\0' || !(number >= least && number <= most))
    errx(1, "'%s' is not a number from %g to %g", text, least, most);
  return number;
}

// The measured part of a run. It opens when the first operation after the warm-up ends, and closes when the
// first one after its length ends.
class Window {
 public:
  Window(const char* warmup_s, const char* length_s, std::vector<pid_t> servers)
      : warmup_(number_in(warmup_s, 0, 3600)),
        length_(number_in(length_s, 0.01, 3600)),
        servers_(std::move(servers)) {}

  // Records an operation that has just ended.
  void record(Clock::time_point began) {
    if (closed_) return;
    const auto now = Clock::now();
    if (opened_) {
      latencies_.push_back(now - began);
      if (now - opened_->time >= length_) closed_ = Reading{now, server_cpu()};
    } else if (now - created_ >= warmup_) {
      opened_ = Reading{now, server_cpu()};
    }
  }
  bool is_closed() const { return closed_.has_value(); }
  Seconds planned() const { return warmup_ + length_; }

  // Prints a JSON object with the field names of `lockctl bench`.
  void print() {
    if (!closed_) errx(1, "the clients stopped before the end of the measurement");
    std::sort(latencies_.begin(), latencies_.end());
    const auto count = static_cast<double>(latencies_.size());
    std::printf("{\"per_s\":%.1f,\"pair_p50_us\":%.1f,\"pair_p99_us\":%.1f,\"srv_cpu_us_per_op\":%.2f}\n",
                count / Seconds(closed_->time - opened_->time).count(), percentile_us(50), percentile_us(99),
                (closed_->cpu - opened_->cpu).count() * 1e6 / count);
  }

 private:
  struct Reading {
    Clock::time_point time;
    Seconds cpu;
  };

  Seconds server_cpu() const {
    Seconds sum{};
    for (const pid_t server : servers_) {
      clockid_t clock{};
      timespec used{};
      if (clock_getcpuclockid(server, &clock) != 0 || clock_gettime(clock, &used) != 0)
        errx(1, "cannot read the CPU time of process %d", server);
      sum += std::chrono::seconds(used.tv_sec) + std::chrono::nanoseconds(used.tv_nsec);
    }
    return sum;
  }
  double percentile_us(std::size_t percent) const {
    return Seconds(latencies_[(latencies_.size() - 1) * percent / 100]).count() * 1e6;
  }

  Seconds warmup_, length_;
  std::vector<pid_t> servers_;
  Clock::time_point created_ = Clock::now();
  std::optional<Reading> opened_, closed_;
  std::vector<Clock::duration> latencies_;
};

}  // namespace bench

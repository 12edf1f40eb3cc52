// Detects a silent cluster while a request waits: it probes periodically, reports the silence and finally
// times out.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "core/base/lifeline.hpp"
#include "core/holder/calls.hpp"

namespace holder {

class SilenceTimer {
 public:
  using OnSilence = std::function<void(Duration)>;
  using OnStatus = std::function<void(const lock::NameView&)>;
  struct Config {
    std::string name;  // for the probe that checks for a majority
    Duration timeout;
    Done on_timeout;       // is called once, when no server has replied for `timeout`
    OnSilence on_silence;  // is called every few seconds of silence; may be empty
  };

  // Starts the timer.
  SilenceTimer(client::Driver& driver, client::EventLoop& loop, Config config);

  // Records that the cluster has replied.
  void answered();
  // Makes the probe read the status of the name, which `on_status` then receives every few seconds. `at_once`
  // also sends a probe now.
  void watch_status(bool at_once, OnStatus on_status);
  // Applies the timeout only until answered() is first called. No probe is sent before that, because a group
  // other than the caller's might reply.
  void limit_first_answer_only() { awaits_first_answer_ = true; }
  // Sends no probe until answered() is first called. A server that cannot write still replies to a probe,
  // which must not hide that the request itself has no reply.
  void probe_only_after_answer() { probes_before_answer_ = false; }
  // Returns whether any server has replied since construction.
  bool reached() const { return reached_; }
  // Abandons the pending probe. No callback runs afterwards.
  void stop();

 private:
  bool may_probe() const {
    return !pending_probe_ && !awaits_first_answer_ && (reached_ || probes_before_answer_);
  }
  Duration probe_after() const;
  void check();
  void sleep();
  void probe();

  client::Driver& driver_;
  client::EventLoop& loop_;
  Config config_;
  std::optional<Duration> timeout_;
  OnStatus on_status_;
  std::unique_ptr<client::Timer> timer_;
  Instant last_reply_;
  Instant last_report_;
  Instant next_check_;
  std::optional<client::CallId> pending_probe_;
  bool reached_ = false;
  bool awaits_first_answer_ = false;
  bool probes_before_answer_ = true;
  base::Lifeline lifeline_;
};

}  // namespace holder

// Ends the run of a `once` job that this client was granted: it stores the outcome, or releases the run.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "core/holder/lease.hpp"
#include "core/holder/outcome.hpp"

namespace holder {

struct JobOutput {
  std::string bytes;        // the beginning of the command's standard output
  bool is_cut = false;      // The command wrote more.
  std::string errors = {};  // the end of its standard error, if the caller keeps that
};

struct JobResult {
  enum class Kind : std::uint8_t {
    no_result,  // The command has none, so nothing was sent.
    stored,
    left_for_retry,  // The failure was stored, and the next caller runs the job.
    too_late,        // The run was lost first.
    refused,         // This includes a reply of an unexpected type.
    unknown,
  };
  Kind kind;
  client::Outcome outcome = client::Unknown{};  // of the FinishOnce
  std::optional<std::size_t> cut_at = {};       // set if only so many bytes of the output were sent
  // The run has used an attempt, and nothing keeps a caller that catches up from the next one.
  bool lets_catch_up_continue = false;
};

class OnceRun {
 public:
  struct Config {
    std::string name;
    lock::Token token;
    lock::Sequence sequence;  // of the Once
    Duration ttl;
    Duration timeout;                           // for a cluster that does not reply
    std::optional<lock::LogTime> ends_by = {};  // as in the grant
    bool stores_crash = false;  // as a failure; otherwise the run ends as if its caller had died
  };
  using OnResult = std::function<void(const JobResult&)>;

  OnceRun(client::Driver& driver, Config config) : driver_(driver), config_(std::move(config)) {}

  Lease lease() const;
  // The caller calls one of these. They close the session, unless it has expired or no server replies.
  void skip(Done done);
  void conclude(const CommandOutcome& outcome, JobOutput output, OnResult done);
  // Stops offering the result, whose outcome is then unknown.
  void give_up();

 private:
  void leave(std::optional<lock::RunStop> stop, Done done);
  void give_back(lock::Operation request, Done done);
  void shorten_output(Done done);
  void store(bool may_retry);
  void report(const client::Outcome& outcome);

  client::Driver& driver_;
  Config config_;
  CommandOutcome outcome_;
  JobOutput output_;
  OnResult done_;
  std::optional<client::CallId> storing_;
};

}  // namespace holder

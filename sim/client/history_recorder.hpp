// What the clients of a run saw, as the checkers read it.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "core/history/history.hpp"
#include "sim/check/history/history.hpp"
#include "sim/engine/event_queue.hpp"
#include "sim/engine/trace.hpp"

namespace sim {

using OperationNumber = std::uint64_t;

class History final : private client::Recorder {
 public:
  // The history omits invalid names and those that end like this, which malformed requests use.
  static constexpr std::string_view kUnmodeledSuffix = "/unmodeled";

  // Whatever clients learn is told in `trace`, too.
  History(const Queue& queue, Trace& trace) : queue_(queue), trace_(trace) {}

  // A client's operations go by a new number from now on.
  std::uint64_t new_client(const std::string& name);
  // `left`: of a Leave, what it gives back.
  OperationNumber begin(std::uint64_t client, client::Question question, Time now,
                        lock::Consistency consistency = lock::Consistency::linearizable,
                        std::optional<client::Grant> left = {});
  // Gives one open operation a new number of its client, and returns that.
  std::uint64_t renumber(OperationNumber operation);
  void asked_by(OperationNumber operation, const client::Asker& asker);
  // The request has not been sent, and never will be.
  void discard(OperationNumber operation) { open_.erase(operation); }
  // It stands in a queue.
  void queued(OperationNumber operation, Time now);
  // The open requests of the session may lose their places, so the history omits when they were queued.
  void withdrawn(lock::SessionId session);
  // Of a grant that nobody wanted any more: when its client heard of it, and whether somebody may have ended
  // it before.
  struct Unwanted {
    Time granted{0};
    bool may_be_over = false;
  };
  // Answers whether its outcome is known.
  bool finish(OperationNumber operation, const client::Finished& finished, Time now, Unwanted unwanted);
  // What is still open stays so: its outcome is unknown.
  void expire(std::uint64_t client, const std::string& name, lock::Token token, Time from,
              bool closed = false) {
    add_expiry(client, name, token, from.count(), closed);
  }
  // Like expire(), for a lease that ends in the future. A later call for the same hold can extend it.
  void expire_at(std::uint64_t client, const std::string& name, lock::Token token, Time deadline);

  // Adds a line to the trace only.
  void log(const std::string& text) {
    if (trace_.on()) trace_.line(queue_.now(), text);
  }

  std::size_t open() const { return open_.size(); }
  const std::map<OperationNumber, client::Recorded>& open_operations() const { return open_; }
  const std::string& name_of(std::uint64_t client) const { return names_[client - 1]; }
  // Of all clients, by their numbers from 1.
  const std::vector<std::string>& names() const { return names_; }
  // As JSON lines, the operations under way included.
  std::string text() const;
  // Reads that need not be the newest, likewise: they are no part of the history.
  const std::string& stale_text() const { return stale_lines_; }

 private:
  void add(const client::Recorded& recorded) override;
  void add(const std::string& line);
  void add_expiry(std::uint64_t client, const std::string& name, lock::Token token, std::int64_t start_ns,
                  bool closed) override;
  bool concerns_pinned_entry(const client::Recorded& call, const lock::Reply* reply);
  void tell(const std::string& line, const char* remark);

  const Queue& queue_;
  Trace& trace_;
  std::vector<std::string> names_;  // of the clients, by their numbers from 1
  std::map<OperationNumber, client::Recorded> open_;
  std::set<OperationNumber> stale_;                        // of those that are open
  std::map<OperationNumber, std::optional<Time>> queued_;  // nullopt: withdrawn
  std::map<std::tuple<std::uint64_t, std::string, lock::Token>, Time> deadlines_;
  std::set<lock::Token> pinned_;
  OperationNumber last_ = 0;
  std::string lines_;
  std::uint64_t line_count_ = 0;
  std::string stale_lines_;
};

}  // namespace sim

// What a server says to its operator: one line an event.
#pragma once

#include <atomic>
#include <functional>
#include <string>
#include <string_view>

namespace net {

enum class Verbosity { errors, events, details };

enum class Severity { error, info, debug };

struct LogLine {
  Severity severity = Severity::info;
  std::string_view source;  // "lockd[1]"
  std::string_view text;
};

class Log {
 public:
  // Called on whichever thread has something to say.
  using Sink = std::function<void(const LogLine&)>;

  // To standard error unless a sink is given.
  Log(std::string source, Verbosity verbosity, Sink sink = {});

  void error(std::string_view text) const;
  void event(std::string_view text) const;
  void detail(std::string_view text) const;
  // Whether anybody reads details.
  bool detailed() const { return verbosity_ >= Verbosity::details; }
  void use(Verbosity verbosity) { verbosity_ = verbosity; }

 private:
  std::string source_;
  std::atomic<Verbosity> verbosity_;
  Sink sink_;
};

}  // namespace net

// What a server says to its operator: one line an event.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/variant.hpp"

namespace net {

enum class Verbosity { errors, events, details };

enum class Severity { error, info, debug };

// A value that programs read. Only the JSON format writes it; the text says the same for people.
struct LogField {
  std::string_view name;
  base::Variant<std::string, std::uint64_t, std::vector<std::uint64_t>> value;
};
using LogFields = std::vector<LogField>;

struct LogLine {
  Severity severity = Severity::info;
  std::string_view source;  // "lockd[1]"
  std::string_view text;
  LogFields fields = {};
};

class Log {
 public:
  // Called on whichever thread has something to say.
  using Sink = std::function<void(const LogLine&)>;

  // To standard error unless a sink is given.
  Log(std::string source, Verbosity verbosity, Sink sink = {});

  void error(std::string_view text) const;
  void event(std::string_view text, LogFields fields = {}) const;
  void detail(std::string_view text, LogFields fields = {}) const;
  // Whether anybody reads details.
  bool detailed() const { return verbosity_ >= Verbosity::details; }
  void use(Verbosity verbosity) { verbosity_ = verbosity; }

 private:
  std::string source_;
  std::atomic<Verbosity> verbosity_;
  Sink sink_;
};

}  // namespace net

// Flags shared by the verbs for locks, holds and records. All parsing functions throw UsageError.
#pragma once

#include <string>

#include "cli/lockctl/args/verb.hpp"
#include "core/api/request.hpp"

namespace lockctl {

void declare_name(Flags& flags, std::string& name);
// Accepts one name, but not a list.
std::string read_name(const std::string& name, const Global& global);
// Checks that the servers would accept the name with its namespace prefix.
void check_name(const std::string& name, const Global& global);

void declare_token(Flags& flags, std::string& token);
// Returns `token` if it is given, else the token of the enclosing hold of `name`, else the innermost one.
lock::Token read_token(const std::string& token, const std::string& name);
// Returns 0 if there is none.
lock::Token read_optional_token(const std::string& token, const std::string& name);

// `otherwise` is the default for -t.
lock::Millis read_ttl(const std::string& ttl, const char* otherwise, lock::Millis at_most);
lock::Millis read_millis(const char* flag, const std::string& text, lock::Millis least, lock::Millis most);
// Checks the length of a text that other clients see.
void check_owner(const std::string& owner);
void check_text(const char* flag, const std::string& text);

struct ConsistencyFlags {
  std::string consistency;
  bool stale = false;

  void declare(Flags& flags);
  lock::Consistency read() const;
};
// This text is appended to the help of every verb with ConsistencyFlags.
extern const char* const kConsistencyHelp;

}  // namespace lockctl

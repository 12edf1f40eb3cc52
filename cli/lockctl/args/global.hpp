// The flags that all verbs accept.
#pragma once

#include <string>
#include <vector>

#include "core/base/time.hpp"
#include "net/tls/client_security.hpp"

namespace CLI {
class App;
}

namespace lockctl {

enum class Output { text, json, result };

struct Global {
  std::string endpoints;  // as given; if empty, a local cluster is used
  std::string ns;         // prepended to every name, with a slash
  Output output = Output::text;
  bool quiet = false;
  bool verbose = false;
  base::Duration timeout = std::chrono::seconds(10);
  std::string history = {};  // the file that operations are appended to; may be empty
  net::ClientFiles security = {};
  bool timeout_is_from_flag = false;  // --timeout is on the command line

  std::string full_name(const std::string& name) const;
  // Returns the name without the namespace prefix.
  std::string short_name(const std::string& full) const;
};

// The raw values from the command line or the environment.
struct GlobalFlags {
  std::string endpoints, ns, output = "text", timeout = "10s", history;
  bool quiet = false, verbose = false;
  net::ClientFiles security;

  void describe(CLI::App& app);
  // `forms` lists the valid values of --output. Throws UsageError.
  Global read(const std::vector<std::string>& forms) const;
};

}  // namespace lockctl

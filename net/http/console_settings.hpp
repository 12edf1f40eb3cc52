// What the operator has told the web console about the cluster.
#pragma once

#include <string>
#include <vector>

namespace net::http {

struct ConsoleSettings {
  std::string cluster_name = {};       // If it is empty, the console shows the cluster id.
  std::vector<std::string> urls = {};  // If there are none, the console offers those of the members.
};

}  // namespace net::http

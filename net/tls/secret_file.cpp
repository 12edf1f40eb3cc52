#include "net/tls/secret_file.hpp"

#include <unistd.h>

namespace net {

std::string name_of_secret_file(const std::string& path, std::string_view setting) {
  const bool is_file_name = path.starts_with('/') || path.starts_with("./") || path.starts_with("../") ||
                            path.starts_with("~/") || path.ends_with(".key") || path.ends_with("-key") ||
                            path.ends_with(".pem") || ::access(path.c_str(), F_OK) == 0;
  if (is_file_name) return path;
  return "the file named by " + std::string(setting) + " (value hidden: it may be a secret)";
}

}  // namespace net

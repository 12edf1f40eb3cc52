// What a request says about what it wants: the fields of its JSON body, or else the parameters of its query.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/api/types.hpp"
#include "net/http/target.hpp"

namespace net::http {

// Each function takes one field. What is wrong with any of them is told by check(), together with names that
// nobody has asked for: a mistyped field never counts for a missing one.
class Fields {
 public:
  Fields(const Target& target, const std::string& body);
  ~Fields();
  Fields(const Fields&) = delete;
  Fields& operator=(const Fields&) = delete;

  std::optional<std::string> text(const std::string& name);
  std::optional<std::vector<std::string>> texts(const std::string& name);
  // As everywhere: "500ms", "15s", "2m", "24h".
  std::optional<lock::Millis> duration(const std::string& name);
  std::optional<std::int64_t> integer(const std::string& name);
  std::optional<std::uint64_t> number(const std::string& name);
  bool flag(const std::string& name);

  void refuse(const std::string& why);
  base::Status check();

 private:
  struct Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace net::http

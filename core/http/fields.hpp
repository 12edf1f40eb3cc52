// The parameters of a request: the fields of its JSON body and of its query.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/api/types.hpp"
#include "core/http/message.hpp"

namespace http {

// Each accessor consumes one field. check() reports the first invalid field, and any field that was not
// consumed, so a misspelled field is never treated as absent.
class Fields {
 public:
  Fields(const Target& target, const std::string& body);
  ~Fields();
  Fields(const Fields&) = delete;
  Fields& operator=(const Fields&) = delete;

  std::optional<std::string> text(const std::string& name);
  std::optional<std::vector<std::string>> texts(const std::string& name);
  // Accepts the usual durations, such as "500ms", "15s", "2m" and "24h".
  std::optional<lock::Millis> duration(const std::string& name);
  std::optional<std::int64_t> integer(const std::string& name);
  std::optional<std::uint64_t> number(const std::string& name);
  bool flag(const std::string& name);

  // Returns a hash of the fields that have not been consumed. It does not depend on their order, or on
  // whether they are in the query or in the body.
  std::uint64_t fingerprint() const;

  void refuse(const std::string& why);
  base::Status check();

 private:
  struct Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace http

#include "core/history/transaction_line.hpp"

#include "core/base/hex.hpp"
#include "core/base/utf8.hpp"
#include "core/history/json_object.hpp"

namespace client {

namespace {

bool is_text(std::string_view bytes) {
  if (bytes.starts_with('\0')) return false;
  while (!bytes.empty()) {
    const auto point = base::first_code_point(bytes);
    if (point.bytes == 0) return false;
    bytes.remove_prefix(point.bytes);
  }
  return true;
}

// Bytes that are not text become U+0000 and their hexadecimal digits, so that distinct values stay distinct.
std::string json_of(TransactionLine::Value value) {
  if (!value) return "null";
  return is_text(*value) ? JsonObject::quoted(*value) : JsonObject::quoted('\0' + base::hex_bytes(*value));
}

}  // namespace

void TransactionLine::read(std::string_view key, Value found) {
  append("r", key, "", json_of(found));
}

void TransactionLine::require(std::string_view key, Value value) {
  append("r", key, json_of(value), json_of(value));
}

void TransactionLine::require_existing(std::string_view key) {
  append("exists", key, "", "");
}

void TransactionLine::require_no_others(std::string_view first, std::string_view end) {
  const auto json = json_of(end.empty() ? Value() : end);
  append("range", first, json, json);
}

void TransactionLine::write(std::string_view key, Value value, std::optional<std::int64_t> ttl_ms,
                            bool keeps_expiry) {
  JsonObject expiry;
  if (ttl_ms) expiry.number("ttl_ms", *ttl_ms);
  if (keeps_expiry) expiry.boolean("keep", true);
  const auto json = json_of(value) + (ttl_ms || keeps_expiry ? ", " + expiry.str() : "");
  append("w", key, json, json);
}

void TransactionLine::add(std::string_view key, std::int64_t amount, std::int64_t sum) {
  append("add", key, std::to_string(amount), std::to_string(sum));
}

void TransactionLine::append(const char* kind, std::string_view key, const std::string& requested,
                             const std::string& result) {
  const auto head = (empty() ? "[" : ", [") + JsonObject::quoted(kind) + ", " + json_of(key);
  requested_ += head + (requested.empty() ? "" : ", " + requested) + "]";
  results_ += head + (result.empty() ? "" : ", " + result) + "]";
}

std::string TransactionLine::committed(std::int64_t end_ns) const {
  return line(end_ns, JsonObject().raw("txn", "[" + results_ + "]").str());
}

std::string TransactionLine::conflicted(std::int64_t end_ns, std::string_view key, Value value) const {
  return line(end_ns, JsonObject().raw("differs", "[" + json_of(key) + ", " + json_of(value) + "]").str());
}

std::string TransactionLine::unknown() const {
  return line(std::nullopt, "");
}

std::string TransactionLine::line(std::optional<std::int64_t> end_ns, std::string_view ret) const {
  JsonObject object;
  object.number("client", client_).text("op", "txn");
  object.raw("args", JsonObject().raw("txn", "[" + requested_ + "]").str()).number("start", start_ns_);
  return (end_ns ? object.number("end", *end_ns).raw("ret", ret) : object.null("end")).str();
}

}  // namespace client

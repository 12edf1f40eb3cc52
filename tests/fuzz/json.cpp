// Fuzzes JSON and the formats within it: transactions and base64.
#include <nlohmann/json.hpp>

#include "core/json/parse.hpp"
#include "core/render/base64.hpp"
#include "core/render/transaction_json.hpp"
#include "net/http/request_reader.hpp"
#include "tests/fuzz/targets.hpp"

namespace fuzz {
namespace {

bool json(std::string_view bytes) {
  constexpr auto kValuesMax = bounded_json::kRequestValuesMax;
  const auto parsed = bounded_json::parse(bytes, kValuesMax);
  if (bytes.size() > 4'096) return parsed.ok();
  CHECK(bounded_json::parse_ordered(bytes, kValuesMax).ok() == parsed.ok());
  const auto strict = bounded_json::parse(bytes, kValuesMax, bounded_json::DuplicateKeys::refused);
  if (strict.ok()) CHECK(strict.value() == parsed.value());
  if (parsed.ok()) CHECK(bounded_json::parse(parsed->dump(), kValuesMax).value() == parsed.value());
  return parsed.ok();
}

Inputs json_samples() {
  return {R"({"a":[1,-2.5e3,true,null,{}],"b\"[\\":{"c":"\u00e9","c":[[]]}})", "\xEF\xBB\xBF [ 0 ,\n\"\" ]"};
}

bool transaction(std::string_view bytes) {
  const auto read = render::read_transaction(std::string(bytes), [](const std::string& key) { return key; });
  return read.ok() && lock::check(read.value()).ok();
}

Inputs transaction_samples() {
  return {
      R"({"if":[{"key":"a","is":"x"},{"key":"b","index":17},{"key":"c","exists":false}],"then":[{"rm":"b"}]})",
      R"({"if":[{"key":"a","is_base64":"/w=="}],"then":[{"put":"a","value_base64":"AAA=","ttl":"1h"}]})",
      R"({"then":[{"put":"a","value":"v"},{"add":"n","by":-1}]})"};
}

bool base64(std::string_view bytes) {
  CHECK(render::from_base64(render::to_base64(bytes)) == bytes);
  const auto decoded = render::from_base64(bytes);
  if (decoded) CHECK(render::to_base64(*decoded).size() == bytes.size());
  return decoded.has_value();
}

constexpr auto kBodyBytesMax = net::http::RequestLimits().body_bytes;

const Registration kJsonTargets({
    {.name = "json",
     .run = json,
     .samples = json_samples,
     .bytes_max = kBodyBytesMax,
     .limits = {{"arrays", bounded_json::kDepthMax,
                 [](std::size_t n) { return repeat("[", n) + repeat("]", n); }},
                {"objects", bounded_json::kDepthMax,
                 [](std::size_t n) { return repeat("{\"\":", n) + "0" + repeat("}", n); }},
                {"values", bounded_json::kRequestValuesMax,
                 [](std::size_t n) { return "[0" + repeat(",0", n - 2) + "]"; }}},
     .cost = 2},
    {.name = "transaction",
     .run = transaction,
     .samples = transaction_samples,
     .bytes_max = kBodyBytesMax,
     .cost = 2},
    {.name = "base64",
     .run = base64,
     .samples =
         [] {
           return Inputs{"AAEC/+8=", "YQ==", "YWJj"};
         },
     .bytes_max = kBodyBytesMax},
});

}  // namespace
}  // namespace fuzz

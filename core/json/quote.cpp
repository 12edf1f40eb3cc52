#include "core/json/quote.hpp"

#include <nlohmann/json.hpp>

namespace bounded_json {

std::string quote(std::string_view text) {
  return nlohmann::json(text).dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
}

}  // namespace bounded_json

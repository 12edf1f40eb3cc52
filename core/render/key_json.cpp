#include "core/render/key_json.hpp"

#include <nlohmann/json.hpp>

#include "core/base/utf8.hpp"
#include "core/render/base64.hpp"
#include "core/render/field_json.hpp"

namespace render {
namespace {

using nlohmann::json;

bool is_utf8(std::string_view text) {
  while (!text.empty()) {
    const auto point = base::first_code_point(text);
    if (point.bytes == 0) return false;
    text.remove_prefix(point.bytes);
  }
  return true;
}

}  // namespace

void add_bytes(json& out, const std::string& name, std::string_view bytes) {
  if (is_utf8(bytes)) {
    out[name] = std::string(bytes);
  } else {
    out[name + "_base64"] = to_base64(bytes);
  }
}

json json_of(const lock::KeyView& view, const std::string& shown_key) {
  json out = json_of_fields(view, {{"key", Show::never},
                                   {"value", Show::never},
                                   {"revision", Show::always, "index"},
                                   {"session", Show::null_if_default}});
  add_bytes(out, "key", shown_key);
  add_bytes(out, "value", view.value.view());
  return out;
}

json json_of(const lock::Committed& committed) {
  return json_of_fields(committed, {{"revision", Show::null_if_default, "index"}, {"skipped", Show::never}});
}

json json_of_key(const lock::Change& change, const std::string& shown_key) {
  json out = {{"log_index", change.index},
              {"what", change.what},
              {"index", change.revision.value},
              {"who", change.who}};
  add_bytes(out, "key", shown_key);
  if (change.what == "written") add_bytes(out, "value", change.detail);
  return out;
}

}  // namespace render

#include "net/render/key_json.hpp"

#include <nlohmann/json.hpp>

#include "core/base/utf8.hpp"
#include "net/render/base64.hpp"

namespace net {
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
  json out = {{"index", view.revision.value},
              {"created", view.created.value},
              {"writes", view.writes},
              {"left_ms", view.left ? json(view.left->count()) : json()},
              {"session", view.session ? json(view.session.value) : json()}};
  add_bytes(out, "key", shown_key);
  add_bytes(out, "value", view.value.view());
  return out;
}

json json_of(const lock::Committed& committed) {
  return {{"index", committed.revision ? json(committed.revision.value) : json()},
          {"erased", committed.erased},
          {"sums", committed.sums}};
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

}  // namespace net

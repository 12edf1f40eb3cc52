// Histories as files: our JSON lines, and the forms of histories recorded from other systems.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "core/base/result.hpp"
#include "sim/check/history/history.hpp"
#include "sim/check/history/model.hpp"

namespace check {

enum class Format {
  json,         // one object a line; strict: an unknown key or operation is refused
  jepsen_etcd,  // Jepsen's log of a register: `INFO jepsen.util - 0 :invoke :read nil`
  edn,          // Knossos: a vector or list of maps, or one map a line; also Porcupine's text with :key
  binary,       // any history in an eighth of the space; its layout is in histories.md
};

// "json", "jepsen-etcd", "edn", "binary".
base::Result<Format> format_named(std::string_view name);

// `file` names the input in errors, which read `file:line: what is wrong, what would be right`.
base::Result<History> parse_history(Format format, std::string_view text, const std::string& file);
base::Result<History> parse_json(std::string_view text, const std::string& file);
base::Result<History> parse_jepsen_etcd(std::string_view text, const std::string& file);
base::Result<History> parse_edn(std::string_view text, const std::string& file);
// `borrows`: long texts stay in `bytes`, which must outlive the history.
base::Result<History> parse_binary(std::string_view bytes, const std::string& file, bool borrows = false);

// Whether the file means to be one, whole or not.
bool is_binary(std::string_view bytes);
// The model is written where the operations alone don't tell it.
std::string to_binary(const History& history, std::optional<Model> model = {});
// Of what parse_binary() takes.
std::optional<Model> model_in_binary(std::string_view bytes);

base::Result<History> read_history(const std::string& path, Format format);

}  // namespace check

// What the calls of a history show as a whole: its model, its keys and the types of its values.
#pragma once

#include "sim/check/history/jepsen/calls.hpp"

namespace check {

struct Conventions {
  std::optional<Model> model;        // nullopt if model_for() can tell it from the operations
  std::optional<Model> other_model;  // one that is just as plausible, if the model was detected
  bool has_keys = false;             // Values are `[key value]`, as in jepsen.independent.
  bool has_key_fields = false;
  // The strings of `kv` or the integers of `counter` are given as more than one type.
  bool mixes_types = false;
  bool has_appends = false;
};

Conventions conventions_of(const std::vector<Call>& calls, std::optional<Model> named);

inline bool has_succeeded(const Call& call) {
  return call.outcome == Call::Outcome::ok;
}
inline bool is_fenced(std::optional<Model> model) {
  return model == Model::fenced_mutex || model == Model::reentrant_fenced_mutex;
}
bool is_pair(const Edn& edn);
bool is_step(const Edn& edn);
bool is_txn(const Call& call);
// Returns whether the argument has the form `[key value]`.
bool has_key(const Call& call);
const Edn& without_key(const Edn& edn, bool has_key);
const Edn& without_key(Edn&& temporary, bool has_key) = delete;
// Returns the fencing token that an acquisition has returned as a number or in a map, or nullptr.
const Edn* token_in(const Edn& result);
// Returns the owner that a map names, or nullptr.
const Edn* owner_in(const Edn& value);

}  // namespace check

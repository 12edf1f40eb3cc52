#include "sim/check/history/jepsen/conventions.hpp"

#include <algorithm>

namespace check {

namespace {

const Edn& result_of(const Call& call) {
  return without_key(call.result, has_key(call));
}

// Returns the model that the call suggests. Returns nullopt if model_for() can tell it from the operation.
std::optional<Model> model_shown_by(const Call& call) {
  const Edn& result = result_of(call);
  if (call.function == Function::acquire && result.kind == Edn::Kind::map && token_in(result))
    return Model::fenced_mutex;
  if (call.function == Function::acquire || call.function == Function::release) return Model::mutex;
  if (call.function == Function::add)
    return whole_number(without_key(call.argument, true).atom) ? Model::counter : Model::set;
  if (!is_txn(call)) return std::nullopt;
  for (const auto& step : (has_succeeded(call) ? result : without_key(call.argument, true)).items) {
    if (!is_step(step)) break;
    const auto name = step.items[0].name();
    if (name == "append" || step.items[2].is_list()) return Model::list_append;
    if (name == "read" || name == "write") return Model::multi_register;
  }
  return std::nullopt;
}

std::optional<Model> detect_model(const std::vector<Call>& calls) {
  std::optional<Model> model;
  bool reads_lists = false;
  for (const auto& call : calls) {
    const auto shown = model_shown_by(call);
    if (shown && (!model || shown == Model::set || shown == Model::fenced_mutex)) model = shown;
    reads_lists |= call.function == Function::read && has_succeeded(call) && !result_of(call).is_atom();
  }
  return model == Model::counter && reads_lists ? Model::set : model;
}

bool returns_token(const Call& call) {
  if (call.function != Function::acquire || !has_succeeded(call) || call.result.equals(call.argument))
    return false;
  const Edn* token = token_in(result_of(call));
  return token && whole_number(token->atom) > 0;
}

// Pairs are the elements of one set, unless every call has a key.
bool are_sets_keyed(const std::vector<Call>& calls) {
  return std::ranges::all_of(calls, [](const Call& call) {
    return is_pair(call.argument) && (!has_succeeded(call) || is_pair(call.result));
  });
}

bool mixes_types(const std::vector<Call>& calls, bool is_counter) {
  bool has_strings = false, has_others = false;
  for (const auto& call : calls) {
    const auto function = call.function;
    const bool reads = function == (is_counter ? Function::read : Function::get) && has_succeeded(call);
    const bool writes =
        is_counter ? function == Function::add : function == Function::put || function == Function::append;
    if (!reads && !writes) continue;
    const Edn& value = reads ? result_of(call) : without_key(call.argument, true);
    const bool is_string = value.kind == Edn::Kind::string;
    has_strings |= is_string && !value.atom.empty();
    has_others |= !is_string && !value.is_nil();
  }
  return has_strings && has_others;
}

// Nil is a counter of 0 or an empty set. These differ only if some additions can have a sum of 0.
bool may_be_a_set(const std::vector<Call>& calls) {
  bool reads_nil = false, may_cancel = false;
  for (const auto& call : calls) {
    if (call.function == Function::add)
      may_cancel |= whole_number(without_key(call.argument, true).atom) <= 0;
    if (call.function != Function::read || !has_succeeded(call)) continue;
    if (!result_of(call).is_nil()) return false;
    reads_nil = true;
  }
  return reads_nil && may_cancel;
}

}  // namespace

bool is_pair(const Edn& edn) {
  return edn.is_list() && edn.items.size() == 2 && edn.items[0].is_atom();
}

bool is_step(const Edn& edn) {
  return edn.is_list() && edn.items.size() == 3 && edn.items[0].is_atom() && edn.items[1].is_atom();
}

// Some workloads name a transaction :read or :write.
bool is_txn(const Call& call) {
  const Edn& steps = without_key(call.argument, true);
  return call.function == Function::txn || (call.function <= Function::write && steps.is_list() &&
                                            !steps.items.empty() && is_step(steps.items[0]));
}

bool has_key(const Call& call) {
  return is_pair(call.argument) && (call.function != Function::cas || call.argument.items[1].is_list());
}

const Edn& without_key(const Edn& edn, bool has_key) {
  return has_key && is_pair(edn) ? edn.items[1] : edn;
}

const Edn* token_in(const Edn& result) {
  if (result.is_atom()) return whole_number(result.atom) ? &result : nullptr;
  return result.find("fence") ? result.find("fence") : result.find("token");
}

const Edn* owner_in(const Edn& value) {
  return value.find("client") ? value.find("client") : value.find("owner");
}

Conventions conventions_of(const std::vector<Call>& calls, std::optional<Model> named) {
  Conventions found;
  found.model = named ? named : detect_model(calls);
  found.has_keys = found.model == Model::set ? are_sets_keyed(calls) : std::ranges::any_of(calls, has_key);
  found.has_key_fields = std::ranges::any_of(calls, [](const Call& call) { return !call.key.empty(); });
  found.mixes_types = mixes_types(calls, found.model == Model::counter);
  found.has_appends = std::ranges::count(calls, Function::append, &Call::function) > 0;
  if (named) return found;
  const auto is_of_one_register = [](const Call& call) {
    return call.function <= Function::cas && call.key.empty() && !has_key(call) && !is_txn(call);
  };
  // The test files of Knossos start their registers at 0, and its command line starts them at nil.
  if (found.model == Model::multi_register) {
    found.other_model = std::exchange(found.model, Model::txn);
  } else if (found.model == Model::mutex) {
    found.other_model = std::ranges::any_of(calls, returns_token) ? Model::fenced_mutex : Model::owner_mutex;
  } else if (found.model == Model::counter && may_be_a_set(calls)) {
    found.other_model = Model::set;
  } else if (!calls.empty() && std::ranges::all_of(calls, is_of_one_register)) {
    found.model = Model::register_nil;
    found.other_model = Model::register_zero;
  }
  return found;
}

}  // namespace check

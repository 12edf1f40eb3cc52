#include "sim/check/history/jepsen/operations.hpp"

#include <algorithm>

#include "core/base/parse_integer.hpp"

namespace check {

namespace {

bool has_succeeded(const Call& call) {
  return call.outcome == Call::Outcome::ok;
}

Value value_of(const Edn& edn) {
  return edn.is_nil() ? Value() : Value(edn.text());
}

// `[key value]` is the form in which jepsen.independent records many objects.
bool is_pair(const Edn& edn) {
  return edn.is_list() && edn.items.size() == 2 && edn.items[0].is_atom();
}

bool is_step(const Edn& edn) {
  return edn.is_list() && edn.items.size() == 3 && edn.items[0].is_atom() && edn.items[1].is_atom();
}

const Edn& without_key(const Edn& edn, bool has_key) {
  return has_key && is_pair(edn) ? edn.items[1] : edn;
}
const Edn& without_key(Edn&& temporary, bool has_key) = delete;

// Some workloads name a transaction :read or :write.
bool is_txn(const Call& call) {
  const Edn& steps = without_key(call.argument, true);
  return call.function == Function::txn || (call.function <= Function::write && steps.is_list() &&
                                            !steps.items.empty() && is_step(steps.items[0]));
}

// Returns the fencing token that an acquisition has returned as a number or in a map.
const Edn* token_in(const Edn& result) {
  if (result.is_atom() && !result.is_nil()) return &result;
  return result.find("fence") ? result.find("fence") : result.find("token");
}

bool is_fenced(std::optional<Model> model) {
  return model == Model::fenced_mutex || model == Model::reentrant_fenced_mutex;
}

// Without any token, a fenced model would pass a history whose tokens it has not checked.
base::Status require_a_token(const std::vector<Call>& calls) {
  std::optional<std::size_t> first_line;
  for (const auto& call : calls) {
    if (call.function != Function::acquire || !has_succeeded(call)) continue;
    if (token_in(without_key(call.result, is_pair(call.argument)))) return base::Done{};
    first_line = first_line.value_or(call.end_line);
  }
  if (!first_line) return base::Done{};
  return base::Error{std::to_string(*first_line) +
                     ": no acquisition has a fencing token; expected a :value such as 7 or {:token 7}"};
}

// Returns the model that the call suggests. Returns nullopt if model_for() can tell it from the operation.
std::optional<Model> model_shown_by(const Call& call) {
  const Edn& result = without_key(call.result, is_pair(call.argument));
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
    reads_lists |= call.function == Function::read && has_succeeded(call) &&
                   without_key(call.result, is_pair(call.argument)).is_list();
  }
  return model == Model::counter && reads_lists ? Model::set : model;
}

// Pairs are the elements of one set, unless every call has a key.
bool are_sets_keyed(const std::vector<Call>& calls) {
  return std::ranges::all_of(calls, [](const Call& call) {
    return is_pair(call.argument) && (!has_succeeded(call) || is_pair(call.result));
  });
}

class Translator {
 public:
  Translator(const Calls& calls, const ReadOptions& options)
      : model_(options.model ? options.model : detect_model(calls.calls)),
        permits_(std::max<std::uint64_t>(options.permits, 1)),
        is_of_porcupine_(calls.is_of_porcupine),
        may_have_keys_(model_ != Model::set || are_sets_keyed(calls.calls)) {}

  std::optional<Model> model() const { return model_; }

  // Appends the operation of the call, unless the call shows nothing.
  base::Status add(const Call& call, History& history) {
    const bool has_key = may_have_keys_ && is_pair(call.argument) &&
                         (call.function != Function::cas || call.argument.items[1].is_list());
    call_ = &call;
    if (has_key && has_succeeded(call) && is_pair(call.result) &&
        call.result.items[0].atom != call.argument.items[0].atom)
      return invalid(true, "the key that was invoked");
    argument_ = &without_key(call.argument, has_key);
    result_ = &without_key(call.result, has_key);
    operation_ = {call.process, has_key ? Text(call.argument.items[0].text()) : call.key,
                  Read{},       call.start,
                  std::nullopt, std::nullopt};
    if (has_succeeded(call)) operation_.ret = Done{};
    is_kept_ = call.outcome != Call::Outcome::failed;
    if (auto translated = translate(); !translated) return translated;
    if (operation_.ret) operation_.end = call.end;
    if (is_kept_) history.push_back(std::move(operation_));
    return base::Done{};
  }

 private:
  base::Status translate() {
    if (is_txn(*call_)) return model_ == Model::list_append ? list_txn() : register_txn();
    const auto function = call_->function;
    if (function == Function::acquire || function == Function::release) return mutex_call();
    if (function == Function::cas) return swap();
    if (function == Function::add && model_ == Model::counter && !whole_number(argument_->atom))
      return invalid(false, "an integer");
    if (!argument_->is_atom() && model_ != Model::set) return invalid(false, "a value or [key value]");
    if (function == Function::read || function == Function::get) return read();
    if (function == Function::write) operation_.op = Write{value_of(*argument_)};
    if (function == Function::put) operation_.op = Put{argument_->atom};
    if (function == Function::append) operation_.op = Append{argument_->atom};
    if (function == Function::add) operation_.op = Add{argument_->text()};
    return base::Done{};
  }

  base::Error invalid(bool is_result, const std::string& expected) const {
    return {std::to_string(is_result ? call_->end_line : call_->start_line) +
            ": invalid :value for :" + name_of(call_->function) + "; expected " + expected};
  }

  base::Status read() {
    if (call_->function == Function::get) operation_.op = Get{};
    if (!has_succeeded(*call_)) return base::Done{};
    if (model_ == Model::set) {
      if (!result_->is_list() && !result_->is_nil()) return invalid(true, "the elements of the set");
      operation_.ret = elements_of(*result_);
      return base::Done{};
    }
    if (result_->kind == Edn::Kind::map)
      return invalid(true, "one value; the bank workload, which reads maps, is not supported");
    if (!result_->is_atom()) return invalid(true, "a value or [key value]; for a set, use --model set");
    if (model_ == Model::counter && !result_->is_nil() && !whole_number(result_->atom))
      return invalid(true, "an integer");
    operation_.ret = ValueSeen{value_of(*result_)};
    // For Knossos, nil stands for any value.
    const bool is_of_knossos =
        call_->function == Function::read && !is_of_porcupine_ && operation_.key.empty();
    if (result_->is_nil() && (model_ == Model::counter || is_of_knossos)) is_kept_ = false;
    return base::Done{};
  }

  static Elements elements_of(const Edn& list) {
    Elements elements;
    elements.all.reserve(list.items.size());
    for (const auto& item : list.items) elements.all.emplace_back(item.text());
    return elements;
  }

  base::Status swap() {
    if (!is_pair(*argument_) || !argument_->items[1].is_atom())
      return invalid(false, "[from to] or [key [from to]]");
    operation_.op = Cas{value_of(argument_->items[0]), value_of(argument_->items[1])};
    is_kept_ |= is_of_porcupine_;
    if (call_->outcome != Call::Outcome::unknown) operation_.ret = Swapped{has_succeeded(*call_)};
    return base::Done{};
  }

  // A call that names no owner has the one that its process named last.
  base::Status mutex_call() {
    Value& owner = owners_[call_->process];
    for (const Edn* value : {argument_, result_}) {
      if (const Edn* named = value->find("client") ? value->find("client") : value->find("owner"))
        owner = value_of(*named);
    }
    if (call_->function == Function::release) {
      operation_.op = MutexRelease{owner};
      return base::Done{};
    }
    operation_.op = MutexAcquire{owner, permits_};
    const Edn* token = is_fenced(model_) && has_succeeded(*call_) ? token_in(*result_) : nullptr;
    // Hazelcast reports an unknown token as 0 or -1.
    if (!token || token->is_nil() || token->atom == "0" || token->atom == "-1") return base::Done{};
    const auto number = base::parse_integer<Token>(token->atom);
    if (!number || *number == 0) return invalid(true, "a fencing token that is a positive integer");
    operation_.ret = Granted{*number};
    return base::Done{};
  }

  // All transactions of a history are checked together, so the key of the call becomes part of their keys.
  Text key_of(const Edn& step) const {
    return operation_.key.empty() ? step.items[1].text() : operation_.key + "/" + step.items[1].text();
  }

  // Returns the steps with the results of their reads if the call has succeeded, and otherwise as invoked.
  base::Result<const Edn*> steps(std::string_view write, const std::string& example) const {
    const auto reads = [](const Edn& step) {
      return step.items[0].name() == "r" || step.items[0].name() == "read";
    };
    const auto is_valid = [&](const Edn& step) {
      if (!is_step(step)) return false;
      const Edn& value = step.items[2];
      const auto name = step.items[0].name();
      if (write == "append") return reads(step) ? value.is_list() || value.is_nil() : name == write;
      return value.is_atom() && (reads(step) || name == write || name == "write");
    };
    const auto are_valid = [&](const Edn& list) {
      return list.is_list() && std::ranges::all_of(list.items, is_valid);
    };
    if (!are_valid(*argument_)) return invalid(false, "steps such as " + example);
    if (!has_succeeded(*call_)) return argument_;
    if (!are_valid(*result_)) return invalid(true, "steps such as " + example);
    const bool matches =
        std::ranges::equal(argument_->items, result_->items, [&](const Edn& a, const Edn& b) {
          return reads(a) == reads(b) && a.items[1].atom == b.items[1].atom &&
                 (reads(a) || a.items[2].text() == b.items[2].text());
        });
    if (!matches) return invalid(true, "the steps that were invoked");
    return result_;
  }

  base::Status register_txn() {
    const auto all = steps("w", "[[:r 1 nil] [:w 2 3]]");
    if (!all.ok()) return all.failure();
    MicroOps requested, seen;
    for (const auto& step : all.value()->items) {
      const bool writes = step.items[0].name().starts_with('w');
      // For Knossos, nil stands for any value.
      if (!writes && model_ == Model::multi_register && step.items[2].is_nil()) continue;
      seen.push_back(
          {writes ? MicroOp::What::write : MicroOp::What::read, key_of(step), value_of(step.items[2])});
      requested.push_back(seen.back());
      if (!writes) requested.back().value.reset();
    }
    operation_.key = {};
    operation_.op = Txn{std::move(requested)};
    if (has_succeeded(*call_)) operation_.ret = Committed{std::move(seen)};
    return base::Done{};
  }

  base::Status list_txn() {
    const auto all = steps("append", "[[:r 1 nil] [:append 2 3]]");
    if (!all.ok()) return all.failure();
    ListTxn txn;
    ListsSeen seen;
    for (const auto& step : all.value()->items) {
      const bool appends = step.items[0].name() == "append";
      txn.steps.push_back({key_of(step), appends ? Value(step.items[2].text()) : Value()});
      if (!appends) seen.lists.push_back(elements_of(step.items[2]));
    }
    operation_.key = {};
    operation_.op = std::move(txn);
    if (has_succeeded(*call_)) operation_.ret = std::move(seen);
    return base::Done{};
  }

  const std::optional<Model> model_;
  const std::uint64_t permits_;
  const bool is_of_porcupine_;
  const bool may_have_keys_;
  std::map<std::uint64_t, Value> owners_;  // by process
  // The call that is being translated, and its values without the key.
  const Call* call_ = nullptr;
  const Edn* argument_ = nullptr;
  const Edn* result_ = nullptr;
  Operation operation_;
  bool is_kept_ = false;
};

}  // namespace

base::Result<Recording> recording_of(Calls calls, const ReadOptions& options) {
  Translator translator(calls, options);
  if (is_fenced(translator.model())) {
    if (const auto found = require_a_token(calls.calls); !found) return found.failure();
  }
  Recording recording = std::move(calls.recording);
  recording.model = translator.model();
  recording.history.reserve(calls.calls.size());
  for (auto& call : calls.calls) {
    if (const auto added = translator.add(call, recording.history); !added) return added.failure();
    call = {};
  }
  return recording;
}

}  // namespace check

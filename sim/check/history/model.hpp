// The kinds of object that a history can be checked against.
#pragma once

namespace check {

enum class Model {
  lock,                    // a lock with fencing tokens, its status record and its job; one object per key
  once,                    // the same, used only as a job
  register_nil,            // a register with compare-and-set, initially nil
  register_zero,           // the same, initially "0"
  kv,                      // get, put and append on strings, initially ""
  txn,                     // transactions on initially absent keys; all keys form one object
  multi_register,          // the same, with keys that are initially "0"
  list_append,             // transactions that read lists and append unique elements to them
  set,                     // a set that only grows
  counter,                 // an integer, initially 0
  mutex,                   // one holder at a time; any client may release
  owner_mutex,             // only the holder may release
  reentrant_mutex,         // the holder may acquire again, and releases as often
  fenced_mutex,            // an owner_mutex with increasing fencing tokens
  reentrant_fenced_mutex,  // a reentrant_mutex with one token for each hold
  semaphore,               // several holders; only a holder may release
};

constexpr bool is_transactional(Model model) {
  return model == Model::txn || model == Model::multi_register || model == Model::list_append;
}

}  // namespace check

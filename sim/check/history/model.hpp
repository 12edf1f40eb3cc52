// The kinds of object that a history can be checked against.
#pragma once

namespace check {

enum class Model {
  lock,           // a lock with fencing tokens, its status record and its job; one object per key
  once,           // the same, used only as a job
  register_nil,   // a register with compare-and-set, initially nil
  register_zero,  // the same, initially "0"
  kv,             // get, put and append on strings, initially ""
  txn,            // transactions on initially absent keys; all keys form one object
};

}  // namespace check

// Makes SQLite's system calls fail as they do on a full disk.
#pragma once

namespace store::failing_calls {

// Calls that write, truncate or create fail with this errno. 0 turns that off.
void set(int error);

// The calls fail while this object lives.
struct Failing {
  explicit Failing(int error) { set(error); }
  ~Failing() { set(0); }
  Failing(const Failing&) = delete;
  Failing& operator=(const Failing&) = delete;
};

}  // namespace store::failing_calls

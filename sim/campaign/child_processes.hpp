// Work in processes of their own: one that dies says so, and harms nobody.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <sys/types.h>
#include <vector>

namespace sim {

struct Child {
  pid_t pid = -1;
  int fd = -1;  // what it says comes here
};

// Whether to stop, asked several times a second while others work. An empty one never says so.
using Stop = std::function<bool()>;

// `work` runs in a process of its own, which ends with it, and with the process that started it; an exception
// that would leave it ends the process by a signal. It says what it has to say into `out`, and has none of
// the `others` open. Ctrl-C, SIGTERM and SIGHUP, which come to a whole group of processes, are its parent's
// to answer.
Child start_child(const std::function<void(int out)>& work, const std::vector<int>& others);
// In the child. Where nobody listens any more the process ends.
void say(int out, std::string_view text);
// Adds what there is to read to `text`; waits where there is nothing yet. False: there is no more to come.
bool hear(const Child& child, std::string& text);
struct Death {
  std::string how;          // such as "signal 11"
  bool is_imposed = false;  // A resource limit or another process has ended it, not a bug.
};
// Waits until it has ended. Returns nullopt if it has ended well.
std::optional<Death> end_of(const Child& child);
// Ends it wherever it is.
void end_now(const Child& child);
// How long to wait for news, in milliseconds, where somebody may ask to stop; -1: for ever.
int wait_ms(const Stop& stop);

struct Answer {
  std::string text;
  std::optional<Death> died;
  bool stopped = false;  // before it had answered
};

// What `work` answers for each number below `count`, by number. `jobs` >= 1.
std::vector<Answer> each_in_a_process(std::size_t count, unsigned jobs,
                                      const std::function<std::string(std::size_t)>& work,
                                      const Stop& stop = {});

}  // namespace sim

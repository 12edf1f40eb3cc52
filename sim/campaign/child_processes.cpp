#include "sim/campaign/child_processes.hpp"

#include <cerrno>
#include <csignal>
#include <new>
#include <poll.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include "core/base/check.hpp"

namespace sim {

namespace {

void live_with(pid_t parent) {
  for (const int signal : {SIGINT, SIGTERM, SIGHUP}) ::signal(signal, SIG_IGN);
  ::prctl(PR_SET_PDEATHSIG, SIGKILL);
  if (::getppid() != parent) _exit(70);  // it had ended before
}

constexpr int kOutOfMemoryStatus = 71;

// What it throws must not go on in its parent's code.
[[noreturn]] void run(const std::function<void(int out)>& work, int out) noexcept {
  std::set_new_handler([] { _exit(kOutOfMemoryStatus); });
  work(out);
  _exit(0);
}

}  // namespace

Child start_child(const std::function<void(int out)>& work, const std::vector<int>& others) {
  int ends[2];
  CHECK(pipe(ends) == 0);
  const pid_t parent = getpid();
  const pid_t pid = fork();
  CHECK(pid >= 0);
  if (pid == 0) {
    live_with(parent);
    for (const auto fd : others) ::close(fd);
    ::close(ends[0]);
    run(work, ends[1]);
  }
  ::close(ends[1]);
  return {pid, ends[0]};
}

void say(int out, std::string_view text) {
  while (!text.empty()) {
    const auto n = ::write(out, text.data(), text.size());
    if (n < 0 && errno == EINTR) continue;
    if (n <= 0) _exit(70);
    text.remove_prefix(static_cast<std::size_t>(n));
  }
}

bool hear(const Child& child, std::string& text) {
  char chunk[65536];
  const auto n = ::read(child.fd, chunk, sizeof chunk);
  if (n > 0) text.append(chunk, static_cast<std::size_t>(n));
  return n > 0 || (n < 0 && errno == EINTR);
}

std::optional<Death> end_of(const Child& child) {
  ::close(child.fd);
  int status = 0;
  while (waitpid(child.pid, &status, 0) < 0 && errno == EINTR) {
  }
  if (WIFSIGNALED(status)) {
    const int signal = WTERMSIG(status);
    return Death{"signal " + std::to_string(signal),
                 signal == SIGKILL || signal == SIGXCPU || signal == SIGXFSZ};
  }
  if (WEXITSTATUS(status) == kOutOfMemoryStatus) return Death{"no memory left", true};
  if (WEXITSTATUS(status) != 0) return Death{"status " + std::to_string(WEXITSTATUS(status))};
  return std::nullopt;
}

void end_now(const Child& child) {
  kill(child.pid, SIGKILL);
  (void)end_of(child);
}

int wait_ms(const Stop& stop) {
  return stop ? 100 : -1;
}

std::vector<Answer> each_in_a_process(std::size_t count, unsigned jobs,
                                      const std::function<std::string(std::size_t)>& work, const Stop& stop) {
  std::vector<Answer> answers(count);
  std::vector<std::pair<std::size_t, Child>> children;  // by number
  std::size_t next = 0;
  while (next < count || !children.empty()) {
    if (stop && stop()) {
      for (const auto& [number, child] : children) answers[number].stopped = true, end_now(child);
      for (; next < count; ++next) answers[next].stopped = true;
      break;
    }
    std::vector<int> others;
    for (const auto& [number, child] : children) others.push_back(child.fd);
    for (; next < count && children.size() < jobs; ++next) {
      const auto child = start_child([&](int out) { say(out, work(next)); }, others);
      children.emplace_back(next, child);
      others.push_back(child.fd);
    }
    std::vector<pollfd> fds;
    for (const auto fd : others) fds.push_back({fd, POLLIN, 0});
    if (poll(fds.data(), fds.size(), wait_ms(stop)) < 0) continue;
    for (std::size_t i = children.size(); i-- > 0;) {
      const auto& [number, child] = children[i];
      auto& answer = answers[number];
      if (fds[i].revents == 0 || hear(child, answer.text)) continue;
      answer.died = end_of(child);
      children.erase(children.begin() + static_cast<std::ptrdiff_t>(i));
    }
  }
  return answers;
}

}  // namespace sim

#include "sim/scenario/invented_commands.hpp"

#include <initializer_list>
#include <nlohmann/json.hpp>
#include <string>
#include <utility>

namespace sim {
namespace {

// It appends the parts one by one, so that every compiler draws them in the same order.
class LineBuilder {
 public:
  explicit LineBuilder(base::Random& random) : random_(random) {}

  std::string line() && {
    constexpr void (LineBuilder::*kCalls[])() = {&LineBuilder::add_run,     &LineBuilder::add_run,
                                                 &LineBuilder::add_once,    &LineBuilder::add_flock,
                                                 &LineBuilder::add_acquire, &LineBuilder::add_script,
                                                 &LineBuilder::add_status,  &LineBuilder::add_owner};
    (this->*kCalls[random_.below(std::size(kCalls))])();
    return std::move(line_);
  }

 private:
  void add(std::initializer_list<const char*> choices) {
    line_ += std::data(choices)[random_.below(choices.size())];
  }
  void add_lockctl() { add({"lockctl", "lockctl", "lockctl --timeout 1s", "lockctl --timeout 3s"}); }
  void add_lease_and_wait() {
    add({" -t 1s", " -t 2s", " -t 5s"});
    add_wait();
  }
  void add_wait() { add({"", "", " -n", " -w 300ms", " -w 3s", " -w 1s -E 75"}); }
  void add_work() { add({" true", " false", " sleep 0.2", " sleep 1", " sleep 2"}); }

  void add_run() {
    add_lockctl();
    const auto kind = random_.below(5);
    if (kind == 4) {
      line_ += " run";
      add_lease_and_wait();
      add({" chaos/lock,chaos/other --", " chaos/other,chaos/lock --", " --any chaos/lock,chaos/other --"});
      return add_work();
    }
    if (kind == 3) {
      add({" elect -t 1s", " elect -t 5s"});
    } else {
      line_ += " run";
      add_lease_and_wait();
      add({"", "", " -s", " --status", " --status", " --max-hold 1500ms", " -k 100ms"});
    }
    add({" chaos/lock --", " chaos/lock --", " chaos/other --"});
    add_work();
  }

  void add_names() { add({" chaos/lock", " chaos/lock", " chaos/lock,chaos/other"}); }

  // Each write has the token of a hold, which may have ended.
  void add_status_calls() {
    add({"", "; lockctl status chaos/lock", "; lockctl --timeout 1s status chaos/lock --set done -t 1s"});
  }

  void add_status() {
    add_lockctl();
    add({" status chaos/lock; lockctl status chaos/other",
         " status chaos/other --set done -t 1s; lockctl status chaos/other",
         " status chaos/other --clear; lockctl status chaos/lock",
         " release chaos/lock; lockctl status chaos/lock"});
  }

  // All such lines share one owner, so they re-acquire each other's holds.
  void add_owner() {
    const auto owner = " --owner chaos-" + std::to_string(random_.below(1'000'000'000));
    const bool nests_run = random_.below(2) == 0;
    add_lockctl();
    line_ += " acquire" + owner;
    add_lease_and_wait();
    line_ += " chaos/lock || exit; lockctl" + (nests_run ? " run" + owner + " -t 2s -w 1s chaos/lock --"
                                                         : " acquire" + owner + " -t 2s -n chaos/lock &&");
    add_work();
    add_status_calls();
    line_ += "; lockctl release" + owner + " chaos/lock";
  }

  void add_once() {
    add_lockctl();
    line_ += " once";
    add_lease_and_wait();
    add({" --keep 1s chaos/job --", " --every 2s chaos/schedule --"});
    add_work();
  }

  void add_flock() {
    add_lockctl();
    line_ += " flock --name chaos/lock";
    add({" --ttl 1s", " --ttl 5s"});
    add({"", " -n", " -w 0.3", " -w 3", " -n -E 71", " -w 1 -E 0"});
    add({" /tmp/lock", " -s /tmp/lock"});
    add_work();
  }

  void add_acquire() {
    line_ += "token=$(";
    add_lockctl();
    line_ += " acquire";
    add_lease_and_wait();
    add_names();
    line_ += ") || exit;";
    add_work();
    add_status_calls();
    line_ += "; lockctl release chaos/lock --token $token";
  }

  // Without an end, the lock of a crashed script would block the others for good.
  void add_script() {
    add_lockctl();
    line_ += " acquire";
    add({" --max-hold 1500ms", " --max-hold 5s", " --while-pid $$ -t 1s", " --while-pid $$ -t 5s",
         " --while-pid $$ -t 2s --on-lost warn", " --while-pid $$ --max-hold 3s"});
    add_wait();
    add({" chaos/lock", " chaos/lock", " chaos/lock,chaos/other", " --any chaos/lock,chaos/other"});
    line_ += " || exit;";
    add({"", " trap 'lockctl release chaos/lock' EXIT;", " trap 'lockctl release chaos/lock' EXIT;"});
    add_work();
    add_status_calls();
    add({"", "", "; lockctl release chaos/lock; sleep 0.2"});
  }

  base::Random& random_;
  std::string line_;
};

}  // namespace

nlohmann::ordered_json invent_command(base::Random& random) {
  nlohmann::ordered_json entry;
  entry["command"] = LineBuilder(random).line();
  entry["repeat"]["uniform"] = {"100ms", "2s"};
  return entry;
}

}  // namespace sim

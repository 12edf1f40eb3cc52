#include "sim/scenario/chaos.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>

namespace sim {
namespace {

using nlohmann::ordered_json;

class Inventor {
 public:
  Inventor(const Scenario& scenario, const ChaosScope& scope, base::Random& random)
      : scenario_(scenario),
        scope_(scope),
        random_(random),
        length_(scope.length / std::chrono::milliseconds(1)) {}

  // Few faults show what one alone does to a client, and many show how they combine.
  ordered_json steps() && {
    for (auto left = is_one_in(2) ? random_.between(1, 3) : random_.between(4, 10); left > 0; --left)
      is_one_in(3) ? add_aimed_fault() : add_timed_fault();
    if (scope_.may_stay_broken && is_one_in(3)) add_permanent_fault();
    steps_.push_back({{"at", text_of(length_)}, {"do", "heal"}});
    return std::move(steps_);
  }

 private:
  static std::string text_of(std::int64_t millis) { return std::to_string(millis) + "ms"; }
  bool is_one_in(std::uint64_t count) { return random_.below(count) == 0; }
  const char* one_of(std::initializer_list<const char*> choices) {
    return std::data(choices)[random_.below(choices.size())];
  }
  std::int64_t draw_time() { return random_.between(length_ / 50, length_ * 9 / 10); }

  // No lock can keep the work of a paused machine from overlapping, so that would hide other violations.
  bool checks_overlaps() const {
    return scenario_.checks.overlap && std::ranges::any_of(scenario_.workload, [](const Workload& load) {
             return static_cast<bool>(load.tuning.script);
           });
  }

  // Each doubling from a millisecond to the whole timeline is equally likely, and those above 64 ms twice so.
  std::int64_t draw_duration() {
    std::int64_t doublings = 0;
    while ((std::int64_t{2} << doublings) < length_) ++doublings;
    const auto least = std::int64_t{1}
                       << random_.between(is_one_in(2) ? 0 : std::min<std::int64_t>(6, doublings), doublings);
    return random_.between(least, 2 * least);
  }

  void add_fault(ordered_json step, const std::string& target, std::int64_t duration) {
    const bool is_client = target.find("client") != std::string::npos;
    std::string action =
        one_of({"crash", "crash", "partition", "partition", "pause", "suspend", "reset_connections", "disk"});
    if ((action == "pause" || action == "suspend") && is_client && checks_overlaps()) action = "partition";
    step["do"] = action == "disk" && is_client ? "reset_connections" : action;
    step["select"] = target;
    if (step["do"] != "reset_connections") step["for"] = text_of(duration);
    if (step["do"] == "disk") step["how"] = one_of({"slow", "full"});
    if (action == "crash") step["what"] = one_of({"machine", "process"});
    if (action == "partition") {
      step["shape"] = is_client ? "isolate" : one_of({"isolate", "isolate", "split", "oneway"});
      if (!is_client) step["clients"] = one_of({"near", "far", "random", "both"});
    }
    steps_.push_back(std::move(step));
  }

  void add_timed_fault() {
    const auto at = draw_time();
    const std::string target = one_of({"leader", "leader", "leader", "one", "one", "minority", "majority",
                                       "all", "client:any", "client:any"});
    const auto duration = draw_duration();
    add_fault({{"at", text_of(at)}}, target, duration);
    // A server that returns then needs the snapshot, and so do the clients that watch through it.
    if (scope_.has_operator && target == "one" && is_one_in(2))
      steps_.push_back({{"at", text_of(std::min(at + duration * 9 / 10, length_))},
                        {"do", "snapshot"},
                        {"select", "leader"}});
  }

  void add_aimed_fault() {
    const std::string event =
        one_of({"transfer_started", "heir_called", "join_started", "member_added", "piece_sent",
                "snapshot_installed", "leader_elected", "lock_granted", "lock_granted"});
    const bool is_transfer = event == "transfer_started" || event == "heir_called";
    const bool is_join = event == "join_started" || event == "member_added";
    if ((is_transfer && !scope_.has_operator) || (is_join && !scope_.may_join)) return add_timed_fault();
    if (is_transfer) steps_.push_back({{"at", text_of(draw_time())}, {"do", "transfer"}});
    if (is_join) steps_.push_back({{"at", text_of(draw_time())}, {"do", "reconfigure"}, {"change", "add"}});
    const char* target = is_transfer || event == "piece_sent"
                             ? one_of({"event.peer", "event.peer", "event.node"})
                         : event == "join_started" ? one_of({"event.node", "event.node", "one"})
                         : event == "lock_granted" ? one_of({"event.client", "event.node", "leader"})
                                                   : "event.node";
    const auto nth = event == "lock_granted"  ? random_.between(1, 20)
                     : is_transfer || is_join ? 1
                                              : random_.between(1, 3);
    const ordered_json when = {{"event", event}, {"nth", nth}};
    add_fault({{"when", when}}, target, draw_duration());
  }

  void add_permanent_fault() {
    ordered_json step = {{"at", text_of(draw_time())}};
    step["do"] = one_of({"crash", "partition", "pause"});
    if (step["do"] == "partition") step["shape"] = "isolate";
    step["select"] = scenario_.servers >= 5 && is_one_in(2) ? "minority" : one_of({"leader", "one"});
    step["heal"] = "never";
    steps_.push_back(std::move(step));
  }

  const Scenario& scenario_;
  const ChaosScope& scope_;
  base::Random& random_;
  std::int64_t length_;  // in milliseconds
  ordered_json steps_ = ordered_json::array();
};

}  // namespace

ordered_json invent_faults(const Scenario& scenario, const ChaosScope& scope, base::Random& random) {
  return Inventor(scenario, scope, random).steps();
}

// No leader can last unless a round trip is shorter than the election timeout (Raft §5.6).
ordered_json invent_links(const Scenario& scenario, base::Random& random) {
  const auto longest = std::max<std::int64_t>(2, scenario.tuning.election_min / std::chrono::milliseconds(3));
  auto links = ordered_json::array();
  for (auto left = random.between(-2, 3); left > 0 && scenario.servers > 1; --left) {
    const auto from = random.below(scenario.servers);
    const auto to = (from + 1 + random.below(scenario.servers - 1)) % scenario.servers;
    auto& link = links.emplace_back();
    link["from"] = "server:" + std::to_string(from + 1);
    link["to"] = "server:" + std::to_string(to + 1);
    link["latency"]["uniform"] = {"1ms", std::to_string(random.between(2, longest)) + "ms"};
    if (random.below(2) == 0) link["reorder"] = 0.25;
  }
  return links;
}

}  // namespace sim

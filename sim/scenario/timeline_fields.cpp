#include "sim/scenario/timeline_fields.hpp"

#include <algorithm>
#include <map>
#include <set>

#include "core/api/placement.hpp"
#include "core/base/parse_integer.hpp"
#include "sim/scenario/disk_fields.hpp"
#include "sim/scenario/node_selectors.hpp"

namespace sim {

namespace {

const std::vector<std::string> kEvents = {"leader_elected",   "lock_granted",    "hold_ended",
                                          "lease_ended",      "session_ended",   "stale_token_refused",
                                          "status_persisted", "stepped_down",    "joint",
                                          "member_added",     "member_removed",  "promoted",
                                          "removed",          "snapshot_saved",  "snapshot_installed",
                                          "vote_granted",     "append_rejected", "piece_sent",
                                          "heir_called",      "config_appended", "page_rotten",
                                          "founded",          "old_copy_found",  "transfer_started",
                                          "join_started"};
// These concern a second server.
const std::vector<std::string> kEventsWithPeer = {"vote_granted", "append_rejected", "piece_sent",
                                                  "heir_called", "transfer_started"};
const std::vector<std::pair<std::string, Selector>> kPlainSelectors = {
    {"leader", Selector::leader},
    {"old_leader", Selector::old_leader},
    {"followers", Selector::followers},
    {"minority", Selector::minority},
    {"majority", Selector::majority},
    {"one", Selector::one},
    {"all", Selector::all},
    {"any", Selector::any},
    {"learner", Selector::learner},
    {"event.node", Selector::event_node},
    {"event.peer", Selector::event_peer},
    {"event.client", Selector::event_client}};
const std::vector<std::pair<std::string, Order::Kind>> kChanges = {{"add", Order::Kind::add},
                                                                   {"remove", Order::Kind::remove},
                                                                   {"replace", Order::Kind::replace},
                                                                   {"shuffle", Order::Kind::shuffle},
                                                                   {"priority", Order::Kind::priority}};
const std::vector<std::string> kMistakes = {"clone",   "old_copy",  "cut_log",
                                            "foreign", "test_copy", "restore_one"};
constexpr Partition::Shape kShapes[] = {
    Partition::Shape::split, Partition::Shape::isolate, Partition::Shape::oneway,  Partition::Shape::bridge,
    Partition::Shape::ring,  Partition::Shape::chain,   Partition::Shape::swizzle, Partition::Shape::links};
const std::vector<std::string> kTriggers = {"at", "every", "random", "when"};

// What an event tells beside the server it happened at.
struct Tells {
  bool lock = false;
  bool state = false;
  bool client = false;
  std::vector<std::string> reasons = {};
};

Tells told_by(const std::string& event) {
  if (event == "lock_granted" || event == "stale_token_refused") return {.lock = true, .client = true};
  if (event == "status_persisted") return {.lock = true, .state = true, .client = true};
  if (event == "session_ended") return {.client = true, .reasons = {"closed", "expired"}};
  if (event == "lease_ended")
    return {.lock = true, .client = true, .reasons = {"lease_expired", "session_expired"}};
  if (event == "hold_ended")
    return {
        .lock = true,
        .client = true,
        .reasons = {"broken", "lease_expired", "over_max", "released", "session_closed", "session_expired"}};
  return {};
}

// What is asked of an event that it never tells would never be met.
std::string read_condition(const Field& field, const std::string& key, const When& when,
                           const Scenario& scenario) {
  const auto tells = told_by(when.event);
  const bool told = key == "server" || (key == "lock" && tells.lock) || (key == "state" && tells.state) ||
                    (key == "client" && tells.client) || (key == "reason" && !tells.reasons.empty());
  if (!told) field.fail("the event '" + when.event + "' has no " + key);
  if (key == "reason") return field.name("reason", tells.reasons);
  if (key != "client" && key != "server")
    return base::parse_integer<std::uint32_t>(field.shown()) ? field.shown() : field.text();
  const auto many = key == "client" ? scenario.clients : scenario.machines();
  if (!field.is_string()) return std::to_string(field.integer(1, many));
  const auto number = read_number(field, field.text(), "", many);
  if (!number) field.fail("omit this key to match any " + key);
  return std::to_string(*number);
}

When read_when(const Field& field, const Scenario& scenario) {
  When when;
  field.only();
  if (const auto f = field.need("event")) when.event = f->name("event");
  if (const auto f = field.find("nth")) when.nth = f->integers();
  if (const auto f = field.find("every")) when.every = static_cast<std::uint64_t>(f->integer());
  if (const auto f = field.find("where")) {
    f->only();
    for (const auto& [key, value] : f->members())
      when.where[key] = read_condition(value, key, when, scenario);
  }
  return when;
}

Trigger read_trigger(const Field& field, const Scenario& scenario) {
  int found = 0;
  Trigger trigger = At{0};
  if (const auto f = field.find("at")) ++found, trigger = At{f->durations()};
  if (const auto f = field.find("every")) {
    ++found;
    const auto period = f->durations();
    trigger = Every{period};
    if (period.least() < 1'000'000) f->fail("expected at least 1ms");
  }
  if (const auto f = field.find("random")) {
    ++found;
    f->only();
    if (const auto rate = f->need("rate")) trigger = AtRandom{rate->interval()};
  }
  if (const auto f = field.find("when")) ++found, trigger = read_when(*f, scenario);
  if (found != 1)
    field.fail(std::string(found == 0 ? "the step has no trigger" : "the step has several triggers") +
               "; expected exactly one of at, every, random or when, such as \"at\": \"5s\"");
  return trigger;
}

bool numbered(const Field& field, const std::string& text, std::string_view prefix, std::uint32_t greatest,
              Selection& into) {
  if (text.rfind(prefix, 0) != 0) return false;
  into.number = read_number(field, text, prefix, greatest);
  return true;
}

std::string machine_text(const Field& field) {
  if (base::parse_integer<std::uint32_t>(field.shown()))
    field.fail("expected a name, such as \"server:" + field.shown() + "\" or \"client:" + field.shown() +
               "\"");
  return field.text();
}

// Each end is read as a member of a side, so `any` stands for the machines that the other end does not name.
void add_link_ends(const Field& from, const Field& to, const Scenario& scenario, Network::Cut& links) {
  constexpr std::size_t kLinksMax = 2'000'000;
  const auto read_end = [&](const Field& end, const Field& other) {
    const auto named = read_member(end, scenario);
    std::set<Place> places(named.begin(), named.end());
    if (!is_any(end) || is_any(other)) return places;
    for (const auto place : read_member(other, scenario)) places.erase(place);
    return places;
  };
  const auto senders = read_end(from, to), receivers = read_end(to, from);
  if (links.size() + senders.size() * receivers.size() > kLinksMax)
    from.fail("the step has more than " + std::to_string(kLinksMax) + " links; list each link once");
  for (const auto sender : senders) {
    for (const auto receiver : receivers) {
      if (sender != receiver) links.emplace_back(sender, receiver);
    }
  }
}

Network::Cut read_links(const Field& field, const Scenario& scenario) {
  Network::Cut links;
  for (const auto& link : field.elements()) {
    const auto ends = link.elements();
    if (ends.size() != 2) return link.fail("expected [from, to]"), links;
    add_link_ends(ends[0], ends[1], scenario, links);
  }
  if (links.empty()) field.fail("expected at least one link between two machines");
  return links;
}

// `any` would be one machine in `select`, but all of them in a list, so it is refused here.
std::vector<Place> read_selected(const Field& field, const Scenario& scenario) {
  std::vector<Place> places;
  std::set<Place> known;
  for (const auto& member : field.elements()) {
    const auto text = member.is_string() ? member.text() : "server:";
    const bool is_named =
        text.starts_with("server:") || text.starts_with("client:") || text.starts_with("zone:");
    if (!is_named || is_any(member))
      member.fail("expected the name of one server or client, such as server:1, or a zone, not '" + text +
                  "'; other selectors cannot be in an array");
    for (const auto place : read_member(member, scenario)) {
      if (known.insert(place).second) places.push_back(place);
    }
  }
  if (places.empty()) field.fail("expected at least one name");
  return places;
}

// Returns the links between different sides. `any` stands for the machines that no side names, and a machine
// that is on no side keeps all its links.
Network::Cut read_sides(const Field& field, const Scenario& scenario) {
  const auto sides = field.elements();
  if (sides.size() < 2)
    field.fail(R"(expected two or more lists, such as [["server:1", "client:1"], ["server:2", "server:3"]])");
  std::map<Place, std::size_t> side_of;
  std::vector<std::pair<Place, std::size_t>> others;
  for (std::size_t side = 0; side < sides.size(); ++side) {
    const auto members = sides[side].elements();
    if (members.empty()) sides[side].fail("expected at least one server or client");
    for (const auto& member : members) {
      for (const auto place : read_member(member, scenario)) {
        if (is_any(member)) others.emplace_back(place, side);
        if (!is_any(member) && side_of.emplace(place, side).first->second != side)
          member.fail("an earlier side has this machine too; list each machine once");
      }
    }
  }
  side_of.insert(others.begin(), others.end());
  Network::Cut links;
  for (const auto& [from, its] : side_of) {
    for (const auto& [to, other] : side_of) {
      if (its != other) links.emplace_back(from, to);
    }
  }
  if (links.empty()) field.fail("all machines are on one side; name some for another");
  return links;
}

// Returns the links that a step lists in `sides` or `links`, or none.
Network::Cut read_listed_links(const Field& step, const Scenario& scenario, std::vector<std::string>& keys) {
  const auto sides = step.find("sides"), links = step.find("links");
  if (!sides && !links) return {};
  for (const char* other : {"select", sides ? "links" : "sides"}) {
    if (const auto f = step.find(other)) f->fail("expected only one of 'select', 'sides' and 'links'");
  }
  keys.emplace_back(sides ? "sides" : "links");
  return sides ? read_sides(*sides, scenario) : read_links(*links, scenario);
}

Selection read_selection(const Field& field, const Scenario& scenario) {
  Selection selection;
  if (field.is_array()) {
    selection.selector = Selector::places;
    selection.places = read_selected(field, scenario);
    return selection;
  }
  const auto text = machine_text(field);
  for (const auto& [name, selector] : kPlainSelectors) {
    if (text == name) return selection.selector = selector, selection;
  }
  if (text.rfind("holder:", 0) == 0 && text.size() > 7) {
    selection.selector = Selector::holder;
    selection.lock = text.substr(7);
  } else if (numbered(field, text, "client:", scenario.clients, selection)) {
    selection.selector = Selector::client;
  } else if (numbered(field, text, "server:", scenario.machines(), selection)) {
    selection.selector = Selector::server;
  } else if (text.rfind("zone:", 0) == 0) {
    selection.selector = Selector::places;
    selection.places = read_zone(field, text, scenario);
  } else {
    auto known = syntax::names_in(kPlainSelectors);
    known.insert(known.end(), {"holder:LOCK", "client:N", "client:any", "server:N", "server:any", "zone:Z"});
    field.fail("unknown selector '" + text + "'" + suggestion(text, known));
  }
  return selection;
}

Partition read_partition(const Field& field, const Scenario& scenario, std::vector<std::string>& keys) {
  using Shape = Partition::Shape;
  Partition partition{.links = read_listed_links(field, scenario, keys)};
  if (!partition.links.empty()) {
    const auto shape = field.find("shape");
    if (shape && shape->text() != (field.find("sides") ? "split" : "links"))
      shape->fail("the step lists what is cut; remove this key");
    return partition.shape = Shape::links, partition;
  }
  if (!field.find("shape"))
    field.fail(R"(expected 'shape' and 'select', such as "shape": "isolate", "select": "leader", or else )"
               R"("sides": [["server:1"], ["server:2", "server:3"]])");
  if (const auto f = field.find("shape")) {
    const auto written = f->name("shape");
    for (const auto shape : kShapes) {
      if (written == name_of(shape)) partition.shape = shape;
    }
  }
  if (partition.shape == Shape::links) (void)field.need("links");
  keys.insert(keys.end(), {"select", "clients"});
  const bool far = partition.shape == Shape::isolate || partition.shape == Shape::oneway ||
                   partition.shape == Shape::swizzle;
  partition.clients = far ? ClientSide::far : ClientSide::random;
  if (const auto f = field.find("clients")) {
    const auto side = f->name("side");
    partition.clients = side == "random" ? ClientSide::random
                        : side == "near" ? ClientSide::near
                        : side == "far"  ? ClientSide::far
                                         : ClientSide::both;
  }
  return partition;
}

InstalledProgram read_program(const Field& field) {
  InstalledProgram program;
  if (const auto f = field.find("program")) program.newest = read_level(*f);
  if (const auto f = field.find("hold_level")) f->only_true(), program.holds_level = true;
  return program;
}

// What the operator does. Whom it is about may be left to chance.
Action read_order(const Field& field, const std::string& name, std::vector<std::string>& keys) {
  Order order;
  if (name == "transfer") return order.kind = Order::Kind::transfer, order;
  if (name == "raise_level") return order.kind = Order::Kind::raise, order;
  if (name == "end_grace") return order.kind = Order::Kind::end_grace, order;
  if (name == "configure") return order.kind = Order::Kind::configure, order;
  if (name == "snapshot") return order.kind = Order::Kind::snapshot, order;
  if (name == "backup") return order.kind = Order::Kind::backup, order;
  if (name == "move_replica") return order.kind = Order::Kind::place, order;
  if (name == "list_names") return order.kind = Order::Kind::list, order;
  if (name == "move_names") {
    keys.insert(keys.end(), {"groups", "split_keys"});
    if (const auto f = field.find("split_keys")) order.splits_keys = f->truth();
    if (const auto f = field.find("groups")) order.groups = static_cast<std::uint32_t>(f->integer());
    return order.kind = Order::Kind::move, order;
  }
  if (name == "restart") {
    keys.insert(keys.end(), {"rolling", "for"});
    return order.kind = Order::Kind::rolling, order;
  }
  if (name == "upgrade") {
    keys.insert(keys.end(), {"program", "hold_level", "for"});
    order.program = read_program(field);
    return order.kind = Order::Kind::rolling, order;
  }
  keys.insert(keys.end(), {"change", "least"});
  if (const auto f = field.need("change")) {
    const auto change = f->name("change");
    for (const auto& kind : kChanges) {
      if (kind.first == change) order.kind = kind.second;
    }
  }
  if (const auto f = field.find("least")) order.least = static_cast<std::uint32_t>(f->integer());
  return order;
}

ClockJump read_jump(const Field& field) {
  ClockJump jump;
  if (const auto f = field.need("by")) jump.by_ns = f->durations(true);
  if (const auto f = field.find("of")) jump.monotonic = f->name("clock") == "monotonic";
  if (jump.monotonic && jump.by_ns.least() < 0)
    field.find("by")->fail("a monotonic clock can only jump forward");
  return jump;
}

Delay read_delay(const Field& field, const Scenario& scenario, std::vector<std::string>& keys) {
  keys.emplace_back("by");
  Delay delay{field.need("by")->durations(), read_listed_links(field, scenario, keys)};
  if (delay.by_ns.greatest() > std::chrono::nanoseconds(std::chrono::hours(1)).count())
    field.find("by")->fail("expected at most 1h; to hold messages back for longer, write a partition");
  return delay;
}

Mistake read_mistake(const Field& field, const Scenario& scenario) {
  using enum Mistake::How;
  const auto how = field.need("how");
  if (!how) return {};
  const auto name = how->name("mistake", kMistakes);
  if (name == "cut_log") {
    if (scenario.store != StoreKind::sqlite) how->fail("'cut_log' requires \"store\": \"sqlite\"");
    return {cut_log};
  }
  if (name == "clone") {
    if (scenario.servers != 1 || scenario.joiners == 0)
      how->fail("'clone' requires one server, and 'joiners'");
    return {clone};
  }
  if (name == "test_copy") {
    if (scenario.servers < 3 || scenario.joiners == 0)
      how->fail("'test_copy' requires three or more servers, and 'joiners'");
    return {test_copy};
  }
  if (!scenario.safe_start) how->fail("'" + name + "' requires 'safe_start'");
  if (name == "restore_one") return {restore_one};
  return {name == "old_copy" ? old_copy : foreign};
}

Action read_action(const Field& field, const Scenario& scenario, std::vector<std::string>& keys) {
  const auto action = field.need("do");
  if (!action) return Heal{};
  const auto name = action->name("action");
  const auto takes = [&](const std::vector<std::string>& more) {
    keys.insert(keys.end(), more.begin(), more.end());
  };
  if (name == "overload") {
    takes({"for", "rate"});
    const auto rate = field.need("rate");
    return rate ? Flood{rate->interval()} : Flood{};
  }
  if (name == "recover") return Recovery{};
  if (name == "restore") return Restoration{};
  if (name == "bootstrap") return takes({"for"}), Bootstrap{};
  if (name == "raise_level" || name == "configure" || name == "end_grace" || name == "backup" ||
      name == "move_names" || name == "move_replica" || name == "list_names")
    return read_order(field, name, keys);
  if (name != "heal" && name != "partition") takes({"select"});
  if (name == "reconfigure" || name == "transfer" || name == "snapshot" || name == "upgrade")
    return read_order(field, name, keys);
  if (name == "reset_connections") return ResetConnections{};
  if (name == "restart") {
    const auto rolling = field.find("rolling");
    if (rolling && rolling->truth()) return read_order(field, name, keys);
    return takes({"rolling"}), Restart{};
  }
  if (name == "clock_jump") return takes({"by", "of"}), read_jump(field);
  if (name == "heal") return Heal{};
  takes({"for"});
  if (name == "wipe") return Wipe{};
  if (name == "mistake") return takes({"how"}), read_mistake(field, scenario);
  if (name == "disk") return read_disk_action(field, keys);
  takes({"heal"});
  if (name == "partition") return takes({"shape"}), read_partition(field, scenario, keys);
  if (name == "delay") return read_delay(field, scenario, keys);
  if (name == "loss") {
    takes({"probability"});
    return Loss{field.need("probability")->rates(), read_listed_links(field, scenario, keys)};
  }
  if (name == "crash") {
    takes({"what", "elsewhere"});
    const auto what = field.find("what");
    const auto elsewhere = field.find("elsewhere");
    return Crash{what && what->name("part") == "process", elsewhere && elsewhere->truth()};
  }
  if (name == "suspend") return Suspend{};
  return Pause{};
}

// Whom an action is about where no selector says it.
std::optional<Selector> usual_targets(const Action& action) {
  if (base::holds_alternative<Heal>(action) || base::holds_alternative<Recovery>(action) ||
      base::holds_alternative<Restoration>(action) || base::holds_alternative<Bootstrap>(action) ||
      base::holds_alternative<Order>(action) || base::holds_alternative<Flood>(action))
    return Selector::nobody;
  if (listed_links(action)) return Selector::nobody;
  const auto* partition = base::get_if<Partition>(&action);
  if (!partition) return std::nullopt;
  if (partition->shape == Partition::Shape::bridge) return Selector::one;
  const bool all = partition->shape == Partition::Shape::ring || partition->shape == Partition::Shape::chain;
  return all ? std::optional(Selector::all) : std::nullopt;
}

void read_duration(const Field& field, Step& step) {
  if (const auto f = field.find("heal")) {
    (void)f->name("heal mode");
    step.forever = true;
  }
  if (const auto f = field.find("for")) step.duration_ns = f->durations();
  if (step.forever && step.duration_ns)
    field.find("for")->fail("'for' cannot be combined with \"heal\": \"never\"");
  if (step.duration_ns || step.forever) return;
  if (base::holds_alternative<Flood>(step.action))
    field.fail("'for' is missing: an overload needs a duration");
}

// A partition that selects a zone leaves the clients of every zone where they are, unless `clients` is set.
void settle_zones(const Field& field, const Scenario& scenario, Step& step) {
  auto* partition = base::get_if<Partition>(&step.action);
  if (!partition || partition->clients != ClientSide::random || field.find("clients")) return;
  if (step.select.selector != Selector::places || !field.find("select")->is_string()) return;
  for (const auto& [name, places] : scenario.zones)
    partition->settled.insert(partition->settled.end(), places.begin(), places.end());
}

bool is_swizzle(const Action& action) {
  const auto* partition = base::get_if<Partition>(&action);
  return partition && partition->shape == Partition::Shape::swizzle;
}

bool is_about_servers(const Action& action) {
  return base::holds_alternative<Order>(action) || base::holds_alternative<Wipe>(action) ||
         base::holds_alternative<DiskAction>(action) || base::holds_alternative<Mistake>(action);
}

bool has_peer(const Trigger& trigger) {
  const auto* when = base::get_if<When>(&trigger);
  return when && std::ranges::find(kEventsWithPeer, when->event) != kEventsWithPeer.end();
}

bool may_be_client(const Selection& selection, Place machines) {
  const auto behind = [&](Place place) { return place >= machines; };
  return selection.selector == Selector::client || selection.selector == Selector::event_client ||
         selection.selector == Selector::holder || selection.selector == Selector::any ||
         std::any_of(selection.places.begin(), selection.places.end(), behind);
}

// Whose event a step means must be known from it.
void check_event(const Field& field, const Step& step) {
  const auto selector = step.select.selector;
  if (selector != Selector::event_node && selector != Selector::event_client) return;
  const auto* when = base::get_if<When>(&step.trigger);
  if (!when) return field.find("select")->fail("this selector requires a 'when' trigger");
  if (selector == Selector::event_client && !told_by(when->event).client)
    field.find("select")->fail("the event '" + when->event + "' has no client");
}

std::string words_of(const Field& step) {
  std::string words;
  for (const char* key : {"do", "shape", "how", "change", "what"}) {
    const auto word = step.find(key);
    if (word && word->is_string()) words += (words.empty() ? "" : " ") + word->text();
  }
  return words;
}

}  // namespace

base::Level read_level(const Field& field) {
  constexpr auto kOldest = std::int64_t{base::kLevelBaseline.value};
  constexpr auto kNewest = std::int64_t{base::kLevelNewest.value};
  for (std::int64_t retired = 1; retired < kOldest; ++retired) {
    if (field.shown() != std::to_string(retired)) continue;
    field.fail("program " + field.shown() + " is no longer simulated; write " + std::to_string(kOldest) +
               " for lockd 0.7.0, or " + std::to_string(kNewest) + " for this version");
    return base::kLevelBaseline;
  }
  return base::Level(static_cast<std::uint64_t>(field.integer()));
}

Step read_step(const Field& field, const Scenario& scenario) {
  Step step;
  auto keys = kTriggers;
  keys.emplace_back("do");
  if (!field.is_object())
    return field.fail(
               "expected a step such as {\"at\": \"5s\", \"do\": \"crash\", \"select\": \"leader\"}, not " +
               field.shown()),
           step;
  // Another word for `at` or `do` is the better error than a missing key.
  field.only();
  step.trigger = read_trigger(field, scenario);
  step.action = read_action(field, scenario, keys);
  field.only(keys);
  step.words = words_of(field);
  const auto usual = usual_targets(step.action);
  step.select.selector = usual.value_or(Selector::nobody);
  if (const auto f = usual ? field.find("select") : field.need("select"))
    step.select = read_selection(*f, scenario);
  settle_zones(field, scenario, step);
  check_event(field, step);
  if (is_about_servers(step.action) && may_be_client(step.select, scenario.machines()))
    field.find("select")->fail("this action applies only to servers; select servers");
  if (step.select.selector == Selector::event_peer && !has_peer(step.trigger))
    field.find("select")->fail("this selector requires a 'when' trigger on a message, such as " +
                               kEventsWithPeer.front() + ", or on the start of a transfer");
  read_duration(field, step);
  if (is_swizzle(step.action) && !step.duration_ns)
    field.fail(
        "'for' is missing: a swizzle needs the time in which all machines are cut off and reconnected");
  return step;
}

std::vector<Step> read_jumps(const Field& field) {
  std::vector<Step> steps;
  for (const auto& jump : field.is_array() ? field.elements() : std::vector<Field>{field}) {
    jump.only();
    Step step;
    step.path = jump.path();
    step.words = "clock_jump";
    if (const auto f = jump.need("rate")) step.trigger = AtRandom{f->interval()};
    step.action = read_jump(jump);
    step.select.selector = Selector::any;
    if (const auto f = jump.find("who")) {
      const auto who = f->name("clock selection");
      if (who == "servers") step.select.selector = Selector::one;
      if (who == "clients") step.select.selector = Selector::client;
    }
    steps.push_back(std::move(step));
  }
  return steps;
}

namespace syntax {

namespace {

constexpr const char* kStepExamples = R"(
    {"at": "5s", "do": "partition", "shape": "isolate", "select": "leader", "for": "2s"},
    {"at": "5s", "do": "partition", "shape": "links", "links": [["server:1", "server:2"]], "heal": "never"},
    {"random": {"rate": "6/m"}, "do": "crash", "select": "one", "for": {"uniform": ["1s", "3s"]}},
    {"when": {"event": "leader_elected"}, "do": "crash", "select": "event.node", "what": "process",
     "for": "1s"},
    {"at": "30s", "do": "crash", "select": "one", "elsewhere": true, "for": "1s"},
    {"at": "20s", "do": "restart", "select": "all"},
    {"at": "20s", "do": "restart", "rolling": true},
    {"when": {"event": "lock_granted"}, "do": "pause", "select": "event.client", "for": "6s"},
    {"when": {"event": "vote_granted"}, "do": "suspend", "select": "event.peer", "for": "2s"},
    {"every": "10s", "do": "clock_jump", "select": "client:any", "by": "1s"},
    {"at": "5s", "do": "partition", "sides": [["server:1", "client:1"], ["server:2", "server:3"]],
     "for": "2s"},
    {"at": "5s", "do": "delay", "select": "leader", "by": "200ms", "for": "2s"},
    {"at": "5s", "do": "loss", "select": "leader", "probability": 0.2, "for": "2s"},
    {"at": "5s", "do": "reset_connections", "select": "server:1"},
    {"at": "5s", "do": "overload", "rate": "5000/s", "for": "3s"},
    {"at": "5s", "do": "bootstrap", "for": "3s"},
    {"at": "5s", "do": "wipe", "select": "one", "for": "1s"},
    {"at": "5s", "do": "mistake", "how": "cut_log", "select": "one"},
    {"at": "5s", "do": "disk", "how": "slow", "select": "leader", "for": "3s"},
    {"at": "5s", "do": "disk", "how": "rot", "select": "one"},
    {"random": {"rate": "4/m"}, "do": "reconfigure", "change": "replace"},
    {"random": {"rate": "4/m"}, "do": "transfer"},
    {"at": "5s", "do": "snapshot", "select": "leader"},
    {"at": "10s", "do": "upgrade", "for": "1s"},
    {"at": "40s", "do": "raise_level"},
    {"at": "40s", "do": "end_grace"},
    {"random": {"rate": "4/m"}, "do": "configure"},
    {"random": {"rate": "20/m"}, "do": "move_names", "groups": 3},
    {"at": "20s", "do": "recover"},
    {"random": {"rate": "20/m"}, "do": "backup"},
    {"at": "20s", "do": "restore"},
    {"at": "60s", "do": "heal"})";

Type when_type() {
  constexpr std::int64_t kOccurrencesMax = 1'000'000'000;
  std::set<std::string> reasons;
  for (const auto& event : kEvents) {
    for (const auto& reason : told_by(event).reasons) reasons.insert(reason);
  }
  const auto where = object({
      {"lock", text(), "Name of the lock or status record."},
      {"state", text(), "State that was written to the status record."},
      {"reason", choice({reasons.begin(), reasons.end()}), "Reason why a hold, lease or session ended."},
      {"client", integer(1), "Number of the client concerned."},
      {"server", integer(1), "Number of the server concerned."},
  });
  const auto nth =
      drawn(integer(1, kOccurrencesMax)).examples(R"(2, {"uniform": [1, 2]})").defined_as("occurrence");
  const auto when = object({
      {"event", choice(kEvents), "Name of the event.", kRequired},
      {"nth", nth,
       "Which occurrence of the event triggers the step, counted from 1 and drawn once per run. Default: 1."},
      {"every", integer(1, kOccurrencesMax),
       "After the `nth` occurrence, repeat the step at this interval of occurrences. Default: only once."},
      {"where", where, "Count only events with these values. Default: all."},
  });
  return when.examples(R"(
      {"event": "hold_ended", "where": {"lock": "lock/0", "reason": "over_max"}},
      {"event": "session_ended", "where": {"client": 2, "reason": "expired"}},
      {"event": "status_persisted", "where": {"state": "done"}},
      {"event": "leader_elected", "nth": 2, "every": 3})");
}

Type selection_type() {
  auto names = names_in(kPlainSelectors);
  names.insert(names.end(), {"client:any", "server:any"});
  return one_of({choice(names), text_matching("^(holder:.+|(client|server):[0-9]+|zone:.+)$"),
                 array_of(one_of({integer(1), text_matching("^((server|client):[0-9]+|zone:.+)$")}), 1)});
}

Type clock_kind_type() {
  return choice({"wall", "monotonic"});
}

}  // namespace

Type level_type() {
  return integer(base::kLevelBaseline.value, base::kLevelNewest.value)
      .defined_as("program", "A lockd version, given as its highest feature level");
}

Type step_type() {
  std::vector<std::string> shapes;
  for (const auto shape : kShapes) shapes.emplace_back(name_of(shape));
  auto hows = disk_fault_names();
  hows.insert(hows.end(), kMistakes.begin(), kMistakes.end());
  const auto random = object({
      {"rate", frequency(), "Average rate, such as 20/m. Each interval is between zero and twice the mean.",
       kRequired},
  });
  const auto step = object({
      {"at", durations(), "Run the step once, at this simulated time."},
      {"every", durations(), "Repeat the step at this interval, drawn each time. At least 1ms."},
      {"random", random, "Repeat the step at random intervals."},
      {"when", when_type(), "Run the step when an event occurs."},
      {"do", choice({"partition", "crash",      "restart",           "pause",
                     "suspend",   "clock_jump", "reset_connections", "overload",
                     "bootstrap", "wipe",       "mistake",           "delay",
                     "loss",      "disk",       "reconfigure",       "transfer",
                     "snapshot",  "upgrade",    "raise_level",       "configure",
                     "recover",   "backup",     "restore",           "end_grace",
                     "heal",      "move_names", "move_replica",      "list_names"}),
       "Action to perform.", kRequired},
      {"select", selection_type(),
       "Target machines: a selector, or an array such as [\"server:1\", \"client:4\"]."},
      {"for", durations(),
       "Duration of the fault, drawn each time. For `restart` and `upgrade`, the downtime of each server. "
       "Default: until the next `heal` or the end of the work, or 300ms for those two."},
      {"heal", choice({"never"}),
       "No `heal` step ends this partition, delay, loss, crash, pause or suspend. Default: off."},
      {"shape", choice(shapes), "`partition`: which links are cut."},
      {"clients", choice({"random", "near", "far", "both"}),
       "`partition`: which side the clients are on. Default: far for isolate, oneway and swizzle, otherwise "
       "random. In a split of a zone, the clients of other zones are far by default."},
      {"links", array_of(pair_of(member_type()), 1),
       "`partition`, `delay`, `loss`: the one-way links, each as [from, to], instead of `select`."},
      {"sides", array_of(array_of(member_type(), 1), 2),
       "`partition`, `delay`, `loss`: lists of machines or server numbers, instead of `select`. It "
       "affects the links between different lists."},
      {"what", choice({"machine", "process"}),
       "`crash`: whether the machine loses power or only the process is killed. Default: machine."},
      {"elsewhere", boolean(),
       "`crash` with `for`: restart the servers at new addresses, except those that are still joining. "
       "Default: false."},
      {"by", signed_durations(),
       "`clock_jump`: size of the jump, drawn each time. A wall clock can jump backward. `delay`: time added "
       "to a round trip, drawn per message, at most 1h."},
      {"probability", probabilities(),
       "`loss`: probability that a message is lost, drawn each time that the step runs."},
      {"of", clock_kind_type(), "`clock_jump`: which clock. Default: wall."},
      {"rate", frequency(), "`overload`: total request rate of the additional clients, such as 5000/s."},
      {"how", choice(hows),
       "`disk`: kind of fault. `mistake`: `clone`, `old_copy`, `cut_log`, `foreign`, `test_copy` or "
       "`restore_one`."},
      {"change", choice(names_in(kChanges)), "`reconfigure`: kind of membership change."},
      {"least", integer(1, 9), "`reconfigure`: minimum number of remaining voters. Default: 3."},
      {"groups", integer(2, lock::kGroups), "`move_names`: final number of Raft groups. Default: 3."},
      {"split_keys", boolean(), "`move_names`: a range may begin or end among the keys. Default: false."},
      {"rolling", boolean(),
       "`restart`: restart the selected servers, or all, one at a time. A leader transfers leadership first. "
       "Default: only start servers that are down."},
      {"program", level_type(),
       "`upgrade`: version to install, given as its highest feature level. It can be an older version. "
       "Default: the newest."},
      {"hold_level", flag(), "`upgrade`: start the server with `--hold-level`. Default: off."},
  });
  return step.examples(kStepExamples).with(R"(
      "oneOf": [{"required": ["at"]}, {"required": ["every"]}, {"required": ["random"]},
                {"required": ["when"]}])");
}

Type jumps_type() {
  const auto keys = object({
      {"rate", frequency(), "Average rate over all machines selected by `who`, such as 2/m.", kRequired},
      {"by", signed_durations(), "Size of the jump, drawn each time. A wall clock can jump backward.",
       kRequired},
      {"of", clock_kind_type(), "Which clock. Default: wall."},
      {"who", choice({"servers", "clients", "all"}), "Which machines' clocks jump. Default: all."},
  });
  const auto jump = keys.defined_as("jump");
  return one_of({jump, array_of(jump)})
      .examples(R"({"rate": "2/m", "by": "1s", "who": "clients"}, [{"rate": "1/m", "by": "1h"}])");
}

}  // namespace syntax

}  // namespace sim

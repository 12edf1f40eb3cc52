#include "sim/scenario/world_fields.hpp"

#include "sim/scenario/node_selectors.hpp"
#include "sim/scenario/timeline_fields.hpp"

namespace sim {

namespace {

constexpr std::int64_t kDriftMax = 900'000;
constexpr std::int64_t kBandwidthMin = 4'096, kBandwidthMax = 1 << 30;

// What a link, or all of them, does to what travels.
template <class Into>
void read_link(const Field& field, Into& into) {
  if (const auto f = field.find("latency")) into.latency_ns = f->durations();
  if (const auto f = field.find("loss")) into.loss = f->rates();
  if (const auto f = field.find("dup")) into.dup = f->rates();
  if (const auto f = field.find("reorder")) into.reorder = f->rates();
  if (const auto f = field.find("corrupt")) into.corrupt = f->rates();
  if (const auto f = field.find("bandwidth")) into.bandwidth = static_cast<std::uint64_t>(f->integer());
}

OwnClock read_own_clock(const Field& field) {
  OwnClock own;
  field.only();
  if (const auto f = field.find("drift_ppm")) own.drift_ppm = f->integers();
  if (const auto f = field.find("offset")) own.offset_ns = f->durations(true);
  return own;
}

// By the machine's name: server:N, client:N, or a zone's.
void read_own_clocks(const Field& field, Scenario& scenario) {
  for (const auto& [name, value] : field.members()) {
    const auto own = read_own_clock(value);
    for (const auto place : read_places(value, name, scenario)) scenario.own_clocks[place] = own;
  }
}

}  // namespace

void read_network(const Field& field, Scenario& scenario) {
  field.only();
  read_link(field, scenario.network);
  const auto links = field.find("links");
  if (!links) return;
  for (const auto& link : links->elements()) {
    link.only();
    Network::Override own;
    if (const auto f = link.need("from")) own.from = read_member(*f, scenario);
    if (const auto f = link.need("to")) own.to = read_member(*f, scenario);
    read_link(link, own);
    scenario.links.push_back(std::move(own));
  }
}

void read_own_disks(const Field& field, Scenario& scenario) {
  for (const auto& [name, value] : field.members()) {
    value.only();
    const auto latency = value.need("latency");
    if (!latency) continue;
    if (name.starts_with("client:")) value.fail("only servers have disks");
    for (const auto place : read_servers(value, name, scenario))
      scenario.disk.own_latency_ns.insert_or_assign(place, latency->durations());
  }
}

void read_clock(const Field& field, Scenario& scenario) {
  field.only();
  if (const auto f = field.find("drift_ppm")) scenario.client_drift_ppm = scenario.drift_ppm = f->integers();
  if (const auto f = field.find("client_drift_ppm")) scenario.client_drift_ppm = f->integers();
  if (const auto f = field.find("offset")) scenario.clock_offset_ns = f->durations(true);
  if (const auto f = field.find("nodes")) read_own_clocks(*f, scenario);
  if (const auto f = field.find("jumps")) {
    for (auto& jump : read_jumps(*f)) scenario.timeline.push_back(std::move(jump));
  }
}

namespace syntax {

Type network_type() {
  const auto link = object({
      {"from", member_type(), "Sending machines.", kRequired},
      {"to", member_type(), "Receiving machines.", kRequired},
      {"latency", durations(),
       "Message latency on these links, drawn per message. Default: as in `network`."},
      {"loss", probabilities(),
       "Probability that a message on these links is lost. Default: as in `network`."},
      {"dup", probabilities(),
       "Probability that a message on these links is duplicated. Default: as in `network`."},
      {"reorder", probabilities(),
       "Probability that a message on these links is reordered. Default: as in `network`."},
      {"corrupt", probabilities(),
       "Probability that one bit of a message on these links is flipped. Default: as in `network`."},
      {"bandwidth", integer(kBandwidthMin, kBandwidthMax),
       "Bytes per second on each of these links that joins two servers. Default: as in `network`."},
  });
  const auto links = array_of(link.examples(R"({"from": "server:1", "to": "any", "latency": "40ms"})"));
  return object({
      {"latency", durations(), "Message latency, drawn per message. Default: 1ms."},
      {"loss", probabilities(), "Probability that a message is lost. Default: 0."},
      {"dup", probabilities(), "Probability that a message between servers is duplicated. Default: 0."},
      {"reorder", probabilities(),
       "Probability that a message between servers is delayed by 1 to 20 latencies, so that others overtake "
       "it. Default: 0."},
      {"corrupt", probabilities(), "Probability that one bit of a message is flipped. Default: 0."},
      {"bandwidth", integer(kBandwidthMin, kBandwidthMax),
       "Bytes per second on each link between two servers. Default: unlimited."},
      {"links", links,
       "Overrides for individual links. If several match a link, the last one wins for each key. Default: "
       "none."},
  });
}

Type clock_type() {
  const auto drift =
      drawn(integer(-kDriftMax, kDriftMax))
          .examples(R"(100, {"uniform": [-100, 100]})")
          .defined_as("ppm", "Clock drift in parts per million, or a range from which it is drawn");
  const auto own = object({
      {"drift_ppm", drift, "Drift of these clocks in parts per million. Default: as in `clock`."},
      {"offset", signed_durations(), "How far these wall clocks are ahead. Default: as in `clock`."},
  });
  const auto nodes =
      map_of(own).with("propertyNames", places_type()).examples(R"({"server:1": {"drift_ppm": 300}})");
  return object({
      {"start", text().examples(R"("2026-03-29T01:55")"),
       "Date and local time at which the run begins, for command lines. Default: 2026-01-01T00:00."},
      {"zone", text().examples(R"("Europe/Berlin")"),
       "Time zone of the machines that run command lines. Default: UTC."},
      {"drift_ppm", drift, "Clock drift in parts per million, drawn once per machine. Default: 0."},
      {"client_drift_ppm", drift, "Clock drift of the client machines. Default: `drift_ppm`."},
      {"offset", signed_durations(), "How far the wall clock is ahead, drawn once per machine. Default: 0s."},
      {"nodes", nodes,
       "Overrides for individual clocks, keyed by `server:1`, `client:2` or `zone:a`. Default: none."},
      {"jumps", jumps_type(),
       "Random clock jumps, as one object or an array. Shorthand for `clock_jump` steps in the timeline. "
       "Default: none."},
  });
}

}  // namespace syntax

}  // namespace sim

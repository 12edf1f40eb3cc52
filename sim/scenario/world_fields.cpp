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
  if (const auto f = field.find("bandwidth"))
    into.bandwidth = static_cast<std::uint64_t>(f->integer(kBandwidthMin, kBandwidthMax));
}

OwnClock read_own_clock(const Field& field) {
  OwnClock own;
  field.only({"drift_ppm", "offset"});
  if (const auto f = field.find("drift_ppm")) own.drift_ppm = f->integers(-kDriftMax, kDriftMax);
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
  field.only({"latency", "loss", "dup", "reorder", "corrupt", "bandwidth", "links"});
  read_link(field, scenario.network);
  const auto links = field.find("links");
  if (!links) return;
  for (const auto& link : links->elements()) {
    link.only({"from", "to", "latency", "loss", "dup", "reorder", "corrupt", "bandwidth"});
    Network::Override own;
    if (const auto f = link.need("from")) own.from = read_places(*f, f->text(), scenario);
    if (const auto f = link.need("to")) own.to = read_places(*f, f->text(), scenario);
    read_link(link, own);
    scenario.links.push_back(std::move(own));
  }
}

void read_own_disks(const Field& field, Scenario& scenario) {
  for (const auto& [name, value] : field.members()) {
    value.only({"latency"});
    const auto latency = value.need("latency");
    if (!latency) continue;
    if (name.starts_with("client:")) value.fail("only servers have disks");
    for (const auto place : read_places(value, name, scenario))
      scenario.disk.own_latency_ns.insert_or_assign(place, latency->durations());
  }
}

void read_clock(const Field& field, Scenario& scenario) {
  field.only({"drift_ppm", "client_drift_ppm", "offset", "jumps", "nodes", "start", "zone"});
  if (const auto f = field.find("drift_ppm"))
    scenario.client_drift_ppm = scenario.drift_ppm = f->integers(-kDriftMax, kDriftMax);
  if (const auto f = field.find("client_drift_ppm"))
    scenario.client_drift_ppm = f->integers(-kDriftMax, kDriftMax);
  if (const auto f = field.find("offset")) scenario.clock_offset_ns = f->durations(true);
  if (const auto f = field.find("nodes")) read_own_clocks(*f, scenario);
  if (const auto f = field.find("jumps")) {
    for (auto& jump : read_jumps(*f)) scenario.timeline.push_back(std::move(jump));
  }
}

}  // namespace sim

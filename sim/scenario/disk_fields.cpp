#include "sim/scenario/disk_fields.hpp"

#include "sim/scenario/node_selectors.hpp"

namespace sim {

namespace {

using How = DiskAction::How;

constexpr const char* kNeedsSqlite =
    "requires \"store\": \"sqlite\", because writes to the memory store are atomic";
constexpr std::int64_t kLeastBytes = 256 << 10, kMostBytes = std::int64_t{1} << 40;

const std::vector<std::pair<std::string, How>>& ways() {
  static const std::vector<std::pair<std::string, How>> ways = {{"slow", How::slow},
                                                                {"full", How::full},
                                                                {"fail_reads", How::fail_reads},
                                                                {"fail_writes", How::fail_writes},
                                                                {"fail_syncs", How::fail_syncs},
                                                                {"rot", How::rot},
                                                                {"torn", How::torn},
                                                                {"lost", How::lost}};
  return ways;
}

}  // namespace

void read_disk(const Field& field, StoreKind store, DiskFaults& faults) {
  field.only();
  if (const auto f = field.find("latency")) faults.latency_ns = f->durations();
  const auto rate = [&](const char* key, std::uint32_t& into, bool files_only) {
    const auto f = field.find(key);
    if (!f) return;
    into = f->ppm();
    if (files_only && store == StoreKind::memory) f->fail(kNeedsSqlite);
  };
  rate("lost", faults.lost, false);
  rate("torn", faults.torn, true);
  rate("rot", faults.rot, false);
  rate("read_error", faults.read_error, false);
  rate("write_error", faults.write_error, false);
  rate("fsync_error", faults.sync_error, false);
  rate("power_cut", faults.power_cut, true);
  if (const auto f = field.find("full_at")) faults.full_at = static_cast<std::uint64_t>(f->integer());
  if (const auto f = field.find("forgets_votes")) faults.forgets_votes = f->truth();
  if (const auto f = field.find("budget")) faults.recoverable = f->name("budget") == "recoverable";
}

std::vector<std::string> disk_fault_names() {
  return syntax::names_in(ways());
}

DiskAction read_disk_action(const Field& field, std::vector<std::string>& keys) {
  DiskAction action;
  keys.emplace_back("how");
  const auto f = field.need("how");
  if (!f) return action;
  const auto name = f->name("disk fault", disk_fault_names());
  for (const auto& way : ways()) {
    if (way.first == name) action.how = way.second;
  }
  return action;
}

void check_disk_action(const Field& field, StoreKind store, const DiskAction& action) {
  if (action.how == How::torn && store == StoreKind::memory) return field.find("how")->fail(kNeedsSqlite);
  const auto lasts = field.find("for");
  if (action.how == How::rot && lasts)
    lasts->fail("'for' is not allowed with 'rot', because corruption is permanent");
  if (action.how != How::rot && !lasts) field.fail("'for' is missing: a disk fault needs a duration");
}

namespace syntax {

Type disk_type() {
  const auto own = object({
      {"latency", durations(), "Latency of a sync on these disks, drawn per sync.", kRequired},
  });
  const auto nodes =
      map_of(own).with("propertyNames", places_type()).examples(R"({"server:1": {"latency": "300ms"}})");
  return object({
      {"latency", durations(),
       "Latency of a sync, drawn per sync. Default: log-normal with median 0.5ms and p99 5ms."},
      {"lost", probability(),
       "Probability that an unsynced write is lost when the power fails. Default: 0.5."},
      {"torn", probability(),
       "Probability that a surviving unsynced write is torn by sector when the power fails. Requires `store` "
       "sqlite. Default: 0.25."},
      {"rot", probability(),
       "Probability that a bit of a synced write is flipped after a later sync of the same file. Default: "
       "0."},
      {"read_error", probability(), "Probability that a read fails. Default: 0."},
      {"write_error", probability(), "Probability that a write fails. Default: 0."},
      {"fsync_error", probability(), "Probability that a sync fails. Default: 0."},
      {"power_cut", probability(),
       "Probability of a power failure during each file system call. Requires `store` sqlite. Default: 0."},
      {"full_at", integer(kLeastBytes, kMostBytes), "Capacity of each disk in bytes. Default: unlimited."},
      {"budget", choice({"recoverable", "none"}),
       "Whether corruption always leaves a majority of the voters with readable disks. Default: "
       "recoverable."},
      {"forgets_votes", boolean(),
       "Whether a restarted server has lost its vote. Raft does not tolerate this, so `raft_invariants` "
       "fails. Default: false."},
      {"nodes", nodes, "Overrides for individual disks, keyed by `server:1` or `zone:a`. Default: none."},
  });
}

}  // namespace syntax

}  // namespace sim

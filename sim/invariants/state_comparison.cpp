#include "sim/invariants/state_comparison.hpp"

#include <span>
#include <utility>

#include "core/state/types/hasher.hpp"

namespace check {

namespace {

using lock::Hasher;
using lock::Machine;

auto confirmed(auto hold_or_block) {
  for (auto& entry : hold_or_block.entries) entry.is_provisional = false;
  return hold_or_block;
}

void add_holds(Hasher& hasher, const Machine& machine) {
  for (const auto& [token, hold] : machine.holds()) hasher(token, confirmed(hold));
  for (const auto& [token, block] : machine.blocks()) hasher(token, confirmed(block));
  hasher(machine.counters().token);
}

void add_sessions(Hasher& hasher, const Machine& machine) {
  for (const auto& [id, session] : machine.sessions()) hasher(id, session);
}

void add_audit_trail(Hasher& hasher, const Machine& machine) {
  for (const auto& [number, entry] : machine.audit().entries()) hasher(number, *entry.record);
}

void add_erased_keys(Hasher& hasher, const Machine& machine) {
  for (const auto& [revision, hash] : machine.erased_keys().rows())
    hasher.since(base::kLevelThird, revision, hash);
}

using AddPart = void (*)(Hasher&, const Machine&);

using Part = std::pair<const char*, AddPart>;

// A hasher leaves out the fields of levels above its own.
constexpr Part kVisibleParts[] = {
    {"limits", [](Hasher& h, const Machine& m) { h(m.settings().settings); }},
    {"access rules", [](Hasher& h, const Machine& m) { h(m.policy().state()); }},
    {"holds", add_holds},
    {"status records", [](Hasher& h, const Machine& m) { h(m.records()); }},
    {"keys", [](Hasher& h, const Machine& m) { h(m.keys(), m.counters().revision); }},
    {"jobs", [](Hasher& h, const Machine& m) { h(m.jobs()); }},
    {"pools", [](Hasher& h, const Machine& m) { h(m.pool_members()); }},
};

constexpr Part kPartsOmittedFromBackups[] = {
    {"provisional grants", [](Hasher& h, const Machine& m) { h(m.holds(), m.blocks()); }},
};

constexpr Part kInternalParts[] = {
    {"counters", [](Hasher& h, const Machine& m) { h(m.stamp(), m.counters(), m.rest(), m.full_disks()); }},
    {"wall clock", [](Hasher& h, const Machine& m) { h(m.state().head.wall_offset); }},
    {"sessions", add_sessions},
    {"list of deleted keys", add_erased_keys},
    {"audit trail", add_audit_trail},
    {"epoch", [](Hasher& h, const Machine& m) { h.since(base::kLevelThird, m.state().head.epoch); }},
};

// Compares at the level of `second`.
const char* first_difference(std::span<const Part> parts, const Machine& first, const Machine& second) {
  for (const auto& [name, add] : parts) {
    Hasher expected(second.level());
    Hasher found(second.level());
    add(expected, first);
    add(found, second);
    if (expected.value() != found.value()) return name;
  }
  return nullptr;
}

}  // namespace

std::uint64_t replica_digest(const Machine& machine) {
  Hasher hasher(machine.level());
  hasher(machine.digest());
  hasher.since(base::kLevelThird, machine.state().head.epoch);
  return hasher.value();
}

const char* visible_difference(const Machine& before, const Machine& after) {
  const char* part = first_difference(kVisibleParts, before, after);
  return part != nullptr ? part : first_difference(kPartsOmittedFromBackups, before, after);
}

const char* backup_difference(const Machine& source, const Machine& backup) {
  const char* visible = first_difference(kVisibleParts, source, backup);
  return visible != nullptr ? visible : first_difference(kInternalParts, source, backup);
}

}  // namespace check

#include "sim/check/history/assumptions.hpp"

#include <string_view>

namespace check {

namespace {

struct AssumptionRow {
  std::string_view accepting;
  std::string_view rejecting;
  const char* question;
};

// In the order of Assumption.
constexpr AssumptionRow kAssumptionRows[] = {
    {"nil-is-any", "nil-is-nil", "a read of nil may have read any value"},
    {"spurious-refusals", "true-refusals", "a lock may refuse a call for no reason"},
    {"any-owner", "process-is-owner", "a call without an owner may be that of any owner"},
    {"", "ok-is-success", "a result that raftsim does not understand means success"},
    {"", "", "the lock checks who releases it, and its results are fencing tokens"},
    {"valid-tokens", "", "the missing fencing tokens were in order"},
    {"", "", "a register is nil or 0 at first"},
    {"time-order", "line-order", "the events happened in the order of their lines or of their times"},
    {"unused-arguments", "", "the :value of a lock call is irrelevant, unlike a name, which belongs in :key"},
    {"", "", "the object is a counter or a set"},
    {"line-order", "", "times of an unknown form agree with the order of the lines"},
    {"", "line-order", "calls with equal times were concurrent, which finer times would show"},
    {"", "empty-start", "the cluster had holds, records or keys before the first call"},
};

const AssumptionRow& row_of(Assumption assumption) {
  return kAssumptionRows[static_cast<std::size_t>(assumption)];
}

std::string all_assumption_names() {
  std::string names;
  for (const auto& row : kAssumptionRows) {
    for (const auto name : {row.accepting, row.rejecting}) {
      if (names.find(name) == std::string::npos) names += (names.empty() ? "" : ", ") + std::string(name);
    }
  }
  return names;
}

}  // namespace

std::vector<Assumption> Assumptions::list() const {
  std::vector<Assumption> all;
  for (std::size_t i = 0; i < std::size(kAssumptionRows); ++i) {
    if (has(static_cast<Assumption>(i))) all.push_back(static_cast<Assumption>(i));
  }
  return all;
}

base::Result<Decisions> decisions_named(const std::vector<std::string>& names) {
  Decisions decisions;
  for (const auto& name : names) {
    bool is_known = false;
    for (std::size_t i = 0; !name.empty() && i < std::size(kAssumptionRows); ++i) {
      const auto& row = kAssumptionRows[i];
      if (name != row.accepting && name != row.rejecting) continue;
      (name == row.accepting ? decisions.accepted : decisions.rejected).add(static_cast<Assumption>(i));
      is_known = true;
    }
    if (!is_known)
      return base::Error{"unknown assumption \"" + name + "\"; expected one of " + all_assumption_names()};
  }
  const auto contradictions = (decisions.accepted & decisions.rejected).list();
  if (contradictions.empty()) return decisions;
  const auto& row = row_of(contradictions.front());
  return base::Error{std::string(row.accepting) + " contradicts " + std::string(row.rejecting) +
                     "; use one of them"};
}

const char* question_of(Assumption assumption) {
  return row_of(assumption).question;
}

std::string options_deciding(Assumption assumption) {
  std::string options;
  for (const auto name : {row_of(assumption).accepting, row_of(assumption).rejecting}) {
    if (!name.empty()) options += (options.empty() ? "--assume " : " or --assume ") + std::string(name);
  }
  return options;
}

}  // namespace check

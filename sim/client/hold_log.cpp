#include "sim/client/hold_log.hpp"

namespace sim {

void HoldLog::on_grant(const std::string& name, lock::Token token, Time now) {
  auto& its = names_[name];
  its.last_grant = token;
  if (!end_of(name, token)) its.current.try_emplace(token, now);
}

void HoldLog::on_end(const std::string& name, lock::Token token, Time now) {
  auto& its = names_[name];
  its.current.erase(token);
  ends_[{name, token}] = {now, its.last_grant};
}

std::optional<HoldLog::End> HoldLog::end_of(const std::string& name, lock::Token token) const {
  const auto end = ends_.find({name, token});
  return end == ends_.end() ? std::nullopt : std::optional(end->second);
}

HoldLog::Holds HoldLog::current(const std::string& name) const {
  const auto its = names_.find(name);
  return its == names_.end() ? Holds() : its->second.current;
}

}  // namespace sim

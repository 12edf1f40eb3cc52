#include "core/recovery/spooled_rows.hpp"

#include <deque>
#include <set>
#include <utility>

#include "core/wire/archive.hpp"

namespace node {

template <class Row>
void SpooledRows<Row>::add(base::GroupId group, const std::string& name, const Row& row) {
  wire::Writer writer(runs_[group].pending);
  writer(name, row);
}

template <class Row>
void SpooledRows<Row>::flush() {
  for (auto& [group, run] : runs_) {
    if (!run.pending.empty()) run.blocks.push_back(spool_.put(std::exchange(run.pending, {})));
  }
}

template <class Row>
void SpooledRows<Row>::for_each(const base::CowMap<std::string, Row, 16>& others, const Sink& sink) {
  struct Cursor {
    std::deque<std::pair<std::string, Row>> rows;
    std::size_t next_block = 0;
  };
  std::map<base::GroupId, Cursor> cursors;
  std::set<std::pair<std::string, base::GroupId>> fronts;
  auto other = others.begin();
  const auto load = [&](base::GroupId group) {
    auto& [rows, next_block] = cursors[group];
    if (group == lock::kNoGroup) {
      if (other != others.end()) rows.push_back(*other++);
    } else if (const auto& blocks = runs_.at(group).blocks; rows.empty() && next_block < blocks.size()) {
      const auto block = spool_.get(blocks[next_block++]);
      for (wire::Reader reader(block); reader.more();) {
        auto& [name, row] = rows.emplace_back();
        reader(name, row);
      }
    }
    if (!rows.empty()) fronts.emplace(rows.front().first, group);
  };
  load(lock::kNoGroup);
  for (const auto& [group, run] : runs_) load(group);
  std::optional<std::pair<base::GroupId, Row>> newest;
  while (!fronts.empty()) {
    const auto [name, group] = std::move(fronts.extract(fronts.begin()).value());
    auto& rows = cursors.at(group).rows;
    if (!newest || newest->second.revision < rows.front().second.revision)
      newest = {group, std::move(rows.front().second)};
    rows.pop_front();
    load(group);
    if (!fronts.empty() && fronts.begin()->first == name) continue;
    sink(newest->first, name, newest->second);
    newest.reset();
  }
}

template class SpooledRows<lock::RecordState>;
template class SpooledRows<lock::KeyState>;

}  // namespace node

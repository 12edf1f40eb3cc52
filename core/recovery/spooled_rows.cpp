#include "core/recovery/spooled_rows.hpp"

#include <deque>
#include <set>
#include <utility>

#include "core/wire/archive.hpp"

namespace node {

template <class Row>
void SpooledRows<Row>::add(std::size_t part, const std::string& name, const Row& row) {
  wire::Writer writer(runs_[part].pending);
  writer(name, row);
}

template <class Row>
void SpooledRows<Row>::flush() {
  for (auto& [part, run] : runs_) {
    if (!run.pending.empty()) run.blocks.push_back(spool_.put(std::exchange(run.pending, {})));
  }
}

template <class Row>
void SpooledRows<Row>::for_each(const base::CowMap<std::string, Row, 16>& others, const PartOf& part_of,
                                const Sink& sink) {
  constexpr std::size_t kOthers = 0;
  struct Cursor {
    std::deque<std::pair<std::string, Row>> rows;
    std::size_t next_block = 0;
  };
  std::map<std::size_t, Cursor> cursors;
  std::set<std::pair<std::string, std::size_t>> fronts;
  auto other = others.begin();
  const auto load = [&](std::size_t part) {
    auto& [rows, next_block] = cursors[part];
    if (part == kOthers) {
      if (other != others.end()) rows.push_back(*other++);
    } else if (const auto& blocks = runs_.at(part).blocks; rows.empty() && next_block < blocks.size()) {
      const auto block = spool_.get(blocks[next_block++]);
      for (wire::Reader reader(block); reader.more();) {
        auto& [name, row] = rows.emplace_back();
        reader(name, row);
      }
    }
    if (!rows.empty()) fronts.emplace(rows.front().first, part);
  };
  load(kOthers);
  for (const auto& [part, run] : runs_) load(part);
  std::optional<std::pair<std::size_t, Row>> newest;
  while (!fronts.empty()) {
    const auto [name, part] = std::move(fronts.extract(fronts.begin()).value());
    auto& rows = cursors.at(part).rows;
    const bool is_chosen = part == kOthers || part == part_of(name);
    if (is_chosen && (!newest || newest->second.revision < rows.front().second.revision))
      newest = {part, std::move(rows.front().second)};
    rows.pop_front();
    load(part);
    if (!fronts.empty() && fronts.begin()->first == name) continue;
    if (newest) sink(name, newest->second, newest->first != kOthers);
    newest.reset();
  }
}

template class SpooledRows<lock::RecordState>;
template class SpooledRows<lock::KeyState>;

}  // namespace node

// The records or the keys of several groups, kept in a spool and read back in the order of their names.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "core/recovery/spool.hpp"
#include "core/state/snapshot/image.hpp"

namespace node {

template <class Row>
class SpooledRows {
 public:
  using Sink = std::function<void(base::GroupId group, const std::string& name, Row& row)>;

  explicit SpooledRows(Spool& spool) : spool_(spool) {}

  // The rows of a group come in order. They stay in memory until flush().
  void add(base::GroupId group, const std::string& name, const Row& row);
  void flush();
  // Merges the rows with `others`, which are passed with kNoGroup. Of two rows with one name, only the one
  // with the higher revision is passed.
  void for_each(const base::CowMap<std::string, Row, 16>& others, const Sink& sink);

 private:
  struct Run {
    std::string pending;
    std::vector<std::size_t> blocks;
  };

  Spool& spool_;
  std::map<base::GroupId, Run> runs_;
};

extern template class SpooledRows<lock::RecordState>;
extern template class SpooledRows<lock::KeyState>;

}  // namespace node

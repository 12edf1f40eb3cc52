// The records or the keys of the parts of a backup, kept in a spool and read back in the order of their
// names.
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
  using Sink = std::function<void(const std::string& name, Row& row, bool is_spooled)>;
  using PartOf = std::function<std::size_t(const std::string& name)>;

  explicit SpooledRows(Spool& spool) : spool_(spool) {}

  // Parts are numbered from 1. The rows of a part come in order, and stay in memory until flush().
  void add(std::size_t part, const std::string& name, const Row& row);
  void flush();
  // Takes each name from the part that `part_of` returns, and merges those rows with `others`. Of two rows
  // with one name, only the one with the higher revision is passed.
  void for_each(const base::CowMap<std::string, Row, 16>& others, const PartOf& part_of, const Sink& sink);

 private:
  struct Run {
    std::string pending;
    std::vector<std::size_t> blocks;
  };

  Spool& spool_;
  std::map<std::size_t, Run> runs_;
};

extern template class SpooledRows<lock::RecordState>;
extern template class SpooledRows<lock::KeyState>;

}  // namespace node

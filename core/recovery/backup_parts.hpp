// The backup of a cluster that has several groups, as its client takes it: each group freezes its state, and
// what they tell becomes the image of one machine. The groups freeze at slightly different moments. Where a
// name has moved in between, and is in none of them or in two, all begin anew.
#pragma once

#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <vector>

#include "core/state/snapshot/image.hpp"

namespace node {

class BackupParts {
 public:
  // The first piece of the first group, which names the others.
  explicit BackupParts(const lock::BackupPiece& first);

  // What is to be asked next, of one group after the other: none of them may be left waiting for long. A
  // question without an index freezes a state, and is linearizable. Nothing: all is there.
  std::optional<lock::GetBackup> next() const;
  // The answer to that.
  void take(const lock::BackupPiece& piece);
  // The backup has to begin anew.
  bool have_names_moved() const { return have_names_moved_; }

  // The pieces of that image. In one line, why not.
  base::Result<std::vector<base::Bytes>> finish();

 private:
  std::deque<lock::GetBackup> open_;
  std::map<base::GroupId, lock::ImageReader> images_;
  std::vector<lock::KeyRange> covered_;
  std::size_t groups_;
  bool have_names_moved_ = false;
};

}  // namespace node

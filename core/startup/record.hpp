// What a data directory holds until it has a store.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "core/api/admin.hpp"

namespace startup {

using Founders = std::vector<lock::Founder>;

struct Record {
  std::uint64_t directory = 0;    // random; see lock::EmptyServer
  std::uint64_t incarnation = 0;  // random and secret, and never stored; see lock::AddMember
  Founders founders = {};
  std::uint64_t epoch = 0;       // The founders' tokens begin above this.
  base::ClusterId cluster = {};  // If this is not 0, the directory has had a store of that cluster.
  std::string address = {};      // `directory` was drawn for a server with this address.
  bool operator==(const Record&) const = default;
};

// Returns the position of this very directory among the recorded founders, counted from 1, or 0.
base::NodeId founder_id(const Record& record, const std::string& self);

// Returns the record with which the server at `self` starts. `stored` is empty for a new directory, and may
// be a copy from a machine image. The two numbers are random and not 0.
Record resume(Record stored, const std::string& self, std::uint64_t directory, std::uint64_t incarnation);

}  // namespace startup

#include "core/startup/record.hpp"

namespace startup {

base::NodeId founder_id(const Record& record, const std::string& self) {
  base::NodeId id;
  for (const auto& founder : record.founders) {
    id = id.next();
    if (founder.address == self && founder.directory == record.directory) return id;
  }
  return {};
}

// A leader gives the same id to requests with the same incarnation, so no copy of the directory may have it.
Record resume(Record stored, const std::string& self, std::uint64_t directory, std::uint64_t incarnation) {
  if (stored.address != self && !founder_id(stored, self)) stored.directory = directory;
  stored.address = self;
  stored.incarnation = incarnation;
  return stored;
}

}  // namespace startup

// Dials the listed address of a member that was found elsewhere, to learn whether the address is vacant.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "core/peers/move_detector.hpp"
#include "core/peers/transport.hpp"

namespace peers {

class AddressProbe {
 public:
  // Calls `moved` each time that no server has listened at `address` for `vacant_for`, but never from the
  // constructor. The callback may destroy this object.
  AddressProbe(Transport& transport, std::string address, base::Duration vacant_for,
               std::function<void()> moved);

 private:
  void probe();

  Transport& transport_;
  std::string address_;
  MoveDetector detector_;
  std::function<void()> moved_;
  std::unique_ptr<Transport::Handle> attempt_;
  std::unique_ptr<client::Timer> next_probe_;
};

}  // namespace peers
